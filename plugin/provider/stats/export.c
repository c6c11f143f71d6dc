/* Implements the symbols of export.h. */
#include "plugin/provider/stats/export.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/excerpts.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/stats/members.h"
#include "plugin/provider/stats/proxy_checks.h"
#include "plugin/provider/stats/rows.h"
#include "plugin/provider/stats/variables.h"
#include "plugin/provider/stats/wsrep.h"

#include "gcomm/core/config.h"
#include "plugin/records/activity.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SAMPLING_US = 500'000;
constexpr int64_t SAMPLE_US = 2000;

/* The server loads one provider at a time. */
static ls_mutex gate = LS_MUTEX_STATIC;
static struct ls_provider *in_use;
static _Atomic uint16_t health_port;

/* ---- the steps of commits ---- */

/* Samples at which step this node's commits are. The commits themselves do nothing for it, because
 * each transaction's state shows the step (order/trx.h). */

#define COMMIT_STEPS 5
constexpr size_t COMMITTERS_MAX = 150; /* as many ids fit into a row */

/* All zero: no sample yet. */
struct commit_steps {
    int64_t samples, first_us, last_us;
    uint64_t first_commits, last_commits;
    int64_t seen[COMMIT_STEPS];          /* transactions, added up over the samples */
    uint64_t committers[COMMITTERS_MAX]; /* their connections, in the last sample */
    size_t committer_count;
};

enum step { STEP_SEND, STEP_QUORUM, STEP_TURN, STEP_ENGINE, STEP_FINISH, STEP_NONE };

static const char *const names[COMMIT_STEPS] = {"send", "quorum", "turn", "engine", "finish"};

static enum step step_of(enum ls_trx_state state)
{
    switch (state) {
    case LS_TRX_SUBMITTING:
        return STEP_SEND;
    case LS_TRX_SENT:
        return STEP_QUORUM;
    case LS_TRX_CERTIFIED:
    case LS_TRX_FAILED:
    case LS_TRX_MUST_REPLAY:
    case LS_TRX_REPLAYING:
        return STEP_TURN;
    case LS_TRX_COMMITTING:
        return STEP_ENGINE;
    case LS_TRX_COMMITTED:
        return STEP_FINISH;
    default:
        return STEP_NONE;
    }
}

static void count(struct ls_trx *trx, void *arg)
{
    struct commit_steps *s = arg;

    ls_mutex_lock(&trx->lock);
    const enum step step = step_of(trx->state);
    if (step != STEP_NONE) {
        s->seen[step]++;
        if (s->committer_count < COMMITTERS_MAX) {
            s->committers[s->committer_count++] = trx->conn;
        }
    }
    ls_mutex_unlock(&trx->lock);
}

static void sample_commit_steps(struct ls_provider *p, struct commit_steps *s)
{
    s->last_us = ls_clock_us();
    s->last_commits = atomic_load(&p->counters.local_commits);
    if (s->samples++ == 0) {
        s->first_us = s->last_us;
        s->first_commits = s->last_commits;
    }
    s->committer_count = 0;
    ls_trx_each(&p->client->trxs, count, s);
}

/* Adds the row of the kind "commits". */
static void add_commit_steps(const struct commit_steps *s, struct ls_status_rows *rows)
{
    json_t *steps = json_object(), *committers = json_array();

    for (size_t i = 0; i < COMMIT_STEPS; i++) {
        json_object_set_new(steps, names[i], json_real((double)s->seen[i] / (double)s->samples));
    }
    for (size_t i = 0; i < s->committer_count; i++) {
        json_array_append_new(committers, json_integer((json_int_t)s->committers[i]));
    }
    ls_rows_add(rows, json_pack("{s:s, s:f, s:I, s:o, s:o}", "kind", "commits", "seconds",
                                (double)(s->last_us - s->first_us) / 1e6, "commits",
                                (json_int_t)(s->last_commits - s->first_commits), "steps", steps,
                                "connections", committers));
}

/* ---- conflicts ---- */

/* Renders the latest conflicts (client/conflicts.h) as lockstep_conflict_row_%, from a copy, so
 * that no loser waits for that. */

