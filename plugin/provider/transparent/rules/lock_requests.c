/* See lock_requests.h. The log may order a node's records differently from how the node has sent
 * them; see rule 4 (at most once). */
#include "plugin/provider/transparent/rules/lock_requests.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>

static bool is_on(const struct ls_lock_requests *q)
{
    return q->follower.view.transparent_since != 0;
}

static bool is_in_log(const struct ls_lock_request *r)
{
    return r->state == LS_LOCK_SENT || r->state == LS_LOCK_QUEUED || r->state == LS_LOCK_GRANTED;
}

static void drop(struct ls_lock_requests *q, struct ls_lock_request *r)
{
    struct ls_lock_request **at = &q->by_connection[r->bid.connection % LS_LOCK_BUCKETS];

    while (*at != r) {
        at = &(*at)->next;
    }
    *at = r->next;
    q->count--;
    q->changed(q->ctx, r->bid.connection);
    free(r);
}

/* May free the request. */
static void move(struct ls_lock_requests *q, struct ls_lock_request *r, enum ls_lock_state state)
{
    r->state = state;
    if (state == LS_LOCK_GRANTED) {
        r->freed_at = ls_lock_table_freed_at(&q->follower.table, r->bid.name);
    }
    if (r->is_ending && !is_in_log(r)) {
        drop(q, r);
    } else {
        q->changed(q->ctx, r->bid.connection);
    }
}

static void each(struct ls_lock_requests *q,
                 void (*fn)(struct ls_lock_requests *, struct ls_lock_request *))
{
    for (size_t i = 0; q->count > 0 && i < LS_LOCK_BUCKETS; i++) {
        for (struct ls_lock_request *r = q->by_connection[i], *next; r != NULL; r = next) {
            next = r->next;
            fn(q, r);
        }
    }
}

struct ls_lock_request *ls_lock_requests_find(const struct ls_lock_requests *q,
                                              const struct ls_lock_bid *bid)
{
    struct ls_lock_request *r = q->by_connection[bid->connection % LS_LOCK_BUCKETS];

    if (!ls_uuid_equal(&bid->node, &q->follower.self.id)) {
        return NULL;
    }
    while (r != NULL && (r->bid.id != bid->id || !is_in_log(r))) {
        r = r->next;
    }
    return r;
}

static void granted(void *ctx, const struct ls_lock_bid *bid)
{
    struct ls_lock_request *r = ls_lock_requests_find(ctx, bid);

    if (r != NULL) {
        move(ctx, r, LS_LOCK_GRANTED);
    }
}

void ls_lock_requests_init(struct ls_lock_requests *q, void (*changed)(void *, uint64_t), void *ctx)
{
    memset(q, 0, sizeof(*q));
    q->follower.table.granted = granted;
    q->follower.table.ctx = q;
    q->changed = changed;
    q->ctx = ctx;
}

void ls_lock_requests_destroy(struct ls_lock_requests *q)
{
    each(q, drop);
    ls_lock_follower_leave(&q->follower);
}

static void send_if_due(struct ls_lock_requests *q, struct ls_lock_request *r)
{
    if (!is_on(q) || q->follower.knowledge == LS_LOCK_OUT) {
        return;
    }
    if (r->state == LS_LOCK_LOCAL && r->is_held) {
        r->bid.kind = LS_LOCK_ADOPT;
        r->state = LS_LOCK_UNSENT;
    }
    if (r->state == LS_LOCK_UNSENT && q->follower.knowledge == LS_LOCK_KNOWS) {
        r->bid.node = q->follower.self.id;
        r->state = LS_LOCK_SENT;
        ls_lock_follower_send(&q->follower, &r->bid);
    }
}

static void lose(struct ls_lock_requests *q, struct ls_lock_request *r)
{
    if (r->state == LS_LOCK_UNSENT || is_in_log(r)) {
        move(q, r, LS_LOCK_LOST);
    }
}

static void make_local(struct ls_lock_requests *q, struct ls_lock_request *r)
{
    if (r->state == LS_LOCK_UNSENT || is_in_log(r)) {
        move(q, r, LS_LOCK_LOCAL);
    }
}

void ls_lock_requests_leave(struct ls_lock_requests *q)
{
    ls_lock_follower_leave(&q->follower);
    each(q, lose);
}

void ls_lock_requests_view(struct ls_lock_requests *q, const struct ls_entry *e,
                           const struct ls_lock_view *view, const struct ls_uuid *self)
{
    const int64_t transparent_since = q->follower.view.transparent_since;

    ls_lock_follower_view(&q->follower, e, view, self);
    if (self != NULL || q->follower.knowledge == LS_LOCK_OUT) {
        each(q, lose);
    } else if (view->transparent_since != transparent_since) {
        each(q, make_local);
    }
    each(q, send_if_due);
}

