/* Makes one graph of the waits for row locks and metadata locks, because a chain can have both. */
#include "plugin/ctl/cmd/diagnose/blockers.h"

#include "plugin/ctl/cluster/clients.h"
#include "plugin/ctl/cmd/diagnose/gather.h"
#include "plugin/sql/lexer.h"
#include "plugin/sql/literals.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Each of its objects has connection ids as keys. */
struct graph {
    const json_t *answer;
    json_t *sessions, *transactions;
    json_t *edges;   /* by holder: an array of waiter, lock, table and whether that is a guess */
    json_t *waiting; /* the seconds */
    json_t *reached; /* the waiters of the blockers so far */
};

static struct ls_ctl_short id_of(const json_t *value)
{
    struct ls_ctl_short id;

    if (json_is_string(value)) {
        snprintf(id.text, sizeof(id.text), "%s", json_string_value(value));
    } else {
        snprintf(id.text, sizeof(id.text), "%lld", (long long)json_integer_value(value));
    }
    return id;
}

static json_t *index_by(const json_t *rows, const char *field)
{
    json_t *index = json_object();

    LS_EACH_JSON (row, rows) {
        json_object_set(index, ls_ctl_json_get(row, field), row);
    }
    return index;
}

static void append_under(json_t *object, const char *key, json_t *value)
{
    if (json_object_get(object, key) == NULL) {
        json_object_set_new(object, key, json_array());
    }
    json_array_append_new(json_object_get(object, key), value);
}

static int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static bool is_replication(const json_t *session)
{
    return session == NULL || ls_ctl_json_is(session, "User", "system user");
}

/* Replication gets the last two states when it meets a holder that it cannot abort. */
static bool waits_for_metadata(const json_t *session)
{
    const char *state = ls_ctl_json_get(session, "State");

    return strstr(state, " metadata lock") != NULL ||
           strcmp(state, "Waiting for backup lock") == 0 ||
           strcmp(state, "Waiting to execute in isolation") == 0 ||
           strcmp(state, "Waiting for TOI DDL") == 0;
}

static bool is_running(const json_t *session)
{
    return ls_ctl_json_get(session, "Info")[0] != '\0';
}

/* ---- the graph ---- */

struct edge {
    const char *waiter, *holder, *lock, *table;
    int64_t seconds;
    bool is_guess;
};

static void add_edge(struct graph *g, struct edge e)
{
    if (strcmp(e.waiter, e.holder) != 0) {
        json_object_set_new(g->waiting, e.waiter, json_integer(larger(e.seconds, 0)));
        append_under(g->edges, e.holder,
                     json_pack("{s:s, s:s, s:o, s:b}", "waiter", e.waiter, "lock", e.lock, "table",
                               ls_ctl_json_text(e.table), "guess", e.is_guess));
    }
}

/* InnoDB quotes both parts, and adds the partition. */
static char *plain_table(const char *quoted)
{
    struct ls_lexer s = ls_lexer_of(quoted);
    const struct ls_sql_name name = ls_lexer_take_name(&s);
    char db[256], table[256];

    ls_lexer_unquote(&name.db, db, sizeof(db));
    ls_lexer_unquote(&name.name, table, sizeof(table));
    return ls_ctl_format("%s%s%s", db, db[0] != '\0' ? "." : "", table);
}

/* All transactions that have only read have the id 0, so any of those with locks may be meant. */
static void add_row_waits(struct graph *g)
{
    json_auto_t *tables = index_by(json_object_get(g->answer, "locks"), "id");
    json_auto_t *holders = json_object(), *waiters = json_object();

    LS_EACH_JSON (trx, json_object_get(g->answer, "transactions")) {
        const bool waits = ls_ctl_json_get(trx, "wanted")[0] != '\0';

        if (waits) {
            append_under(waiters, ls_ctl_json_get(trx, "wanted"), json_incref(trx));
        }
        if (ls_ctl_json_number(trx, "locked", 0) > 0 &&
            !(waits && ls_ctl_json_is(trx, "id", "0"))) {
            append_under(holders, ls_ctl_json_get(trx, "id"), json_incref(trx));
        }
    }
    LS_EACH_JSON (wait, json_object_get(g->answer, "waits")) {
        const char *wanted = ls_ctl_json_get(wait, "wanted");
        const json_t *candidates = json_object_get(holders, ls_ctl_json_get(wait, "holder"));
        LS_AUTO char *table = plain_table(ls_ctl_json_get(json_object_get(tables, wanted), "name"));

        LS_EACH_JSON (waiter, json_object_get(waiters, wanted)) {
            LS_EACH_JSON (holder, candidates) {
                add_edge(g, (struct edge){ls_ctl_json_get(waiter, "connection"),
                                          ls_ctl_json_get(holder, "connection"), "row", table,
                                          ls_ctl_json_number(waiter, "waited", 0),
                                          json_array_size(candidates) > 1});
            }
        }
    }
}