static json_t *row_of(const struct ls_provider *p, const struct ls_conflict *c, bool with_keys)
{
    static const char *const kinds[] = {[LS_CONFLICT_BF_ABORT] = "bf_abort",
                                        [LS_CONFLICT_CERTIFICATION] = "certification",
                                        [LS_CONFLICT_DEADLOCK] = "deadlock"};
    char table[LS_CONFLICTS_NAME_SIZE];
    json_t *row = json_object();

    ls_rows_set_number(row, "id", c->id);
    ls_rows_set_number(row, "time_ms", c->time_ms);
    ls_rows_set_text(row, "kind", kinds[c->kind]);
    ls_rows_set_text(row, "table", ls_conflict_table(c, table));
    ls_rows_set_text(row, "schema", c->schema);
    ls_rows_set_text(row, "table_name", c->table);
    ls_rows_set_text(row, "index", c->index);
    if (with_keys) {
        ls_rows_set_text(row, "key", c->key);
        ls_rows_set_text(row, "key_hex", c->key_hex);
    } else if (c->key[0] != '\0') {
        json_object_set_new(row, "key_hidden", json_true());
    }
    ls_rows_set_text(row, "loser_node", p->server.node_name);
    ls_rows_set_number(row, "loser_connection", c->loser_connection);
    ls_rows_set_number(row, "loser_seqno", c->loser_seqno);
    ls_rows_set_text(row, "loser_account", c->loser_account);
    ls_rows_set_text(row, "loser_statement", c->loser_statement);
    ls_rows_set_text(row, "winner_node", c->winner_node);
    ls_rows_set_number(row, "winner_connection", c->winner_connection);
    ls_rows_set_number(row, "winner_seqno", c->winner_seqno);
    ls_rows_set_text(row, "winner_account", c->winner_account);
    ls_rows_set_text(row, "winner_statement", c->winner_statement);
    if (c->winner_ddl) {
        json_object_set_new(row, "winner_ddl", json_true());
    }
    return row;
}

/* with_keys: the reader may see key values, which are row data. */
static void add_conflicts(struct ls_provider *p, bool with_keys, struct ls_status_rows *rows)
{
    struct ls_conflict *latest = malloc(LS_CONFLICTS_KEPT * sizeof(*latest));
    size_t count = latest != NULL ? ls_conflicts_latest(&p->client->conflicts, latest) : 0;

    for (size_t i = 0; i < count; i++) {
        ls_rows_add(rows, row_of(p, &latest[i], with_keys));
    }
    free(latest);
}

/* ---- waits for metadata locks ---- */

/* Lists who waits for whose metadata lock. */

constexpr size_t HOLDERS_MAX = 8;   /* for one waiter; the server has the oldest first */
constexpr size_t WAITERS_MAX = 100; /* in one row */
constexpr size_t TABLE_SIZE = 400;

static json_t *add_row(json_t *list, const char *kind, unsigned long holder, const char *table)
{
    json_t *row = json_pack("{s:s, s:I, s:o, s:[]}", "kind", kind, "holder", (json_int_t)holder,
                            "table", ls_rows_string(table), "waiters");

    json_array_append_new(list, row);
    return row;
}

static void add_waiter(json_t *list, unsigned long holder, const char *table, unsigned long waiter)
{
    json_t *name = ls_rows_string(table), *waiters = NULL, *row;
    size_t i;

    json_array_foreach(list, i, row)
    {
        if (json_integer_value(json_object_get(row, "holder")) == (json_int_t)holder &&
            json_equal(json_object_get(row, "table"), name)) {
            waiters = json_object_get(row, "waiters");
        }
    }
    json_decref(name);
    if ((waiters == NULL || json_array_size(waiters) == WAITERS_MAX) &&
        json_array_size(list) < LS_ACTIVITY_ROWS_MAX) {
        waiters = json_object_get(add_row(list, "metadata", holder, table), "waiters");
    }
    if (waiters != NULL && json_array_size(waiters) < WAITERS_MAX) {
        json_array_append_new(waiters, json_integer((json_int_t)waiter));
    }
}

/* Other locks get no name: that of GET_LOCK() is a literal. */
static void note_wait(void *list, const struct ls_table_lock *lock)
{
    unsigned long holders[HOLDERS_MAX];
    char table[TABLE_SIZE] = "";

    if (lock->granted) {
        return;
    }
    if (lock->table != NULL) {
        snprintf(table, sizeof(table), "%s.%s", lock->db, lock->table);
    }
    const size_t count = ls_lock_waits_holders(lock->connection, holders, HOLDERS_MAX);
    for (size_t i = 0; i < count; i++) {
        add_waiter(list, holders[i], table, lock->connection_id);
    }
}

static void note_locked(void *list, unsigned long holder, const char *db, const char *name)
{
    char table[TABLE_SIZE];

    if (json_array_size(list) < LS_ACTIVITY_ROWS_MAX) {
        snprintf(table, sizeof(table), "%s.%s", db, name);
        (void)add_row(list, "locked", holder, table);
    }
}

