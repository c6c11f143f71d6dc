/* The problems of lockstepctl status: those of plugin/problems on every node, and those that only a
 * program sees that connects to all nodes. */
#include "plugin/ctl/cmd/status/problems.h"

#include "plugin/ctl/archive/health/health.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/proxy_protocol.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/host/donor_trial.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/members.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/node.h"
#include "plugin/problems/scrub.h"
#include "plugin/problems/trials.h"
#include "plugin/problems/writer.h"
#include "plugin/records/job.h"
#include "wsrep/base/status_socket.h"

#include <mysqld_error.h>
#include <string.h>

#define ARCHIVE_REUSE_US 30000000 /* for --watch */

static bool has(const struct ls_ctl_node *n, const char *name)
{
    return ls_ctl_status(n, name)[0] != '\0';
}

/* A node whose SQL port fails may still be a healthy member, which its row then shows. */
static void check_connection(struct ls_problems *p, const struct ls_ctl_node *n, const json_t *row)
{
    const char *name = ls_ctl_json_get(row, "name");
    bool member = ls_ctl_json_true(row, "member") && !ls_ctl_json_true(row, "stale");
    bool starting = n->without_sql && ls_ctl_status_is(n, LS_STATUS_STARTING, "ON");

    if (n->mysql != NULL || starting || json_is_false(json_object_get(row, "reachable"))) {
        return;
    }
    if (member && ls_ctl_login_refused(n)) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, NULL,
                        "Some nodes refuse this account over TCP, so only what the other nodes "
                        "know about them is shown. To check them directly, run 'lockstepctl "
                        "admin-login', or give --user and --password");
    } else if (member && (n->address[0] == '\0' || ls_ctl_json_is(row, "state", "Joining"))) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, name, "%s",
                        n->address[0] == '\0' ? n->error : "takes no SQL yet");
    } else if (member && n->error_number == ER_CON_COUNT_ERROR) {
        ls_problems_of_full_server(p, name, ls_ctl_json_true(row, "writer"));
    } else {
        ls_problems_add(p, member || n->without_sql ? LS_LEVEL_WARNING : LS_LEVEL_ERROR,
                        LS_PROBLEM_NO_SQL, strcmp(name, n->address) != 0 ? name : NULL, "%s",
                        n->error);
    }
}

static void check_node(struct ls_problems *p, const struct ls_ctl_node *n,
                       const struct ls_ctl_node *witness)
{
    struct ls_facts f = ls_ctl_facts(n);

    if (n != witness && ls_ctl_has_quorum(n) && !n->without_sql &&
        !ls_ctl_status_is(n, "wsrep_cluster_state_uuid",
                          ls_ctl_status(witness, "wsrep_cluster_state_uuid"))) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_OTHER_CLUSTER, n->name,
                        "is in another cluster than %s", witness->name);
        ls_problems_detail(p, "the cluster state UUIDs differ");
    }
    ls_problems_of_node(p, &f);
    ls_problems_of_setup(p, &f);
    ls_problems_of_outsiders(p, &f);
    if (n->provider == LS_CTL_LOCKSTEP && n->mysql != NULL && !has(n, "lockstep_version")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_NO_PLUGIN, n->name,
                        "has no status plugin, so some checks are skipped");
        ls_problems_detail(p, "add plugin-load-add=lockstep_status to its option file");
    }
}

static void check_cluster(struct ls_problems *p, const struct ls_ctl_cluster *c,
                          const struct ls_ctl_node *witness, const json_t *rows)
{
    struct ls_facts f = ls_ctl_facts(witness), best = ls_ctl_facts(ls_ctl_missing_witness(c));
    json_auto_t *missing = ls_ctl_missing(c);

    ls_problems_of_missing(p, &best, missing);
    ls_problems_of_members(p, &f, rows);
    if (!ls_ctl_has_quorum(witness)) {
        ls_problems_of_lost_quorum(p, &f, rows);
        return;
    }
    ls_problems_of_expected(p, &best);
    ls_ctl_check_unmatched(p, c);
    ls_archive_add_problems(p, witness, ARCHIVE_REUSE_US);
    ls_scheduled_events_add_problems(p, c);
    ls_proxy_protocol_add_problems(p, c);
    if (has(witness, "lockstep_format_enables") && !has(witness, "lockstep_format_obstacle")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_OLD_FORMAT, NULL,
                        "'lockstepctl upgrade-format' would enable %s",
                        ls_ctl_status(witness, "lockstep_format_enables"));
    }
}

/* The scrub's service may not run here. A failure that it has posted is not repeated. */
static void try_as_donor(struct ls_problems *p, struct ls_ctl_node *n, const json_t *trials)
{
    if (ls_ctl_is_synced(n) && ls_trial_find(trials, n->name, LS_TRIAL_SST) == NULL) {
        LS_AUTO char *cause = ls_donor_trial(n, false);

        if (cause != NULL) {
            ls_problems_of_trial(p, n->name, LS_TRIAL_SST, cause);
        }
    }
}

json_t *ls_ctl_problems(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness,
                        const json_t *rows, json_t *const *row_of)
{
    struct ls_problems p = {};

    LS_EACH_NODE (n, c) {
        struct ls_facts f = ls_ctl_facts(n);

        if (ls_ctl_has_status(n)) {
            ls_problems_of_statements(&p, &f);
        }
    }
    for (size_t i = 0; i < c->count; i++) {
        check_connection(&p, c->nodes[i], row_of[i]);
        if (ls_ctl_has_status(c->nodes[i])) {
            check_node(&p, c->nodes[i], witness);
        }
    }
    if (witness != NULL) {
        check_cluster(&p, c, witness, rows);
    }
    json_auto_t *jobs = ls_ctl_jobs(c, witness);
    /* What the scrub has posted is older than what was just found. */
    json_object_del(json_object_get(jobs, LS_JOB_SCRUB_BEAT), LS_SCRUB_FINDINGS);
    ls_problems_of_jobs(&p, jobs);
    if (c->count > 0) {
        try_as_donor(&p, c->nodes[0], json_object_get(jobs, LS_JOB_TRIALS));
    }
    return ls_problems_finish(&p);
}
