/* lockstepctl migrate check: prints the findings for a running cluster, a single server or a dump.
 */
#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cmd/migrate/dump.h"
#include "plugin/ctl/cmd/migrate/findings.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "plugin/ctl/cmd/migrate/trial_server.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/schema/checks.h"
#include "plugin/ctl/schema/move_in.h"
#include "plugin/ctl/schema/other_engines.h"

static const char *other_engines;

static const struct ls_ctl_option options[] = {
    {"to", "PROVIDER", "`lockstep` or `galera`. Default: the one not in use.",
     .text = &ls_migrate_to},
    {"other-engines", "VALUE",
     "The `cluster.other_engines` that you will set. Without this option, a table outside InnoDB "
     "blocks the switch of a Galera cluster. With `keep`, such a table is no obstacle in a single "
     "server or a dump either.",
     .text = &other_engines},
    {0}};

/* A cluster that comes from Galera begins with cluster.transparent, if its nodes get the patches.
 */
static bool expects_transparent(const struct ls_ctl_cluster *c)
{
    bool expects = c->nodes[0]->provider == LS_CTL_GALERA;

    LS_EACH_NODE (n, c) {
        expects = expects && n->mysql != NULL &&
                  !ls_unpatched_is_likely(ls_ctl_variable(n, "version"), NULL);
    }
    return expects;
}

/* Returns a finding of `doctor` in the form of findings.h. */
static json_t *translate(const json_t *f, const char *level)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    ls_ctl_buf_add(&text, "%s %s", ls_ctl_json_get(f, "problem"), ls_ctl_json_get(f, "fix"));
    LS_EACH_JSON (statement, json_object_get(f, "sql")) {
        ls_ctl_buf_add(&text, " %s;", json_string_value(statement));
    }
    text.text[text.size - 1] = '\0'; /* the full stop is added when it is printed */
    return json_pack("{s:s, s:o, s:[], s:O, s:O*, s:O*}", "level", level, "text",
                     ls_ctl_json_text(text.text), "nodes", "check", json_object_get(f, "check"),
                     "sql", json_object_get(f, "sql"), "tables", json_object_get(f, "tables"));
}

/* The switch changes no table, so none of these findings is a blocker. */
static void add_schema(json_t *findings, const struct ls_ctl_cluster *c,
                       enum ls_ctl_provider target)
{
    const bool is_transparent = target == LS_CTL_LOCKSTEP && expects_transparent(c);
    json_auto_t *found = ls_doctor_schema_findings(
        c, target, &(struct ls_ctl_list){(const char *[]){"sequences"}, is_transparent});

    LS_EACH_JSON (f, found) {
        const bool note = ls_ctl_json_is(f, "severity", "note");

        json_array_insert_new(
            findings, json_array_size(findings) - (note ? 0 : ls_migrate_count(findings, "note")),
            translate(f, note ? "note" : "warning"));
    }
}

/* Galera takes writes to such tables, and Lockstep refuses them unless it is told to keep them. */
static void add_other_engines(json_t *findings, struct ls_ctl_node *n)
{
    json_auto_t *tables = ls_other_engines_find(n);
    json_auto_t *sql = json_array();
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    if (tables == NULL) {
        ls_ctl_buf_add(&text, "Tables outside InnoDB could not be looked for: %s", n->error);
    } else if (other_engines != NULL) {
        ls_ctl_buf_add(&text,
                       "After the switch, and before clients return, run `lockstepctl set "
                       "cluster.other_engines=%s`",
                       other_engines);
    } else if (json_array_size(tables) > 0) {
        ls_ctl_buf_add(&text,
                       "Lockstep refuses writes to tables outside InnoDB. To allow rows that "
                       "exist on one node only, check again with --other-engines=keep. Or "
                       "convert them, once all nodes have the same rows. With ADD KEY, a column "
                       "that has counted within groups counts across its table:");
        LS_EACH_JSON (t, tables) {
            ls_ctl_buf_add(&text, "%s %s", json_array_size(sql) > 0 ? ";" : "",
                           ls_ctl_json_get(t, "sql"));
            json_array_append(sql, json_object_get(t, "sql"));
        }
    } else {
        return;
    }
    json_array_insert_new(findings, ls_migrate_count(findings, "blocker"),
                          json_pack("{s:s, s:o, s:[], s:s, s:O}", "level",
                                    other_engines != NULL ? "warning" : "blocker", "text",
                                    ls_ctl_json_text(text.text), "nodes", "check", "other-engines",
                                    "sql", sql));
}

static enum ls_ctl_exit report(const struct ls_ctl_cluster *c, enum ls_ctl_provider target)
{
    json_t *findings = ls_migrate_findings(c, target, true);
    bool in_turn =
        ls_migrate_stops_in_turn(c, ls_ctl_status_number(c->nodes[0], "wsrep_cluster_size", 0));

