/* Takes submissions from their origin into the log (rules 1, 4 and 5).
 *
 * The origin sends a submission to the leader, tagged with the term, only once its own log matches
 * the leader's up to that term's first entry. From then on, an id that is not in its log is not in
 * the leader's either, unless it was sent in this term. A leader accepts only submissions of its
 * own term, and each id once, in a window above the origin's lowest unsettled id. So nothing is
 * ordered twice, and a change of leader loses nothing.
 *
 * A large write-set is ordered by the same rule, but its payload travels apart (bulk.c). */
#include "gcomm/core/submit.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/read_pledge.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/store.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

static struct window *window_of(struct ls_core *c, uint64_t id)
{
    return &c->submit.windows[core_is_big_id(id)];
}

static struct submission *slot(const struct window *w, uint64_t id)
{
    return &w->ring[id % w->size];
}

static struct submission *find(struct ls_core *c, uint64_t id)
{
    struct window *w = window_of(c, id);

    return id >= w->low && id < w->next && slot(w, id)->id == id ? slot(w, id) : NULL;
}

/* Iterates over the submissions in flight, from *id = 0: `while ((s = next(c, &id)) != NULL)`. */
static struct submission *next(struct ls_core *c, uint64_t *id)
{
    for (int i = core_is_big_id(*id); i < 2; i++) {
        struct window *w = &c->submit.windows[i];
        for (uint64_t n = *id >= w->low ? *id + 1 : w->low; n < w->next; n++) {
            if (slot(w, n)->id == n) {
                *id = n;
                return slot(w, n);
            }
        }
    }
    return NULL;
}

bool core_submit_create(struct ls_core *c)
{
    for (int i = 0; i < 2; i++) {
        struct window *w = &c->submit.windows[i];
        w->size = i == 0 ? LS_CORE_MAX_PENDING : LS_CORE_MAX_BIG;
        w->ring = calloc(w->size, sizeof(*w->ring));
        w->low = w->next = i == 0 ? 1 : LS_CORE_BIG_ID;
    }
    return c->submit.windows[0].ring != NULL && c->submit.windows[1].ring != NULL;
}

static void clear(struct submission *s)
{
    free(s->state);
    free(s->recipients);
    memset(s, 0, sizeof(*s));
}

void core_submit_destroy(struct ls_core *c)
{
    for (int i = 0; i < 2; i++) {
        struct window *w = &c->submit.windows[i];
        for (uint64_t id = w->low; w->ring != NULL && id < w->next; id++) {
            clear(slot(w, id));
        }
        free(w->ring);
    }
}

static void skip_settled(struct window *w)
{
    while (w->low < w->next && slot(w, w->low)->id != w->low) {
        w->low++;
    }
}

static void settle(struct ls_core *c, struct submission *s)
{
    struct window *w = window_of(c, s->id);

    c->submit.cancelled -= s->cancelled;
    clear(s);
    skip_settled(w);
}

static void reject(struct ls_core *c, uint64_t id)
{
    core_act(c, LS_ACT_REJECTED)->u.id = id;
}

static struct ls_sub_id own_id(const struct ls_core *c, uint64_t id)
{
    return (struct ls_sub_id){.origin = c->me.id, .incarnation = c->me.incarnation, .id = id};
}

uint64_t ls_core_next_id(const struct ls_core *core, uint8_t entry_type, uint64_t size)
{
    bool big = entry_type == LS_ENTRY_WRITESET && size > core->params.big_bytes;
    const struct window *w = &core->submit.windows[big];

    return w->next - w->low < w->size ? w->next : 0;
}

static uint8_t flags_of(uint8_t type)
{
    return type == LS_ENTRY_WRITESET ? LS_EF_SEQNO : 0;
}

/* ---- local large payloads ---- */

/* A cancelled submission is still sent if this term's leader has received its SUBMIT. That leader
 * may still order it, and only then is its outcome known. */
static bool needs_sending(const struct ls_core *c, const struct submission *s)
{
    return s->recipients != NULL && s->index == 0 && (!s->cancelled || s->sent_term == c->term);
}

