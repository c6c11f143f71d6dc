/* Orders and applies the records of a schema change; see change.h. */
#include "plugin/provider/ddl/change.h"

#include "plugin/binlog/rows.h"
#include "plugin/provider/ddl/change_guard.h"
#include "plugin/provider/ddl/change_statement.h"
#include "plugin/provider/ddl/change_table.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPEAT_US 200000 /* between two records of the timer */
#define TABLE_POLL_US 20000
#define UNCHECKED_LOG_US 10000000
#define FORMAT_UNSETTLED 4 /* its changes are ended by the command of that time */
#define START "start,"
#define RENEW "renew,"
#define NOT_KNOWN                                                                                  \
    "lockstepctl alter has ended a schema change, and this node is not known to have the table "   \
    "that the other nodes have"

static void publish(struct ls_open_change *c)
{
    atomic_store(&c->aside, c->state.role == LS_CHANGE_BYSTANDER);
    atomic_store(&c->open, c->state.role != LS_CHANGE_OUT);
}

static bool was_passed(struct ls_provider *p, const struct ls_uuid *group, int64_t seqno)
{
    struct ls_gtid last_end;

    return ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_CHANGED, &last_end,
                                 NULL) == LS_OK &&
           ls_uuid_equal(&last_end.uuid, group) && seqno <= last_end.seqno;
}

/* Without the file, the change can only end as orphaned. A power cut can bring it back with the
 * mark; its change must not be made, and logged, a second time. */
static void load_change(struct ls_provider *p)
{
    struct ls_open_change *c = &p->change;

    if (ls_table_watch_load(c->watch, p->server.data_dir, ls_saved_state_dir(p->data.saved),
                            &c->begin) &&
        was_passed(p, &p->data.history, c->begin.seqno)) {
        memset(&c->begin, 0, sizeof(c->begin));
    }
}

void ls_change_init(struct ls_provider *p)
{
    ls_mutex_init(&p->change.lock);
    p->change.guard = ls_guard_create(&p->change.open, &p->delivered_seqno, &p->apply_order);
    p->change.watch = ls_table_watch_create();
    if (p->data.ddl_seqno == LS_CHANGE_MARK) {
        load_change(p);
        p->change.state = LS_CHANGE_HEIR;
        p->change.marked = true; /* the mark of rule 22 may go before the change has ended */
        /* The file has this mark already, so a failure loses nothing. */
        (void)ls_saved_state_mark_ddl(p->data.saved,
                                      &(struct ls_gtid){p->data.history, LS_CHANGE_MARK}, NULL);
        publish(&p->change);
    }
}

enum ls_rc ls_change_check_start(const struct ls_provider *p, unsigned format, struct ls_error *err)
{
    if (format != FORMAT_UNSETTLED || !atomic_load(&p->change.open)) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_VERSION,
                        "this node stopped in a schema change of lockstepctl alter at cluster "
                        "format 4, which this release cannot end. Install Lockstep 0.7.0 again, "
                        "start the node, and upgrade when wsrep_schema_change is empty "
                        "(lockstepctl alter --cancel ends the change)");
}

void ls_change_destroy(struct ls_provider *p)
{
    ls_guard_destroy(p->change.guard);
    ls_table_watch_destroy(p->change.watch);
    ls_mutex_destroy(&p->change.lock);
}

/* The change's lock is held. */
static void close_change(struct ls_provider *p)
{
    struct ls_open_change *c = &p->change;

    /* A file that stays is read only with the mark, and the next change replaces it. */
    (void)ls_table_watch_end(c->watch, ls_saved_state_dir(p->data.saved), NULL);
    if (c->marked) {
        ls_ddl_mark_end(p);
    }
    c->marked = false;
    c->state = (struct ls_change_state){LS_CHANGE_OUT, false};
    memset(&c->begin, 0, sizeof(c->begin));
    publish(c);
}

