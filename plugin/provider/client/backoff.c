/* Computes the wait from a decaying count of commits and lost conflicts. */
#include "plugin/provider/client/backoff.h"

#include <string.h>

#define ONE 1000 /* one transaction */
/* The counts decay by an eighth in each such period: by half in about half a second. */
constexpr int64_t DECAY_US = 100'000;
#define DECAY_ALL 100                    /* periods after which they are zero */
#define FEW (50 * ONE)                   /* added to the total, because a few samples mean little */
constexpr int64_t ALL_LOST_US = 300'000; /* the wait if every transaction lost */
/* No delay until one transaction in this many fails. Below that, retries waste little, and delaying
 * them would only raise the 99th percentile of the latency. */
#define CONTENDED_ONE_IN 20

void ls_backoff_init(struct ls_backoff *b)
{
    memset(b, 0, sizeof(*b));
    ls_mutex_init(&b->lock);
}

void ls_backoff_destroy(struct ls_backoff *b)
{
    ls_mutex_destroy(&b->lock);
}

static void decay(struct ls_backoff *b, int64_t now_us)
{
    int64_t times = (now_us - b->decayed_us) / DECAY_US;

    b->decayed_us += times * DECAY_US;
    if (times >= DECAY_ALL) {
        b->committed = b->lost = 0;
        return;
    }
    for (; times > 0; times--) {
        b->committed -= b->committed / 8;
        b->lost -= b->lost / 8;
    }
}

int64_t ls_backoff_count(struct ls_backoff *b, bool lost, int64_t now_us)
{
    int64_t wait_us = 0;

    ls_mutex_lock(&b->lock);
    decay(b, now_us);
    if (lost) {
        b->lost += ONE;
        int64_t all = b->lost + b->committed + FEW;
        wait_us = b->lost * CONTENDED_ONE_IN >= all ? ALL_LOST_US * b->lost / all : 0;
    } else {
        b->committed += ONE;
    }
    ls_mutex_unlock(&b->lock);
    return wait_us < LS_BACKOFF_MOST_US ? wait_us : LS_BACKOFF_MOST_US;
}
