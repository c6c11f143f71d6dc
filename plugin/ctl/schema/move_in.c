/* See move_in.h. */
#include "plugin/ctl/schema/move_in.h"

#include "plugin/ctl/cluster/start_obstacles.h"
#include "plugin/ctl/schema/checks.h"
#include "plugin/sql/engines.h"

#include <string.h>

static void check_server(struct ls_doctor *d, struct ls_ctl_node *n)
{
    json_auto_t *obstacles = ls_start_obstacles(n);
    json_auto_t *xa = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE 'Com_xa_start'");

    d->check = LS_MOVE_CHECK_START;
    LS_EACH_JSON (o, obstacles) {
        LS_AUTO char *fix = ls_ctl_format("%s.", ls_ctl_json_get(o, "fix"));

        ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, fix, "%s.", ls_ctl_json_get(o, "problem"));
    }
    d->check = "xa";
    if (ls_ctl_json_number(json_array_get(xa, 0), "Value", 0) > 0) {
        ls_doctor_report(d, NULL, LS_DOCTOR_WARNING, "Let them use ordinary transactions.",
                         "Clients have used XA since the server's start. A cluster refuses that "
                         "with error 1235.");
    }
}

/* Whether a cluster creates this table in InnoDB when it loads a dump. */
static bool is_converted_by_load(const json_t *table)
{
    const char *engine = ls_ctl_json_get(table, "engine");

    return ls_engines_convertible(engine, strlen(engine)) != NULL &&
           !ls_ctl_json_is(table, "type", "SEQUENCE");
}

struct advice {
    enum ls_doctor_severity severity;
    const char *what, *effect, *fix;
};

static struct advice advice_for(enum ls_move_way way, bool by_load)
{
    const char *what = by_load ? "in MyISAM, Aria or MEMORY" : "that a dump does not convert";
    const char *effect = "A cluster refuses writes outside InnoDB.";

    if (way == LS_MOVE_BY_INIT) {
        return (struct advice){LS_DOCTOR_ERROR, by_load ? what : "not in InnoDB", effect,
                               "With --fix-schema, init converts them:"};
    }
    if (!by_load) {
        return (struct advice){LS_DOCTOR_ERROR, what, effect,
                               way == LS_MOVE_FROM_DUMP
                                   ? "Write ENGINE=InnoDB into the dump, or run this on its server "
                                     "and dump again:"
                                   : "`lockstepctl init --fix-schema` converts them. Before a "
                                     "dump, run:"};
    }
    return way == LS_MOVE_FROM_DUMP
               ? (struct advice){LS_DOCTOR_NOTE, what, "The cluster creates them in InnoDB.",
                                 "See \"Tables outside InnoDB\" in the manual for what differs."}
               : (struct advice){LS_DOCTOR_WARNING, what, effect,
                                 "`lockstepctl init --fix-schema` converts them, and so does the "
                                 "loading of a dump. To convert them now, run:"};
}

static void report_engines(struct ls_doctor *d, const struct ls_move_in *m, const json_t *tables,
                           bool by_load)
{
    const struct advice a = advice_for(m->way, by_load);
    json_t *names = json_array();
    json_auto_t *sql = json_array();

    LS_EACH_JSON (t, tables) {
        if (is_converted_by_load(t) == by_load && !ls_ctl_json_true(t, "blocked")) {
            json_array_append(names, json_object_get(t, "name"));
            json_array_append(sql, json_object_get(t, "sql"));
        }
    }
    json_t *finding =
        ls_doctor_report_names(d, names, a.severity, a.fix, "Table", a.what, a.effect);
    if (a.severity != LS_DOCTOR_NOTE) {
        json_object_set(finding, "sql", sql);
    }
}

static void check_engines(struct ls_doctor *d, const struct ls_move_in *m, json_t *tables)
{
    d->check = LS_MOVE_CHECK_CONVERSION;
    if (!m->keeps_engines) {
        ls_conversion_try(d, &m->trial, tables);
    }
    d->check = "storage-engine";
    if (!m->keeps_engines) {
        report_engines(d, m, tables, false);
        report_engines(d, m, tables, true);
        return;
    }
    ls_doctor_report(d, NULL, LS_DOCTOR_WARNING,
                     "Use them on one node only, or check again without --other-engines=keep.",
                     "The rows of %zu tables outside InnoDB will stay on the node that writes "
                     "them, and an SST erases them.",
                     json_array_size(tables));
}

/* Under cluster.transparent, sequences and events need no change. A dump's events are not loaded.
 */
json_t *ls_move_in_findings(const struct ls_move_in *m, json_t *tables)
{
    struct ls_ctl_node *n = m->trial.source;
    const bool is_dump = m->way == LS_MOVE_FROM_DUMP;
    const char *ignored[] = {"storage-engine", is_dump ? "privileges" : "",
                             m->is_transparent ? "sequences" : "",
                             m->is_transparent || is_dump ? "events" : ""};
    struct ls_doctor d = {
        .findings = ls_doctor_schema_findings(
            &(struct ls_ctl_cluster){.nodes = &n, .count = 1}, LS_CTL_LOCKSTEP,
            &(struct ls_ctl_list){ignored, sizeof(ignored) / sizeof(ignored[0])})};

    if (!is_dump) {
        check_server(&d, n);
    }
    if (json_array_size(tables) > 0) {
        check_engines(&d, m, tables);
    }
    return d.findings;
}