static void send_release(struct ls_lock_requests *q, const struct ls_lock_request *r)
{
    struct ls_lock_bid release = r->bid;

    release.kind = LS_LOCK_RELEASE;
    ls_lock_follower_send(&q->follower, &release);
}

static void take_result(struct ls_lock_requests *q, struct ls_lock_request *r,
                        enum ls_lock_result result)
{
    static const enum ls_lock_state states[] = {
        [LS_LOCK_RESULT_GRANTED] = LS_LOCK_GRANTED, [LS_LOCK_RESULT_QUEUED] = LS_LOCK_QUEUED,
        [LS_LOCK_RESULT_BUSY] = LS_LOCK_BUSY,       [LS_LOCK_RESULT_DEADLOCK] = LS_LOCK_DEADLOCK,
        [LS_LOCK_RESULT_FULL] = LS_LOCK_FULL,
    };

    if (r->release_came_first) {
        send_release(q, r);
    }
    move(q, r, states[result]);
}

void ls_lock_requests_record(struct ls_lock_requests *q, const struct ls_entry *e,
                             const struct ls_lock_record *record)
{
    const enum ls_lock_knowledge before = q->follower.knowledge;
    enum ls_lock_result result = LS_LOCK_RESULT_BUSY;
    struct ls_lock_bid bid = record->bid;
    const bool counts = ls_lock_follower_record(&q->follower, e, record, &result);

    if (q->follower.knowledge != before) {
        each(q, send_if_due);
    }
    bid.node = e->sub.origin;
    struct ls_lock_request *r =
        counts && bid.kind != LS_LOCK_SNAPSHOT ? ls_lock_requests_find(q, &bid) : NULL;
    if (r == NULL) {
        return;
    }
    if (bid.kind != LS_LOCK_RELEASE) {
        take_result(q, r, result);
    } else if (r->state == LS_LOCK_SENT) {
        r->release_came_first = true;
    } else if (r->is_ending) {
        drop(q, r);
    }
}

struct ls_lock_request *ls_lock_requests_begin(struct ls_lock_requests *q, uint64_t connection,
                                               const char *name, enum ls_lock_kind kind)
{
    struct ls_lock_request *r = ls_alloc(sizeof(*r));
    struct ls_lock_request **bucket = &q->by_connection[connection % LS_LOCK_BUCKETS];

    r->bid = (struct ls_lock_bid){.connection = connection, .id = ++q->last_id, .kind = kind};
    ls_text_copy(r->bid.name, sizeof(r->bid.name), name);
    r->is_held = kind == LS_LOCK_ADOPT;
    if (is_on(q) && !r->is_held) {
        r->state = q->follower.knowledge == LS_LOCK_OUT ? LS_LOCK_LOST : LS_LOCK_UNSENT;
    }
    r->next = *bucket;
    *bucket = r;
    q->count++;
    send_if_due(q, r);
    return r;
}

/* The release does not wait for the bid's own entry, which a paused node does not deliver. */
void ls_lock_requests_end(struct ls_lock_requests *q, struct ls_lock_request *r)
{
    if (!is_in_log(r)) {
        drop(q, r);
        return;
    }
    r->is_held = false;
    r->is_ending = true;
    send_release(q, r);
}

enum ls_lock_ownership ls_lock_requests_ownership(const struct ls_lock_requests *q,
                                                  uint64_t connection)
{
    enum ls_lock_ownership ownership = LS_LOCK_NO_HOLDER;

    for (const struct ls_lock_request *r = q->by_connection[connection % LS_LOCK_BUCKETS];
         r != NULL; r = r->next) {
        if (r->bid.connection != connection || !r->is_held || r->state == LS_LOCK_LOCAL) {
            continue;
        }
        if (r->state == LS_LOCK_LOST) {
            return LS_LOCK_FORMER_HOLDER;
        }
        ownership = LS_LOCK_HOLDER;
    }
    return ownership;
}

const struct ls_lock_request *ls_lock_requests_held_by(const struct ls_lock_requests *q,
                                                       uint64_t connection)
{
    const struct ls_lock_request *r = q->by_connection[connection % LS_LOCK_BUCKETS];

    while (r != NULL && (r->bid.connection != connection || !r->is_held || !is_in_log(r))) {
        r = r->next;
    }
    return r;
}

bool ls_lock_requests_are_ending(const struct ls_lock_requests *q, uint64_t connection)
{
    const struct ls_lock_request *r = q->by_connection[connection % LS_LOCK_BUCKETS];

    while (r != NULL && (r->bid.connection != connection || !r->is_ending)) {
        r = r->next;
    }
    return r != NULL;
}
