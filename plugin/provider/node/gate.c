/* Stops the delivery thread for a pause or a dump, unless the drain itself needs more entries. */
#include "plugin/provider/node/gate.h"

#include "plugin/provider/node/node.h"

/* `lock` is held. */
static bool is_closed(const struct ls_provider *p)
{
    return p->gate.pause != LS_PAUSE_OFF || p->gate.dumping;
}

/* A transaction that is BF-aborted after it was sent keeps its locks until it is certified.
 * Delivery must therefore continue while a pause drains, or the applier that aborted it would
 * wait forever. Likewise an applier that waits for a vote needs the votes. `lock` is held. */
static bool must_deliver(const struct ls_provider *p)
{
    return (p->gate.pause == LS_PAUSE_DRAINING || p->gate.dumping) &&
           (atomic_load(&p->gate.victims) > 0 || atomic_load(&p->gate.votes_awaited) > 0);
}

bool ls_gate_is_closed(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool closed = is_closed(p);
    ls_mutex_unlock(&p->lock);
    return closed;
}

/* While the delivery thread is parked nothing new starts to apply, and local transactions wait in
 * certify. The cluster continues: the replication engine acknowledges new entries, and they wait in
 * the log. */
bool ls_gate_pass(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    while (is_closed(p) && !ls_link_is_closing(p->link.state) && !must_deliver(p)) {
        if (!p->gate.parked) {
            p->gate.parked = true;
            ls_cond_broadcast(&p->changed);
        }
        ls_cond_wait(&p->changed, &p->lock);
    }
    bool again =
        p->gate.parked && p->gate.pause == LS_PAUSE_DRAINING && !ls_link_is_closing(p->link.state);
    bool held =
        ls_link_is_closing(p->link.state) && p->gate.pause != LS_PAUSE_DRAINING && is_closed(p);
    p->gate.parked = false;
    if (again) {
        atomic_store(&p->gate.went_on, true);
    }
    ls_mutex_unlock(&p->lock);
    if (again) { /* pause() waits for a seqno that is no longer the last delivered */
        ls_monitor_kick_all(&p->commit_order);
        ls_monitor_kick_all(&p->apply_order);
    }
    return !held;
}

void ls_gate_for_dump(struct ls_provider *p, bool on)
{
    ls_mutex_lock(&p->lock);
    p->gate.dumping = on;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
}

void ls_gate_resume(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    if (is_closed(p)) {
        ls_cond_broadcast(&p->changed);
    }
    ls_mutex_unlock(&p->lock);
}

/* Wakes the delivery thread, which would otherwise return to the gate only with the next entry. */
void ls_gate_recheck(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
}
