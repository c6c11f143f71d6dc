/* With slave_exec_mode=IDEMPOTENT the server overwrites a row that has the same key, and skips one
 * that is gone. That variable is global, so it is set for one write-set at a time. */
#include "plugin/provider/apply/other_engines.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/remote.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_files.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/events.h"
#include "plugin/binlog/row_heads.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct engines {
    bool innodb, other;
};

static void note_engine(void *ctx, const struct ls_row_event *e)
{
    struct engines *found = ctx;
    struct ls_table_traits t;
    struct ls_key_shape shape;

    if (ls_table_traits_get_index(e->schema, e->table, 0, &t, &shape) &&
        !ls_table_has(&t, LS_TRAIT_SEQUENCE)) {
        found->innodb |= ls_table_has(&t, LS_TRAIT_INNODB);
        found->other |= !ls_table_has(&t, LS_TRAIT_INNODB);
    }
}

static struct engines engines_of(struct ls_piece events)
{
    struct engines found = {};

    (void)ls_table_writes_each(events, note_engine, &found);
    return found;
}

bool ls_other_engines_are_in(struct ls_piece events)
{
    return engines_of(events).other;
}

static bool is_outside_innodb(void *ctx, const struct ls_row_event *e)
{
    struct engines found = {};

    note_engine(&found, e);
    return found.other;
}

static void name_table(char name[LS_TABLE_LIST_SIZE], const struct ls_row_event *e)
{
    snprintf(name, LS_TABLE_LIST_SIZE, "`%.*s`.`%.*s`", (int)e->schema.len,
             (const char *)e->schema.data, (int)e->table.len, (const char *)e->table.data);
}

static void list_table(char list[LS_TABLE_LIST_SIZE], const struct ls_row_event *e)
{
    char name[LS_TABLE_LIST_SIZE];
    const size_t used = strlen(list);

    name_table(name, e);
    if (strstr(list, name) == NULL) {
        snprintf(list + used, LS_TABLE_LIST_SIZE - used, "%s%s", used > 0 ? ", " : "", name);
    }
}

/* ---- on the origin ---- */

enum ls_rc ls_other_engines_stamp(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags)
{
    const int64_t stamp = ls_snapshots_first_during(&p->apply->snapshots, trx->id);
    size_t size;

    if (stamp == LS_SEQNO_UNDEFINED) {
        return LS_OK;
    }
    void *events = ls_ws_take_ordered_data(trx->builder, &size);
    ls_row_heads_stamp(events, size, is_outside_innodb, NULL, stamp);
    const enum ls_rc rc = ls_ws_add_data(trx->builder, events, size, true);
    ls_spill_free(events);
    *flags |= LS_WS_PA_UNSAFE;
    return rc;
}

static bool outlasts_rollback(void *list, const struct ls_row_event *e)
{
    struct ls_frm frm;
    const bool yes = is_outside_innodb(NULL, e) &&
                     ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.has_no_rollback;

    if (yes) {
        list_table(list, e);
    }
    return yes;
}

/* The server drops the table of a CREATE TABLE ... SELECT that it rolls back. It logs only the rows
 * that the replay writes. */
void *ls_other_engines_leave_out(wsrep_buf_t *data)
{
    char list[LS_TABLE_LIST_SIZE] = "";

    if (!ls_server_has_tables() || ls_ctas_is_in(data->ptr, data->len)) {
        return NULL;
    }
    void *copy =
        ls_row_heads_disable((struct ls_piece){data->ptr, data->len}, outlasts_rollback, list);
    if (copy != NULL) {
        data->ptr = copy;
        ls_warn(
            "A replayed transaction has written its rows to %s before it was aborted. All nodes "
            "have them, but this node's binary log does not. Copy them to its asynchronous "
            "replicas, if it has any, and convert such tables to InnoDB",
            list);
    }
    return copy;
}

/* ---- which write-sets may repeat rows ---- */

