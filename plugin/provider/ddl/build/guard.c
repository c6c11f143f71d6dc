/* See guard.h. */
#include "plugin/provider/ddl/build/guard.h"

#include "plugin/binlog/rows.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/build/relatives.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/order/trx.h"
#include "plugin/records/note.h"

#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define POLL_US 5000
#define ALL_TABLES (LS_BUILD_LOCKS_TABLE | LS_BUILD_LOCKS_PARENTS)

/* A search among the tables of a build. */
struct search {
    const struct ls_build *build;
    unsigned among;
    struct ls_piece db, table; /* no table: any of that database */
    bool found;
};

static bool is_name(struct ls_piece name, const char *text)
{
    return name.len == strlen(text) && memcmp(name.data, text, name.len) == 0;
}

static void match(void *ctx, const char *db, const char *table)
{
    struct search *s = ctx;
    const bool is_built =
        strcmp(db, s->build->name.db) == 0 && strcmp(table, s->build->name.table) == 0;

    s->found |= (s->among & (is_built ? LS_BUILD_LOCKS_TABLE : LS_BUILD_LOCKS_PARENTS)) != 0 &&
                is_name(s->db, db) && (s->table.len == 0 || is_name(s->table, table));
}

static void search_for(struct search *s, struct ls_piece db, struct ls_piece table)
{
    s->db = db;
    s->table = table;
    (void)ls_note_each(s->build->note.ptr, s->build->note.len, match, s);
}

/* An applier opens each table that has a map for writing, also one without rows. */
static bool is_written(const struct ls_build *b, unsigned among, wsrep_buf_t events)
{
    struct ls_reader r = ls_reader_init(events.ptr, events.len);
    struct search s = {.build = b, .among = among};
    struct ls_piece names[2];

    while (among != 0 && !s.found && ls_table_maps_next(&r, names)) {
        search_for(&s, names[0], names[1]);
    }
    return s.found;
}

static bool has_builds(const struct ls_provider *p)
{
    return atomic_load(&p->apply->builds->count) > 0;
}

static bool only_reads(const char *text, size_t len)
{
    const struct ls_statement s = ls_statement_of(text, len);

    return s.verb == LS_VERB_ANALYZE || s.target == LS_ON_VIEW;
}

static bool alters_table(const char *text, size_t len)
{
    return ls_statement_of(text, len).verb == LS_VERB_ALTER;
}

/* The tables of a statement and their relatives, for ls_build_relatives_free(). This can wait for
 * the list of foreign keys, so call it without the node's lock. */
static struct ls_build_relatives relatives_of(wsrep_buf_t note, wsrep_buf_t events)
{
    /* The further keys of an ALTER TABLE are relatives themselves. */
    return ls_build_relatives_of(note, ls_summary_is(events.ptr, events.len, alters_table));
}

static void pause_client(void)
{
    ls_server_wait_begin();
    ls_thread_sleep(POLL_US);
    ls_server_wait_end();
}

/* ---- before the order ---- */

static bool stops_rows(struct ls_provider *p, const struct ls_trx *trx)
{
    const struct ls_piece data = ls_ws_ordered_data(trx->builder);
    bool stops = false;

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL && !stops; b = b->next) {
        stops =
            !ls_builds_is_over(p, b) && is_written(b, b->locks, (wsrep_buf_t){data.data, data.len});
    }
    ls_mutex_unlock(&p->lock);
    return stops;
}

/* The build's last step cannot abort a session with LOCK TABLES, so that one must not wait for it.
 */
static bool may_wait(struct ls_provider *p)
{
    return !ls_client_stops_waiting() && !ls_server_holds_table_locks() &&
           ls_state_accepts_commits(p);
}

bool ls_build_guard_refuses_commit(struct ls_provider *p, struct ls_trx *trx)
{
    for (; has_builds(p) && stops_rows(p, trx); pause_client()) {
        ls_mutex_lock(&trx->lock);
        const bool is_aborted = trx->state != LS_TRX_EXECUTING;
        ls_mutex_unlock(&trx->lock);
        if (is_aborted || !may_wait(p)) {
            return true;
        }
    }
    return false;
}

static struct ls_piece part_of(const wsrep_key_t *key, size_t i)
{
    const wsrep_buf_t *part = i < key->key_parts_num ? &key->key_parts[i] : NULL;

    return part != NULL && part->len > 0
               ? (struct ls_piece){part->ptr, strnlen(part->ptr, part->len)}
               : (struct ls_piece){"", 0};
}

