/* lockstepctl conflicts: merges the conflicts that each node has lost, by table, key and
 * statement. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/clients.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/problems/public.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int64_t limit = 10, since_us;

static const struct ls_ctl_option options[] = {
    {"limit", "N", "Show this many tables, keys, statements and latest conflicts. Default: 10.",
     .number = &limit},
    {"since", "TIME", "Count only the conflicts of this last period, among each node's latest 100.",
     .duration_us = &since_us},
    {0}};

struct answer {
    json_t *rows; /* NULL: the node has given none */
    json_t *sessions;
    int64_t started_ms, innodb_deadlocks;
};

static int64_t read_counter(struct ls_ctl_node *n, const char *name)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE '%s'", name);

    return ls_ctl_json_number(json_array_get(rows, 0), "Value", 0);
}

static void fetch(struct ls_ctl_node *n, size_t index, void *ctx)
{
    struct answer *a = (struct answer *)ctx + index;

    if (n->has_plugin && ls_ctl_exec(n, "SET SESSION wsrep_dirty_reads = ON")) {
        a->innodb_deadlocks = read_counter(n, "Innodb_deadlocks");
        a->started_ms = ls_clock_wall_ms() - (read_counter(n, "Uptime") + 1) * 1000;
        a->sessions = ls_ctl_rows(n, "SHOW PROCESSLIST");
        a->rows = ls_ctl_rows(n, "SELECT VARIABLE_VALUE AS v "
                                 "FROM information_schema.SESSION_STATUS "
                                 "WHERE VARIABLE_NAME LIKE 'LOCKSTEP\\_CONFLICT\\_ROW\\_%%'");
    }
}

/* Why a node has given no list, for free(). */
static char *why_skipped(const struct ls_ctl_node *n)
{
    if (n->mysql == NULL) {
        return ls_ctl_failure_line(n);
    }
    if (n->provider != LS_CTL_LOCKSTEP) {
        return ls_ctl_format("%s: does not run Lockstep, and keeps no list of conflicts", n->name);
    }
    if (!n->has_plugin) {
        return ls_ctl_format("%s: has no status plugin. Run INSTALL SONAME 'lockstep_status'",
                             n->name);
    }
    return ls_ctl_format("%s: %s", n->name, n->error);
}

/* Adds amount to the count of the group with the fields of identity, whose reference it takes. */
static json_t *tally(json_t *groups, json_t *identity, int64_t amount)
{
    LS_AUTO char *name = json_dumps(identity, JSON_COMPACT | JSON_SORT_KEYS);
    json_t *group = json_object_get(groups, name);

    if (group == NULL) {
        group = identity;
        json_object_set(groups, name, group);
    }
    json_object_set_new(group, "count",
                        json_integer(ls_ctl_json_number(group, "count", 0) + amount));
    json_decref(identity);
    return group;
}

static json_t *table_named(const char *name)
{
    return json_pack("{s:o}", "table", ls_ctl_json_text(name[0] != '\0' ? name : "other"));
}

struct summary {
    json_t *tables, *keys, *statements; /* objects of groups */
    json_t *latest, *skipped;
    const struct ls_ctl_cluster *cluster;
    const struct answer *answers;
    int64_t total, deadlocks;
    int64_t unlisted; /* deadlocks that only InnoDB has counted */
    size_t nodes;
    bool keys_hidden;
};

/* A write-set names no account, but the winner's connection may still be open. */
static void add_winner_account(const struct summary *s, json_t *conflict)
{
    LS_EACH_NODE (n, s->cluster) {
        const struct answer *a = &s->answers[n_index];

        if (!ls_ctl_json_is(conflict, "winner_node", n->name) ||
            ls_ctl_json_number(conflict, "time_ms", 0) < a->started_ms) {
            continue;
        }
        LS_EACH_JSON (session, a->sessions) {
            if (ls_ctl_json_number(session, "Id", 0) ==
                ls_ctl_json_number(conflict, "winner_connection", -1)) {
                LS_AUTO char *account = ls_ctl_session_account(session);

                json_object_set_new(conflict, "winner_account", ls_ctl_json_text(account));
            }
        }
    }
}

