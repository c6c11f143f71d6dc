/* Whether this node is on the small side of a partition, long before its view turns non-primary
 * (rule 11): its server is to refuse new statements then, which could only wait and end with an
 * unknown outcome.
 *
 * Silence does not tell. The others may be electing a leader, or stand still for their disks or
 * processors, and then it is best to wait: nobody goes on without us. So where the group has been
 * silent for a moment the network is asked, and only those count as gone whose machines acknowledge
 * nothing, or to whom there is no connection. */
#include "gcomm/engine/minority.h"

#include "gcomm/engine/internal.h"

#define DOUBT_US 200000   /* two heartbeats */
#define VERDICT_US 800000 /* with a heartbeat before and some ticks: within a second */

struct question {
    struct ls_net *net;
    int64_t limit_us;
};

static bool reaches(void *ctx, const struct ls_uuid *peer)
{
    const struct question *q = ctx;

    return ls_net_reaches(q->net, peer, q->limit_us);
}

/* Who has raised evs.suspect_timeout above its default has a network that is away now and then, and
 * gets as much more patience here. */
static int64_t verdict_us(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    double times = (double)e->params.suspect_us / LS_CORE_SUSPECT_US;
    ls_mutex_unlock(&e->mutex);
    return times > 1 ? (int64_t)(times * VERDICT_US) : VERDICT_US;
}

void engine_minority_tick(struct ls_engine *e)
{
    struct ls_core_status st;

    if (!e->open) {
        return; /* it stays as it was, until the server has seen the view that says so */
    }
    ls_core_get_status(e->core, &st);
    if (st.unbacked_us < DOUBT_US) {
        e->minority = false;
        return;
    }
    int64_t limit_us = verdict_us(e);
    struct question q = {.net = e->net, .limit_us = limit_us - DOUBT_US};
    e->minority = ls_core_is_minority(e->core, reaches, &q) && st.unbacked_us >= limit_us;
}
