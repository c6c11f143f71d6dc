/* Tracks large write-sets, which travel from their origin to every member apart from the log,
 * until they are settled (rule 1).
 *
 * A node that holds a complete payload reports it to the leader (HELD). The origin submits it
 * without the payload (SUBMIT), by the same rule as any submission (submit.c). The leader
 * appends it once it was submitted in this term, the leader holds the payload, and so does a
 * quorum. */
#include "gcomm/core/bulk.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/submit.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

static struct bulk_payload *payload_find(struct ls_core *c, const struct ls_sub_id *sub)
{
    for (size_t i = 0; i < c->bulk.count; i++) {
        if (ls_sub_id_equal(&c->bulk.payloads[i].sub, sub)) {
            return &c->bulk.payloads[i];
        }
    }
    return NULL;
}

static struct bulk_payload *payload_get(struct ls_core *c, const struct ls_sub_id *sub,
                                        uint32_t size, uint64_t hash)
{
    struct bulk_payload *s = payload_find(c, sub);

    if (s != NULL) {
        return s->size == size && s->hash == hash ? s : NULL;
    }
    if (c->bulk.count == c->bulk.cap) {
        size_t cap = c->bulk.cap == 0 ? 8 : 2 * c->bulk.cap;
        struct bulk_payload *grown = ls_resize(c->bulk.payloads, cap * sizeof(*grown));
        c->bulk.payloads = grown;
        c->bulk.cap = cap;
    }
    LS_ASSERT(c->bulk.payloads != NULL);
    s = &c->bulk.payloads[c->bulk.count++];
    *s = (struct bulk_payload){.sub = *sub, .size = size, .hash = hash, .since_us = c->now_us};
    return s;
}

static void drop_payload(struct ls_core *c, struct bulk_payload *s)
{
    if (s->here) {
        core_act(c, LS_ACT_DROP_PAYLOAD)->u.sub = s->sub;
        s->here = false;
    }
}

static void payload_remove(struct ls_core *c, size_t i)
{
    drop_payload(c, &c->bulk.payloads[i]);
    c->bulk.payloads[i] = c->bulk.payloads[--c->bulk.count];
}

static bool is_held_by(const struct bulk_payload *s, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < s->holder_count; i++) {
        if (ls_uuid_equal(&s->holders[i], id)) {
            return true;
        }
    }
    return false;
}

bool core_bulk_is_held(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *by)
{
    const struct bulk_payload *s = payload_find(c, sub);

    return s != NULL && is_held_by(s, by);
}

void core_bulk_lost(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *by)
{
    struct bulk_payload *s = payload_find(c, sub);

    for (uint32_t i = 0; s != NULL && i < s->holder_count; i++) {
        if (ls_uuid_equal(&s->holders[i], by)) {
            s->holders[i] = s->holders[--s->holder_count];
            s->late = true;
        }
    }
}

/* Whether the payload is probably still in flight from its origin to this peer. It is ordered as
 * soon as a quorum holds it, and most other nodes have it a moment later. Sending it with the entry
 * now would send it twice. */
bool core_bulk_is_coming(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *to)
{
    const struct bulk_payload *s = payload_find(c, sub);
    const struct peer *origin = core_peers_find(c, &sub->origin);

    return s != NULL && s->index != 0 && !s->late && !is_held_by(s, to) &&
           (ls_uuid_equal(&sub->origin, &c->me.id) || (origin != NULL && origin->up));
}

/* Whether the entry is in our log already. Payloads travel apart, and may arrive late or twice. */
static bool is_done(const struct ls_core *c, const struct ls_sub_id *sub)
{
    for (uint32_t i = 0; i < BIG_DONE; i++) {
        if (c->bulk.done[i].index != 0 && ls_sub_id_equal(&c->bulk.done[i].sub, sub)) {
            return true;
        }
    }
    return false;
}

static void add_holder(struct bulk_payload *s, const struct ls_uuid *id)
{
    if (!is_held_by(s, id) && s->holder_count < LS_MAX_MEMBERS) {
        s->holders[s->holder_count++] = *id;
    }
}