static bool is_own(struct ls_provider *p, const struct ls_remote *r)
{
    ls_mutex_lock(&p->lock);
    const bool yes = ls_uuid_equal(&r->writer, &p->cluster.self);
    ls_mutex_unlock(&p->lock);
    return yes;
}

bool ls_other_engines_in_snapshot(struct ls_piece events, uint32_t flags, int64_t seqno,
                                  int64_t upto)
{
    int64_t stamp;

    return (flags & (LS_WS_PA_UNSAFE | LS_WS_ISOLATION)) == LS_WS_PA_UNSAFE &&
           ls_row_heads_read_stamp(events, seqno, &stamp) && stamp <= upto;
}

bool ls_other_engines_beside_innodb(struct ls_piece events)
{
    return engines_of(events).innodb;
}

/* A node does not know where its data came from before its last start. */
static bool is_in_own_snapshot(struct ls_provider *p, const struct ls_remote *r, uint32_t flags)
{
    const int64_t copied = atomic_load(&p->apply->tables_upto), started = p->apply->started_at;

    return ls_other_engines_in_snapshot(r->rows, flags, r->seqno,
                                        copied > started ? copied : started);
}

/* The table of a CREATE TABLE ... SELECT is replaced anyway. */
bool ls_other_engines_may_repeat(struct ls_provider *p, const struct ls_remote *r, uint32_t flags)
{
    return ((r->after_crash && (r->seqno <= p->apply->reapply_upto || is_own(p, r))) ||
            is_in_own_snapshot(p, r, flags)) &&
           ls_server_has_tables() && engines_of(r->rows).other &&
           !ls_ctas_is_in(r->rows.data, r->rows.len);
}

/* ---- applying them again ---- */

static bool lacks_key(void *ctx, const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.has_local_row_files &&
           (frm.traits & (LS_TRAIT_PRIMARY_KEY | LS_TRAIT_SEQUENCE)) == 0;
}

static void note_doubt(void *list, const struct ls_row_event *e)
{
    struct ls_frm frm;

    if (is_outside_innodb(NULL, e) && (!ls_frm_read_named(e->schema, e->table, 0, &frm) ||
                                       (frm.traits & LS_TRAIT_PRIMARY_KEY) == 0)) {
        list_table(list, e);
    }
}

/* A second DELETE can remove a row that the first attempt has moved to its key. */
static void note_lasting(void *found, const struct ls_row_event *e)
{
    struct ls_frm frm;

    *(bool *)found |= is_outside_innodb(NULL, e) &&
                      (!e->inserts || !ls_frm_read_named(e->schema, e->table, 0, &frm) ||
                       (frm.traits & LS_TRAIT_PRIMARY_KEY) == 0);
}

/* The origin admits DML as text only on InnoDB tables (mariadb/server/checks/event_faults.h).
 */
bool ls_other_engines_can_overwrite(struct ls_piece events)
{
    bool has_lasting = false;

    (void)ls_table_writes_each(events, note_lasting, &has_lasting);
    return ls_ctas_is_in(events.data, events.len) ||
           (!has_lasting && ls_events_are_whole(events.data, events.len));
}

static void read_mode(void *is_strict, const struct ls_own_row *row)
{
    *(bool *)is_strict = row->values[0] != NULL && strcmp(row->values[0], "STRICT") == 0;
}

static unsigned ask(const char *query, ls_own_row_fn *fn, void *ctx)
{
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, fn, ctx);

    if (error != 0) {
        ls_warn("'%s' has failed with error %u while this node re-applies rows outside InnoDB. "
                "Check that variable, and compare the nodes with lockstepctl verify",
                query, error);
    }
    return error;
}

struct leftovers {
    bool without_key;                 /* those of tables without a key are deleted too */
    char changed[LS_TABLE_LIST_SIZE]; /* the tables in which the write-set updates or deletes */
};

static void note_change(void *list, const struct ls_row_event *e)
{
    if (!e->inserts && is_outside_innodb(NULL, e)) {
        list_table(list, e);
    }
}