static void tally_statements(struct summary *s, json_t *conflict)
{
    static const char *const fields[] = {"kind", "table", "loser_account", "loser_statement",
                                         "winner_statement"};
    json_t *identity = json_object(), *account = json_object_get(conflict, "winner_account");

    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
        (void)json_object_set(identity, fields[i], json_object_get(conflict, fields[i]));
    }
    json_t *group = tally(s->statements, identity, 1);
    if (account != NULL) {
        json_object_set(group, "winner_account", account);
    }
}

static void add_conflict(struct summary *s, json_t *conflict)
{
    int64_t time_ms = ls_ctl_json_number(conflict, "time_ms", 0);
    json_t *group;

    if (!json_is_object(conflict) ||
        (since_us > 0 && time_ms < ls_clock_wall_ms() - since_us / 1000)) {
        return;
    }
    json_array_append(s->latest, conflict);
    s->keys_hidden |= ls_ctl_json_true(conflict, "key_hidden");
    if (since_us > 0) {
        tally(s->tables, table_named(ls_ctl_json_get(conflict, "table")), 1);
        s->total++;
        s->deadlocks += ls_ctl_json_is(conflict, "kind", "deadlock");
    }
    if (ls_ctl_json_is(conflict, "loser_account", LS_PUBLIC_HIDDEN)) {
        s->keys_hidden = true;
    } else if (json_object_get(conflict, "loser_account") != NULL) {
        if (json_object_get(conflict, "winner_account") == NULL) {
            add_winner_account(s, conflict);
        }
        tally_statements(s, conflict);
    }
    if (json_object_get(conflict, "key") != NULL) {
        group = tally(s->keys,
                      json_pack("{s:O*, s:O*, s:O}", "table", json_object_get(conflict, "table"),
                                "index", json_object_get(conflict, "index"), "key",
                                json_object_get(conflict, "key")),
                      1);
        if (time_ms > ls_ctl_json_number(group, "last_ms", 0)) {
            json_object_set_new(group, "last_ms", json_integer(time_ms));
        }
    }
}

static void add_node(struct summary *s, const struct ls_ctl_node *n, const struct answer *a)
{
    json_auto_t *counts = since_us > 0 ? NULL : ls_ctl_status_json(n, "lockstep_conflict_table");
    json_t *value;
    const char *table;
    size_t i;

    json_object_foreach(counts, table, value)
    {
        tally(s->tables, table_named(table), json_integer_value(value));
        s->total += json_integer_value(value);
    }
    json_array_foreach(a->rows, i, value)
    {
        json_auto_t *conflict = json_loads(ls_ctl_json_get(value, "v"), 0, NULL);

        add_conflict(s, conflict);
    }
    if (since_us == 0) {
        const int64_t listed = ls_ctl_status_number(n, "lockstep_deadlocks", 0);

        s->deadlocks += listed;
        s->unlisted += a->innodb_deadlocks > listed ? a->innodb_deadlocks - listed : 0;
    }
    s->nodes++;
}

static int descending(const void *a, const void *b)
{
    static const char *const keys[] = {"count", "last_ms", "time_ms", "id"};
    const int rest = ls_ctl_json_is(*(json_t *const *)a, "table", "other") -
                     ls_ctl_json_is(*(json_t *const *)b, "table", "other");

    if (rest != 0) {
        return rest;
    }
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        int64_t x = ls_ctl_json_number(*(json_t *const *)a, keys[i], 0);
        int64_t y = ls_ctl_json_number(*(json_t *const *)b, keys[i], 0);

        if (x != y) {
            return x > y ? -1 : 1;
        }
    }
    return 0;
}