static void set_checked(struct ls_provider *p)
{
    /* A mark that stays only makes the next start check again. */
    (void)ls_recovery_mark_clear(ls_saved_state_dir(p->data.saved), LS_MARK_UNCHECKED, NULL);
    atomic_store(&p->change.unchecked, 0);
}

void ls_change_forget(struct ls_provider *p)
{
    set_checked(p);
    ls_mutex_lock(&p->change.lock);
    close_change(p);
    atomic_store(&p->change.delivering, false);
    struct ls_error err = {};
    if (ls_recovery_mark_clear(ls_saved_state_dir(p->data.saved), LS_MARK_CHANGED, &err) != LS_OK) {
        ls_fatal_unrecorded("that an SST has replaced the tables", &err);
    }
    ls_mutex_unlock(&p->change.lock);
}

/* ---- a database from a backup ---- */

/* The mark outlives a restart, after which the node has a log of its own. */
void ls_change_admitted(struct ls_provider *p, int64_t position, bool foreign)
{
    const char *dir = ls_saved_state_dir(p->data.saved);

    if (position <= 0 || atomic_load(&p->change.open)) {
        return;
    }
    struct ls_error err = {};
    if (foreign &&
        ls_recovery_mark_set(dir, LS_MARK_UNCHECKED, &(struct ls_gtid){p->data.history, position},
                             &err) != LS_OK) {
        /* The node has a log by now, so a restart would trust the database. It loses its position.
         */
        char why[sizeof(err.text) + 96];
        snprintf(why, sizeof(why),
                 "Cannot record that this database may be from the middle of a schema change: %s",
                 err.text);
        ls_fatal_abort(p, why);
    }
    if (foreign || ls_recovery_mark_is_set(dir, LS_MARK_UNCHECKED)) {
        atomic_store(&p->change.unchecked, position);
    }
}

void ls_change_bootstrapped(struct ls_provider *p)
{
    set_checked(p);
}

/* In this order: the change may end between the first two reads. */
int64_t ls_change_idle_seqno(struct ls_provider *p)
{
    struct ls_open_change *c = &p->change;
    int64_t applied = ls_monitor_position(&p->apply_order);
    bool calm =
        atomic_load(&c->unchecked) == 0 && !atomic_load(&c->open) && !atomic_load(&c->delivering);
    int64_t ended_at = atomic_load(&c->ended_at);

    ls_mutex_lock(&p->lock);
    calm = calm && atomic_load(&p->state.phase) >= LS_PHASE_JOINED &&
           applied >= p->cluster.joined_seqno;
    ls_mutex_unlock(&p->lock);
    return !calm || atomic_load(&p->state.inconsistent) ? 0
           : applied > ended_at                         ? applied
                                                        : ended_at;
}

static int64_t read_reports(struct ls_provider *p, int64_t position)
{
    struct ls_member_reports *reports = ls_alloc(sizeof(*reports));
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t calm_at[LS_MAX_MEMBERS] = {};

    if (e != NULL) {
        ls_engine_get_reports(e, reports);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < reports->count; i++) {
        int at = ls_config_index_of(&p->cluster.config, &reports->others[i].id);
        if (at >= 0) {
            calm_at[at] = reports->others[i].report.calm_at;
        }
    }
    int64_t checked_at =
        ls_change_checked_at(position, &p->cluster.config, &p->cluster.self, calm_at);
    ls_mutex_unlock(&p->lock);
    free(reports);
    return checked_at;
}

/* The first answer is kept: a node that lags would never reach the latest one. */
static bool check_database(struct ls_provider *p, int64_t position, int64_t applied)
{
    struct ls_open_change *c = &p->change;

    if (c->unchecked_us == 0) {
        c->unchecked_us = ls_clock_us();
        c->checked_at = INT64_MAX;
    }
    if (c->checked_at == INT64_MAX) {
        c->checked_at = read_reports(p, position);
    }
    if (applied >= c->checked_at) {
        set_checked(p);
        return true;
    }
    if (c->checked_at == INT64_MAX && ls_clock_us() > c->unchecked_us + UNCHECKED_LOG_US) {
        c->unchecked_us = ls_clock_us();
        ls_info("Not Synced yet: no other node can confirm that the database at seqno %lld is not "
                "from the middle of a schema change. Start a node that was Synced in this cluster",
                (long long)position);
    }
    return false;
}