static bool holders_are_majority(struct ls_core *c, const struct bulk_payload *s,
                                 const struct ls_config *config)
{
    uint32_t sum = 0;

    for (uint32_t i = 0; i < s->holder_count; i++) {
        sum += core_quorum_weight(config, &s->holders[i]);
    }
    return 2 * sum > ls_config_votes(config);
}

/* No submission is ordered after the entry that removes its origin or admits a later
 * incarnation. */
bool core_bulk_is_of_member(const struct ls_core *c, const struct ls_sub_id *sub)
{
    const struct ls_member *origin = ls_config_find(&c->latest, &sub->origin);
    return origin != NULL && origin->incarnation == sub->incarnation;
}

static void order_if_held(struct ls_core *c, struct bulk_payload *s)
{
    if (c->role != LS_ROLE_LEADER || !s->submitted || s->index != 0 || !s->here ||
        !core_bulk_is_of_member(c, &s->sub) || !holders_are_majority(c, s, &c->old) ||
        (c->pending_index != 0 && !holders_are_majority(c, s, &c->latest))) {
        return;
    }
    core_leader_propose(c, LS_ENTRY_WRITESET, &s->sub, LS_EF_SEQNO | LS_EF_BIG, s->size, s->hash,
                        NULL);
}

static void send_held(struct ls_core *c, const struct bulk_payload *s, const struct ls_uuid *to)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_HELD);

    m->u.submit.sub = s->sub;
    m->u.submit.low = 0;
    m->u.submit.entry_type = LS_ENTRY_WRITESET;
    m->u.submit.entry_flags = LS_EF_BIG;
    m->u.submit.size = s->size;
    m->u.submit.payload_hash = s->hash;
    m->u.submit.payload = NULL;
}

/* HELD with size 0 reports no payload. From the leader it asks the origin about a submission, and
 * `low` says whether the leader has the payload. From the origin it answers that the submission is
 * unknown, and can be forgotten. */
void core_bulk_send_status(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *to,
                           bool here)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_HELD);

    memset(&m->u.submit, 0, sizeof(m->u.submit));
    m->u.submit.sub = *sub;
    m->u.submit.low = here;
    m->u.submit.entry_type = LS_ENTRY_WRITESET;
    m->u.submit.entry_flags = LS_EF_BIG;
}

/* Reports to the leader, which counts the holders, and to the origin, which need not resend. */
static void report_held(struct ls_core *c, const struct bulk_payload *s)
{
    if (!ls_uuid_is_zero(&c->leader_id) && c->role != LS_ROLE_LEADER) {
        send_held(c, s, &c->leader_id);
    }
    if (!ls_uuid_equal(&s->sub.origin, &c->leader_id)) {
        send_held(c, s, &s->sub.origin);
    }
}

void core_bulk_on_held_event(struct ls_core *c, const struct ls_event *ev)
{
    struct bulk_payload *s = payload_find(c, &ev->u.held.sub);

    if (s != NULL && s->here) {
        return; /* a duplicate: the payload stays, in case its entry is truncated */
    }
    if (ls_config_find(&c->latest, &ev->u.held.sub.origin) == NULL || is_done(c, &ev->u.held.sub)) {
        core_act(c, LS_ACT_DROP_PAYLOAD)->u.sub = ev->u.held.sub;
        return;
    }
    s = payload_get(c, &ev->u.held.sub, ev->u.held.size, ev->u.held.payload_hash);
    if (s == NULL) {
        core_act(c, LS_ACT_DROP_PAYLOAD)->u.sub = ev->u.held.sub;
        return;
    }
    s->here = true;
    add_holder(s, &c->me.id);
    report_held(c, s);
    order_if_held(c, s);
}

void core_bulk_forget(struct ls_core *c, const struct ls_sub_id *sub)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        if (ls_sub_id_equal(&c->bulk.payloads[i].sub, sub) && c->bulk.payloads[i].index == 0) {
            payload_remove(c, i);
        }
    }
}

