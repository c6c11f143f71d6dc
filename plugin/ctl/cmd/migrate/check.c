/* lockstepctl migrate check: prints the findings for a running cluster. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/migrate/findings.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/schema/checks.h"
#include "plugin/ctl/schema/other_engines.h"

static const char *other_engines;

static const struct ls_ctl_option options[] = {
    {"to", "PROVIDER", "`lockstep` or `galera`. Default: the one not in use.",
     .text = &ls_migrate_to},
    {"other-engines", "VALUE",
     "The `cluster.other_engines` that you will set after the switch. Without it, a table outside "
     "InnoDB is a blocker.",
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

/* The switch changes no table, so none of these findings is a blocker. */
static void add_schema(json_t *findings, const struct ls_ctl_cluster *c,
                       enum ls_ctl_provider target)
{
    json_auto_t *found = ls_doctor_schema_findings(c, target);
    const bool is_transparent = target == LS_CTL_LOCKSTEP && expects_transparent(c);

    LS_EACH_JSON (f, found) {
        if (is_transparent && ls_ctl_json_is(f, "check", "sequences")) {
            continue;
        }
        bool note = ls_ctl_json_is(f, "severity", "note");
        LS_AUTO_BUF struct ls_ctl_buf text = {};

        ls_ctl_buf_add(&text, "%s %s", ls_ctl_json_get(f, "problem"), ls_ctl_json_get(f, "fix"));
        LS_EACH_JSON (statement, json_object_get(f, "sql")) {
            ls_ctl_buf_add(&text, " %s;", json_string_value(statement));
        }
        text.text[text.size - 1] = '\0'; /* the full stop is added when it is printed */
        json_array_insert_new(
            findings, json_array_size(findings) - (note ? 0 : ls_migrate_count(findings, "note")),
            json_pack("{s:s, s:o, s:[], s:O, s:O*}", "level", note ? "note" : "warning", "text",
                      ls_ctl_json_text(text.text), "nodes", "check", json_object_get(f, "check"),
                      "sql", json_object_get(f, "sql")));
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
                       "convert them, once all nodes have the same rows:");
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

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    enum ls_ctl_provider target = ls_migrate_to != NULL ? ls_migrate_target() : LS_CTL_LOCKSTEP;
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (target == LS_CTL_NO_PROVIDER || ls_other_engines_check_option(other_engines) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (!ls_migrate_cluster_open(&c)) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    bool back = ls_migrate_to == NULL && c.nodes[0]->provider == LS_CTL_LOCKSTEP;

    return report(&c, back ? LS_CTL_GALERA : target);
}

const struct ls_ctl_command ls_ctl_migrate_check_command = {
    .name = "migrate check",
    .summary = "Show what a switch between Galera and Lockstep would change",
    .description =
        "Reads every node's settings and the schema, and lists blockers, warnings and what will "
        "behave differently. Towards Lockstep it times a local sync and a round trip, and says "
        "what commits and causal reads will cost. It also previews the steps of `migrate fence`, "
        "which comes next. It changes nothing, and exits with 1 on a blocker.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
