/* See turn.h. Of two posts that cross, all nodes keep the same one within a second. */
#include "plugin/ctl/cmd/backup/turn.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>

#define JOB "backup_turn"
constexpr int64_t SETTLE_US = 2'000'000;
constexpr int64_t RENEW_US = 10'000'000;
constexpr int64_t NAP_US = 100'000;
constexpr int LAPSES_S = 45;

struct ls_backup_turn {
    struct ls_ctl_node *node; /* a connection of its own */
    json_t *status;
    ls_thread thread;
    bool renews;
    atomic_bool ends;
};

static bool post(struct ls_backup_turn *t, const json_t *status)
{
    return ls_ctl_job_post(t->node, JOB, status) ||
           (ls_ctl_connect(t->node) && ls_ctl_job_post(t->node, JOB, status));
}

static void *renew(void *ctx)
{
    struct ls_backup_turn *t = ctx;

    for (int64_t next_us = ls_clock_us() + RENEW_US; !t->ends; ls_thread_sleep(NAP_US)) {
        if (ls_clock_us() >= next_us) {
            (void)post(t, t->status);
            next_us = ls_clock_us() + RENEW_US;
        }
    }
    return NULL;
}

static bool is_anothers(const struct ls_backup_turn *t)
{
    json_auto_t *job = ls_ctl_job(t->node, JOB);
    /* A post from the future, by a wrong clock, must not hold until then. */
    bool taken = job != NULL &&
                 llabs(ls_ctl_json_number(job, "now", 0) - ls_ctl_json_number(job, "posted", 0)) <
                     LAPSES_S &&
                 !json_equal(json_object_get(job, "holder"), json_object_get(t->status, "holder"));

    if (taken) {
        ls_ctl_say(LS_CTL_PLAIN, "%s is working on the backups.", ls_ctl_json_get(job, "node"));
    }
    return taken;
}

/* Where no status can be posted, every node has the turn. */
struct ls_backup_turn *ls_backup_turn_take(struct ls_ctl_node *n)
{
    struct ls_backup_turn *t = ls_alloc(sizeof(*t));
    bool replaced = false;

    t->node = ls_ctl_node_new(n->address);
    t->status = json_pack("{s:o}", "holder", json_sprintf("%016" PRIx64, ls_os_random()));
    bool taken = ls_ctl_connect(t->node) && is_anothers(t);
    if (!taken && t->node->mysql != NULL &&
        ls_ctl_job_replace(t->node, JOB, t->status, &replaced)) {
        ls_ctl_sleep(ls_ctl_status_number(t->node, "wsrep_cluster_size", 1) > 1 ? SETTLE_US : 0);
        taken = ls_ctl_refresh(t->node) && is_anothers(t);
        t->renews = !taken && ls_thread_start(&t->thread, "ls_turn", renew, t);
    }
    if (taken) {
        ls_backup_turn_end(t);
        return NULL;
    }
    return t;
}

void ls_backup_turn_end(struct ls_backup_turn *t)
{
    if (t->renews) {
        t->ends = true;
        ls_thread_join(t->thread);
        (void)post(t, NULL);
    }
    ls_ctl_node_free(t->node);
    json_decref(t->status);
    free(t);
}
