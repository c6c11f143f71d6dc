/* See applier_wait.h. The wait promises nothing, so a clock may end it. */
#include "gcomm/engine/applier_wait.h"

#include "gcomm/engine/loop.h"

constexpr int64_t LONGEST_US = 20'000; /* a sync that has stalled raises the mean for a while */
constexpr int64_t IDLE_US = 5'000'000;

void engine_applier_wait_init(struct ls_engine *e)
{
    ls_mutex_init(&e->applier_wait.mutex);
    ls_cond_init(&e->applier_wait.cond);
}

void engine_applier_wait_destroy(struct ls_engine *e)
{
    ls_cond_destroy(&e->applier_wait.cond);
    ls_mutex_destroy(&e->applier_wait.mutex);
}

/* By the nodes to which a load balancer may send reads, unless they have said that none come.
 * INT64_MAX: there is no other. */
static int64_t applied_by_all(struct ls_engine *e)
{
    struct ls_core_status st = {};
    int64_t all = INT64_MAX;

    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (p->has_no_readers || p->applied >= all) {
            continue;
        }
        if (st.config == NULL) { /* most turns need none, and it is not cheap */
            ls_core_get_status(e->core, &st);
        }
        const struct ls_member *m = ls_config_find(st.config, &p->id);
        if (m != NULL && !m->no_data && !m->replica && m->state == LS_NODE_SYNCED) {
            all = p->applied;
        }
    }
    return all;
}

bool engine_applier_wait_turn(struct ls_engine *e)
{
    struct applier_wait *h = &e->applier_wait;
    const int64_t used_until_us = atomic_load(&h->used_until_us);
    const int64_t applied = used_until_us != 0 && !e->left ? applied_by_all(e) : LS_SEQNO_UNDEFINED;

    if (applied != h->applied) { /* only this thread writes it */
        ls_mutex_lock(&h->mutex);
        h->applied = applied;
        ls_mutex_unlock(&h->mutex);
        ls_cond_broadcast(&h->cond);
    }
    return !e->left && e->now_us < used_until_us && !ls_engine_saves_cpu(e);
}

bool ls_engine_await_appliers(struct ls_engine *e, int64_t seqno, int64_t since_us)
{
    struct applier_wait *h = &e->applier_wait;
    int64_t sync_us = atomic_load(&e->sync.mean_us);
    int64_t due_us = since_us + (sync_us < LONGEST_US ? sync_us : LONGEST_US);

    if (ls_engine_saves_cpu(e)) {
        return false; /* the reports would take the CPU from the appliers, and come too late */
    }
    if (atomic_exchange(&h->used_until_us, since_us + IDLE_US) <= since_us) {
        engine_wake_loop(e); /* to subscribe */
    }
    ls_mutex_lock(&h->mutex);
    const bool waits = h->applied < seqno;
    while (h->applied < seqno && ls_clock_us() < due_us) {
        (void)ls_cond_wait_until(&h->cond, &h->mutex, due_us);
    }
    ls_mutex_unlock(&h->mutex);
    return waits;
}
