/* Suggests cluster.transparent where applications may rely on a single server, and notes where it
 * can make their inserts conflict. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "gcomm/core/config.h"

#include <stdlib.h>

constexpr int RECENT_S = 600;
constexpr int DRAIN_S = 30; /* for so long, a former writer may still have its clients */
#define FIRST_WRITER "the cluster has started" /* so there is no former one */
#define OWN_SCHEMAS "('mysql', 'sys', 'information_schema', 'performance_schema')"
#define TABLES "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA NOT IN " OWN_SCHEMAS

static const struct need {
    const char *query, *problem;
} needs[] = {
    {TABLES " AND TABLE_TYPE = 'SEQUENCE'",
     "There are sequences, which can repeat a value after a rollback and a failover."},
    {"SELECT 1 FROM information_schema.EVENTS WHERE STATUS <> 'DISABLED'",
     "There are events. Each runs on one node, and no other node takes it over."},
};

/* A failure is not reported: the checks of tables ask the same, and do. */
static bool has_rows(struct ls_doctor *d, struct ls_ctl_node *n, const char *query)
{
    n->timeout_us = d->timeout_us;
    json_auto_t *rows = ls_ctl_rows(n, "%s LIMIT 1", query);
    n->timeout_us = ls_ctl_common.timeout_us;
    return json_array_size(rows) > 0;
}

static void check_transparent(struct ls_doctor *d)
{
    struct ls_ctl_node *n = ls_doctor_first_synced(d);

    if (n == NULL || n->provider != LS_CTL_LOCKSTEP ||
        ls_ctl_status_is(n, "lockstep_transparent", "ON")) {
        return;
    }
    const double step = ls_doctor_number(n->variables, "auto_increment_increment", 1);
    const char *fix = "If an application expects a single server, run `lockstepctl set "
                      "cluster.transparent=yes`. Inserts of several rows can then conflict with "
                      "those of other nodes.";

    if (step > 1 && ls_doctor_variable_is(n, "wsrep_auto_increment_control", "ON")) {
        ls_doctor_report(d, NULL, LS_DOCTOR_NOTE, fix,
                         "AUTO_INCREMENT counts in steps of %.0f, also with one writer. An "
                         "application that takes ids to be consecutive refers to the wrong rows.",
                         step);
    }
    for (size_t i = 0; i < sizeof(needs) / sizeof(needs[0]); i++) {
        if (has_rows(d, n, needs[i].query)) {
            ls_doctor_report(d, NULL, LS_DOCTOR_NOTE, fix, "%s", needs[i].problem);
        }
    }
}

/* Whether the node's clients have recently generated an id, and not just as those of a former
 * writer. All times are by that node's clock. */
static bool takes_inserts(struct ls_ctl_node *n)
{
    const int64_t last_s = ls_ctl_status_number(n, "lockstep_last_generated_id_time", 0);
    const int64_t moved_s = ls_ctl_status_number(n, "lockstep_writer_since", 0);

    if (last_s == 0 || !ls_ctl_status_is(n, "lockstep_transparent", "ON") ||
        (last_s < moved_s + DRAIN_S && !ls_ctl_status_is(n, "lockstep_writer", "ON") &&
         !ls_ctl_status_is(n, "lockstep_writer_reason", FIRST_WRITER))) {
        return false;
    }
    json_auto_t *rows = ls_ctl_rows(n, "SELECT UNIX_TIMESTAMP() AS now");
    return ls_ctl_json_number(json_array_get(rows, 0), "now", INT64_MAX) <= last_s + RECENT_S;
}

static void check_inserts(struct ls_doctor *d)
{
    LS_AUTO char *names = NULL;
    size_t count = 0;

    LS_EACH_NODE (n, d->cluster) {
        if (ls_doctor_examines(n) && takes_inserts(n)) {
            LS_AUTO char *label = ls_doctor_label(d, n);
            char *longer =
                ls_ctl_format("%s%s%s", count > 0 ? names : "", count > 0 ? ", " : "", label);

            free(names);
            names = longer;
            count++;
        }
    }
    if (count > 1) {
        ls_doctor_report(
            d, NULL, LS_DOCTOR_NOTE,
            "Send all writes to the writer, through a load balancer that checks "
            "/writer. FLUSH STATUS on each node starts a new measurement.",
            "Clients have inserted rows with AUTO_INCREMENT on several nodes in the "
            "last %d minutes: %s. A statement with several rows gets consecutive ids, so it "
            "often causes error 1213 while another node inserts into its table.",
            RECENT_S / 60, names);
    }
}

const struct ls_doctor_check ls_doctor_transparent_checks[] = {
    {"transparent", .cluster = check_transparent},
    {"inserts", .cluster = check_inserts},
    {0},
};