/* Applications wait in GET_LOCK() on purpose. */
static void add_metadata_waits(struct graph *g)
{
    LS_EACH_JSON (row, json_object_get(g->answer, "activity")) {
        const struct ls_ctl_short holder = id_of(json_object_get(row, "holder"));

        LS_EACH_JSON (number, json_object_get(row, "waiters")) {
            const struct ls_ctl_short waiter = id_of(number);
            const json_t *session = json_object_get(g->sessions, waiter.text);

            if (!ls_ctl_json_is(session, "State", "User lock")) {
                add_edge(g, (struct edge){waiter.text, holder.text, "metadata",
                                          ls_ctl_json_get(row, "table"),
                                          ls_ctl_json_number(session, "Time", 0), false});
            }
        }
    }
}

/* Returns the first table that the connection has under LOCK TABLES, or NULL. */
static const char *locked_table(const struct graph *g, const char *id)
{
    LS_EACH_JSON (row, json_object_get(g->answer, "activity")) {
        if (ls_ctl_json_is(row, "kind", "locked") &&
            strcmp(id_of(json_object_get(row, "holder")).text, id) == 0) {
            return ls_ctl_json_get(row, "table");
        }
    }
    return NULL;
}

/* Without the server's graph, the holder is a client under LOCK TABLES, or one whose transaction or
 * statement is older than the longest wait. */
static void guess_metadata_waits(struct graph *g)
{
    const json_t *sessions = json_object_get(g->answer, "sessions");
    int64_t longest = -1;

    LS_EACH_JSON (s, sessions) {
        longest =
            waits_for_metadata(s) ? larger(longest, ls_ctl_json_number(s, "Time", 0)) : longest;
    }
    LS_EACH_JSON (s, longest >= 0 ? sessions : NULL) {
        const char *id = ls_ctl_json_get(s, "Id"), *table = locked_table(g, id);
        const int64_t age =
            larger(ls_ctl_json_number(json_object_get(g->transactions, id), "age", -1),
                   is_running(s) ? ls_ctl_json_number(s, "Time", 0) : -1);

        if (is_replication(s) || waits_for_metadata(s) ||
            ls_ctl_json_is(s, "Info", "SHOW PROCESSLIST") || (table == NULL && age < longest)) {
            continue;
        }
        LS_EACH_JSON (waiter, sessions) {
            if (waits_for_metadata(waiter)) {
                add_edge(g, (struct edge){ls_ctl_json_get(waiter, "Id"), id, "metadata",
                                          table != NULL ? table : "",
                                          ls_ctl_json_number(waiter, "Time", 0), true});
            }
        }
    }
}

/* ---- a blocker ---- */

/* InnoDB has more of a statement than the process list. */
static json_t *statement_of(const json_t *session, const json_t *trx)
{
    const char *text = ls_ctl_json_get(trx, "query");
    char stripped[LS_LITERALS_SHOWN_SIZE];

    text = text[0] != '\0' ? text : ls_ctl_json_get(session, "Info");
    ls_literals_strip(text, strlen(text), stripped);
    return stripped[0] != '\0' ? ls_ctl_json_text(stripped) : NULL;
}

static json_t *account_of(const json_t *session)
{
    LS_AUTO char *account = ls_ctl_session_account(session);

    return session != NULL ? ls_ctl_json_text(account) : NULL;
}

static const char *state_of(const struct graph *g, const char *id)
{
    const json_t *session = json_object_get(g->sessions, id);

    LS_EACH_JSON (number, json_object_get(ls_diagnose_row(g->answer, "commits"), "connections")) {
        if (strcmp(id_of(number).text, id) == 0) {
            return "committing";
        }
    }
    return is_replication(session)                        ? "replication"
           : ls_ctl_json_is(session, "Command", "Killed") ? "killed"
           : is_running(session)                          ? "running"
                                                          : "idle";
}

