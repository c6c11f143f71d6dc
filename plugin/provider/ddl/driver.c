/* The threads' side of clearances: the table under the provider's lock, timers and waits. */
#include "plugin/provider/ddl/driver.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define LOOK_US 20000

void ls_clearance_start(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    ls_clearances_clear(&p->apply->clearances);
    ls_mutex_unlock(&p->lock);
}

void ls_clearance_open(struct ls_provider *p, const struct ls_entry *e, uint32_t flags)
{
    ls_mutex_lock(&p->lock);
    ls_clearances_open(&p->apply->clearances, e, (flags & LS_WS_CLAIMS) != 0, ls_clock_us());
    ls_mutex_unlock(&p->lock);
}

static void leave_contradicted(struct ls_provider *p, int64_t seqno)
{
    char why[160];

    snprintf(why, sizeof(why),
             "the DDL statement with seqno %lld has ended otherwise on this node than the cluster "
             "has decided",
             (long long)seqno);
    ls_fatal_diverge(p, why);
}

void ls_clearance_deliver(struct ls_provider *p, const struct ls_clearance *c)
{
    ls_mutex_lock(&p->lock);
    enum ls_clearance_effect effect = ls_clearances_take(&p->apply->clearances, c, ls_clock_us());
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (effect == LS_EFFECT_CONTRADICTS) {
        leave_contradicted(p, c->seqno);
    }
    if (effect != LS_EFFECT_NONE) {
        ls_ddl_mark_release(p);
    }
}

void ls_clearance_gap(struct ls_provider *p)
{
    const struct ls_clearances *all = &p->apply->clearances;
    int64_t applied = ls_monitor_position(&p->apply_order);
    bool needed = false;

    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_held *h = &all->held[i];
        needed = needed || (!ls_clearance_is_final(h->state) &&
                            (h->left_open || (applied >= 0 && h->seqno > applied)));
    }
    ls_mutex_unlock(&p->lock);
    if (needed) {
        ls_fatal_diverge(p, "the cluster's log no longer tells this node whether a DDL statement "
                            "was executed");
    }
}

static bool is_primary(const struct ls_provider *p)
{
    return atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
}

void ls_clearance_send_due(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_clearance c;
    uint8_t bytes[LS_CLEARANCE_SIZE];

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    int64_t now_us = ls_clock_us();
    ls_clearances_tick(&p->apply->clearances, now_us);
    while (ls_clearances_next_due(&p->apply->clearances, is_primary(p) ? &p->cluster.config : NULL,
                                  now_us, &c)) {
        ls_mutex_unlock(&p->lock);
        ls_clearance_encode(&c, bytes);
        ls_engine_submit_control(e, LS_ENTRY_VOTE, bytes, sizeof(bytes));
        ls_mutex_lock(&p->lock);
    }
    ls_mutex_unlock(&p->lock);
    ls_node_drop_engine(p);
}

void ls_clearance_say(struct ls_provider *p, int64_t seqno, enum ls_clearance_word word,
                      int64_t in_us)
{
    ls_mutex_lock(&p->lock);
    ls_clearances_say(&p->apply->clearances, &(struct ls_clearance){seqno, word},
                      in_us > 0 ? ls_clock_us() + in_us : 0);
    ls_mutex_unlock(&p->lock);
    ls_clearance_send_due(p);
}

/* Takes the statement's clearances from the committed log behind *index. A pause or a dump parks
 * the delivery thread and then waits for the appliers. If delivery continued instead, as it does
 * for a vote, clients that keep sending DDL could put the pause off for ever. */
static void read_ahead(struct ls_provider *p, int64_t seqno, uint64_t *index)
{
    struct ls_engine *e = ls_node_use_engine(p);
    struct ls_engine_stats stats;
    struct ls_entry entry;
    struct ls_log_pin *pin;
    struct ls_clearance c;

    if (e == NULL) {
        return;
    }
    ls_engine_get_stats(e, &stats);
    while (*index < stats.commit_index && ls_log_get(ls_engine_log(e), *index + 1, &entry, &pin)) {
        bool found = entry.type == LS_ENTRY_VOTE &&
                     ls_clearance_decode(entry.payload, entry.size, &c) && c.seqno == seqno;
        ls_log_unpin(pin);
        ++*index;
        if (found) {
            ls_clearance_deliver(p, &c);
        }
    }
    ls_node_drop_engine(p);
}