/* The first `limit` values of an object or array, whose reference it takes. */
static json_t *top(json_t *values)
{
    size_t count = 0, i;
    LS_AUTO json_t **items =
        ls_alloc((json_object_size(values) + json_array_size(values)) * sizeof(*items));
    json_t *result = json_array(), *value;
    const char *key;

    json_object_foreach(values, key, value)
    {
        items[count++] = value;
    }
    json_array_foreach(values, i, value)
    {
        items[count++] = value;
    }
    qsort(items, count, sizeof(*items), descending);
    for (i = 0; i < count && (int64_t)i < limit; i++) {
        json_array_append(result, items[i]);
    }
    json_decref(values);
    return result;
}

static void add_field(struct ls_ctl_table *t, const json_t *row, const char *key)
{
    const json_t *value = json_object_get(row, key);
    char clock[LS_TERMINAL_TIME_SIZE];

    if (value == NULL) {
        ls_ctl_cell(t, LS_CTL_DIM, "-");
    } else if (strstr(key, "_ms") != NULL) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_terminal_time(json_integer_value(value), clock));
    } else if (json_is_integer(value)) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%lld", (long long)json_integer_value(value));
    } else {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(row, key));
    }
}

static void print_list(const char *title, const json_t *rows, const char *headings,
                       const char *const *keys)
{
    struct ls_ctl_table *t;

    if (json_array_size(rows) == 0) {
        return;
    }
    ls_ctl_blank_line();
    ls_ctl_say(LS_CTL_PLAIN, "%s:", title);
    t = ls_ctl_table_new(headings);
    LS_EACH_JSON (row, rows) {
        for (const char *const *key = keys; *key != NULL; key++) {
            add_field(t, row, *key);
        }
    }
    ls_ctl_table_print(t);
}

static void print_party(const char *outcome, const char *account, const char *statement)
{
    if (account[0] != '\0' || statement[0] != '\0') {
        ls_ctl_say(LS_CTL_PLAIN, "  %-5s %s%s%s", outcome, account,
                   account[0] != '\0' && statement[0] != '\0' ? ": " : "", statement);
    }
}

static void print_statements(const json_t *groups)
{
    LS_EACH_JSON (g, groups) {
        const char *table = ls_ctl_json_get(g, "table");

        if (g_index == 0) {
            ls_ctl_blank_line();
            ls_ctl_say(LS_CTL_PLAIN, "Hottest statements, among the conflicts that are kept:");
        }
        ls_ctl_say(LS_CTL_PLAIN, "%" PRId64 " x %s%s%s", ls_ctl_json_number(g, "count", 0),
                   ls_ctl_json_get(g, "kind"), table[0] != '\0' ? " on " : "", table);
        print_party("lost", ls_ctl_json_get(g, "loser_account"),
                    ls_ctl_json_get(g, "loser_statement"));
        print_party("won", ls_ctl_json_get(g, "winner_account"),
                    ls_ctl_json_get(g, "winner_statement"));
    }
}