/* Adds a row of the kind "metadata" for each holder and table, with the waiters. Where the server's
 * locks cannot be read, it adds one of the kind "unreadable", and one of the kind "locked" for each
 * table that is known to be under LOCK TABLES. This thread must have a connection to read them. */
static void add_metadata_waits(struct ls_status_rows *rows)
{
    json_t *list = json_array(), *row;
    size_t i;

    if (ls_server_connection() != NULL && ls_table_locks_known() && ls_lock_waits_known()) {
        ls_table_locks_each_as_client(note_wait, list);
    } else {
        json_array_append_new(list, json_pack("{s:s}", "kind", "unreadable"));
        ls_held_tables_each(note_locked, list);
    }
    json_array_foreach(list, i, row)
    {
        ls_rows_add(rows, json_incref(row));
    }
    json_decref(list);
}

/* ---- keys ---- */

/* The keys in use and the revoked ones (rule 52), as rows of the status. */

#define REVOKED_IN_ROW 50

static void add_keys(const struct ls_trust *t, struct ls_status_rows *rows)
{
    json_t *revoked = json_array();

    rows->prefix = "key_row";
    rows->count = 0;
    for (uint32_t i = 0; i < t->count; i++) {
        ls_rows_add(rows, json_pack("{s:s,s:s}", "uuid", LS_UUID_STR(&t->nodes[i].id), "key",
                                    ls_key_id_text(&t->nodes[i].key).text));
    }
    for (uint32_t i = 0; i < t->removed_count; i++) {
        if (!ls_key_id_is_zero(&t->removed[i].key)) {
            json_array_append_new(revoked, json_string(ls_key_id_text(&t->removed[i].key).text));
        }
        if (json_array_size(revoked) >= (i + 1 < t->removed_count ? REVOKED_IN_ROW : 1)) {
            ls_rows_add(rows, json_pack("{s:o}", "revoked", revoked));
            revoked = json_array();
        }
    }
    json_decref(revoked);
}

/* ---- the export ---- */

void ls_export_open(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    in_use = p;
    ls_mutex_unlock(&gate);
}

void ls_export_close(struct ls_provider *p)
{
    ls_mutex_lock(&gate);
    if (in_use == p) {
        in_use = NULL;
    }
    ls_mutex_unlock(&gate);
}

void ls_export_post_job(const char *request)
{
    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        (void)ls_jobs_post(in_use, request, NULL);
    }
    ls_mutex_unlock(&gate);
}

uint16_t ls_export_health_port(void)
{
    return atomic_load(&health_port);
}

int lockstep_health_port_v1(unsigned port)
{
    atomic_store(&health_port, (uint16_t)port);
    return 0;
}

int lockstep_proxy_check_v1(void)
{
    ls_proxy_checks_note();
    return 0;
}

int lockstep_proxies_v1(const char *addresses)
{
    ls_proxy_clients_note_proxies(addresses);
    return 0;
}

/* The plugin may be of the previous release, so the table of variables is passed on in its three
 * parts: two that fill a struct lockstep_status each, and the rest among the members' rows, which
 * every release shows whatever their names. */
static const struct ls_variable_range first_part = {0, LOCKSTEP_STATUS_VARS},
                                      second_part = {LOCKSTEP_STATUS_VARS, LOCKSTEP_STATUS_VARS},
                                      last_part = {2 * LOCKSTEP_STATUS_VARS, SIZE_MAX};

struct packing {
    struct lockstep_status *out;
    size_t used; /* of its text; the last byte stays free for a NUL */
};

/* Adds a variable to the struct, and cuts off what does not fit of its value. */
static void pack(void *ctx, const char *name, const char *value)
{
    struct packing *k = ctx;
    char *copy = k->out->text + k->used;

    LS_ASSERT(k->out->count < LOCKSTEP_STATUS_VARS);
    ls_text_copy(copy, sizeof(k->out->text) - k->used, value);
    k->used += strlen(copy);
    k->used += k->used + 1 < sizeof(k->out->text);
    k->out->vars[k->out->count].name = name;
    k->out->vars[k->out->count++].value = copy;
}

static void each_in(struct ls_variable_range part, ls_variable_fn *fn, void *ctx)
{
    ls_mutex_lock(&gate);
    struct ls_members *all = in_use != NULL ? ls_members_read(in_use) : NULL;
    if (all != NULL) {
        ls_variables_each(in_use, all, part, fn, ctx);
    }
    ls_mutex_unlock(&gate);
    free(all);
}

