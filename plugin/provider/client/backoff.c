/* Computes the wait from a decaying count of commits and lost conflicts. */
#include "plugin/provider/client/backoff.h"

#include <string.h>

#define ONE 1000 /* transaction */
/* After each of these an eighth is forgotten: half of all in half a second. */
#define FORGET_US 100000
#define FORGET_ALL 100     /* of them */
#define FEW (50 * ONE)     /* so many say little yet */
#define ALL_LOST_US 300000 /* the wait if nobody could commit */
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

static void forget(struct ls_backoff *b, int64_t now_us)
{
    int64_t times = (now_us - b->forgot_us) / FORGET_US;

    b->forgot_us += times * FORGET_US;
    if (times >= FORGET_ALL) {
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
    forget(b, now_us);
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
