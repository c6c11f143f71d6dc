/* Keeps the slots in a hash table, and follows the log. */
#include "plugin/provider/node/sequences.h"

#include "plugin/provider/node/node.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/writeset/writeset.h"

#include <stdlib.h>

#define SLOTS_KEPT 16384 /* beyond this, idle sequences lose their ranges */

_Static_assert(LS_MAX_MEMBERS <= 64, "a slot has one bit for each reporter");

struct ls_sequences *ls_sequences_create(void)
{
    struct ls_sequences *all = calloc(1, sizeof(*all));

    LS_ASSERT(all != NULL);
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
    if (all->count >= all->sweep_at && all->awaited_since == 0) {
        sweep(all, ls_monitor_position(&p->apply_order));
    }
    slot = calloc(1, sizeof(*slot));
    LS_ASSERT(slot != NULL);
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

const struct ls_awaited_member *ls_sequences_awaited(const struct ls_sequences *all,
                                                     enum ls_sequence_report_kind kind)
{
    for (uint32_t i = 0; i < all->awaited_count; i++) {
        const struct ls_awaited_member *m = &all->awaited[i];

        if (!m->has_left && !(kind == LS_SEQUENCES_READY ? m->is_ready : m->has_listed)) {
            return m;
        }
    }
    return NULL;
}

bool ls_sequences_is_ahead(const struct ls_sequences *all, const struct ls_sequence_slot *slot,
                           struct ls_point mark)
{
    for (uint32_t i = 0; i < all->awaited_count; i++) {
        if (!all->awaited[i].has_left && (slot->reporters >> i & 1) == 0) {
            return false;
        }
    }
    return all->awaited_count > 0 && ls_point_is_before(slot->lowest, mark);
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

static void end_waiting(struct ls_sequences *all)
{
    all->awaited_since = 0;
    all->awaited_count = 0;
    all->is_self_awaited = false;
}

static void note_progress(struct ls_sequences *all)
{
    if (ls_sequences_awaited(all, LS_SEQUENCES_READY) == NULL) {
        end_waiting(all);
    }
    ls_cond_broadcast(&all->changed);
}

static void note_report(struct ls_provider *p, uint32_t member, const struct ls_sequence_report *r)
{
    struct ls_awaited_member *m = &p->sequences->awaited[member];

    if (r->kind == LS_SEQUENCE_ROW) {
        struct ls_sequence_slot *slot = ls_sequences_slot(p, r->name);

        if (slot->reporters == 0 || ls_point_is_before(r->mark, slot->lowest)) {
            slot->lowest = r->mark;
        }
        slot->reporters |= UINT64_C(1) << member;
    } else {
        m->has_listed = true;
        m->is_ready |= r->kind == LS_SEQUENCES_READY;
        note_progress(p->sequences);
    }
}

void ls_sequences_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                                 const struct ls_sequence_report *r)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    for (uint32_t i = 0; i < all->awaited_count && r->since == all->awaited_since; i++) {
        if (ls_uuid_equal(&all->awaited[i].id, &e->sub.origin)) {
            note_report(p, i, r);
        }
    }
    ls_mutex_unlock(&all->lock);
}

static void forget_reports(struct ls_sequence_slot *slot)
{
    slot->reporters = 0;
}

static void begin_waiting(struct ls_provider *p, int64_t seqno, const struct ls_config *c)
{
    struct ls_sequences *all = p->sequences;

    end_waiting(all);
    each_slot(all, forget_reports);
    all->awaited_since = seqno;
    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];

        if (!m->no_data && !m->replica && ls_node_is_full(m->state)) {
            struct ls_awaited_member *a = &all->awaited[all->awaited_count++];

            *a = (struct ls_awaited_member){.id = m->id, .joined_index = m->joined_index};
            ls_text_copy(a->name, sizeof(a->name), m->name);
            all->is_self_awaited |= ls_uuid_equal(&m->id, &p->cluster.self);
        }
    }
}

void ls_sequences_deliver_view(struct ls_provider *p, int64_t seqno, const struct ls_config *c)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    if (c->plan.transparent_since == seqno && !c->is_bootstrap) {
        begin_waiting(p, seqno, c);
    }
    for (uint32_t i = 0; i < all->awaited_count; i++) {
        struct ls_awaited_member *a = &all->awaited[i];
        const struct ls_member *m = ls_config_find(c, &a->id);

        a->has_left |= m == NULL || m->joined_index != a->joined_index ||
                       c->plan.transparent_since != all->awaited_since;
    }
    note_progress(all);
    ls_mutex_unlock(&all->lock);
}

/* A forced primary component may lack the reservation of a range. */
static void reset(struct ls_sequence_slot *slot)
{
    slot->range = (struct ls_range){0};
    if (slot->request.state == LS_REQUEST_SENT) {
        answer(slot, LS_REQUEST_LOST, 0);
    }
}

void ls_sequences_disconnect(struct ls_provider *p)
{
    struct ls_sequences *all = p->sequences;

    ls_mutex_lock(&all->lock);
    each_slot(all, reset);
    end_waiting(all);
    ls_cond_broadcast(&all->changed);
    ls_mutex_unlock(&all->lock);
}