/* Finds or adds a recipient; NULL if there have been more than a cluster has members. */
static struct recipient *recipient_find(struct submission *s, const struct ls_uuid *to)
{
    for (uint32_t i = 0; i < s->recipient_count; i++) {
        if (ls_uuid_equal(&s->recipients[i].to, to)) {
            return &s->recipients[i];
        }
    }
    if (s->recipient_count == LS_MAX_MEMBERS) {
        return NULL;
    }
    s->recipients[s->recipient_count] = (struct recipient){.to = *to};
    return &s->recipients[s->recipient_count++];
}

static void send_payload(struct ls_core *c, struct submission *s, struct recipient *k)
{
    struct ls_action *a = core_act(c, LS_ACT_SEND_PAYLOAD);

    a->u.send_payload.to = k->to;
    a->u.send_payload.id = s->id;
    k->sent_us = c->now_us;
    k->times++;
    k->held = false;
}

/* The timeout backs off, or a node without space for the payload would be sent gigabytes again and
 * again. */
static bool is_overdue(const struct ls_core *c, const struct submission *s,
                       const struct recipient *k)
{
    int64_t timeout_us = BULK_RESEND_US + 4 * (int64_t)s->size;

    timeout_us *= 1 << (k->times < 4 ? k->times - 1 : 3);
    return c->now_us - k->sent_us > timeout_us;
}

/* A replica gets the payload with its entry, from the log, so no origin keeps it for a slow one. */
static void send_to_members(struct ls_core *c, struct submission *s)
{
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct peer *p = core_peers_find(c, &c->latest.members[i].id);
        bool wanted = p != NULL && p->up && !core_roles_is_replica(c, &p->id);
        struct recipient *k = wanted ? recipient_find(s, &p->id) : NULL;
        if (k != NULL && !k->held && (k->times == 0 || is_overdue(c, s, k))) {
            send_payload(c, s, k);
        }
    }
}

/* Handles HELD for a local payload: the peer holds it, or the leader asks about it. */
void core_submit_own_held(struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    struct submission *own =
        m->u.submit.sub.incarnation == c->me.incarnation ? find(c, m->u.submit.sub.id) : NULL;
    struct recipient *to =
        own != NULL && own->recipients != NULL ? recipient_find(own, &p->id) : NULL;

    if (own == NULL && m->u.submit.size == 0) {
        core_bulk_send_status(c, &m->u.submit.sub, &p->id, false);
    } else if (to != NULL && m->term == c->term) {
        to->held = m->u.submit.size != 0 || m->u.submit.low != 0;
        if (m->u.submit.size == 0 && to->held) {
            /* The leader has the payload and still waits, so the other nodes' reports came before
             * it knew of the submission. They are sent the payload again, and report again. */
            for (uint32_t i = 0; i < own->recipient_count; i++) {
                own->recipients[i].held = &own->recipients[i] == to;
            }
        }
    }
}

/* Rejects a submission that can never be ordered, and stops tracking its payload. */
static void abandon(struct ls_core *c, struct submission *s)
{
    struct ls_sub_id sub = own_id(c, s->id);

    core_bulk_forget(c, &sub);
    reject(c, s->id);
    settle(c, s);
}

void core_submit_bulk_resend(struct ls_core *c, const struct ls_uuid *to, bool fresh)
{
    struct submission *s;
    uint64_t id = 0;

    while (!core_roles_is_replica(c, to) && (s = next(c, &id)) != NULL) {
        struct recipient *k = needs_sending(c, s) ? recipient_find(s, to) : NULL;
        if (k != NULL && (fresh || !k->held) && core_peers_is_member(c, to)) {
            k->times = 0;
            send_payload(c, s, k);
        }
    }
}

/* Sends a payload again to each member that has not confirmed it in time. Members change,
 * connections break, and a node drops the payloads of an origin that it considers gone. */
void core_submit_bulk_tick(struct ls_core *c)
{
    struct submission *s;
    uint64_t id = 0;

    if (c->now_us - c->submit.bulk_check_us < BULK_CHECK_US) {
        return;
    }
    c->submit.bulk_check_us = c->now_us;
    while ((s = next(c, &id)) != NULL) {
        if (needs_sending(c, s)) {
            send_to_members(c, s);
        }
    }
}