int ls_export_each_variable(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    each_in((struct ls_variable_range){0, SIZE_MAX}, fn, ctx);
    return 0;
}

static int export_part(struct ls_variable_range part, struct lockstep_status *out)
{
    out->count = 0;
    each_in(part, pack, &(struct packing){.out = out});
    return out->count > 0 ? 0 : -1;
}

int lockstep_status_v1(struct lockstep_status *out)
{
    return export_part(first_part, out);
}

int lockstep_more_status_v1(struct lockstep_status *out)
{
    return export_part(second_part, out);
}

static void add_rows(struct ls_provider *p, enum lockstep_rows which, struct ls_status_rows *rows)
{
    struct ls_members *all;

    switch (which) {
    case LOCKSTEP_ROWS_MEMBERS:
        rows->prefix = "member_row";
        all = ls_members_read(p);
        if (all != NULL) {
            ls_variables_each(p, all, last_part, rows->fn, rows->ctx);
            ls_members_add_rows(all, rows);
            rows->prefix = "missing_row";
            rows->count = 0;
            ls_members_add_missing_rows(all, rows);
            rows->prefix = "outsider_row";
            rows->count = 0;
            ls_members_add_outsider_rows(all, rows);
            add_keys(&all->config.trust, rows);
            ls_excerpts_add_rows(all, rows);
        }
        free(all);
        ls_jobs_add_rows(p, rows);
        break;
    case LOCKSTEP_ROWS_CONFLICTS:
    case LOCKSTEP_ROWS_CONFLICT_KEYS:
        rows->prefix = "conflict_row";
        add_conflicts(p, which == LOCKSTEP_ROWS_CONFLICT_KEYS, rows);
        break;
    case LOCKSTEP_ROWS_EVENTS:
        rows->prefix = "event_row";
        ls_event_rows_add(p, rows);
        break;
    case LOCKSTEP_ROWS_LOG:
        rows->prefix = "log_row";
        ls_recent_log_add_rows(rows);
        break;
    case LOCKSTEP_ROWS_ACTIVITY:
        break;
    }
}

/* Other readers of the status, such as the health checks, get the gate between two samples. */
static int export_activity(struct ls_status_rows *rows)
{
    struct commit_steps steps = {};

    for (const int64_t end_us = ls_clock_us() + SAMPLING_US; steps.last_us < end_us;) {
        ls_thread_sleep(SAMPLE_US);
        ls_mutex_lock(&gate);
        const bool open = in_use != NULL;
        if (open) {
            sample_commit_steps(in_use, &steps);
        }
        ls_mutex_unlock(&gate);
        if (!open) {
            return -1;
        }
    }
    rows->prefix = "activity_row";
    add_commit_steps(&steps, rows);
    add_metadata_waits(rows);
    return 0;
}

int lockstep_rows_v1(enum lockstep_rows which,
                     void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    struct ls_status_rows rows = {.fn = fn, .ctx = ctx};

    if (which == LOCKSTEP_ROWS_ACTIVITY) {
        return export_activity(&rows);
    }
    ls_mutex_lock(&gate);
    bool open = in_use != NULL;
    if (open) {
        add_rows(in_use, which, &rows);
    }
    ls_mutex_unlock(&gate);
    return open ? 0 : -1;
}

static void show_variable(const struct wsrep_stats_var *v,
                          void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    char text[40];

    switch (v->type) {
    case WSREP_VAR_STRING:
        fn(ctx, v->name, v->value._string);
        break;
    case WSREP_VAR_INT64:
        snprintf(text, sizeof(text), "%" PRId64, v->value._int64);
        fn(ctx, v->name, text);
        break;
    case WSREP_VAR_DOUBLE:
        snprintf(text, sizeof(text), "%f", v->value._double);
        fn(ctx, v->name, text);
        break;
    }
}

int lockstep_variables_v1(void (*fn)(void *ctx, const char *name, const char *value), void *ctx)
{
    wsrep_t self = {};
    int rc = -1;

    ls_mutex_lock(&gate);
    if (in_use != NULL) {
        self.ctx = in_use;
        struct wsrep_stats_var *vars = ls_wsrep_stats_get(&self);
        for (const struct wsrep_stats_var *v = vars; v != NULL && v->name != NULL; v++) {
            show_variable(v, fn, ctx);
        }
        ls_wsrep_stats_free(&self, vars);
        rc = 0;
    }
    ls_mutex_unlock(&gate);
    return rc;
}
