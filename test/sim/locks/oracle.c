/* The oracles, and their own table of bids, which shares no code with the product's.
 *
 *   equal       a node that knows the table has the oracle's, after each entry
 *   exclusive   a commit that relies on a lock is ordered while its session holds it
 *   visible     a new holder's node has applied the commits of the former holders (node.c)
 *   live        once the faults end, all waits end, and no bid is left (main.c) */
#include "test/sim/locks/model.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <stdio.h>

static bool same_session(const struct ls_lock_bid *a, const struct ls_lock_bid *b)
{
    return a->node.b[0] == b->node.b[0] && a->connection == b->connection;
}

static void remove_at(struct bids *c, size_t i)
{
    memmove(&c->all[i], &c->all[i + 1], (--c->count - i) * sizeof(c->all[0]));
}

static const struct ls_lock_bid *holder_of(const struct bids *c, char name)
{
    for (size_t i = 0; i < c->count; i++) {
        if (c->all[i].name[0] == name) {
            return &c->all[i];
        }
    }
    return NULL;
}

static uint64_t admission_of(const struct ls_lock_view *view, const struct ls_uuid *node)
{
    for (uint32_t i = 0; i < view->count; i++) {
        if (view->members[i].id.b[0] == node->b[0]) {
            return view->members[i].admission;
        }
    }
    return 0;
}

void oracle_view(struct world *w, const struct ls_lock_view *before)
{
    for (size_t i = w->bids.count; i-- > 0;) {
        const struct ls_uuid *node = &w->bids.all[i].node;
        if (before->transparent_since != w->view.transparent_since ||
            admission_of(before, node) != admission_of(&w->view, node)) {
            remove_at(&w->bids, i);
        }
    }
}

static bool would_wait_for_itself(const struct bids *c, const struct ls_lock_bid *bid)
{
    const struct ls_lock_bid *wait = bid;

    for (unsigned steps = 0; wait != NULL && steps <= NAMES; steps++) {
        const struct ls_lock_bid *holder = holder_of(c, wait->name[0]);
        if (holder == NULL || same_session(holder, bid)) {
            return holder != NULL;
        }
        wait = NULL;
        for (const struct ls_lock_bid *x = c->all; x < c->all + c->count; x++) {
            if (same_session(x, holder) && x->kind == LS_LOCK_WAIT &&
                holder_of(c, x->name[0]) != x && (wait == NULL || x->id > wait->id)) {
                wait = x;
            }
        }
    }
    return false;
}

static void take_bid(struct world *w, const struct ls_lock_bid *bid)
{
    struct bids *c = &w->bids;
    const bool releases = bid->kind == LS_LOCK_RELEASE;

    for (size_t i = c->count; i-- > 0;) {
        if (!same_session(&c->all[i], bid) || c->all[i].name[0] != bid->name[0]) {
            continue;
        }
        if (releases ? c->all[i].id != bid->id : c->all[i].id >= bid->id) {
            return;
        }
        remove_at(c, i);
    }
    if (bid->kind == LS_LOCK_WAIT && would_wait_for_itself(c, bid)) {
        w->deadlocks++;
    } else if (!releases && (bid->kind != LS_LOCK_TRY || holder_of(c, bid->name[0]) == NULL)) {
        LS_ASSERT(c->count < BIDS_MAX);
        c->all[c->count++] = *bid;
    }
}

void oracle_record(struct world *w, const struct entry *e)
{
    struct ls_lock_record r;
    const bool is_valid = ls_lock_record_decode(e->payload, e->size, &r);

    LS_ASSERT(is_valid);
    r.bid.node = id_of(e->node);
    const bool counts = r.transparent_since == w->view.transparent_since &&
                        r.admission == admission_of(&w->view, &r.bid.node);
    if (w->verbose) {
        printf("%llu: node %u, kind %d, session %llu, id %llu, name '%s'%s\n",
               (unsigned long long)w->last, e->node, (int)r.bid.kind,
               (unsigned long long)r.bid.connection, (unsigned long long)r.bid.id, r.bid.name,
               counts ? "" : " (void)");
    }
    if (counts && r.bid.kind == LS_LOCK_SNAPSHOT) {
        w->snapshots++;
    } else if (counts) {
        take_bid(w, &r.bid);
    }
}

void oracle_commit(struct world *w, const struct entry *e)
{
    for (int name = 0; name < NAMES; name++) {
        const struct ls_lock_bid *holder = holder_of(&w->bids, (char)('a' + name));
        if (e->bids[name] == 0 || e->granted_under[name] != w->view.transparent_since) {
            continue;
        }
        if (holder == NULL || holder->node.b[0] != e->node + 1 || holder->id != e->bids[name]) {
            fail(w, "exclusive");
        }
        w->bids.last_commit[name] = e->seqno;
    }
}

struct digest {
    uint64_t of_name[NAMES];
};

static void add(void *ctx, const struct ls_lock_bid *c)
{
    const uint64_t fields[] = {c->node.b[0], c->connection, c->id, c->kind};
    uint64_t *sum = &((struct digest *)ctx)->of_name[c->name[0] - 'a'];

    *sum = ls_hash64_seeded(fields, sizeof(fields), *sum);
}

uint64_t oracle_digest(const struct bids *c)
{
    struct digest d = {{0}};

    for (size_t i = 0; i < c->count; i++) {
        add(&d, &c->all[i]);
    }
    return ls_hash64(&d, sizeof(d));
}

void oracle_compare(struct world *w, const struct node *n)
{
    struct digest d = {{0}};

    if (n->requests.follower.knowledge != LS_LOCK_KNOWS) {
        return;
    }
    ls_lock_table_each(&n->requests.follower.table, add, &d);
    if (ls_hash64(&d, sizeof(d)) != w->log[n->delivered].digest) {
        fail(w, "equal");
    }
}