/* ---- ordering ---- */

/* The keys of a fenced BEGIN fail the write-sets on its tables that have not seen it. */
static enum ls_rc build(struct ls_ws_builder *b, const struct ls_change_record *r, uint8_t *bytes)
{
    struct ls_writer w = ls_writer_init(bytes, LS_CHANGE_RECORD_MAX);
    enum ls_rc rc = ls_ws_add_key(b, NULL, 0, LS_KEY_REFERENCE);
    const char *db, *table;

    for (size_t at = 0; rc == LS_OK && r->kind == LS_CHANGE_BEGIN && r->fenced &&
                        ls_change_next_table(r, &at, &db, &table);) {
        struct ls_piece parts[] = {{db, strlen(db)}, {table, strlen(table)}};
        rc = ls_ws_add_key(b, parts, 2, LS_KEY_EXCLUSIVE);
    }
    if (rc == LS_OK && !ls_change_encode(r, &w)) {
        rc = LS_E_TOOBIG;
    }
    return rc == LS_OK ? ls_ws_add_data(b, bytes, (size_t)(w.pos - bytes), true) : rc;
}

/* seen: the applied seqno before the state was read that the record rests on. It fails
 * certification if a view or another record lies after that. */
static enum ls_rc submit(struct ls_provider *p, const struct ls_change_record *r, int64_t seen)
{
    struct ls_ws_header header = {
        .flags = LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_CHANGE,
        .last_seen = seen,
        .trx_id = WSREP_UNDEFINED_TRX_ID,
        .conn_id = WSREP_UNDEFINED_CONN_ID,
    };
    struct ls_ws_builder *b = ls_ws_builder_create();
    uint8_t *record = malloc(LS_CHANGE_RECORD_MAX);
    enum ls_rc rc = b != NULL && record != NULL ? build(b, r, record) : LS_E_NOMEM;
    uint8_t *payload = rc == LS_OK ? malloc(ls_ws_size(b)) : NULL;
    struct ls_engine *e = payload != NULL ? ls_node_use_engine(p) : NULL;

    if (e != NULL) {
        struct ls_piece pieces[LS_WS_PIECES];
        struct ls_writer w = ls_writer_init(payload, ls_ws_size(b));
        for (size_t i = 0, count = ls_ws_encode(b, &header, pieces); i < count; i++) {
            ls_put_bytes(&w, pieces[i].data, pieces[i].len);
        }
        rc = ls_engine_submit_control(e, LS_ENTRY_WRITESET, payload, ls_ws_size(b));
        ls_node_drop_engine(p);
    } else if (rc == LS_OK) {
        rc = payload != NULL ? LS_E_NOT_PRIMARY : LS_E_NOMEM;
    }
    free(payload);
    free(record);
    ls_ws_builder_destroy(b);
    return rc;
}

/* A server without patches does not show whether the command's session is gone. */
static bool can_settle(const struct ls_change_record *r)
{
    const char *mark = strrchr(r->note, ':');

    return r->statement_size > 0 && mark != NULL && strcmp(mark, LS_CHANGE_NOTE_SETTLES) == 0 &&
           ls_table_locks_known();
}

/* All must be Synced: an SST that has begun could end at a seqno inside the change. A replica
 * takes no part, and follows the end. */