/* Leader: the origin, which holds the payload, has submitted it. */
void core_bulk_submitted(struct ls_core *c, const struct ls_sub_id *sub, uint32_t size,
                         uint64_t hash)
{
    struct bulk_payload *s = payload_get(c, sub, size, hash);

    if (s != NULL) {
        s->here |= ls_uuid_equal(&sub->origin, &c->me.id); /* as the submission's own bytes */
        s->submitted = true;
        add_holder(s, &sub->origin);
        order_if_held(c, s);
    }
}

void core_bulk_on_held(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    struct bulk_payload *s;

    if (ls_uuid_equal(&m->u.submit.sub.origin, &c->me.id)) {
        core_submit_own_held(c, p, m);
    } else if (m->u.submit.size == 0 && ls_uuid_equal(&m->u.submit.sub.origin, &p->id)) {
        core_bulk_forget(c, &m->u.submit.sub);
    }
    if (m->u.submit.size == 0) {
        return;
    }
    if (c->role != LS_ROLE_LEADER || m->term != c->term ||
        ls_config_find(&c->latest, &m->u.submit.sub.origin) == NULL) {
        return;
    }
    s = payload_find(c, &m->u.submit.sub);
    if (s != NULL && s->index != 0) {
        add_holder(s, &p->id);
        c->leader.append_due = true; /* its entry was withheld from this peer until now */
    }
    if (is_done(c, &m->u.submit.sub)) {
        return;
    }
    s = payload_get(c, &m->u.submit.sub, m->u.submit.size, m->u.submit.payload_hash);
    if (s != NULL) {
        add_holder(s, &p->id);
        order_if_held(c, s);
    }
}

/* Drops the payloads of origins that were removed or have restarted, which will never submit them.
 * A new member or incarnation may send payloads before its admission is committed here; those
 * stay. */
void core_bulk_origin_gone(struct ls_core *c, const struct ls_config *config)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        const struct ls_sub_id *sub = &c->bulk.payloads[i].sub;
        const struct ls_member *m = ls_config_find(config, &sub->origin);
        bool gone = m == NULL ? ls_config_find(&c->latest, &sub->origin) == NULL
                              : m->incarnation > sub->incarnation;
        if (c->bulk.payloads[i].index == 0 && gone) {
            payload_remove(c, i);
        }
    }
}

/* Withdraws the unordered submissions of an origin that was non-primary. It has told its clients
 * that the outcome is unknown. They may have checked and repeated the transaction, so what is not
 * ordered by now must never be. */
void core_bulk_withdraw(struct ls_core *c, const struct ls_uuid *origin)
{
    for (size_t i = 0; i < c->bulk.count; i++) {
        if (ls_uuid_equal(&c->bulk.payloads[i].sub.origin, origin)) {
            c->bulk.payloads[i].submitted = false;
        }
    }
}

/* A payload that was in flight on the broken connection will not arrive. */
void core_bulk_peer_up(struct ls_core *c, const struct ls_uuid *id)
{
    for (size_t i = 0; i < c->bulk.count; i++) {
        struct bulk_payload *s = &c->bulk.payloads[i];
        if (s->index != 0 && !s->late &&
            (ls_uuid_equal(&s->sub.origin, id) || !is_held_by(s, id))) {
            s->late = true;
            c->leader.append_due |= c->role == LS_ROLE_LEADER;
        }
    }
}

static void ordered_tick(struct ls_core *c, size_t i)
{
    struct bulk_payload *s = &c->bulk.payloads[i];
    int64_t transit_us = BULK_TRANSIT_US + (int64_t)(s->size / 5);

    transit_us = transit_us < BULK_TRANSIT_MAX_US ? transit_us : BULK_TRANSIT_MAX_US;
    if (!s->late && c->now_us - s->ordered_us > transit_us) {
        s->late = true;
        c->leader.append_due = true;
    }
    if (s->index <= c->commit && (s->late || c->role != LS_ROLE_LEADER)) {
        payload_remove(c, i);
    }
}

