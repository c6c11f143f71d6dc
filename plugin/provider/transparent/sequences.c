/* Keeps the slots in a hash table, and follows the log. */
#include "plugin/provider/transparent/sequences.h"

#include "plugin/provider/node/node.h"

#include "wsrep/base/alloc.h"
#include "wsrep/writeset/writeset.h"

#include <stdlib.h>

constexpr size_t SLOTS_KEPT = 16'384; /* beyond this, idle sequences lose their ranges */

struct ls_sequences *ls_sequences_create(void)
{
    struct ls_sequences *all = ls_alloc(sizeof(*all));

    ls_mutex_init(&all->lock);
    ls_cond_init(&all->changed);
    all->sweep_at = SLOTS_KEPT;
    return all;
}

/* Frees the slots that no session uses, and whose reservations are all applied. */
static void sweep(struct ls_sequences *all, int64_t applied)
{
    for (size_t i = 0; i < LS_SEQUENCE_BUCKETS; i++) {
        for (struct ls_sequence_slot **link = &all->buckets[i]; *link != NULL;) {
            struct ls_sequence_slot *slot = *link;

            if (slot->sessions > 0 || slot->reserved.seqno > applied) {
                link = &slot->next;
                continue;
            }
            *link = slot->next;
            ls_cond_destroy(&slot->changed);
            free(slot);
            all->count--;
        }
    }
    all->sweep_at = all->count + SLOTS_KEPT;
}

void ls_sequences_destroy(struct ls_sequences *all)
{
    sweep(all, INT64_MAX);
    ls_cond_destroy(&all->changed);
    ls_mutex_destroy(&all->lock);
    free(all);
}

struct ls_sequence_slot *ls_sequences_slot(struct ls_provider *p, struct ls_hash128 name)
{
    struct ls_sequences *all = p->sequences;
    struct ls_sequence_slot **bucket = &all->buckets[name.lo % LS_SEQUENCE_BUCKETS];
    struct ls_sequence_slot *slot = *bucket;

    while (slot != NULL && !ls_hash128_equal(slot->name, name)) {
        slot = slot->next;
    }
    if (slot != NULL) {
        return slot;
    }
    if (all->count >= all->sweep_at && all->exchange.since == 0) {
        sweep(all, ls_monitor_position(&p->apply_order));
    }
    slot = ls_alloc(sizeof(*slot));
    slot->name = name;
    ls_cond_init(&slot->changed);
    slot->next = *bucket;
    *bucket = slot;
    all->count++;
    return slot;
}

static void each_slot(struct ls_sequences *all, void (*fn)(struct ls_sequence_slot *slot))
{
    for (size_t i = 0; i < LS_SEQUENCE_BUCKETS; i++) {
        for (struct ls_sequence_slot *slot = all->buckets[i]; slot != NULL; slot = slot->next) {
            fn(slot);
        }
    }
}

static void answer(struct ls_sequence_slot *slot, enum ls_request_state state, int64_t seqno)
{
    slot->request.state = state;
    slot->request.seqno = seqno;
    ls_cond_broadcast(&slot->changed);
}

/* A reservation that is ordered after the switch has changed brings nothing: the other nodes may
 * draw values by themselves then. */
void ls_sequences_deliver(struct ls_provider *p, const struct ls_entry *e,
                          const struct ls_ws_view *view, bool has_passed)
{
    const struct ls_ws_header *h = &view->header;
    struct ls_reservation r;

    if ((h->flags & LS_WS_ISOLATION) != 0 ||
        !ls_reservation_decode(view->unordered, view->unordered_size, &r)) {
        return;
    }
    const bool is_own = ls_uuid_equal(&e->sub.origin, &p->cluster.self) &&
                        e->sub.incarnation == p->cluster.incarnation;
    ls_mutex_lock(&p->sequences->lock);
    struct ls_sequence_slot *slot = ls_sequences_slot(p, r.name);
    const bool is_awaited =
        is_own && slot->request.state == LS_REQUEST_SENT && slot->request.id == h->trx_id;

    if (has_passed && is_awaited && slot->since == p->cluster.config.plan.transparent_since) {
        ls_ranges_grant(
            &slot->range,
            ls_point_later(slot->request.from, ls_ranges_unseen(&slot->reserved, h->last_seen)),
            r.until, slot->request.step);
    }
    if (has_passed) {
        ls_ranges_note(&slot->reserved, e->seqno, h->last_seen, r.until);
        ls_ranges_skip(&slot->range, r.floor);
    }
    if (is_awaited) {
        answer(slot, has_passed ? LS_REQUEST_PASSED : LS_REQUEST_FAILED, e->seqno);
    }
    ls_mutex_unlock(&p->sequences->lock);
}

void ls_sequences_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                                 const struct ls_sequence_report *r)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    if (r->since == all->exchange.since) {
        ls_exchange_note_report(
            &all->exchange, &e->sub.origin, r,
            r->kind == LS_SEQUENCE_ROW ? &ls_sequences_slot(p, r->name)->reported : NULL);
    }
    ls_mutex_unlock(&all->lock);
}

void ls_sequences_deliver_view(struct ls_provider *p, int64_t seqno, const struct ls_config *c)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    ls_exchange_note_view(&all->exchange, seqno, c, &p->cluster.self);
    ls_cond_broadcast(&all->changed);
    ls_mutex_unlock(&all->lock);
}

/* Drops the slot's range, because a forced primary component may lack its reservation, and fails a
 * request in flight. */
static void reset(struct ls_sequence_slot *slot)
{
    slot->range = (struct ls_range){};
    if (slot->request.state == LS_REQUEST_SENT) {
        answer(slot, LS_REQUEST_LOST, 0);
    }
}

void ls_sequences_disconnect(struct ls_provider *p)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    each_slot(all, reset);
    ls_exchange_end(&all->exchange);
    ls_cond_broadcast(&all->changed);
    ls_mutex_unlock(&all->lock);
}