static void print_summary(struct summary *s)
{
    json_t *tables = top(s->tables), *keys = top(s->keys), *latest = top(s->latest);
    json_t *statements = top(s->statements);

    ls_ctl_say(LS_CTL_BOLD, "%" PRId64 " conflict%s on %zu node%s %s%s.", s->total,
               s->total == 1 ? "" : "s", s->nodes, s->nodes == 1 ? "" : "s",
               since_us > 0 ? "in the last " : "since the servers started",
               since_us > 0 ? ls_ctl_duration(since_us).text : "");
    if (s->deadlocks > 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Deadlocks within one node: %" PRId64 " of them. A single server has those too. "
                   "They go away if transactions lock their rows in the same order.",
                   s->deadlocks);
    }
    if (s->unlisted > 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Further deadlocks that InnoDB has counted: %" PRId64
                   ". SHOW ENGINE INNODB STATUS has a node's latest one.",
                   s->unlisted);
    }
    print_list("Hottest tables", tables, ">COUNT|TABLE", (const char *[]){"count", "table", NULL});
    print_list("Hottest keys, among the conflicts that are kept", keys,
               ">COUNT|TABLE|INDEX|KEY|LAST",
               (const char *[]){"count", "table", "index", "key", "last_ms", NULL});
    print_statements(statements);
    print_list("Latest", latest, "TIME|KIND|TABLE|KEY|LOSER|>CONN|WINNER|>CONN|>SEQNO",
               (const char *[]){"time_ms", "kind", "table", "key", "loser_node", "loser_connection",
                                "winner_node", "winner_connection", "winner_seqno", NULL});
    if (s->keys_hidden) {
        ls_ctl_warn("Tables and keys are hidden: the account lacks the PROCESS privilege");
    }
    ls_ctl_print_json(json_pack("{s:I, s:I, s:I, s:o, s:o, s:o, s:o, s:b, s:O}", "total",
                                (json_int_t)s->total, "deadlocks", (json_int_t)s->deadlocks,
                                "unlisted_deadlocks", (json_int_t)s->unlisted, "tables", tables,
                                "keys", keys, "statements", statements, "latest", latest,
                                "keys_hidden", s->keys_hidden, "skipped", s->skipped));
}

static void skip_absent(struct summary *s, const struct ls_ctl_cluster *c)
{
    json_auto_t *absent = ls_ctl_absent(c, false);

    LS_EACH_JSON (node, absent) {
        LS_AUTO char *why = ls_ctl_format("%s: %s", ls_ctl_json_get(node, "name"),
                                          ls_ctl_json_get(node, "problem"));

        json_array_append_new(s->skipped, ls_ctl_json_text(why));
    }
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct summary s = {json_object(), json_object(), json_object(), json_array(),
                        .skipped = json_array()};
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    struct answer *answers;
    json_t *line;
    size_t i;

    ls_ctl_cluster_open(&c);
    answers = ls_alloc(c.count * sizeof(*answers));
    ls_ctl_cluster_each(&c, fetch, answers);
    s.cluster = &c;
    s.answers = answers;
    for (i = 0; i < c.count; i++) {
        if (answers[i].rows != NULL) {
            add_node(&s, c.nodes[i], &answers[i]);
        } else {
            LS_AUTO char *why = why_skipped(c.nodes[i]);

            json_array_append_new(s.skipped, ls_ctl_json_text(why));
        }
    }
    skip_absent(&s, &c);
    json_array_foreach(s.skipped, i, line)
    {
        if (s.nodes == 0) {
            (void)ls_ctl_fail(LS_CTL_FAILED, "%s", json_string_value(line));
        } else {
            ls_ctl_warn("%s", json_string_value(line));
        }
    }
    if (s.nodes > 0) {
        print_summary(&s);
    }
    for (i = 0; i < c.count; i++) {
        json_decref(answers[i].rows);
        json_decref(answers[i].sessions);
    }
    free(answers);
    return s.nodes == 0                     ? LS_CTL_FAILED
           : json_array_size(s.skipped) > 0 ? LS_CTL_PROBLEM
                                            : LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_conflicts_command = {
    .name = "conflicts",
    .summary = "Show the tables, keys and statements behind deadlock errors",
    .description =
        "The command collects the certification failures, BF aborts and local deadlocks of all "
        "nodes. The counts for each table begin at each server's start. The keys, accounts and "
        "statements come from each node's latest 100 conflicts. Statements are shown without their "
        "literals.\n\n"
        "The nodes need the status plugin, and the account needs `PROCESS` to see names. The "
        "command exits with 1 if a node is missing, or could not be asked.\n\n"
        "The JSON has `total`, `deadlocks`, `tables`, `keys`, `statements`, `latest`, "
        "`keys_hidden` and `skipped`. `unlisted_deadlocks` is the number of deadlocks that only "
        "InnoDB has counted.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
