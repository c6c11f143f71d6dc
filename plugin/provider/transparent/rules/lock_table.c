/* See lock_table.h. A bucket has its rows in the order of the log. */
#include "plugin/provider/transparent/rules/lock_table.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>

struct ls_lock_row {
    struct ls_lock_bid bid;
    bool is_waiter; /* its session is blocked, so it is in `waiters` */
    struct ls_lock_row *next, *next_waiter;
};

static size_t name_bucket(const char *name)
{
    return ls_hash64(name, strlen(name)) % LS_LOCK_BUCKETS;
}

static size_t session_bucket(const struct ls_lock_bid *b)
{
    return ls_hash64_seeded(&b->node, sizeof(b->node), b->connection) % LS_LOCK_BUCKETS;
}

static bool is_same_session(const struct ls_lock_bid *a, const struct ls_lock_bid *b)
{
    return a->connection == b->connection && ls_uuid_equal(&a->node, &b->node);
}

static struct ls_lock_row *first_of(struct ls_lock_row *row, const char *name)
{
    while (row != NULL && strcmp(row->bid.name, name) != 0) {
        row = row->next;
    }
    return row;
}

const struct ls_lock_bid *ls_lock_table_holder(const struct ls_lock_table *t, const char *name)
{
    const struct ls_lock_row *row = first_of(t->by_name[name_bucket(name)], name);

    return row != NULL ? &row->bid : NULL;
}

int64_t ls_lock_table_freed_at(const struct ls_lock_table *t, const char *name)
{
    return t->freed_at[name_bucket(name)];
}

/* The session's bid for the same name. */
static struct ls_lock_row *find(const struct ls_lock_table *t, const struct ls_lock_bid *b)
{
    struct ls_lock_row *row = first_of(t->by_name[name_bucket(b->name)], b->name);

    while (row != NULL && !is_same_session(&row->bid, b)) {
        row = first_of(row->next, b->name);
    }
    return row;
}

/* The holder for which this session waits. An older wait is one whose release is in flight. */
static const struct ls_lock_bid *awaited_by(const struct ls_lock_table *t,
                                            const struct ls_lock_bid *session)
{
    const struct ls_lock_bid *newest = NULL;

    for (const struct ls_lock_row *row = t->waiters[session_bucket(session)]; row != NULL;
         row = row->next_waiter) {
        if (is_same_session(&row->bid, session) && (newest == NULL || row->bid.id > newest->id)) {
            newest = &row->bid;
        }
    }
    return newest != NULL ? ls_lock_table_holder(t, newest->name) : NULL;
}

/* Stops early at a bid of `session`, which may be NULL. The number of steps is limited, because
 * the grant of an adopted bid can close a cycle. */
static const struct ls_lock_bid *follow(const struct ls_lock_table *t, const char *name,
                                        const struct ls_lock_bid *session)
{
    const struct ls_lock_bid *holder = ls_lock_table_holder(t, name);

    for (size_t steps = 0; holder != NULL && steps <= t->count; steps++) {
        const struct ls_lock_bid *next = awaited_by(t, holder);
        if (next == NULL || (session != NULL && is_same_session(holder, session))) {
            return holder;
        }
        holder = next;
    }
    return NULL;
}

const struct ls_lock_bid *ls_lock_table_blocker(const struct ls_lock_table *t, const char *name)
{
    return follow(t, name, NULL);
}

static void end_wait(struct ls_lock_table *t, struct ls_lock_row *row)
{
    struct ls_lock_row **at = &t->waiters[session_bucket(&row->bid)];

    if (!row->is_waiter) {
        return;
    }
    while (*at != row) {
        at = &(*at)->next_waiter;
    }
    *at = row->next_waiter;
    row->is_waiter = false;
}