/* ---- own submissions ---- */

static void order_own(struct ls_core *c, struct submission *s, const void *payload)
{
    struct ls_sub_id id = own_id(c, s->id);

    LS_ASSERT(c->role == LS_ROLE_LEADER && s->index == 0);
    if (ls_config_find(&c->latest, &c->me.id) == NULL) {
        /* This node's removal is in the log, and none of its submissions may follow that entry. One
         * that was never sent is rejected; the rest end with the membership. */
        if (s->sent_term == 0) {
            reject(c, s->id);
            settle(c, s);
        }
        return;
    }
    s->sent_term = c->term;
    if (core_is_big_id(s->id)) {
        core_bulk_submitted(c, &id, s->size, s->hash);
        return;
    }
    if (payload == NULL && s->state != NULL) {
        /* The core decodes this entry itself. The payload is copied, since the action outlives the
         * submission. */
        void *copy = core_scratch(c, s->size);
        memcpy(copy, s->state, s->size);
        payload = copy;
    }
    core_leader_propose(c, (enum ls_entry_type)s->type, &id, flags_of(s->type), s->size, s->hash,
                        payload);
}

static void send_own(struct ls_core *c, struct submission *s)
{
    struct ls_msg *m;

    LS_ASSERT(c->role == LS_ROLE_FOLLOWER && s->index == 0);
    s->sent_term = c->term;
    m = core_send(c, &c->leader_id, LS_MSG_SUBMIT);
    m->u.submit.sub = own_id(c, s->id);
    m->u.submit.low = window_of(c, s->id)->low;
    m->u.submit.entry_type = s->type;
    m->u.submit.entry_flags = (uint8_t)(core_is_big_id(s->id) ? LS_EF_BIG : 0);
    m->u.submit.size = s->size;
    m->u.submit.payload_hash = s->hash;
    m->u.submit.payload = NULL;
}

/* Whether the leader's log is known to us up to its first entry of this term. */
static bool synced_with_leader(const struct ls_core *c)
{
    return c->role == LS_ROLE_FOLLOWER && !ls_uuid_is_zero(&c->leader_id) &&
           c->follower.matched.term == c->term;
}

void core_submit_on_event(struct ls_core *c, const struct ls_event *ev)
{
    uint64_t id = ev->u.submit.id;
    struct window *w = window_of(c, id);
    struct submission *s = slot(w, id);

    LS_ASSERT(id != 0 && id == ls_core_next_id(c, ev->u.submit.entry_type, ev->u.submit.size));
    w->next++;
    if (!core_is_primary(c)) {
        reject(c, id);
        s->id = 0;
        skip_settled(w);
        return;
    }
    memset(s, 0, sizeof(*s));
    s->id = id;
    s->type = ev->u.submit.entry_type;
    s->early = ev->u.submit.early && !core_is_big_id(id);
    s->size = ev->u.submit.size;
    s->hash = ev->u.submit.payload_hash;
    if (s->type == LS_ENTRY_STATE) {
        s->state = ls_alloc_raw(s->size + 1);
        memcpy(s->state, ev->u.submit.payload, s->size);
    }
    if (core_is_big_id(s->id)) {
        s->recipients = ls_alloc_array(LS_MAX_MEMBERS, sizeof(*s->recipients));
        send_to_members(c, s);
    }
    if (c->role == LS_ROLE_LEADER) {
        order_own(c, s, ev->u.submit.payload);
    } else if (synced_with_leader(c)) {
        send_own(c, s);
        /* With more in flight, pledges would only make reads wait longer. */
        if (s->type == LS_ENTRY_WRITESET && !core_is_big_id(id) && w->low == id) {
            core_read_pledge_ask(c, id);
        }
    } else {
        c->submit.sent_term = 0; /* send it once our log matches the leader's, even in this term */
    }
}

