/* See rule.h. */
#include "plugin/provider/transparent/events/rule.h"

/* An event that has begun within this many seconds is left to its worker, which shares it and keeps
 * its occurrence. */
#define WORKER_S 2

static bool is_open(const struct ls_event_facts *e)
{
    return e->due > e->claimed;
}

/* An event that is aligned but not shared has lost its row, and may be enabled on all nodes. While
 * the switch is off, it is therefore skipped. */
enum ls_event_decision ls_event_decide(const struct ls_event_facts *e,
                                       const struct ls_event_node *n)
{
    if (e->shared != LS_EVENT_STATUS_NONE) {
        return e->shared == LS_EVENT_ENABLED && n->is_writer && is_open(e) ? LS_EVENT_CLAIM
                                                                           : LS_EVENT_SKIP;
    }
    if (n->is_transparent) {
        return e->local != LS_EVENT_SLAVESIDE_DISABLED && is_open(e) ? LS_EVENT_SHARE_FIRST
                                                                     : LS_EVENT_SKIP;
    }
    return e->is_aligned ? LS_EVENT_SKIP : LS_EVENT_RUN_UNSHARED;
}

/* A restored server does not know when its events ran last. */
int64_t ls_event_first_claim(const struct ls_event_facts *e, int64_t now)
{
    const int64_t ran = e->last_executed > e->claimed ? e->last_executed : e->claimed;

    return !e->is_one_time && e->due > ran && e->due < now - WORKER_S ? e->due : ran;
}

static struct ls_event_step align_unshared(const struct ls_event_facts *e,
                                           const struct ls_event_node *n)
{
    const bool has_worker =
        is_open(e) && e->last_executed >= n->now - WORKER_S && e->last_executed <= n->now;

    if (n->is_transparent) {
        return (struct ls_event_step){.shares =
                                          e->local != LS_EVENT_SLAVESIDE_DISABLED && !has_worker};
    }
    return e->is_aligned && e->local == LS_EVENT_ENABLED
               ? (struct ls_event_step){.status = LS_EVENT_SLAVESIDE_DISABLED, .as_of = n->now}
               : (struct ls_event_step){};
}

/* A single server runs a one-time event however late. Of a recurring one it never runs what was due
 * before the event was changed. */
static bool catches_up(const struct ls_event_facts *e, const struct ls_event_node *n)
{
    return n->is_writer && is_open(e) &&
           (n->has_missed || e->local == LS_EVENT_SLAVESIDE_DISABLED ||
            (e->local == LS_EVENT_DISABLED && !e->is_last)) &&
           (e->is_one_time || (e->due >= e->modified && n->now - e->due <= LS_EVENT_GRACE_S));
}

/* The scheduler disables an event by itself when it begins the last occurrence. */
static enum ls_event_status wanted_status(const struct ls_event_facts *e)
{
    if (e->shared != LS_EVENT_ENABLED || !e->is_last) {
        return e->shared;
    }
    return is_open(e) && e->local == LS_EVENT_ENABLED ? LS_EVENT_ENABLED : LS_EVENT_DISABLED;
}

struct ls_event_step ls_event_align(const struct ls_event_facts *e, const struct ls_event_node *n)
{
    if (e->shared == LS_EVENT_STATUS_NONE) {
        return align_unshared(e, n);
    }
    if (e->shared == LS_EVENT_ENABLED && !e->is_aligned && e->changed_seqno < n->disabled_seqno) {
        return (struct ls_event_step){};
    }
    if (e->shared == LS_EVENT_ENABLED && catches_up(e, n)) {
        return (struct ls_event_step){
            .status = LS_EVENT_ENABLED, .as_of = e->due - 1, .aligns = true};
    }
    const enum ls_event_status wanted = wanted_status(e);
    if (wanted != e->local || (n->has_loaded && wanted == LS_EVENT_ENABLED)) {
        return (struct ls_event_step){.status = wanted, .as_of = n->now, .aligns = true};
    }
    return (struct ls_event_step){.aligns = !e->is_aligned};
}
