/* See survey.h. */
#include "plugin/ctl/cmd/scrub/survey.h"

#include "plugin/ctl/archive/health/health.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/proxy_protocol.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/problems/scrub.h"
#include "plugin/records/job.h"

#include <string.h>

#define ARCHIVE_REUSE_US 300000000 /* as often as the backup timer reads the archive */

/* The list of members shows any other node that does not answer. */
static void check_port(struct ls_problems *p, const struct ls_ctl_node *n,
                       const struct ls_ctl_members *members)
{
    LS_EACH_MEMBER (m, members) {
        if (strcmp(m->address, n->address) == 0 && m->state == LS_CTL_SYNCED && !m->stale &&
            !ls_ctl_login_refused(n)) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_NO_SQL, m->name, "takes no SQL");
            ls_problems_detail(p, "%s", n->error);
        }
    }
}

/* A node that has returned with its UUID needs no rebuild when it is missing the next time. */
static void forget_returned(struct ls_ctl_node *local, const struct ls_ctl_members *members)
{
    json_auto_t *job = ls_ctl_job(local, LS_JOB_DEPARTED);

    LS_EACH_JSON (uuid, json_object_get(job, LS_JOB_TO_REBUILD)) {
        LS_EACH_MEMBER (m, members) {
            if (json_is_string(uuid) && strcmp(m->uuid, json_string_value(uuid)) == 0) {
                (void)ls_ctl_job_set_listed(local, LS_JOB_DEPARTED, LS_JOB_TO_REBUILD, m->uuid,
                                            false);
            }
        }
    }
}

static json_t *finding_of(const json_t *problem)
{
    const char *node = ls_ctl_json_get(problem, "node"), *title = ls_ctl_json_get(problem, "title");

    return json_pack("{s:O, s:O, s:O*, s:s, s:O*}", "code", json_object_get(problem, "code"),
                     "level", json_object_get(problem, "level"), "node",
                     json_object_get(problem, "node"), "title",
                     node[0] != '\0' ? title + strlen(node) + 1 : title, "detail",
                     json_object_get(problem, "detail"));
}

/* Details go first, and then the last findings. */
static void shorten(json_t *findings)
{
    json_auto_t *beat =
        json_pack("{s:i, s:O}", "interval", LS_SCRUB_BEAT_S, LS_SCRUB_FINDINGS, findings);

    for (size_t i = json_array_size(findings); i-- > 0 && !ls_ctl_job_fits(beat);) {
        json_object_del(json_array_get(findings, i), "detail");
    }
    for (size_t i = json_array_size(findings); i-- > 0 && !ls_ctl_job_fits(beat);) {
        json_array_remove(findings, i);
    }
}

static void check_cluster(struct ls_problems *p, const struct ls_ctl_cluster *c)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(c->nodes[0]);

    ls_scheduled_events_add_problems(p, c);
    ls_proxy_protocol_add_problems(p, c);
    ls_archive_add_problems(p, c->nodes[0], ARCHIVE_REUSE_US);
    LS_EACH_NODE (n, c) {
        if (n->mysql == NULL) {
            check_port(p, n, &members);
        }
    }
    forget_returned(c->nodes[0], &members);
}

json_t *ls_scrub_survey(void)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    struct ls_problems p = {};
    json_t *findings = json_array();

    if (ls_ctl_cluster_open(&c) && ls_ctl_has_quorum(c.nodes[0])) {
        check_cluster(&p, &c);
    }
    json_auto_t *problems = ls_problems_finish(&p);
    LS_EACH_JSON (problem, problems) {
        if (!ls_ctl_json_is(problem, "level", "note")) {
            json_array_append_new(findings, finding_of(problem));
        }
    }
    shorten(findings);
    return findings;
}