/* Rejects the cancelled submissions that can no longer be ordered. One that was sent in an earlier
 * term may be in a log that we do not see, and a future leader may order it. That ends when an
 * entry of a later term commits: every future leader has that entry and the log before it, which
 * equals ours (Raft section 3.6.2). */
void core_submit_cancelled_tick(struct ls_core *c)
{
    struct ls_log_pos decided;
    struct submission *s;
    uint64_t id = 0;

    if (c->submit.cancelled == 0 || !core_store_pos_at(c, c->commit, &decided)) {
        return;
    }
    while ((s = next(c, &id)) != NULL) {
        if (s->cancelled && s->index == 0 && s->sent_term < decided.term) {
            abandon(c, s);
        }
    }
}

void core_submit_on_cancel(struct ls_core *c, uint64_t id)
{
    struct submission *s = find(c, id);

    if (s == NULL || s->index != 0 || s->cancelled) {
        return;
    }
    s->cancelled = true;
    c->submit.cancelled++;
    if (s->sent_term == 0) {
        abandon(c, s);
    }
}

/* Submits again what is not in the log, after a change of leader or a lost connection. */
void core_submit_resend(struct ls_core *c)
{
    bool lead = c->role == LS_ROLE_LEADER;
    struct submission *s;
    uint64_t id = 0;

    if (c->submit.sent_term == c->term || (!lead && !synced_with_leader(c))) {
        return;
    }
    c->submit.sent_term = c->term;
    while ((s = next(c, &id)) != NULL) {
        if (s->index != 0) {
            continue;
        }
        if (s->cancelled && s->sent_term != c->term) {
            continue; /* core_submit_cancelled_tick() */
        }
        if (lead) {
            order_own(c, s, NULL); /* the host finds the bytes by the id */
        } else {
            send_own(c, s);
        }
    }
    core_bulk_report(c);
}

uint64_t core_submit_big_bytes_waiting(struct ls_core *c)
{
    uint64_t bytes = core_bulk_bytes(c);
    const struct submission *s;
    uint64_t id = 0;

    while ((s = next(c, &id)) != NULL) {
        bytes += s->index == 0 && core_is_big_id(id) ? s->size : 0;
    }
    return bytes;
}

void core_submit_new_term(struct ls_core *c)
{
    struct submission *s;
    uint64_t id = 0;

    while ((s = next(c, &id)) != NULL) {
        for (uint32_t i = 0; i < s->recipient_count; i++) {
            /* Its holders report again, to the new leader and to us. */
            s->recipients[i].held = false;
        }
    }
    core_bulk_new_term(c);
}

void core_submit_appended(struct ls_core *c, const struct ls_entry *e)
{
    core_bulk_appended(c, e);
    if (ls_uuid_equal(&e->sub.origin, &c->me.id) && e->sub.incarnation == c->me.incarnation &&
        e->sub.id != 0) {
        struct submission *s = find(c, e->sub.id);
        if (e->sub.id >= window_of(c, e->sub.id)->next ||
            (s != NULL && s->hash != e->payload_hash)) {
            /* This process would reuse ids, and take new write-sets for ones that were ordered
             * before. */
            core_members_failed(
                c, "the cluster has write-sets from this process that it does not know: its "
                   "machine was restored from a snapshot that includes memory. Restart this node");
        } else if (s != NULL && s->index == 0) { /* a faulty leader may order one twice */
            LS_ASSERT(c->submit.own_count < OWN_MAX);
            s->index = e->index;
            c->submit.own[(c->submit.own_head + c->submit.own_count++) % OWN_MAX] =
                (struct own_in_log){.index = e->index, .id = e->sub.id, .early = s->early};
        }
    }
}

void core_submit_truncated(struct ls_core *c, uint64_t index)
{
    while (c->submit.own_count > 0) {
        const struct own_in_log *o =
            &c->submit.own[(c->submit.own_head + c->submit.own_count - 1) % OWN_MAX];
        struct submission *s = find(c, o->id);
        if (o->index < index) {
            break;
        }
        if (s != NULL) {
            s->index = 0;
        }
        c->submit.own_count--;
        c->submit.sent_term = 0;
    }
    core_bulk_truncated(c, index);
}