/* Expires payloads that are never submitted: the origin has cancelled, or has turned non-primary
 * and dropped the submission. If one is ordered after all, it arrives with its entry. The leader
 * keeps a submitted payload, and asks its origin about it. */
void core_bulk_tick(struct ls_core *c)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        struct bulk_payload *s = &c->bulk.payloads[i];

        order_if_held(c, s); /* a new configuration can make its holders a quorum */
        if (s->index != 0) {
            ordered_tick(c, i);
        } else if (ls_uuid_equal(&s->sub.origin, &c->me.id)) {
            continue;
        } else if (c->role != LS_ROLE_LEADER || !s->submitted) {
            if (c->now_us - s->since_us > BULK_LIMIT_US) {
                payload_remove(c, i);
            }
        } else if (c->now_us - s->since_us > BULK_ASK_US && c->now_us - s->asked_us > BULK_ASK_US) {
            s->asked_us = c->now_us;
            core_bulk_send_status(c, &s->sub, &s->sub.origin, s->here);
        }
    }
}

/* Reports the unordered payloads of other origins again, for a new leader. */
void core_bulk_report(struct ls_core *c)
{
    for (size_t i = 0; i < c->bulk.count; i++) {
        if (c->bulk.payloads[i].here && c->bulk.payloads[i].index == 0 &&
            !ls_uuid_equal(&c->bulk.payloads[i].sub.origin, &c->me.id)) {
            report_held(c, &c->bulk.payloads[i]);
        }
    }
}

uint64_t core_bulk_bytes(const struct ls_core *c)
{
    uint64_t bytes = 0;

    for (size_t i = 0; i < c->bulk.count; i++) {
        bytes += c->bulk.payloads[i].index == 0 ? c->bulk.payloads[i].size : 0;
    }
    return bytes;
}

/* ---- changes of the term and the log ---- */

void core_bulk_new_term(struct ls_core *c)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        struct bulk_payload *s = &c->bulk.payloads[i];
        s->submitted = false;
        s->late = true;
        s->holder_count = 0;
        if (s->here) {
            add_holder(s, &c->me.id);
        } else if (s->index == 0) {
            payload_remove(c, i); /* known only from the last term's reports */
        }
    }
}

void core_bulk_loaded(struct ls_core *c, const struct ls_entry *e)
{
    if (e->flags & LS_EF_BIG) {
        c->bulk.done[c->bulk.done_next++ % BIG_DONE] =
            (struct big_done){.sub = e->sub, .index = e->index};
    }
}

void core_bulk_appended(struct ls_core *c, const struct ls_entry *e)
{
    core_bulk_loaded(c, e);
    if (e->flags & LS_EF_BIG) {
        struct bulk_payload *st = payload_find(c, &e->sub);
        if (st != NULL) {
            st->index = e->index;
            st->ordered_us = c->now_us;
            /* Only the leader that ordered it tracks its holders. */
            st->late = c->role != LS_ROLE_LEADER;
        }
    }
}

void core_bulk_truncated(struct ls_core *c, uint64_t index)
{
    for (uint32_t i = 0; i < BIG_DONE; i++) {
        if (c->bulk.done[i].index >= index) {
            c->bulk.done[i].index = 0;
        }
    }
    for (size_t i = 0; i < c->bulk.count; i++) {
        if (c->bulk.payloads[i].index >= index) {
            c->bulk.payloads[i].index = 0;
        }
    }
}

void core_bulk_committed(struct ls_core *c, uint64_t index)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        struct bulk_payload *s = &c->bulk.payloads[i];
        if (s->index == 0 || s->index > index) {
            continue;
        }
        if (c->role == LS_ROLE_LEADER && !s->late) {
            drop_payload(c, s); /* keep the record: more HELD reports may come */
        } else {
            payload_remove(c, i);
        }
    }
}

void core_bulk_drop_own(struct ls_core *c)
{
    for (size_t i = c->bulk.count; i-- > 0;) {
        if (ls_uuid_equal(&c->bulk.payloads[i].sub.origin, &c->me.id) &&
            c->bulk.payloads[i].index == 0) {
            payload_remove(c, i);
        }
    }
}
