/* See lock_table.h. A bucket has its rows in the order of the log. */
#include "plugin/provider/order/lock_table.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>

struct ls_lock_row {
    struct ls_lock_claim claim;
    bool is_waiter; /* its session is blocked, so it is in `waiters` */
    struct ls_lock_row *next, *next_waiter;
};

static size_t name_bucket(const char *name)
{
    return ls_hash64(name, strlen(name)) % LS_LOCK_BUCKETS;
}

static size_t session_bucket(const struct ls_lock_claim *c)
{
    return ls_hash64_seeded(&c->node, sizeof(c->node), c->connection) % LS_LOCK_BUCKETS;
}

static bool is_same_session(const struct ls_lock_claim *a, const struct ls_lock_claim *b)
{
    return a->connection == b->connection && ls_uuid_equal(&a->node, &b->node);
}

static struct ls_lock_row *first_of(struct ls_lock_row *row, const char *name)
{
    while (row != NULL && strcmp(row->claim.name, name) != 0) {
        row = row->next;
    }
    return row;
}

const struct ls_lock_claim *ls_lock_table_holder(const struct ls_lock_table *t, const char *name)
{
    const struct ls_lock_row *row = first_of(t->by_name[name_bucket(name)], name);

    return row != NULL ? &row->claim : NULL;
}

int64_t ls_lock_table_freed_at(const struct ls_lock_table *t, const char *name)
{
    return t->freed_at[name_bucket(name)];
}

/* The session's claim to the same name. */
static struct ls_lock_row *find(const struct ls_lock_table *t, const struct ls_lock_claim *c)
{
    struct ls_lock_row *row = first_of(t->by_name[name_bucket(c->name)], c->name);

    while (row != NULL && !is_same_session(&row->claim, c)) {
        row = first_of(row->next, c->name);
    }
    return row;
}

/* The holder for which this session waits. An older wait is one whose release is in flight. */
static const struct ls_lock_claim *awaited_by(const struct ls_lock_table *t,
                                              const struct ls_lock_claim *session)
{
    const struct ls_lock_claim *newest = NULL;

    for (const struct ls_lock_row *row = t->waiters[session_bucket(session)]; row != NULL;
         row = row->next_waiter) {
        if (is_same_session(&row->claim, session) &&
            (newest == NULL || row->claim.id > newest->id)) {
            newest = &row->claim;
        }
    }
    return newest != NULL ? ls_lock_table_holder(t, newest->name) : NULL;
}

/* Stops early at a claim of `session`, which may be NULL. The number of steps is limited, because
 * the grant of an adopted claim can close a cycle. */
static const struct ls_lock_claim *follow(const struct ls_lock_table *t, const char *name,
                                          const struct ls_lock_claim *session)
{
    const struct ls_lock_claim *holder = ls_lock_table_holder(t, name);

    for (size_t steps = 0; holder != NULL && steps <= t->count; steps++) {
        const struct ls_lock_claim *next = awaited_by(t, holder);
        if (next == NULL || (session != NULL && is_same_session(holder, session))) {
            return holder;
        }
        holder = next;
    }
    return NULL;
}

const struct ls_lock_claim *ls_lock_table_blocker(const struct ls_lock_table *t, const char *name)
{
    return follow(t, name, NULL);
}

static void end_wait(struct ls_lock_table *t, struct ls_lock_row *row)
{
    struct ls_lock_row **at = &t->waiters[session_bucket(&row->claim)];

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
    const size_t bucket = name_bucket(row->claim.name);
    struct ls_lock_row **at = &t->by_name[bucket];
    struct ls_lock_row *heir =
        first_of(*at, row->claim.name) == row ? first_of(row->next, row->claim.name) : NULL;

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
        t->granted(t->ctx, &heir->claim);
    }
}

void ls_lock_table_restore(struct ls_lock_table *t, const struct ls_lock_claim *c)
{
    struct ls_lock_row *row = calloc(1, sizeof(*row));
    struct ls_lock_row **at = &t->by_name[name_bucket(c->name)];

    LS_ASSERT(row != NULL);
    row->claim = *c;
    row->is_waiter = c->kind == LS_LOCK_WAIT && first_of(*at, c->name) != NULL;
    while (*at != NULL) {
        at = &(*at)->next;
    }
    *at = row;
    t->count++;
    if (row->is_waiter) {
        row->next_waiter = t->waiters[session_bucket(c)];
        t->waiters[session_bucket(c)] = row;
    }
}

bool ls_lock_table_closes_cycle(const struct ls_lock_table *t, const struct ls_lock_claim *c)
{
    const struct ls_lock_claim *last = follow(t, c->name, c);

    return last != NULL && is_same_session(last, c);
}

enum ls_lock_result ls_lock_table_add(struct ls_lock_table *t, const struct ls_lock_claim *c,
                                      int64_t seqno)
{
    struct ls_lock_row *other = find(t, c);

    if (other != NULL && other->claim.id >= c->id) {
        return LS_LOCK_RESULT_BUSY;
    }
    if (other != NULL) {
        remove_row(t, other, seqno);
    }
    const bool is_held = ls_lock_table_holder(t, c->name) != NULL;
    if (is_held && c->kind == LS_LOCK_TRY) {
        return LS_LOCK_RESULT_BUSY;
    }
    if (c->kind == LS_LOCK_WAIT && ls_lock_table_closes_cycle(t, c)) {
        return LS_LOCK_RESULT_DEADLOCK;
    }
    if (t->count >= LS_LOCK_CLAIMS_MAX && c->kind != LS_LOCK_ADOPT) {
        return LS_LOCK_RESULT_FULL;
    }
    ls_lock_table_restore(t, c);
    return is_held ? LS_LOCK_RESULT_QUEUED : LS_LOCK_RESULT_GRANTED;
}

void ls_lock_table_remove(struct ls_lock_table *t, const struct ls_lock_claim *c, int64_t seqno)
{
    struct ls_lock_row *row = find(t, c);

    if (row != NULL && row->claim.id == c->id) {
        remove_row(t, row, seqno);
    }
}

void ls_lock_table_remove_node(struct ls_lock_table *t, const struct ls_uuid *node, int64_t seqno)
{
    for (size_t i = 0; i < LS_LOCK_BUCKETS; i++) {
        for (struct ls_lock_row *row = t->by_name[i], *next; row != NULL; row = next) {
            next = row->next;
            if (ls_uuid_equal(&row->claim.node, node)) {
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
                        void (*fn)(void *ctx, const struct ls_lock_claim *claim), void *ctx)
{
    for (size_t i = 0; t->count > 0 && i < LS_LOCK_BUCKETS; i++) {
        for (const struct ls_lock_row *row = t->by_name[i]; row != NULL; row = row->next) {
            fn(ctx, &row->claim);
        }
    }
}