/* Returns the ids of all that wait for the connection, directly or not, in the order of distance.
 */
static json_t *find_waiters(const struct graph *g, const char *id)
{
    json_auto_t *seen = json_pack("{s:b}", id, true);
    json_t *found = json_pack("[s]", id);

    LS_EACH_JSON (holder, found) {
        LS_EACH_JSON (edge, json_object_get(g->edges, json_string_value(holder))) {
            const char *waiter = ls_ctl_json_get(edge, "waiter");

            if (json_object_get(seen, waiter) == NULL) {
                json_object_set_new(seen, waiter, json_true());
                json_array_append_new(found, json_string(waiter));
            }
        }
    }
    json_array_remove(found, 0);
    return found;
}

static void describe_waiters(struct graph *g, const char *id, json_t *blocker)
{
    json_auto_t *waiters = find_waiters(g, id);
    const char *first = "";
    int64_t longest = -1;
    bool has_applier = false;

    LS_EACH_JSON (waiter, waiters) {
        const char *waiter_id = json_string_value(waiter);
        const int64_t seconds = ls_ctl_json_number(g->waiting, waiter_id, 0);

        json_object_set_new(g->reached, waiter_id, json_true());
        has_applier |= is_replication(json_object_get(g->sessions, waiter_id));
        first = seconds > longest ? waiter_id : first;
        longest = larger(longest, seconds);
    }
    const json_t *session = json_object_get(g->sessions, first);
    json_object_set_new(blocker, "waiters", json_integer((json_int_t)json_array_size(waiters)));
    json_object_set_new(blocker, "blocks_replication", json_boolean(has_applier));
    json_object_set_new(blocker, "longest_wait_seconds", json_integer(longest));
    (void)json_object_set_new(blocker, "waiter_account", account_of(session));
    (void)json_object_set_new(blocker, "waiter_statement",
                              statement_of(session, json_object_get(g->transactions, first)));
}

static void describe_locks(const struct graph *g, const char *id, json_t *blocker)
{
    json_auto_t *seen = json_object();
    json_t *locks = json_array();
    bool is_certain = false;

    LS_EACH_JSON (edge, json_object_get(g->edges, id)) {
        const char *kind = ls_ctl_json_get(edge, "lock"), *table = ls_ctl_json_get(edge, "table");
        LS_AUTO char *key = ls_ctl_format("%s %s", kind, table);

        is_certain |= !ls_ctl_json_true(edge, "guess");
        if (json_object_get(seen, key) == NULL) {
            json_object_set_new(seen, key, json_true());
            json_array_append_new(locks, json_pack("{s:s, s:s}", "kind", kind, "table", table));
        }
    }
    json_object_set_new(blocker, "locks", locks);
    json_object_set_new(blocker, "certain", json_boolean(is_certain));
}

/* A lock outside a transaction is at least as old as the longest wait for it. KILL would not end
 * the wait of a commit, nor speed up a rollback. */
static json_t *describe(struct graph *g, const char *node, const char *id)
{
    const json_t *session = json_object_get(g->sessions, id);
    const json_t *trx = json_object_get(g->transactions, id);
    const char *state = state_of(g, id);
    const int64_t seconds = ls_ctl_json_number(session, "Time", 0);
    json_t *blocker = json_pack("{s:o, s:I, s:o*, s:s, s:I, s:o*, s:I}", "node",
                                ls_ctl_json_text(node), "connection", strtoll(id, NULL, 10),
                                "account", account_of(session), "state", state, "state_seconds",
                                (json_int_t)seconds, "statement", statement_of(session, trx),
                                "changed_rows", (json_int_t)ls_ctl_json_number(trx, "changed", 0));

    describe_locks(g, id, blocker);
    describe_waiters(g, id, blocker);
    const bool is_in_transaction = ls_ctl_json_number(trx, "age", -1) >= 0;
    const int64_t age =
        larger(seconds, is_in_transaction ? ls_ctl_json_number(trx, "age", 0)
                                          : ls_ctl_json_number(blocker, "longest_wait_seconds", 0));
    json_object_set_new(blocker, "age_seconds", json_integer(age));
    if (age >= LS_BLOCKER_OLD_S && (strcmp(state, "idle") == 0 || strcmp(state, "running") == 0)) {
        json_object_set_new(blocker, "kill", json_sprintf("KILL %s", id));
    }
    return blocker;
}