/* Waits a moment for news. *index: 0 at first. `lock` is held, and released meanwhile. */
static void wait_for_news(struct ls_provider *p, int64_t seqno, uint64_t *index)
{
    ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + LOOK_US);
    const struct ls_held *h = ls_clearances_find(&p->apply->clearances, seqno);
    if (p->gate.parked && h != NULL) {
        *index = *index > h->index ? *index : h->index;
        ls_mutex_unlock(&p->lock);
        read_ahead(p, seqno, index);
        ls_mutex_lock(&p->lock);
    }
}

/* `lock` is held. */
static enum ls_clearance_state await(struct ls_provider *p, int64_t seqno,
                                     enum ls_clearance_state least)
{
    uint64_t index = 0;

    while (ls_clearances_state(&p->apply->clearances, seqno) < least && is_primary(p) &&
           !atomic_load(&p->state.inconsistent)) {
        wait_for_news(p, seqno, &index);
    }
    return ls_clearances_state(&p->apply->clearances, seqno);
}

enum ls_clearance_state ls_clearance_await(struct ls_provider *p, int64_t seqno,
                                           enum ls_clearance_state least)
{
    ls_server_wait_begin();
    ls_mutex_lock(&p->lock);
    enum ls_clearance_state state = await(p, seqno, least);
    ls_mutex_unlock(&p->lock);
    ls_server_wait_end();
    return state;
}

enum ls_clearance_state ls_clearance_report(struct ls_provider *p, int64_t seqno,
                                            struct ls_ddl_report *report)
{
    struct ls_clearances *all = &p->apply->clearances;

    ls_ddl_mark_hold(p, seqno);
    ls_mutex_lock(&p->lock);
    ls_ddl_report(all, seqno, report);
    ls_mutex_unlock(&p->lock);
    ls_clearance_send_due(p);
    ls_server_wait_begin();
    ls_mutex_lock(&p->lock);
    enum ls_clearance_state state = await(p, seqno, LS_CLEARANCE_EXECUTE);
    if (!ls_clearance_is_final(state)) {
        ls_clearances_leave_open(all, seqno, report->matches);
    }
    ls_mutex_unlock(&p->lock);
    ls_server_wait_end();
    if (ls_clearance_is_final(state)) {
        if (state != report->matches) {
            leave_contradicted(p, seqno);
        }
        ls_ddl_mark_release(p);
    }
    return state;
}

/* The server's shutdown waits for its clients' commits before it disconnects. */
static bool is_ending(struct ls_provider *p, int64_t seqno)
{
    return atomic_load(&p->state.phase) == LS_PHASE_CLOSED ||
           (!is_primary(p) && atomic_load(&p->delivered_own) > seqno &&
            ls_server_is_shutting_down());
}

enum ls_clearance_state ls_clearance_await_final(struct ls_provider *p, void *recv_ctx,
                                                 int64_t seqno)
{
    struct ls_clearances *all = &p->apply->clearances;
    uint64_t index = 0;
    bool shown = false;

    ls_mutex_lock(&p->lock);
    ls_clearances_await(all, seqno, ls_clock_us());
    while (!ls_clearance_is_final(ls_clearances_state(all, seqno)) && !is_ending(p, seqno) &&
           !atomic_load(&p->state.inconsistent)) {
        if (!is_primary(p) && !shown) {
            shown = true;
            ls_mutex_unlock(&p->lock);
            ls_info("The DDL statement with seqno %lld waits for the cluster's decision, and with "
                    "it all later commits. It goes on when this node has quorum again",
                    (long long)seqno);
            p->apply->show_cut_off(p, recv_ctx);
            ls_mutex_lock(&p->lock);
        } else {
            wait_for_news(p, seqno, &index);
        }
    }
    enum ls_clearance_state state = ls_clearances_state(all, seqno);
    ls_mutex_unlock(&p->lock);
    if (!ls_clearance_is_final(state)) {
        ls_fatal_halt(p, seqno);
    }
    return state;
}
