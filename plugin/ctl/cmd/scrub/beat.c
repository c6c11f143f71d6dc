/* See beat.h. */
#include "plugin/ctl/cmd/scrub/beat.h"

#include "plugin/ctl/archive/health/health.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/proxy_protocol.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/cmd/scrub/trials.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/job.h"
#include "wsrep/os/clock.h"

#include <jansson.h>
#include <string.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int64_t LOOK_US = 3 * SECOND_US;
constexpr int STEP_IN_S = 7; /* after a beat was due, so that one service keeps posting them */

/* ---- the survey ---- */

/* Finds what `status` warns of and one node's variables do not show, so that the live page and the
 * metrics can have it too: events, the archive, and the other nodes' SQL ports. */

/* As often as the backup timer reads the archive. */
constexpr int64_t ARCHIVE_REUSE_US = 300'000'000;

/* The list of members shows any other node that does not answer. */
static void check_port(struct ls_problems *p, const struct ls_ctl_node *n,
                       const struct ls_ctl_members *members)
{
    LS_EACH_MEMBER (m, members) {
        if (strcmp(m->address, n->address) == 0 && m->state == LS_CTL_SYNCED && !m->stale &&
            !ls_ctl_login_refused(n)) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_NO_SQL, m->name,
                            "accepts no SQL connections");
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

/* Logs in to all nodes, and returns the array of LS_SCRUB_FINDINGS for json_decref(). It is
 * shortened so that it fits into a job's status. */
static json_t *scrub_survey(void)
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

/* ---- the sign of life ---- */

static void set_findings(struct ls_scrub_beat *b, json_t *findings)
{
    ls_mutex_lock(&b->lock);
    json_decref(b->findings);
    b->findings = findings;
    ls_mutex_unlock(&b->lock);
}

/* The findings of the service before stand until this one has its own. */
static json_t *next_beat(struct ls_scrub_beat *b, const json_t *last)
{
    ls_mutex_lock(&b->lock);
    json_t *findings = json_deep_copy(
        b->findings != NULL ? b->findings : json_object_get(last, LS_SCRUB_FINDINGS));
    ls_mutex_unlock(&b->lock);
    return json_pack("{s:i, s:o}", "interval", LS_SCRUB_BEAT_S, LS_SCRUB_FINDINGS,
                     findings != NULL ? findings : json_array());
}

static void beat_if_due(struct ls_scrub_beat *b)
{
    struct ls_ctl_node *n = b->node;
    json_auto_t *last = ls_ctl_job(n, LS_JOB_SCRUB_BEAT), *next = next_beat(b, last);
    bool posts = ls_ctl_json_is(last, "node", n->name);
    bool has_news = !json_equal(json_object_get(last, LS_SCRUB_FINDINGS),
                                json_object_get(next, LS_SCRUB_FINDINGS));

    if (last == NULL || (posts && has_news) ||
        ls_job_age(last, "posted") >= LS_SCRUB_BEAT_S + (posts ? 0 : STEP_IN_S)) {
        posts = ls_ctl_job_post(n, LS_JOB_SCRUB_BEAT, next);
    }
    atomic_store(&b->posts, posts);
}

/* After an interruption it removes the job, since a service that was stopped has not fallen silent;
 * any other posts it again. */
static void *keep_beating(void *arg)
{
    struct ls_scrub_beat *b = arg;
    struct ls_ctl_node *n = b->node;

    do {
        if (atomic_load(&b->able) && (ls_ctl_refresh(n) || ls_ctl_connect(n))) {
            beat_if_due(b);
        } else {
            atomic_store(&b->posts, false);
        }
    } while (ls_ctl_sleep(LOOK_US));
    if (n->mysql != NULL) {
        n->timeout_us = SECOND_US;
        (void)ls_ctl_job_post(n, LS_JOB_SCRUB_BEAT, NULL);
    }
    return NULL;
}

static void *keep_surveying(void *arg)
{
    struct ls_scrub_beat *b = arg;
    int64_t due_us = 0;

    while (ls_ctl_sleep(LOOK_US)) {
        if (!atomic_load(&b->posts)) {
            set_findings(b, NULL);
        } else if (ls_clock_us() >= due_us) {
            set_findings(b, scrub_survey());
            due_us = ls_clock_us() + LS_SCRUB_BEAT_S * SECOND_US;
        }
    }
    return NULL;
}

void ls_scrub_beat_start(struct ls_scrub_beat *b, const char *address)
{
    ls_mutex_init(&b->lock);
    b->node = ls_ctl_node_new(address);
    b->started[0] = ls_thread_start(&b->threads[0], "ls-scrub-beat", keep_beating, b);
    b->started[1] = ls_thread_start(&b->threads[1], "ls-scrub-survey", keep_surveying, b);
    b->started[2] =
        ls_thread_start(&b->threads[2], "ls-scrub-trials", ls_scrub_keep_trying, b->node->address);
}

void ls_scrub_beat_join(struct ls_scrub_beat *b)
{
    for (size_t i = 0; i < sizeof(b->threads) / sizeof(b->threads[0]); i++) {
        if (b->started[i]) {
            ls_thread_join(b->threads[i]);
        }
    }
    json_decref(b->findings);
    ls_ctl_node_free(b->node);
    ls_mutex_destroy(&b->lock);
}