static void remove_row(struct ls_lock_table *t, struct ls_lock_row *row, int64_t seqno)
{
    const size_t bucket = name_bucket(row->bid.name);
    struct ls_lock_row **at = &t->by_name[bucket];
    struct ls_lock_row *heir =
        first_of(*at, row->bid.name) == row ? first_of(row->next, row->bid.name) : NULL;

    while (*at != row) {
        at = &(*at)->next;
    }
    *at = row->next;
    end_wait(t, row);
    free(row);
    t->count--;
    t->freed_at[bucket] = seqno;
    if (heir != NULL) {
        end_wait(t, heir);
    }
    if (heir != NULL && t->granted != NULL) {
        t->granted(t->ctx, &heir->bid);
    }
}

void ls_lock_table_restore(struct ls_lock_table *t, const struct ls_lock_bid *b)
{
    struct ls_lock_row *row = ls_alloc(sizeof(*row));
    struct ls_lock_row **at = &t->by_name[name_bucket(b->name)];

    row->bid = *b;
    row->is_waiter = b->kind == LS_LOCK_WAIT && first_of(*at, b->name) != NULL;
    while (*at != NULL) {
        at = &(*at)->next;
    }
    *at = row;
    t->count++;
    if (row->is_waiter) {
        row->next_waiter = t->waiters[session_bucket(b)];
        t->waiters[session_bucket(b)] = row;
    }
}

bool ls_lock_table_closes_cycle(const struct ls_lock_table *t, const struct ls_lock_bid *b)
{
    const struct ls_lock_bid *last = follow(t, b->name, b);

    return last != NULL && is_same_session(last, b);
}

enum ls_lock_result ls_lock_table_add(struct ls_lock_table *t, const struct ls_lock_bid *b,
                                      int64_t seqno)
{
    struct ls_lock_row *other = find(t, b);

    if (other != NULL && other->bid.id >= b->id) {
        return LS_LOCK_RESULT_BUSY;
    }
    if (other != NULL) {
        remove_row(t, other, seqno);
    }
    const bool is_held = ls_lock_table_holder(t, b->name) != NULL;
    if (is_held && b->kind == LS_LOCK_TRY) {
        return LS_LOCK_RESULT_BUSY;
    }
    if (b->kind == LS_LOCK_WAIT && ls_lock_table_closes_cycle(t, b)) {
        return LS_LOCK_RESULT_DEADLOCK;
    }
    if (t->count >= LS_LOCK_BIDS_MAX && b->kind != LS_LOCK_ADOPT) {
        return LS_LOCK_RESULT_FULL;
    }
    ls_lock_table_restore(t, b);
    return is_held ? LS_LOCK_RESULT_QUEUED : LS_LOCK_RESULT_GRANTED;
}

void ls_lock_table_remove(struct ls_lock_table *t, const struct ls_lock_bid *b, int64_t seqno)
{
    struct ls_lock_row *row = find(t, b);

    if (row != NULL && row->bid.id == b->id) {
        remove_row(t, row, seqno);
    }
}

void ls_lock_table_remove_node(struct ls_lock_table *t, const struct ls_uuid *node, int64_t seqno)
{
    for (size_t i = 0; i < LS_LOCK_BUCKETS; i++) {
        for (struct ls_lock_row *row = t->by_name[i], *next; row != NULL; row = next) {
            next = row->next;
            if (ls_uuid_equal(&row->bid.node, node)) {
                remove_row(t, row, seqno);
            }
        }
    }
}

void ls_lock_table_clear(struct ls_lock_table *t, int64_t seqno)
{
    for (size_t i = 0; i < LS_LOCK_BUCKETS; i++) {
        for (struct ls_lock_row *row = t->by_name[i], *next; row != NULL; row = next) {
            next = row->next;
            free(row);
        }
        t->by_name[i] = t->waiters[i] = NULL;
        t->freed_at[i] = seqno;
    }
    t->count = 0;
}

void ls_lock_table_each(const struct ls_lock_table *t,
                        void (*fn)(void *ctx, const struct ls_lock_bid *bid), void *ctx)
{
    for (size_t i = 0; t->count > 0 && i < LS_LOCK_BUCKETS; i++) {
        for (const struct ls_lock_row *row = t->by_name[i]; row != NULL; row = row->next) {
            fn(ctx, &row->bid);
        }
    }
}