/* One that KILL can end comes first, because a commit may wait for it. */
static bool precedes(const json_t *a, const json_t *b)
{
    const int64_t order[][2] = {
        {json_object_get(a, "kill") != NULL, json_object_get(b, "kill") != NULL},
        {ls_ctl_json_true(a, "certain"), ls_ctl_json_true(b, "certain")},
        {ls_ctl_json_number(a, "age_seconds", 0), ls_ctl_json_number(b, "age_seconds", 0)},
        {ls_ctl_json_number(a, "waiters", 0), ls_ctl_json_number(b, "waiters", 0)}};

    for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++) {
        if (order[i][0] != order[i][1]) {
            return order[i][0] > order[i][1];
        }
    }
    return false;
}

static void insert(json_t *all, json_t *blocker)
{
    size_t at = 0;

    while (at < json_array_size(all) && !precedes(blocker, json_array_get(all, at))) {
        at++;
    }
    json_array_insert_new(all, at, blocker);
}

/* A holder that waits itself counts if no other blocker is behind its waiters. That is a cycle
 * through both kinds of lock, which the server does not detect. */
static void add_heads(struct graph *g, const char *node, bool that_wait, json_t *all)
{
    const char *id;
    json_t *edges;

    json_object_foreach(g->edges, id, edges)
    {
        const bool has_ended = strcmp(id, "0") != 0 && json_object_get(g->sessions, id) == NULL &&
                               json_object_get(g->transactions, id) == NULL;

        if (!has_ended && (json_object_get(g->waiting, id) != NULL) == that_wait &&
            json_object_get(g->reached, id) == NULL) {
            insert(all, describe(g, node, id));
        }
    }
}

void ls_blockers_add(json_t *all, const char *node, const json_t *answer)
{
    json_auto_t *sessions = index_by(json_object_get(answer, "sessions"), "Id");
    json_auto_t *transactions = index_by(json_object_get(answer, "transactions"), "connection");
    json_auto_t *edges = json_object(), *waiting = json_object(), *reached = json_object();
    struct graph g = {answer, sessions, transactions, edges, waiting, reached};

    add_row_waits(&g);
    if (ls_diagnose_row(answer, "commits") == NULL ||
        ls_diagnose_row(answer, "unreadable") != NULL) {
        guess_metadata_waits(&g);
    } else {
        add_metadata_waits(&g);
    }
    add_heads(&g, node, false, all);
    add_heads(&g, node, true, all);
}

json_t *ls_blockers_count_sessions(const json_t *answer)
{
    json_auto_t *transactions = index_by(json_object_get(answer, "transactions"), "connection");
    const json_t *oldest = NULL;
    int connected = 0, running = 0, row = 0, metadata = 0;

    LS_EACH_JSON (s, json_object_get(answer, "sessions")) {
        const json_t *trx = json_object_get(transactions, ls_ctl_json_get(s, "Id"));

        if (is_replication(s) || ls_ctl_json_is(s, "Info", "SHOW PROCESSLIST") ||
            ls_ctl_json_is(s, "Command", "Daemon")) {
            continue;
        }
        connected++;
        if (ls_ctl_json_get(trx, "wanted")[0] != '\0') {
            row++;
        } else if (waits_for_metadata(s)) {
            metadata++;
        } else if (is_running(s)) {
            running++;
            if (ls_ctl_json_number(s, "Time", 0) > ls_ctl_json_number(oldest, "Time", 0)) {
                oldest = s;
            }
        }
    }
    const json_t *trx = json_object_get(transactions, ls_ctl_json_get(oldest, "Id"));
    json_t *longest = oldest == NULL ? NULL
                                     : json_pack("{s:I, s:o*, s:I, s:o*}", "connection",
                                                 (json_int_t)ls_ctl_json_number(oldest, "Id", 0),
                                                 "account", account_of(oldest), "seconds",
                                                 (json_int_t)ls_ctl_json_number(oldest, "Time", 0),
                                                 "statement", statement_of(oldest, trx));
    return json_pack("{s:i, s:i, s:i, s:i, s:o*}", "connected", connected, "running", running,
                     "row_waits", row, "metadata_waits", metadata, "longest", longest);
}