static enum ls_rc name_members(struct ls_provider *p, struct ls_change_record *r,
                               struct ls_error *err)
{
    const struct ls_config *c = &p->cluster.config;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&p->lock);
    if (ls_replica_is(p)) {
        rc = ls_error_set(err, LS_E_INVAL, "Not beginning a schema change: this node is a replica");
    }
    r->settles = can_settle(r);
    for (uint32_t i = 0; rc == LS_OK && i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (m->no_data || m->replica) {
            continue;
        }
        if (m->state != LS_NODE_SYNCED) {
            rc = ls_error_set(err, LS_E_BUSY, "Not beginning a schema change: %s is not Synced",
                              m->name);
        } else {
            r->members[r->count++] =
                (struct ls_change_member){.id = m->id, .incarnation = m->incarnation};
        }
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

static enum ls_rc check_member(const struct ls_open_change *c, int64_t seqno, struct ls_error *err)
{
    return c->state.role == LS_CHANGE_MEMBER && c->begin.seqno == seqno
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "This node takes part in no schema change with seqno %lld",
                              (long long)seqno);
}

static enum ls_rc refuse_text(const char *text, struct ls_error *err)
{
    return ls_error_set(err, LS_E_INVAL,
                        "option ddl.change: '%.60s' is invalid. Use lockstepctl alter", text);
}

static enum ls_rc start(struct ls_provider *p, const char *text, struct ls_change_record *near,
                        struct ls_error *err)
{
    struct ls_open_change *c = &p->change;

    if (!ls_change_parse_start(text + strlen(START), near)) {
        return refuse_text(text, err);
    }
    ls_mutex_lock(&c->lock);
    enum ls_rc rc = check_member(c, near->seqno, err);
    if (rc == LS_OK && !ls_table_watch_admit(c->watch)) {
        rc = ls_error_set(err, LS_E_BUSY, "This node is ending the schema change by itself");
    }
    c->state.touched = c->state.touched || rc == LS_OK;
    near->fenced = c->begin.fenced;
    ls_mutex_unlock(&c->lock);
    if (rc == LS_OK) {
        ls_guard_start(c->guard, near);
    }
    return rc;
}

static void repeat_statement(const struct ls_change_record *begin, struct ls_change_record *end)
{
    end->settles = true;
    end->fenced = begin->fenced;
    memcpy(end->names, begin->names, end->names_size = begin->names_size);
    memcpy(end->statement, begin->statement, end->statement_size = begin->statement_size);
}

/* Version 1 cannot exclude a node but by leaving it out. */
static void drop_wrong(struct ls_change_record *end)
{
    size_t count = end->count;

    end->count = 0;
    for (size_t i = 0; i < count; i++) {
        if (end->members[i].table != LS_CHANGE_TABLE_WRONG) {
            end->members[end->count++] = end->members[i];
        }
    }
}

static enum ls_rc request(struct ls_provider *p, const char *text, struct ls_change_record *r,
                          struct ls_error *err)
{
    struct ls_open_change *c = &p->change;
    int64_t seen = ls_monitor_position(&p->apply_order);
    enum ls_rc rc;

    if (strncmp(text, RENEW, strlen(RENEW)) == 0) {
        *r = c->begin;
        r->kind = LS_CHANGE_OPEN;
        r->seqno = strtoll(text + strlen(RENEW), NULL, 10);
    } else if (!ls_change_parse(text, r)) {
        return refuse_text(text, err);
    } else if (ls_change_is_end(r->kind) && c->begin.settles) {
        repeat_statement(&c->begin, r);
    } else {
        drop_wrong(r);
    }
    if (r->kind != LS_CHANGE_BEGIN) {
        rc = check_member(c, r->seqno, err);
    } else if (atomic_load(&c->open)) {
        rc = ls_error_set(err, LS_E_BUSY, "Not beginning a schema change: another one is open");
    } else {
        rc = name_members(p, r, err);
    }
    if (rc == LS_OK && (rc = submit(p, r, seen)) != LS_OK) {
        (void)ls_error_set(err, rc, "Cannot send the record of a schema change: %s",
                           ls_rc_name(rc));
    }
    return rc;
}

enum ls_rc ls_change_request(struct ls_provider *p, const char *text, struct ls_error *err)
{
    struct ls_change_record *r = malloc(sizeof(*r));