/* A list that is full may lack this table. */
static bool is_leftover(void *ctx, const struct ls_row_event *e)
{
    const struct leftovers *l = ctx;
    char name[LS_TABLE_LIST_SIZE];
    struct ls_frm frm;

    if (lacks_key(NULL, e)) {
        return l->without_key;
    }
    name_table(name, e);
    return ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.has_local_row_files &&
           (frm.traits & LS_TRAIT_SEQUENCE) == 0 && strlen(l->changed) < sizeof(l->changed) - 1 &&
           strstr(l->changed, name) == NULL;
}

/* An applier logs what it does, which would be to delete or overwrite rows that an asynchronous
 * replica lacks. So another session deletes them, and the applier logs plain inserts. False: that
 * has failed. */
static bool delete_unlogged(struct ls_piece events, bool deletes_first)
{
    struct leftovers l = {.without_key = deletes_first};
    size_t size;

    (void)ls_table_writes_each(events, note_change, l.changed);
    void *deletes = ls_delete_first_alone(events, is_leftover, &l, &size);
    const unsigned error = deletes != NULL ? ls_local_rows_apply(deletes, size) : 0;
    ls_spill_free(deletes);
    if (error != 0) {
        ls_warn("Cannot delete the rows outside InnoDB that a transaction has left: error %u. This "
                "node's binary log may differ for those tables, and stop its asynchronous replicas "
                "with error 1032. Rebuild them if it does, and convert such tables to InnoDB",
                error);
    } else if (l.changed[0] != '\0') {
        ls_warn("This node's binary log lacks the updates and deletes of a re-applied transaction "
                "that were in %s already. Copy those tables to its asynchronous replicas, if it "
                "has any, and convert such tables to InnoDB",
                l.changed);
    }
    return error == 0;
}

static struct ls_other_engines begin(struct ls_piece events, bool deletes_first, bool logs)
{
    struct ls_other_engines o = {};
    bool is_strict = false;

    unsigned error = ask("SELECT @@GLOBAL.slave_exec_mode", read_mode, &is_strict);
    if (error == 0 && is_strict) {
        error = ask("SET GLOBAL slave_exec_mode = IDEMPOTENT", NULL, NULL);
        o.has_set_mode = error == 0;
    }
    const bool has_deleted = error == 0 && logs && delete_unlogged(events, deletes_first);
    if (error == 0 && deletes_first && !has_deleted) {
        o.events = ls_delete_first(events, lacks_key, NULL, &o.size);
    }
    if (deletes_first) {
        (void)ls_table_writes_each(events, note_doubt, o.doubted);
    }
    return o;
}

struct ls_other_engines ls_other_engines_begin_again(struct ls_piece events)
{
    return begin(events, true, false);
}

struct ls_other_engines ls_other_engines_begin_retry(struct ls_piece events)
{
    return engines_of(events).other && !ls_ctas_is_in(events.data, events.len)
               ? begin(events, false, ls_server_has_binlog())
               : (struct ls_other_engines){};
}

/* Without a key, an equal row may also be an older one. So it is deleted only where this one can be
 * there. An applier syncs InnoDB after each such write-set, and runs the next one only then. So of
 * other nodes' write-sets, none was begun after the first that has InnoDB rows too. */
