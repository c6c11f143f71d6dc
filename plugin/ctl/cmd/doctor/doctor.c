/* lockstepctl doctor: runs all checks, and prints the measurements and the findings. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/commit_cost.h"
#include "plugin/ctl/cmd/doctor/checks.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/schema/add_key.h"
#include "plugin/ctl/schema/checks.h"
#include "wsrep/base/options.h"

#include <string.h>

/* ---- the check for mariadb-dump ---- */

/* Warns that mariadb-dump fails with its default options for a database that has a sequence, on a
 * node that lacks patches. */

#define SEQUENCES                                                                                  \
    "SELECT MIN(TABLE_SCHEMA) AS first, COUNT(DISTINCT TABLE_SCHEMA) AS count"                     \
    " FROM information_schema.TABLES WHERE TABLE_TYPE = 'SEQUENCE'"

/* What this machine's option files make of mariadb-dump. */
struct dump_options {
    bool is_one_transaction, locks_tables;
};

static void read_switch(const struct ls_ctl_setting *s, const char *name, bool *on)
{
    static const char skip[] = "skip-";

    if (strncmp(s->name, skip, strlen(skip)) == 0 && strcmp(s->name + strlen(skip), name) == 0) {
        *on = false;
    } else if (strcmp(s->name, name) == 0) {
        *on = true;
        (void)(s->value != NULL && ls_option_parse_bool(s->value, on));
    }
}

static void note_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct dump_options *o = ctx;

    if (ls_ctl_group_is(s->group, "mariadb-dump") || ls_ctl_group_is(s->group, "mysqldump")) {
        read_switch(s, "single-transaction", &o->is_one_transaction);
        read_switch(s, "lock-tables", &o->locks_tables);
        read_switch(s, "opt", &o->locks_tables);
    }
}

static bool has_unpatched_node(struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (n->status != NULL && !ls_ctl_status_is(n, "lockstep_server_mode", "patched")) {
            return true;
        }
    }
    return false;
}

/* A query that fails is not reported: the checks of tables ask the same, and do. */
static void check_sequence_dumps(struct ls_doctor *d)
{
    struct dump_options o = {.locks_tables = true};
    struct ls_ctl_node *n = ls_doctor_first_synced(d);

    (void)ls_ctl_option_files_read(note_setting, &o, NULL); /* main() has reported errors */
    if (n == NULL || !has_unpatched_node(d) || !o.locks_tables || o.is_one_transaction) {
        return;
    }
    n->timeout_us = d->timeout_us;
    json_auto_t *rows = ls_ctl_rows(n, SEQUENCES);
    n->timeout_us = ls_ctl_common.timeout_us;
    const json_t *row = json_array_get(rows, 0);

    if (row != NULL && !ls_ctl_json_is(row, "count", "0")) {
        ls_doctor_report(
            d, NULL, LS_DOCTOR_WARNING,
            "Give mariadb-dump the option `--single-transaction` wherever it runs. On this "
            "machine, "
            "put the line `single-transaction` into the group `[mariadb-dump]` of an option file.",
            "The database %s%s a sequence, which a node without patches does not lock. With its "
            "default options, mariadb-dump fails there with error 1235.",
            ls_ctl_json_get(row, "first"),
            ls_ctl_json_is(row, "count", "1") ? " has" : " and others have");
    }
}

static const struct ls_doctor_check dumps_checks[] = {
    {"sequence-dumps", .cluster = check_sequence_dumps},
    {0},
};

/* ---- the command ---- */

static struct ls_ctl_list ignored;
static const char *key_table;
static int64_t timeout_us = 60000000;

static const struct ls_ctl_option options[] = {
    {"ignore", "CHECK", "Leave out this check.", .list = &ignored},
    {"key-sql", "DB.TABLE",
     "In place of the checks, print the statements that give this table a primary key, numbered "
     "alike on all nodes.",
     .text = &key_table},
    {"timeout", "TIME", "Limit for reading all table definitions. Default: 60s.",
     .duration_us = &timeout_us},
    {0}};

