/* See beat.h. */
#include "plugin/ctl/cmd/scrub/beat.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cmd/scrub/survey.h"
#include "plugin/ctl/cmd/scrub/trials.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/scrub.h"
#include "wsrep/os/clock.h"

#define SECOND_US INT64_C(1000000)
#define LOOK_US (3 * SECOND_US)
#define STEP_IN_S 7 /* after a beat was due, so that one service keeps posting them */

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
            set_findings(b, ls_scrub_survey());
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