bool ls_build_guard_holds(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                          wsrep_buf_t events)
{
    struct search s = {.among = ALL_TABLES};

    if (!has_builds(p) || ls_summary_is(events.ptr, events.len, only_reads)) {
        return false;
    }
    size_t size;
    void *note = ls_note_make(keys, count, 0, &size);
    struct ls_build_relatives relatives = relatives_of((wsrep_buf_t){note, size}, events);

    ls_mutex_lock(&p->lock);
    for (s.build = p->apply->builds->first; s.build != NULL; s.build = s.build->next) {
        const bool lives = !ls_builds_is_over(p, s.build) || s.build->job != NULL;

        for (size_t i = 0; lives && i < count; i++) {
            search_for(&s, part_of(&keys[i], 0), part_of(&keys[i], 1));
        }
        s.found |= lives && ls_build_relatives_have(&relatives, &s.build->name);
    }
    ls_mutex_unlock(&p->lock);
    ls_build_relatives_free(&relatives);
    free(note);
    return s.found;
}

bool ls_build_guard_await(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                          wsrep_buf_t events)
{
    const int64_t since_us = ls_clock_us();

    for (; ls_build_guard_holds(p, keys, count, events); pause_client()) {
        if (ls_isolation_times_out((unsigned long)((ls_clock_us() - since_us) / 1000000))) {
            return false;
        }
        if (!may_wait(p)) {
            ls_server_fail_statement("Another statement is changing this table or a related one; "
                                     "see lockstepctl status. No node executes this statement");
            return false;
        }
    }
    return true;
}

/* ---- in the order ---- */

void ls_build_guard_yield_to_rows(struct ls_provider *p, wsrep_buf_t events)
{
    bool yields = false;

    if (!has_builds(p)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (b->connection != NULL && ls_builds_review(p, b) &&
            is_written(b, b->own_locks, events)) {
            ls_builds_drop(p, b, "a transaction that was already replicated needs its table");
        }
        yields |= b->connection != NULL && atomic_load(&b->dropped);
    }
    ls_mutex_unlock(&p->lock);
    if (yields) {
        ls_builds_interrupt(p);
    }
}

static void search_name(void *ctx, const char *db, const char *table)
{
    search_for(ctx, (struct ls_piece){db, strlen(db)}, (struct ls_piece){table, strlen(table)});
}

void ls_build_guard_yield_to_statement(struct ls_provider *p, wsrep_buf_t note, wsrep_buf_t events)
{
    if (!has_builds(p) || ls_summary_is(events.ptr, events.len, only_reads)) {
        return;
    }
    struct ls_build_relatives relatives = relatives_of(note, events);

    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        struct search s = {.build = b,
                           .among = ALL_TABLES,
                           .found = ls_build_relatives_have(&relatives, &b->name)};

        (void)ls_note_each(note.ptr, note.len, search_name, &s);
        if (b->connection != NULL && ls_builds_review(p, b) && s.found) {
            ls_builds_drop(p, b, "another statement has changed its table or a related one");
        }
    }
    ls_mutex_unlock(&p->lock);
    ls_build_relatives_free(&relatives);
    ls_builds_interrupt(p);
}

/* ---- locks that no name shows ---- */

#define WAITS_QUERY                                                                                \
    "SELECT waiter.trx_mysql_thread_id, holder.trx_mysql_thread_id "                               \
    "FROM information_schema.INNODB_LOCK_WAITS "                                                   \
    "JOIN information_schema.INNODB_TRX waiter ON waiter.trx_id = requesting_trx_id "              \
    "JOIN information_schema.INNODB_TRX holder ON holder.trx_id = blocking_trx_id"

struct waiter {
    struct ls_provider *provider;
    int64_t seqno;
};

static unsigned long id_of(const char *text)
{
    return text != NULL ? strtoul(text, NULL, 10) : 0;
}

static void note_wait(void *ctx, const struct ls_own_row *row)
{
    const struct waiter *s = ctx;
    struct ls_provider *p = s->provider;

    if (!ls_running_is_on(&p->running, s->seqno, id_of(row->values[0]))) {
        return;
    }
    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (b->connection != NULL && b->connection_id == id_of(row->values[1])) {
            ls_builds_drop(p, b, "a statement on a related table has needed one of its locks");
        }
    }
    ls_mutex_unlock(&p->lock);
}

static bool has_worker(struct ls_provider *p)
{
    bool found = false;

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        found |= b->connection != NULL;
    }
    ls_mutex_unlock(&p->lock);
    return found;
}

void ls_build_guard_yield_to_waiter(struct ls_provider *p, int64_t seqno)
{
    if (has_worker(p)) {
        (void)ls_local_sql_ask(WAITS_QUERY, LS_HURRIED, note_wait, &(struct waiter){p, seqno});
        ls_builds_interrupt(p);
    }
}