static const struct ls_doctor_check *const groups[] = {ls_doctor_nodes_checks,
                                                       ls_doctor_safety_checks,
                                                       ls_doctor_speed_checks,
                                                       ls_doctor_security_checks,
                                                       ls_doctor_tables_checks,
                                                       ls_doctor_transparent_checks,
                                                       dumps_checks,
                                                       NULL};

static enum ls_ctl_exit check_name(const char *name)
{
    LS_AUTO_BUF struct ls_ctl_buf all = {};

    for (const struct ls_doctor_check *const *g = groups; *g != NULL; g++) {
        for (const struct ls_doctor_check *c = *g; c->name != NULL; c++) {
            if (strcmp(c->name, name) == 0) {
                return LS_CTL_OK;
            }
            ls_ctl_buf_add(&all, "%s%s", all.size > 0 ? ", " : "", c->name);
        }
    }
    return ls_ctl_fail(LS_CTL_USAGE, "there is no check '%s'. The checks are: %s", name, all.text);
}

static void read_server_status(struct ls_ctl_node *n, size_t index, void *ctx)
{
    static const char *const names[] = {"uptime", "slaves_running"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE '%s'", names[i]);

        json_object_set(n->status, names[i], json_object_get(json_array_get(rows, 0), "Value"));
    }
    ls_doctor_read_chosen_variables(n);
}

/* ---- output ---- */

/* A negative value is unknown. */
static void add_ms(struct ls_ctl_table *t, json_t *row, const char *key, double ms)
{
    json_object_set_new(row, key, ms >= 0 ? json_real(ms) : json_null());
    if (ms >= 0) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%.2f ms", ms);
    } else {
        ls_ctl_cell(t, LS_CTL_DIM, "-");
    }
}

static void add_costs(struct ls_ctl_table *t, json_t *row, const struct ls_ctl_node *n)
{
    bool known = ls_doctor_examines(n) && n->provider == LS_CTL_LOCKSTEP;
    struct ls_cost cost = known ? ls_cost_of_lockstep(n) : (struct ls_cost){.round_trip_ms = -1};

    json_object_set_new(row, "commit_syncs",
                        known ? json_integer(ls_cost_syncs(&cost)) : json_null());
    add_ms(t, row, "commit_ms", ls_cost_commit_ms(&cost));
    add_ms(t, row, "causal_read_ms", ls_cost_read_ms(&cost));
}

static json_t *add_node(struct ls_ctl_table *t, const struct ls_doctor *d,
                        const struct ls_ctl_node *n)
{
    bool known = ls_doctor_examines(n);
    const char *provider = !known ? NULL : n->provider == LS_CTL_GALERA ? "Galera" : "Lockstep";
    const char *version = ls_ctl_variable(n, "version");
    struct ls_ctl_node_tls tls = known ? ls_ctl_node_tls(n) : (struct ls_ctl_node_tls){};
    double window_s =
        known ? ls_doctor_number(n->status, "lockstep_log_seconds", ls_doctor_ist_window_s(n)) : -1;
    LS_AUTO char *label = ls_doctor_label(d, n);
    json_t *row =
        json_pack("{s:o,s:o,s:b,s:s?,s:o,s:o,s:o}", "node", ls_ctl_json_text(n->name), "address",
                  ls_ctl_json_text(n->address), "checked", known, "provider", provider, "server",
                  ls_ctl_json_text(known ? version : NULL), "log_seconds",
                  window_s >= 0 ? json_integer((json_int_t)window_s) : json_null(),
                  "certificate_days", tls.days_known ? json_integer(tls.days) : json_null());

    ls_ctl_cell(t, known ? LS_CTL_PLAIN : LS_CTL_BAD, "%s", label);
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s", known ? provider : "-");
    ls_ctl_cell(t, LS_CTL_PLAIN, "%.*s", known ? (int)strcspn(version, "-") : 1,
                known ? version : "-");
    add_ms(t, row, "round_trip_ms", known ? ls_doctor_round_trip_ms(n) : -1);
    add_ms(t, row, "sync_ms", known ? ls_doctor_number(n->status, "lockstep_log_sync_ms", -1) : -1);
    add_costs(t, row, n);
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s",
                window_s >= 0 ? ls_ctl_duration((int64_t)window_s * 1000000).text : "-");
    if (tls.days_known) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%lld days", (long long)tls.days);
    } else {
        ls_ctl_cell(t, LS_CTL_DIM, "-");
    }
    return row;
}

