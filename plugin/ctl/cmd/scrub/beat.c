/* See beat.h. */
#include "plugin/ctl/cmd/scrub/beat.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/scrub.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>

#define LOOK_US 3000000
#define LAST_POST_US 1000000

struct ls_scrub_beat {
    struct ls_ctl_node *node;
    atomic_bool able;
    ls_thread thread;
};

static void post_if_due(struct ls_ctl_node *n)
{
    json_auto_t *last = ls_ctl_job(n, LS_JOB_SCRUB_BEAT);

    if (last == NULL || ls_job_age(last, "posted") >= LS_SCRUB_BEAT_S) {
        json_auto_t *beat = json_pack("{s:i}", "interval", LS_SCRUB_BEAT_S);

        (void)ls_ctl_job_post(n, LS_JOB_SCRUB_BEAT, beat);
    }
}

static void *keep_beating(void *arg)
{
    struct ls_scrub_beat *b = arg;
    struct ls_ctl_node *n = b->node;

    do {
        if (atomic_load(&b->able) && (ls_ctl_refresh(n) || ls_ctl_connect(n))) {
            post_if_due(n);
        }
    } while (ls_ctl_sleep(LOOK_US));
    if (n->mysql != NULL) {
        n->timeout_us = LAST_POST_US;
        (void)ls_ctl_job_post(n, LS_JOB_SCRUB_BEAT, NULL);
    }
    return NULL;
}

struct ls_scrub_beat *ls_scrub_beat_start(const char *address)
{
    struct ls_scrub_beat *b = ls_ctl_alloc(sizeof(*b));

    b->node = ls_ctl_node_new(address);
    if (!ls_thread_start(&b->thread, "ls-scrub-beat", keep_beating, b)) {
        ls_ctl_node_free(b->node);
        free(b);
        return NULL;
    }
    return b;
}

void ls_scrub_beat_set(struct ls_scrub_beat *b, bool able)
{
    if (b != NULL) {
        atomic_store(&b->able, able);
    }
}

void ls_scrub_beat_stop(struct ls_scrub_beat *b)
{
    if (b != NULL) {
        ls_thread_join(b->thread);
        ls_ctl_node_free(b->node);
        free(b);
    }
}