    if (r == NULL || atomic_load(&p->state.inconsistent)) {
        free(r);
        return ls_error_set(err, LS_E_INVAL, "This node is inconsistent, or out of memory");
    }
    enum ls_rc rc;
    if (strncmp(text, START, strlen(START)) == 0) {
        rc = start(p, text, r, err);
    } else {
        ls_mutex_lock(&p->change.lock);
        rc = request(p, text, r, err);
        ls_mutex_unlock(&p->change.lock);
    }
    free(r);
    return rc;
}

/* The record that is due, if any. Both locks are held. */
static bool find_due(struct ls_provider *p, int64_t applied, struct ls_change_record *r)
{
    const struct ls_open_change *c = &p->change;
    const struct ls_config *config = &p->cluster.config;
    struct ls_change_member self = {.id = p->cluster.self, .incarnation = p->cluster.incarnation};

    if (atomic_load(&p->state.phase) < LS_PHASE_JOINED || applied < p->cluster.joined_seqno ||
        !atomic_load(&p->state.storage_up)) {
        return false;
    }
    bool is_member = c->state.role == LS_CHANGE_MEMBER;
    if (!is_member && ls_replica_is(p)) {
        return false; /* its table never counts */
    }
    if (c->begin.settles && (is_member || c->state.touched) &&
        !ls_table_watch_result(c->watch, &self.table) && !is_member) {
        return false;
    }
    *r = c->begin;
    return applied >= config->view_seqno &&
           ls_change_next(&c->state, &self, config, config->view_seqno > c->last_seqno, r);
}

static void send_due(struct ls_provider *p, int64_t applied)
{
    struct ls_open_change *c = &p->change;
    struct ls_change_record *r = malloc(sizeof(*r));
    ls_mutex_lock(&c->lock);
    ls_mutex_lock(&p->lock);
    bool due = r != NULL && find_due(p, applied, r);
    ls_mutex_unlock(&p->lock);
    ls_mutex_unlock(&c->lock);
    if (due) {
        (void)submit(p, r, applied); /* repeated until it is applied */
    }
    free(r);
}

bool ls_change_watch(struct ls_provider *p)
{
    struct ls_open_change *c = &p->change;
    int64_t applied = ls_monitor_position(&p->apply_order), position = atomic_load(&c->unchecked);

    if (atomic_load(&p->state.inconsistent)) {
        return false;
    }
    if (!atomic_load(&c->open)) {
        return position != 0 && atomic_load(&p->state.phase) >= LS_PHASE_JOINED &&
               check_database(p, position, applied);
    }
    if (ls_clock_us() >= c->watched_us + REPEAT_US) {
        c->watched_us = ls_clock_us();
        send_due(p, applied);
    }
    return false;
}

/* ---- applying ---- */

static const char *table_of(const struct ls_change_record *r)
{
    return r->names_size > 0 ? r->names + strlen(r->names) + 1 : "";
}

/* False if the files cannot be written. The change's lock is held. */
static bool open_change(struct ls_provider *p, int64_t seqno, const struct ls_change_record *r,
                        const struct ls_uuid *group)
{
    struct ls_open_change *c = &p->change;
    const char *dir = ls_saved_state_dir(p->data.saved);
    struct ls_error err = {};

    c->begin = *r;
    c->begin.seqno = r->kind == LS_CHANGE_BEGIN ? seqno : r->seqno;
    c->marked = true;
    publish(c);
    atomic_store(&c->begun_at, seqno);
    ls_info("Schema change of %s.%s is open since seqno %lld: %s", r->names, table_of(r),
            (long long)c->begin.seqno,
            c->state.role == LS_CHANGE_BYSTANDER ? "this node takes no part, and is not Synced "
                                                   "until it ends"
            : r->fenced                          ? "writes to its tables get error 1213"
                                                 : "writes go on");
    enum ls_rc rc = r->settles && r->kind == LS_CHANGE_BEGIN
                        ? ls_table_watch_begin(c->watch, p->server.data_dir, dir, &c->begin, &err)
                        : ls_table_watch_end(c->watch, dir, &err);
    if (rc != LS_OK) {
        ls_error_log("Cannot store the schema change: %s", err.text);
        return false;
    }
    return ls_saved_state_mark_ddl(p->data.saved, &(struct ls_gtid){*group, LS_CHANGE_MARK},
                                   NULL) == LS_OK;
}