struct ls_other_engines ls_other_engines_begin(struct ls_provider *p, const struct ls_remote *r,
                                               uint32_t flags)
{
    /* The applier has waited for all earlier seqnos, on which has_passed_other_engines depends. */
    LS_ASSERT(r->repeats_rows && ls_monitor_position(&p->apply_order) >= r->seqno - 1);
    const bool own = is_own(p, r), copied = is_in_own_snapshot(p, r, flags);
    const bool logs = ls_server_has_binlog() && r->seqno > atomic_load(&p->binlog.logged);
    const struct ls_other_engines o =
        begin(r->rows, own || copied || !p->apply->has_passed_other_engines, logs);

    p->apply->has_passed_other_engines |= !own && (r->commits_stream || engines_of(r->rows).innodb);
    ls_info("Applying seqno %lld with slave_exec_mode=IDEMPOTENT: its rows outside InnoDB may %s",
            (long long)r->seqno,
            copied ? "have come with a copy of the database" : "have outlasted the crash");
    if (o.doubted[0] != '\0') {
        ls_warn("This node may have had rows of seqno %lld in %s already. Without a primary key it "
                "cannot tell them from equal ones, so a row may now be missing or doubled. Compare "
                "the nodes with lockstepctl verify, and fix a difference with lockstepctl repair",
                (long long)r->seqno, o.doubted);
    }
    return o;
}

void ls_other_engines_end(struct ls_other_engines *o)
{
    if (o->has_set_mode) {
        (void)ask("SET GLOBAL slave_exec_mode = STRICT", NULL, NULL);
    }
    ls_spill_free(o->events);
}

/* ---- hidden rows ---- */

/* Repairs a MyISAM table whose last rows a crash has hidden, before the node re-applies anything to
 * it. MyISAM writes a table's header only when no session has the table locked. After a crash the
 * server ignores the later rows, its own check accepts that, and the next inserts overwrite
 * them.
 *
 * Any other damage is left to myisam_recover_options, because its repair can drop rows. */

constexpr size_t NAME_SIZE = 2 * (2 * UINT8_MAX + 3);

/* A streamed transaction can keep its lock until this applier goes on. */
#define REPAIR "SET STATEMENT max_statement_time = 0, lock_wait_timeout = 1 FOR REPAIR LOCAL TABLE "

static void repair(const struct ls_row_event *e)
{
    char name[NAME_SIZE], query[NAME_SIZE + sizeof(REPAIR)];
    char *end = ls_sql_quote(name, e->schema.data, e->schema.len);

    *end++ = '.';
    (void)ls_sql_quote(end, e->table.data, e->table.len);
    snprintf(query, sizeof(query), REPAIR "%s", name);
    (void)ls_local_sql_ask(query, LS_HURRIED, NULL, NULL);
    if (ls_myisam_has_tail(e->schema, e->table)) {
        ls_warn("The crash has hidden the last rows of %s, and this node could not repair it. Run "
                "REPAIR LOCAL TABLE %s here, then lockstepctl verify, and fix a difference with "
                "lockstepctl repair",
                name, name);
    } else {
        ls_warn("The crash had hidden the last rows of %s, and this node has repaired it. Some may "
                "belong to transactions that never committed: run lockstepctl verify, and fix a "
                "difference with lockstepctl repair",
                name);
    }
}

static bool add(struct ls_hidden_rows *h, uint64_t name)
{
    for (size_t i = 0; i < h->count; i++) {
        if (h->tables[i] == name) {
            return false;
        }
    }
    h->tables = ls_resize(h->tables, (h->count + 1) * sizeof(*h->tables));
    h->tables[h->count++] = name;
    return true;
}

static void check_once(void *ctx, const struct ls_row_event *e)
{
    struct ls_hidden_rows *h = ctx;
    struct ls_table_traits t;
    struct ls_key_shape shape;

    if (ls_table_traits_get_index(e->schema, e->table, 0, &t, &shape) &&
        !ls_table_has(&t, LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE) && add(h, t.name) &&
        ls_myisam_has_tail(e->schema, e->table)) {
        repair(e);
    }
}

/* The lock makes every write-set wait for a repair, because an applier also opens the tables that
 * triggers name, and would kill the repair. */
void ls_hidden_rows_recover(struct ls_hidden_rows *h, struct ls_piece events)
{
    if (ls_server_has_tables()) {
        ls_mutex_lock(&h->lock);
        (void)ls_table_writes_each(events, check_once, h);
        ls_mutex_unlock(&h->lock);
    }
}
