/* The threads' side of clearances: the table under the provider's lock, timers and waits. */
#include "plugin/provider/apply/clearance.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#define RUNNING_US 1000000 /* a statement that runs so long has passed the server's checks */
#define PATIENCE_US                                                                                \
    5000000             /* with an origin that lags or is paused: all commits wait meanwhile       \
                         */
#define LOST_US 1000000 /* entries may still be delivered after the component was lost */
#define PARKED_US (3 * (int64_t)PATIENCE_US) /* a parked node does not learn of that loss */
#define LOOK_US 20000

void ls_clearance_start(struct ls_provider *p, uint64_t log_end)
{
    ls_mutex_lock(&p->lock);
    ls_clearances_clear(&p->apply->clearances);
    p->apply->inherited_log_end = log_end;
    ls_mutex_unlock(&p->lock);
}

/* `lock` is held. */
static void plan_execute(struct ls_provider *p, int64_t seqno, int64_t in_us)
{
    ls_clearances_plan(&p->apply->clearances, &(struct ls_clearance){.seqno = seqno},
                       ls_clock_us() + in_us);
}

void ls_clearance_open(struct ls_provider *p, const struct ls_entry *e)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    ls_clearances_open(&p->apply->clearances, e, applied);
    if (e->seqno <= applied) { /* no applier comes to it */
        plan_execute(p, e->seqno, PATIENCE_US);
    }
    ls_mutex_unlock(&p->lock);
}

/* Whether an earlier process finished the statement without having seen its clearance e. After a
 * power cut the log may just have lost its end. `lock` is held. */
static bool was_executed_before(const struct ls_provider *p, const struct ls_held *h,
                                const struct ls_entry *e, int64_t inherited_upto)
{
    uint64_t end = p->apply->inherited_log_end;
    bool log_is_whole = p->data.ended_clean || p->data.given_upto != INT64_MAX;

    return h->seqno <= inherited_upto && h->index <= end && log_is_whole &&
           (e->index > end || e->verdict == LS_VERDICT_UNKNOWN) &&
           !atomic_load(&p->data.ddl_interrupted);
}

bool ls_clearance_deliver(struct ls_provider *p, const struct ls_entry *e, int64_t inherited_upto)
{
    struct ls_clearance c;

    if (!ls_clearance_decode(e->payload, e->size, &c)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_held *h = ls_clearances_take(&p->apply->clearances, &c);
    bool diverged = h != NULL && (h->executed || was_executed_before(p, h, e, inherited_upto));
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (diverged) {
        ls_warn("This node executed the DDL statement with seqno %lld while it was disconnected, "
                "but the statement's origin had refused it. This node needs an SST",
                (long long)c.seqno);
        ls_fatal_outvoted(p, c.seqno, LS_VOTE_SUCCESS);
    }
    return true;
}

void ls_clearance_send_due(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t now_us = ls_clock_us();
    struct ls_clearance c;
    uint8_t bytes[LS_CLEARANCE_SIZE];

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    while (ls_clearances_next_due(&p->apply->clearances, &p->cluster.config, now_us, &c)) {
        ls_mutex_unlock(&p->lock);
        ls_clearance_encode(&c, bytes);
        ls_engine_submit_control(e, LS_ENTRY_VOTE, bytes, sizeof(bytes));
        ls_mutex_lock(&p->lock);
    }
    ls_mutex_unlock(&p->lock);
    ls_node_drop_engine(p);
}

void ls_clearance_running(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    plan_execute(p, seqno, RUNNING_US);
    ls_mutex_unlock(&p->lock);
}

void ls_clearance_send(struct ls_provider *p, int64_t seqno, bool refused)
{
    ls_mutex_lock(&p->lock);
    ls_clearances_plan(&p->apply->clearances, &(struct ls_clearance){seqno, refused}, 0);
    ls_mutex_unlock(&p->lock);
    ls_clearance_send_due(p);
}

/* Searches the committed log behind *index for the statement's clearance. A pause or a dump parks
 * the delivery thread and then waits for the appliers. If delivery continued instead, as it does
 * for a vote, clients that keep sending DDL could put the pause off for ever. */
static bool read_ahead(struct ls_provider *p, int64_t seqno, uint64_t *index,
                       struct ls_clearance *out)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;
    struct ls_entry entry;
    struct ls_log_pin *pin;
    bool found = false;

    if (e == NULL) {
        return false;
    }
    ls_engine_get_stats(e, &stats);
    while (!found && *index < stats.commit_index &&
           ls_log_get(ls_engine_log(e), *index + 1, &entry, &pin)) {
        found = entry.type == LS_ENTRY_VOTE &&
                ls_clearance_decode(entry.payload, entry.size, out) && out->seqno == seqno;
        ls_log_unpin(pin);
        ++*index;
    }
    ls_node_drop_engine(p);
    return found;
}

/* Whether no clearance is to be expected. *heard_us: when one last was. `lock` is held. */
static bool is_cut_off(const struct ls_provider *p, int64_t *heard_us)
{
    int phase = atomic_load(&p->state.phase);
    int64_t now_us = ls_clock_us();

    if (phase >= LS_PHASE_PRIMARY && !p->gate.parked) {
        *heard_us = now_us;
    }
    return phase == LS_PHASE_CLOSED || atomic_load(&p->state.inconsistent) ||
           now_us - *heard_us > (phase < LS_PHASE_PRIMARY ? LOST_US : PARKED_US);
}

/* `lock` is held, and released meanwhile. */
static enum ls_clearance_state await(struct ls_provider *p, int64_t seqno)
{
    struct ls_clearances *all = &p->apply->clearances;
    const struct ls_held *h = ls_clearances_find(all, seqno);
    uint64_t index = h != NULL ? h->index : 0;
    int64_t heard_us = ls_clock_us();
    struct ls_clearance c;

    while (ls_clearances_state(all, seqno) == LS_CLEARANCE_OPEN && !is_cut_off(p, &heard_us)) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + LOOK_US);
        if (p->gate.parked) {
            ls_mutex_unlock(&p->lock);
            bool found = read_ahead(p, seqno, &index, &c);
            ls_mutex_lock(&p->lock);
            h = ls_clearances_find(all, seqno);
            if (found && h != NULL && !h->executed) { /* else it is for delivery to act on */
                ls_clearances_take(all, &c);
            } else if (found) {
                break;
            }
        }
    }
    return ls_clearances_state(all, seqno);
}

enum ls_clearance_state ls_clearance_await(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    enum ls_clearance_state state = await(p, seqno);
    ls_mutex_unlock(&p->lock);
    return state;
}

bool ls_clearance_is_refused(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    plan_execute(p, seqno, PATIENCE_US);
    enum ls_clearance_state state = await(p, seqno);
    if (state == LS_CLEARANCE_OPEN) {
        ls_clearances_find(&p->apply->clearances, seqno)->executed = true;
    }
    ls_mutex_unlock(&p->lock);
    if (state == LS_CLEARANCE_REFUSED) {
        ls_info("Skipping the DDL statement with seqno %lld: its origin has refused it",
                (long long)seqno);
    } else if (state == LS_CLEARANCE_OPEN) {
        ls_info("Executing the DDL statement with seqno %lld without its origin's clearance, "
                "because this node is disconnected",
                (long long)seqno);
    }
    return state == LS_CLEARANCE_REFUSED;
}