/* One record on its way through this node. */
struct passage {
    const struct ls_change_turn *turn;
    struct ls_change_record record;
    struct ls_change_member self;
    struct ls_uuid group;
    bool passed;    /* as for ls_change_step() */
    bool presented; /* to the server */
};

/* The end does not name this node, whose own statement may even be running still. */
static enum ls_change_table await_table(struct ls_provider *p)
{
    enum ls_change_table table;

    if (!ls_table_watch_result(p->change.watch, &table)) {
        ls_info("The schema change has ended on the other nodes. Waiting until the session of "
                "lockstepctl alter has ended on this node");
    }
    while (!ls_table_watch_result(p->change.watch, &table) && !ls_server_is_shutting_down()) {
        ls_thread_sleep(TABLE_POLL_US);
    }
    return table;
}

/* Takes the step. A session may be admitted until then, so the need is checked under the lock. */
static enum ls_change_verdict step(struct ls_provider *p, struct passage *g)
{
    struct ls_open_change *c = &p->change;

    ls_mutex_lock(&c->lock);
    if (!g->passed && ls_change_needs_table(&c->state, &g->record, &g->self)) {
        ls_mutex_unlock(&c->lock);
        g->self.table = await_table(p);
        ls_mutex_lock(&c->lock);
    }
    c->last_seqno = g->turn->item->seqno;
    enum ls_change_verdict verdict = ls_change_step(&c->state, &g->record, &g->self, g->passed);
    ls_mutex_unlock(&c->lock);
    return verdict;
}

/* Returns why this node must leave, or NULL; like the next two. */
static const char *execute(struct ls_provider *p, struct passage *g)
{
    struct ls_table_watch *w = p->change.watch;

    if (ls_table_watch_look(w) != LS_CHANGE_TABLE_OLD) {
        return NOT_KNOWN;
    }
    ls_info("Altering %s.%s, as the other nodes have done in the schema change. Later write-sets "
            "wait for that",
            g->record.names, table_of(&g->record));
    ls_change_statement_execute(p, g->turn, &g->record);
    g->presented = true;
    return ls_table_watch_look(w) == LS_CHANGE_TABLE_NEW
               ? NULL
               : "lockstepctl alter has ended a schema change, and its statement has failed on "
                 "this node";
}

static const char *follow_end(struct ls_provider *p, struct passage *g, bool executes)
{
    struct ls_open_change *c = &p->change;
    const struct ls_change_record *r = &g->record;
    int64_t seqno = g->turn->item->seqno;
    const char *fault = executes ? execute(p, g) : NULL;

    if (fault != NULL) {
        return fault;
    }
    if (!executes && r->settles && r->kind == LS_CHANGE_MADE) {
        ls_change_statement_log(p, g->turn, r);
        g->presented = true;
    }
    /* Without this file, a crash before the storage engine's next flush costs an SST. */
    (void)ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_CHANGED,
                               &(struct ls_gtid){g->group, seqno}, NULL);
    ls_info("The schema change has ended at seqno %lld: %s", (long long)seqno,
            r->kind == LS_CHANGE_MADE       ? "it was made"
            : r->kind == LS_CHANGE_NOT_MADE ? "the definition is unchanged"
                                            : "no node that took part is left, and this node's "
                                              "table counts. Check its definition");
    ls_mutex_lock(&c->lock);
    ls_compare_table(p, seqno, c->begin.names, table_of(&c->begin));
    atomic_store(&c->ended_at, seqno);
    close_change(p);
    ls_mutex_unlock(&c->lock);
    return NULL;
}

