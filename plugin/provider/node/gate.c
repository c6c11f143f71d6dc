/* Stops the delivery thread for a pause or a dump, unless the drain itself needs more entries. */
#include "plugin/provider/node/gate.h"

#include "plugin/provider/node/node.h"

/* Who was aborted between sending and its verdict still holds the server's locks that the aborter
 * waits for, and lets go of them when its own entry is delivered. An applier that waits for a vote
 * needs the votes. `lock` is held. */
static bool must_go_on(const struct ls_provider *p)
{
    return (p->gate.draining || p->gate.dumping) &&
           (atomic_load(&p->gate.victims) > 0 || atomic_load(&p->gate.votes_awaited) > 0);
}

/* Standing still means that the delivery thread takes no further entry: then nothing new can start
 * to apply, and local transactions wait in certify. The group goes on meanwhile: what it orders is
 * acknowledged by the engine and waits in the log. */
bool ls_gate_pass(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    while ((p->gate.paused || p->gate.dumping) && !ls_link_is_closing(p->link.state) &&
           !must_go_on(p)) {
        if (!p->gate.parked) {
            p->gate.parked = true;
            ls_cond_broadcast(&p->changed);
        }
        ls_cond_wait(&p->changed, &p->lock);
    }
    bool again =
        p->gate.parked && p->gate.draining && p->gate.paused && !ls_link_is_closing(p->link.state);
    bool held = ls_link_is_closing(p->link.state) && !p->gate.draining &&
                (p->gate.paused || p->gate.dumping);
    p->gate.parked = false;
    if (again) {
        atomic_store(&p->gate.went_on, true);
    }
    ls_mutex_unlock(&p->lock);
    if (again) { /* pause() waits for what was delivered so far, which is not the last any more */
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

void ls_gate_go_on(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    if (p->gate.paused || p->gate.dumping) {
        ls_cond_broadcast(&p->changed);
    }
    ls_mutex_unlock(&p->lock);
}

/* Without an entry there is nothing that would bring the delivery thread back to its gate. */
void ls_gate_look_again(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
}
