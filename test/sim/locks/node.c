/* A node: its delivery, its appliers and its sessions, which act as
 * transparent/client/named_locks.c does. The planted bugs change what the product's code is given.
 */
#include "test/sim/locks/model.h"

#include "wsrep/base/assert.h"

static void ignore_change(void *ctx, uint64_t connection)
{
}

static void abandon_flights(struct world *w, unsigned n)
{
    for (size_t i = 0; i < w->flight_count; i++) {
        w->flights[i].may_vanish |= w->flights[i].node == n;
    }
}

void node_start(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    if (node->incarnation != 0) {
        ls_lock_requests_destroy(&node->requests);
    }
    ls_lock_requests_init(&node->requests, ignore_change, NULL);
    node->requests.follower.part_size = (size_t)2 * LS_LOCK_BID_MAX;
    for (unsigned s = 0; s < SESSIONS; s++) {
        node->sessions[s] = (struct session){.awaited = -1};
    }
    node->incarnation++;
    node->is_cut_off = node->needs_admission = true;
    abandon_flights(w, n);
}

/* A commit in flight gets an unknown outcome. */
void node_lose_quorum(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    ls_lock_requests_leave(&node->requests);
    node->needs_admission = true;
    for (unsigned s = 0; s < SESSIONS; s++) {
        node->sessions[s].commits = false;
    }
    abandon_flights(w, n);
}

/* As after an SST. */
void node_skip_to(struct world *w, unsigned n, uint64_t admission)
{
    const struct ls_lock_view none = {.transparent_since =
                                          w->log[admission].view.transparent_since};
    struct node *node = &w->nodes[n];

    ls_lock_requests_view(&node->requests, &(struct ls_entry){0}, &none, NULL);
    node->delivered = admission - 1;
    for (unsigned s = 0; s < SESSIONS; s++) {
        node->sessions[s].commits = false;
    }
}

void node_flush(struct world *w, unsigned n)
{
    struct ls_lock_follower *f = &w->nodes[n].requests.follower;

    while (f->outbox != NULL && w->flight_count < FLIGHTS_MAX / 2) {
        struct entry *e = log_submit(w, n);
        LS_ASSERT(f->outbox->size <= sizeof(e->payload));
        e->type = ENTRY_RECORD;
        e->size = f->outbox->size;
        memcpy(e->payload, f->outbox->bytes, e->size);
        ls_lock_follower_sent(f);
    }
}

static void deliver_view(struct world *w, unsigned n, const struct ls_entry *at)
{
    const struct entry *e = &w->log[at->index];
    struct node *node = &w->nodes[n];
    const struct ls_uuid self = id_of(n);
    const bool admits = e->admitted[n] == node->incarnation;

    ls_lock_requests_view(&node->requests, at, &e->view, admits ? &self : NULL);
    if (admits && w->plant == PLANT_ASSUME_EMPTY) {
        node->requests.follower.knowledge = LS_LOCK_KNOWS;
    }
}

static void deliver_record(struct world *w, struct node *node, const struct ls_entry *at)
{
    const struct entry *e = &w->log[at->index];
    const struct ls_lock_follower *f = &node->requests.follower;
    struct ls_lock_record r;

    (void)ls_lock_record_decode(e->payload, e->size, &r);
    for (uint32_t i = 0; w->plant == PLANT_OLD_ADMISSION && i < f->view.count; i++) {
        if (ls_uuid_equal(&f->view.members[i].id, &at->sub.origin)) {
            r.admission = f->view.members[i].admission;
        }
    }
    r.transparent_since =
        w->plant == PLANT_OLD_SWITCH ? f->view.transparent_since : r.transparent_since;
    if (w->plant == PLANT_KEEP_NOTHING && f->knowledge == LS_LOCK_LEARNING &&
        r.bid.kind != LS_LOCK_SNAPSHOT) {
        return;
    }
    r.bid.node = at->sub.origin;
    struct ls_lock_request *own = ls_lock_requests_find(&node->requests, &r.bid);
    if (w->plant == PLANT_SINGLE_RELEASE && own != NULL) {
        own->release_came_first = false;
    }
    ls_lock_requests_record(&node->requests, at, &r);
}

static void drop_snapshots(struct ls_lock_follower *f)
{
    while (f->outbox != NULL && f->outbox->bytes[1] == LS_LOCK_SNAPSHOT) {
        ls_lock_follower_sent(f);
    }
}