static const char *follow_open(struct ls_provider *p, const struct passage *g)
{
    struct ls_open_change *c = &p->change;
    bool ok = true;

    ls_mutex_lock(&c->lock);
    if (!c->marked) {
        ok = open_change(p, g->turn->item->seqno, &g->record, &g->group);
    } else if (c->state.role == LS_CHANGE_MEMBER) { /* for their reports */
        memcpy(c->begin.members, g->record.members, sizeof(c->begin.members));
    }
    ls_mutex_unlock(&c->lock);
    return ok ? NULL : "grastate.dat cannot be marked for a schema change";
}

static const char *follow(struct ls_provider *p, struct passage *g, bool again)
{
    ls_mutex_lock(&p->lock);
    g->self =
        (struct ls_change_member){.id = p->cluster.self, .incarnation = p->cluster.incarnation};
    g->group = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    g->passed = again && was_passed(p, &g->group, g->turn->item->seqno);

    enum ls_change_verdict verdict = step(p, g);
    if (verdict == LS_CHANGE_LEAVES || g->passed) {
        return g->passed ? NULL : NOT_KNOWN;
    }
    const char *fault = ls_change_is_end(g->record.kind)
                            ? follow_end(p, g, verdict == LS_CHANGE_EXECUTES)
                            : follow_open(p, g);
    if (fault == NULL) {
        set_checked(p);
    }
    return fault;
}

bool ls_change_apply(struct ls_provider *p, const struct ls_change_turn *turn, bool again)
{
    struct passage *g = ls_alloc(sizeof(*g));
    const char *fault = NULL;

    g->turn = turn;
    if (ls_change_decode(turn->view->data, turn->view->data_size, &g->record)) {
        fault = follow(p, g, again);
    } else {
        ls_error_log("The schema change record with seqno %lld is malformed. Every node ignores "
                     "it. Report this as a bug, with this log",
                     (long long)turn->item->seqno);
    }
    if (fault != NULL) {
        ls_fatal_diverge(p, fault);
    }
    bool presented = g->presented;
    free(g);
    return presented;
}

bool ls_change_names_events(struct ls_provider *p, const void *data, size_t size)
{
    struct ls_open_change *c = &p->change;
    struct ls_reader events = ls_reader_init(data, size);
    struct ls_piece mapped[2];
    bool found = false;

    while (!found && ls_table_maps_next(&events, mapped)) {
        ls_mutex_lock(&c->lock);
        found = ls_change_names_table(&c->begin, mapped[0], mapped[1]);
        ls_mutex_unlock(&c->lock);
    }
    return found;
}

void ls_change_describe(struct ls_provider *p, char out[LS_CHANGE_TEXT_SIZE])
{
    struct ls_open_change *c = &p->change;

    out[0] = '\0';
    ls_mutex_lock(&c->lock);
    if (atomic_load(&c->open)) {
        ls_mutex_lock(&p->lock);
        size_t members = ls_change_members_left(&c->begin, &p->cluster.config);
        ls_mutex_unlock(&p->lock);
        json_t *o = json_pack(
            "{s:I, s:o?, s:o?, s:s, s:b, s:b, s:b, s:I, s:I, s:s, s:b}", "seqno",
            (json_int_t)c->begin.seqno, "schema", json_string(c->begin.names), "table",
            json_string(table_of(&c->begin)), "method", c->begin.fenced ? "fenced" : "online",
            "member", c->state.role == LS_CHANGE_MEMBER, "started", c->state.touched, "starting",
            ls_guard_is_starting(c->guard), "members", (json_int_t)members, "last_record",
            (json_int_t)c->last_seqno, "note", c->begin.note, "settles", c->begin.settles);
        size_t size = json_dumpb(o, out, LS_CHANGE_TEXT_SIZE - 1, JSON_COMPACT);
        out[size < LS_CHANGE_TEXT_SIZE ? size : 0] = '\0';
        json_decref(o);
    }
    ls_mutex_unlock(&c->lock);
}
