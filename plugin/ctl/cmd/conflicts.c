/* lockstepctl conflicts: merges the conflicts that each node has lost, by table and by key. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/os/terminal.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int64_t limit = 10, since_us;

static const struct ls_ctl_option options[] = {
    {"limit", "N", "Show this many tables, keys and latest conflicts. Default: 10.",
     .number = &limit},
    {"since", "TIME", "Count only the conflicts of this last period, among those that are kept.",
     .duration_us = &since_us},
    {0}};

static void fetch(struct ls_ctl_node *n, size_t index, void *ctx)
{
    json_t **answers = ctx;

    if (n->has_plugin && ls_ctl_exec(n, "SET SESSION wsrep_dirty_reads = ON")) {
        answers[index] =
            ls_ctl_rows(n, "SELECT VARIABLE_VALUE AS v "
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
    json_t *tables, *keys; /* objects of groups */
    json_t *latest, *skipped;
    int64_t total;
    size_t nodes;
    bool keys_hidden;
};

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

static void add_node(struct summary *s, const struct ls_ctl_node *n, const json_t *answer)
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
    json_array_foreach(answer, i, value)
    {
        json_auto_t *conflict = json_loads(ls_ctl_json_get(value, "v"), 0, NULL);

        add_conflict(s, conflict);
    }
    s->nodes++;
}

static int descending(const void *a, const void *b)
{
    static const char *const keys[] = {"count", "last_ms", "time_ms", "id"};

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

static void print_summary(struct summary *s)
{
    json_t *tables = top(s->tables), *keys = top(s->keys), *latest = top(s->latest);

    ls_ctl_say(LS_CTL_BOLD, "%" PRId64 " conflict%s on %zu node%s %s%s.", s->total,
               s->total == 1 ? "" : "s", s->nodes, s->nodes == 1 ? "" : "s",
               since_us > 0 ? "in the last " : "since the servers started",
               since_us > 0 ? ls_ctl_duration(since_us).text : "");
    print_list("Hottest tables", tables, ">COUNT|TABLE", (const char *[]){"count", "table", NULL});
    print_list("Hottest keys, among the conflicts that are kept", keys,
               ">COUNT|TABLE|INDEX|KEY|LAST",
               (const char *[]){"count", "table", "index", "key", "last_ms", NULL});
    print_list("Latest", latest, "TIME|KIND|TABLE|KEY|LOSER|>CONN|WINNER|>CONN|>SEQNO",
               (const char *[]){"time_ms", "kind", "table", "key", "loser_node", "loser_connection",
                                "winner_node", "winner_connection", "winner_seqno", NULL});
    if (s->keys_hidden) {
        ls_ctl_warn("Tables and keys are hidden: the account lacks the PROCESS privilege");
    }
    ls_ctl_print_json(json_pack("{s:I, s:o, s:o, s:o, s:b, s:O}", "total", (json_int_t)s->total,
                                "tables", tables, "keys", keys, "latest", latest, "keys_hidden",
                                s->keys_hidden, "skipped", s->skipped));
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
    struct summary s = {json_object(), json_object(), json_array(), .skipped = json_array()};
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {0};
    json_t **answers, *line;
    size_t i;

    ls_ctl_cluster_open(&c);
    answers = ls_alloc(c.count * sizeof(*answers));
    ls_ctl_cluster_each(&c, fetch, answers);
    for (i = 0; i < c.count; i++) {
        if (answers[i] != NULL) {
            add_node(&s, c.nodes[i], answers[i]);
            json_decref(answers[i]);
        } else {
            LS_AUTO char *why = why_skipped(c.nodes[i]);

            json_array_append_new(s.skipped, ls_ctl_json_text(why));
        }
    }
    skip_absent(&s, &c);
    json_array_foreach(s.skipped, i, line)
    {
        if (s.nodes == 0) {
            ls_ctl_fail(LS_CTL_FAILED, "%s", json_string_value(line));
        } else {
            ls_ctl_warn("%s", json_string_value(line));
        }
    }
    if (s.nodes > 0) {
        print_summary(&s);
    }
    free(answers);
    return s.nodes == 0                     ? LS_CTL_FAILED
           : json_array_size(s.skipped) > 0 ? LS_CTL_PROBLEM
                                            : LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_conflicts_command = {
    .name = "conflicts",
    .summary = "Show the tables and keys behind deadlock errors",
    .description =
        "A conflict is a certification failure or a BF abort, and is recorded on the node that "
        "lost "
        "it. The command merges the lists of all nodes. Tables are counted since each server "
        "started; "
        "keys come from the latest 100 conflicts of each node.\n\n"
        "It needs the status plugin, and the `PROCESS` privilege to see tables and keys. The exit "
        "code is 1 "
        "if "
        "a node is missing or could not be asked. The JSON has `total`, `tables`, `keys`, "
        "`latest`, "
        "`keys_hidden` and `skipped`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