void node_deliver(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    if (node->is_cut_off || node->delivered == w->last) {
        return;
    }
    const struct entry *e = &w->log[++node->delivered];
    const struct ls_entry at = {
        .index = node->delivered, .seqno = e->seqno, .sub.origin = id_of(e->node)};
    const bool was_learning = node->requests.follower.knowledge == LS_LOCK_LEARNING;

    if (e->type == ENTRY_VIEW) {
        deliver_view(w, n, &at);
    } else if (e->type == ENTRY_RECORD) {
        deliver_record(w, node, &at);
    } else if (e->node == n && e->incarnation == node->incarnation && !e->may_vanish) {
        node->sessions[e->session].commits = false;
    }
    if (was_learning && w->plant == PLANT_NO_RELAY) {
        drop_snapshots(&node->requests.follower);
    }
    oracle_compare(w, node);
}

void node_apply(struct world *w, unsigned n)
{
    struct node *node = &w->nodes[n];

    node->applied += node->applied < w->log[node->delivered].seqno;
}

/* ---- sessions ---- */

static void end(struct node *node, struct session *s, int name)
{
    if (s->locks[name] != NULL) {
        ls_lock_requests_end(&node->requests, s->locks[name]);
    }
    s->locks[name] = NULL;
    s->granted_under[name] = 0;
    s->awaited = -1;
}

static void take(struct world *w, struct node *node, struct session *s)
{
    const int name = s->awaited;
    const int64_t delivered = w->log[node->delivered].seqno;

    /* A later commit is one that has followed the loss of this lock. */
    if (node->applied < w->bids.last_commit[name] && w->bids.last_commit[name] <= delivered) {
        fail(w, "visible");
    }
    s->locks[name]->is_held = true;
    s->granted_under[name] = node->requests.follower.view.transparent_since;
    s->awaited = -1;
    w->grants++;
}

static void go_on_waiting(struct world *w, struct node *node, unsigned number, bool may_give_up)
{
    struct session *s = &node->sessions[number];
    const int name = s->awaited;
    const struct ls_lock_request *r = s->locks[name];

    if (r->state == LS_LOCK_LOCAL) {
        const char text[] = {(char)('a' + name), 0};
        end(node, s, name);
        s->locks[name] = ls_lock_requests_begin(&node->requests, number, text, LS_LOCK_ADOPT);
    } else if (r->state > LS_LOCK_GRANTED || (may_give_up && below(w, 12) == 0)) {
        end(node, s, name);
    } else if (r->state == LS_LOCK_GRANTED &&
               (node->applied >= r->freed_at || w->plant == PLANT_NO_WAIT)) {
        take(w, node, s);
    }
}

/* As client/submit.c. The model lets a former holder's connection live on. */
static void commit(struct world *w, unsigned n, unsigned number)
{
    struct node *node = &w->nodes[n];
    struct session *s = &node->sessions[number];
    const enum ls_lock_ownership ownership = ls_lock_requests_ownership(&node->requests, number);
    struct entry *e = log_submit(w, n);

    e->type = ENTRY_COMMIT;
    e->session = number;
    e->flags = LS_WS_TRX_START | LS_WS_TRX_END;
    e->flags |= ownership != LS_LOCK_NO_HOLDER && w->plant != PLANT_NO_FLAG ? LS_WS_HOLDER : 0;
    e->last_seen = ownership == LS_LOCK_FORMER_HOLDER && w->plant != PLANT_FORMER_HOLDER
                       ? LS_WS_NOTHING_SEEN
                       : node->applied;
    for (int name = 0; name < NAMES; name++) {
        e->bids[name] = s->granted_under[name] != 0 ? s->locks[name]->bid.id : 0;
        e->granted_under[name] = s->granted_under[name];
    }
    s->commits = true;
}

void node_run_session(struct world *w, unsigned n, unsigned number, bool ends)
{
    struct node *node = &w->nodes[n];
    struct session *s = &node->sessions[number];
    const int name = (int)below(w, NAMES);
    const char text[] = {(char)('a' + name), 0};

    if (s->commits) {
        return;
    }
    if (s->awaited >= 0) {
        go_on_waiting(w, node, number, !ends);
    } else if (ends || (s->locks[name] != NULL && below(w, 2) == 0)) {
        end(node, s, name);
    } else if (s->locks[name] == NULL) {
        s->locks[name] = ls_lock_requests_begin(&node->requests, number, text,
                                                below(w, 4) == 0 ? LS_LOCK_TRY : LS_LOCK_WAIT);
        s->awaited = name;
    } else if (node->requests.follower.knowledge != LS_LOCK_OUT && !node->needs_admission) {
        commit(w, n, number);
    }
}