    if (ls_ctl_is_synced(c->nodes[0])) {
        add_schema(findings, c, target);
        if (target == LS_CTL_LOCKSTEP) {
            add_other_engines(findings, c->nodes[0]);
        }
    }
    const bool ready = ls_migrate_count(findings, "blocker") == 0;
    ls_ctl_say(LS_CTL_BOLD, "Switching %zu node%s to %s:", c->count, c->count == 1 ? "" : "s",
               ls_migrate_name(target));
    ls_migrate_print(findings, true);
    json_t *steps = ready ? ls_migrate_predict_steps(c, target, in_turn) : json_array();
    if (ready) {
        ls_ctl_say(LS_CTL_GOOD,
                   "Ready. Install %s on every node, then run: lockstepctl migrate "
                   "fence --to %s",
                   ls_migrate_name(target), ls_migrate_word(target));
    } else {
        ls_ctl_say(LS_CTL_BAD, "Not ready: fix the blockers, and check again.");
    }
    ls_ctl_print_json(json_pack("{s:s, s:b, s:o, s:o}", "to", ls_migrate_word(target), "ready",
                                ready, "findings", findings, "steps", steps));
    return ready ? LS_CTL_OK : LS_CTL_PROBLEM;
}

/* ---- a single server or a dump ---- */

/* Prints the findings by their severity. */
static enum ls_ctl_exit report_move(const json_t *found, const char *subject)
{
    static const char *const levels[] = {"blocker", "warning", "note"};
    json_t *findings = json_array();

    for (int severity = LS_DOCTOR_ERROR; severity <= LS_DOCTOR_NOTE; severity++) {
        LS_EACH_JSON (f, found) {
            if (ls_ctl_json_is(f, "severity",
                               ls_doctor_severity_name((enum ls_doctor_severity)severity))) {
                ls_doctor_print_finding(f);
                json_array_append_new(findings, translate(f, levels[severity]));
            }
        }
    }
    const bool ready = ls_migrate_count(findings, "blocker") == 0;
    if (json_array_size(findings) > 0) {
        ls_ctl_blank_line();
    }
    ls_ctl_say(ready ? LS_CTL_GOOD : LS_CTL_BAD, "%s %s", subject,
               ready ? "is ready to move into a cluster."
                     : "is not ready: fix the errors, and check again.");
    ls_ctl_print_json(json_pack("{s:s, s:b, s:o, s:[]}", "to", "lockstep", "ready", ready,
                                "findings", findings, "steps"));
    return ready ? LS_CTL_OK : LS_CTL_PROBLEM;
}

/* Checks the server, or else the dump. A server gets only queries. */
static enum ls_ctl_exit check_move(struct ls_ctl_node *server, const char *dump)
{
    LS_AUTO_BY(ls_trial_server_close) struct ls_trial_server judge = {};
    json_auto_t *found = json_array();
    struct ls_error err;

    if (server == NULL && ls_dump_replay(dump, &judge, found, &err) != LS_OK) {
        return ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_FAILED, "%s", err.text);
    }
    struct ls_ctl_node *source = server != NULL ? server : judge.node;
    json_auto_t *tables = ls_other_engines_find(source);
    if (tables == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot list the tables: %s", source->error);
    }
    if (judge.node == NULL && json_array_size(tables) > 0 &&
        ls_trial_server_start(&judge, &err) != LS_OK) {
        return ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_FAILED, "%s", err.text);
    }
    const struct ls_move_in move = {
        .way = server != NULL ? LS_MOVE_FROM_SERVER : LS_MOVE_FROM_DUMP,
        .trial = {source, judge.node},
        .is_transparent = !ls_unpatched_is_likely(ls_server_series(), NULL),
        .keeps_engines =
            other_engines != NULL && ls_engine_policy_parse(other_engines) == LS_ENGINES_KEEP};
    json_auto_t *more = ls_move_in_findings(&move, tables);

    json_array_extend(found, more);
    return ls_ctl_interrupted() ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted")
                                : report_move(found, server != NULL ? "The server" : "The dump");
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    enum ls_ctl_provider target = ls_migrate_to != NULL ? ls_migrate_target() : LS_CTL_LOCKSTEP;
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (target == LS_CTL_NO_PROVIDER || ls_other_engines_check_option(other_engines) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (arguments->count > 0) {
        return target == LS_CTL_LOCKSTEP
                   ? check_move(NULL, arguments->items[0])
                   : ls_ctl_fail(LS_CTL_USAGE, "A dump can be checked only for Lockstep");
    }
    if (!ls_migrate_cluster_open(&c)) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    if (c.count == 1 && c.nodes[0]->provider == LS_CTL_NO_PROVIDER && target == LS_CTL_LOCKSTEP) {
        return check_move(c.nodes[0], NULL);
    }
    bool back = ls_migrate_to == NULL && c.nodes[0]->provider == LS_CTL_LOCKSTEP;

    return report(&c, back ? LS_CTL_GALERA : target);
}

const struct ls_ctl_command ls_ctl_migrate_check_command = {
    .name = "migrate check",
    .arguments = "[DUMP]",
    .max_arguments = 1,
    .summary = "Check a single server, a dump or a Galera cluster before it moves",
    .description =
        "For a single server or a dump, the command lists all that you must decide before the data "
        "moves into a cluster. `DUMP` is a file of SQL, which may be compressed with gzip or zstd, "
        "or `-` for standard input. The command tries the definitions in a temporary `mariadbd` of "
        "this machine.\n\n"
        "For a cluster, it shows what a switch between Galera and Lockstep would change. It reads "
        "the schema and every node's settings, and lists the blockers, the warnings and what will "
        "behave differently. Before a switch to Lockstep, it also times a disk sync and a network "
        "round trip, and says what commits and causal reads will cost. It ends with the steps of "
        "`migrate fence`, which you run next.\n\n"
        "The command changes nothing. It exits with 1 if there is a blocker or an error.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