static enum ls_ctl_exit print(const struct ls_doctor *d)
{
    struct ls_ctl_table *t = ls_ctl_table_new(
        "NODE|PROVIDER|SERVER|>ROUND TRIP|>LOG SYNC|>COMMIT|>CAUSAL READ|>LOG HOLDS|>CERTIFICATE");
    json_t *nodes = json_array();
    json_t *sorted = json_array();
    int counts[LS_DOCTOR_NOTE + 1] = {};

    LS_EACH_NODE (n, d->cluster) {
        json_array_append_new(nodes, add_node(t, d, n));
    }
    ls_ctl_table_print(t);
    for (enum ls_doctor_severity s = LS_DOCTOR_ERROR; s <= LS_DOCTOR_NOTE; s++) {
        LS_EACH_JSON (f, d->findings) {
            if (ls_ctl_json_is(f, "severity", ls_doctor_severity_name(s))) {
                ls_doctor_print_finding(f);
                json_array_append(sorted, f);
                counts[s]++;
            }
        }
    }
    bool ok = counts[LS_DOCTOR_ERROR] + counts[LS_DOCTOR_WARNING] == 0;
    ls_ctl_blank_line();
    for (enum ls_doctor_severity s = LS_DOCTOR_ERROR; s <= LS_DOCTOR_NOTE; s++) {
        ls_ctl_put(ok ? LS_CTL_GOOD : LS_CTL_PLAIN, "%s%d %s%s", s > LS_DOCTOR_ERROR ? ", " : "",
                   counts[s], ls_doctor_severity_name(s), counts[s] == 1 ? "" : "s");
    }
    ls_ctl_say(LS_CTL_PLAIN, ".");
    ls_ctl_print_json(json_pack("{s:b,s:o,s:o}", "ok", ok, "nodes", nodes, "findings", sorted));
    return ok ? LS_CTL_OK : LS_CTL_PROBLEM;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    for (size_t i = 0; i < ignored.count; i++) {
        if (check_name(ignored.items[i]) != LS_CTL_OK) {
            return LS_CTL_USAGE;
        }
    }
    if (key_table != NULL) {
        LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(NULL);

        return ls_doctor_print_key_sql(n, key_table);
    }
    if (!ls_ctl_cluster_open(&c)) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    json_auto_t *findings = json_array();
    struct ls_doctor d = {.cluster = &c, .timeout_us = timeout_us, .findings = findings};
    ls_ctl_cluster_each(&c, read_server_status, NULL);
    for (size_t i = 0; groups[i] != NULL && !ls_ctl_interrupted(); i++) {
        ls_doctor_run(&d, groups[i], &ignored);
    }
    return ls_ctl_interrupted() ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted") : print(&d);
}

const struct ls_ctl_command ls_ctl_doctor_command = {
    .name = "doctor",
    .summary = "Find settings and tables that lose data or speed, each with its fix",
    .description = "The command checks every node of a Lockstep or Galera cluster, and changes "
                   "nothing. It checks settings, tables, sequences, events, network round trips, "
                   "the write-set log, TLS, and whether the patches fit the server.\n\n"
                   "To see all tables, the account needs `REFERENCES` or `SELECT` on `*.*`. The "
                   "command exits with 1 if there is an error or a warning.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
