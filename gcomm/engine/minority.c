/* Detects that this node is on the minority side of a partition, long before its view turns
 * non-primary (rule 11). The server then refuses new statements, which could only wait and end with
 * an unknown outcome.
 *
 * Silence alone proves nothing. The other nodes may be electing a leader, or be stalled on their
 * disks or CPUs. Waiting is best then, because the cluster does not continue without this node. So
 * after a short silence the network is checked, and a peer counts as gone only if its machine
 * acknowledges nothing or there is no connection to it. */
#include "gcomm/engine/minority.h"

#include "gcomm/engine/internal.h"

constexpr int64_t DOUBT_US = 200'000; /* two heartbeats */
constexpr int64_t DECISION_US =
    800'000; /* with a heartbeat before and some ticks: within a second */

struct question {
    struct ls_net *net;
    int64_t limit_us;
};

static bool reaches(void *ctx, const struct ls_uuid *peer)
{
    const struct question *q = ctx;

    return ls_net_reaches(q->net, peer, q->limit_us);
}

/* An evs.suspect_timeout above its default indicates a network with outages, so the limit grows by
 * the same factor. */
static int64_t decision_us(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    double times = (double)e->params.suspect_us / LS_CORE_SUSPECT_US;
    ls_mutex_unlock(&e->mutex);
    return times > 1 ? (int64_t)(times * DECISION_US) : DECISION_US;
}

void engine_minority_tick(struct ls_engine *e)
{
    struct ls_core_status st;

    if (!e->open) {
        return; /* keep the value until the server has seen the non-primary view */
    }
    ls_core_get_status(e->core, &st);
    if (st.unbacked_us < DOUBT_US) {
        e->minority = false;
        return;
    }
    int64_t limit_us = decision_us(e);
    struct question q = {.net = e->net, .limit_us = limit_us - DOUBT_US};
    e->minority = ls_core_is_minority(e->core, reaches, &q) && st.unbacked_us >= limit_us;
}