void core_submit_committed(struct ls_core *c, uint64_t index)
{
    while (c->submit.own_count > 0 && c->submit.own[c->submit.own_head].index <= index) {
        struct submission *s = find(c, c->submit.own[c->submit.own_head].id);
        if (s != NULL) {
            settle(c, s);
        }
        c->submit.own_head = (c->submit.own_head + 1) % OWN_MAX;
        c->submit.own_count--;
    }
    core_bulk_committed(c, index);
}

/* Rule 5: without a primary component, the outcome of the submissions in flight is unknown. One
 * that is in some log may still be ordered, and is then applied like a remote write-set. */
void core_submit_drop_all(struct ls_core *c)
{
    struct submission *s;
    uint64_t id = 0;

    while ((s = next(c, &id)) != NULL) {
        clear(s);
    }
    for (int i = 0; i < 2; i++) {
        c->submit.windows[i].low = c->submit.windows[i].next;
    }
    c->submit.cancelled = 0;
    c->submit.own_count = 0;
    core_bulk_drop_own(c);
}

/* ---- the leader ---- */

void core_submit_forget_ids(struct peer *p)
{
    memset(p->low, 0, sizeof(p->low));
    memset(p->seen, 0, sizeof(p->seen));
    memset(p->seen_big, 0, sizeof(p->seen_big));
}

static bool accept_id(struct peer *p, const struct ls_msg *m)
{
    uint64_t id = m->u.submit.sub.id;
    uint64_t low = m->u.submit.low;
    bool big = core_is_big_id(id);
    uint64_t *seen = big ? p->seen_big : p->seen;
    uint64_t ids = 64 * (big ? sizeof(p->seen_big) : sizeof(p->seen)) / sizeof(*seen);

    if (low > id || id == 0) {
        return false;
    }
    if (low > p->low[big]) {
        if (low - p->low[big] >= ids) {
            memset(seen, 0, ids / 8);
        } else {
            for (uint64_t i = p->low[big]; i < low; i++) {
                seen[i % ids / 64] &= ~((uint64_t)1 << (i % 64));
            }
        }
        p->low[big] = low;
    }
    if (id < p->low[big] || id - p->low[big] >= ids || (seen[id % ids / 64] >> (id % 64) & 1)) {
        return false;
    }
    seen[id % ids / 64] |= (uint64_t)1 << (id % 64);
    return true;
}

void core_submit_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    uint8_t type = m->u.submit.entry_type;
    bool big = (m->u.submit.entry_flags & LS_EF_BIG) != 0;

    if (big != core_is_big_id(m->u.submit.sub.id) || c->role != LS_ROLE_LEADER ||
        m->term != c->term || !core_bulk_is_of_member(c, &m->u.submit.sub) ||
        !ls_uuid_equal(&m->u.submit.sub.origin, &p->id) ||
        (type != LS_ENTRY_WRITESET && type != LS_ENTRY_STATE && type != LS_ENTRY_SST_REQUEST &&
         type != LS_ENTRY_RECORD)) {
        return;
    }
    if (big ? type != LS_ENTRY_WRITESET : m->u.submit.payload == NULL && m->u.submit.size > 0) {
        return;
    }
    if (type == LS_ENTRY_STATE) {
        struct ls_member_state s;
        if (ls_member_state_decode(m->u.submit.payload, m->u.submit.size, &s, NULL) != LS_OK ||
            !ls_uuid_equal(&s.id, &p->id)) {
            core_log(c, LS_LOGGER_WARN,
                     "Ignoring a state report from node %s: it is invalid or names another node",
                     LS_UUID_STR(&p->id));
            return;
        }
    }
    if (!accept_id(p, m)) {
        return;
    }
    if (big) {
        core_bulk_submitted(c, &m->u.submit.sub, m->u.submit.size, m->u.submit.payload_hash);
        return;
    }
    core_leader_propose(c, (enum ls_entry_type)type, &m->u.submit.sub, flags_of(type),
                        m->u.submit.size, m->u.submit.payload_hash, m->u.submit.payload);
}
