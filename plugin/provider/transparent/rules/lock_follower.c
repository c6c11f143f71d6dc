/* See lock_follower.h.
 *
 * A node that learns accepts any snapshot from its admission on, so no member knows the table
 * before the older ones do. If none of those is left, no bid is left either. Each node that knows
 * the table sends a snapshot for the younger members, and that is ordered unless the node leaves.
 */
#include "plugin/provider/transparent/rules/lock_follower.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>

/* A view or a record that was delivered while the node learns. */
struct ls_lock_event {
    struct ls_lock_event *next;
    uint64_t index;
    bool is_view;
    struct ls_lock_view view;
    struct ls_lock_record record;
    uint8_t bids[]; /* of a snapshot */
};

static bool is_member(const struct ls_lock_view *view, const struct ls_lock_member *m)
{
    for (uint32_t i = 0; i < view->count; i++) {
        if (ls_uuid_equal(&view->members[i].id, &m->id)) {
            return view->members[i].admission == m->admission;
        }
    }
    return false;
}

static bool has_admitted(const struct ls_lock_view *view, uint64_t first, uint64_t last)
{
    for (uint32_t i = 0; i < view->count; i++) {
        if (view->members[i].admission >= first && view->members[i].admission <= last) {
            return true;
        }
    }
    return false;
}

/* ---- the outbox ---- */

static void post(struct ls_lock_follower *f, struct ls_lock_record *r)
{
    const size_t capacity = LS_LOCK_HEADER_MAX + r->snapshot.size;
    struct ls_lock_message *m = ls_alloc_raw(sizeof(*m) + capacity);

    struct ls_writer w = ls_writer_init(m->bytes, capacity);
    r->admission = f->self.admission;
    r->transparent_since = f->view.transparent_since;
    ls_lock_record_encode(r, &w);
    LS_ASSERT(!w.failed);
    m->size = (size_t)(w.pos - m->bytes);
    m->next = NULL;
    *(f->outbox == NULL ? &f->outbox : &f->outbox_last->next) = m;
    f->outbox_last = m;
}

void ls_lock_follower_send(struct ls_lock_follower *f, const struct ls_lock_bid *bid)
{
    post(f, &(struct ls_lock_record){.bid = *bid});
}

void ls_lock_follower_sent(struct ls_lock_follower *f)
{
    struct ls_lock_message *m = f->outbox;

    f->outbox = m->next;
    free(m);
}

struct packer {
    struct ls_lock_follower *follower;
    struct ls_lock_record record;
    struct ls_writer writer;
    uint8_t *bytes;
    size_t per_part, count;
};

static void post_part(struct packer *p)
{
    p->record.snapshot.size = (size_t)(p->writer.pos - p->bytes);
    post(p->follower, &p->record);
    p->record.snapshot.part++;
    p->writer.pos = p->bytes;
}

static void pack(void *ctx, const struct ls_lock_bid *bid)
{
    struct packer *p = ctx;

    ls_lock_bid_encode(bid, &p->writer);
    if (++p->count % p->per_part == 0) {
        post_part(p);
    }
}

/* The last part is never full, and may be empty. */
static void send_snapshot(struct ls_lock_follower *f, uint64_t index)
{
    const size_t size = f->part_size != 0 ? f->part_size : LS_LOCK_PART_MAX;
    struct packer p = {
        .follower = f, .bytes = ls_alloc_raw(size), .per_part = size / LS_LOCK_BID_MAX};

    LS_ASSERT(p.per_part > 0);
    p.writer = ls_writer_init(p.bytes, size);
    p.record.bid.kind = LS_LOCK_SNAPSHOT;
    p.record.snapshot.index = index;
    p.record.snapshot.parts = (uint32_t)(f->table.count / p.per_part + 1);
    p.record.snapshot.bids = p.bytes;
    ls_lock_table_each(&f->table, pack, &p);
    post_part(&p);
    free(p.bytes);
}

/* ---- the table ---- */

static void apply_view(struct ls_lock_table *t, const struct ls_lock_view *before,
                       const struct ls_lock_view *view, int64_t seqno)
{
    for (uint32_t i = 0; i < before->count; i++) {
        if (!is_member(view, &before->members[i])) {
            ls_lock_table_remove_node(t, &before->members[i].id, seqno);
        }
    }
}

static void apply_bid(struct ls_lock_table *t, const struct ls_lock_bid *b, int64_t seqno,
                      enum ls_lock_result *result)
{
    if (b->kind == LS_LOCK_RELEASE) {
        ls_lock_table_remove(t, b, seqno);
    } else if (b->kind != LS_LOCK_SNAPSHOT) {
        *result = ls_lock_table_add(t, b, seqno);
    }
}

/* ---- learning ---- */

static struct ls_lock_event *keep(struct ls_lock_follower *f, uint64_t index, size_t extra)
{
    struct ls_lock_event *ev = ls_alloc(sizeof(*ev) + extra);

    ev->index = index;
    *(f->kept == NULL ? &f->kept : &f->kept_last->next) = ev;
    f->kept_last = ev;
    return ev;
}

static void drop_kept(struct ls_lock_follower *f)
{
    while (f->kept != NULL) {
        struct ls_lock_event *ev = f->kept;
        f->kept = ev->next;
        free(ev);
    }
}

/* The members that were admitted after `covered` may have no snapshot that they can use. */
static void finish_learning(struct ls_lock_follower *f, uint64_t index, uint64_t covered)
{
    drop_kept(f);
    f->knowledge = LS_LOCK_KNOWS;
    if (f->view.transparent_since != 0 && has_admitted(&f->view, covered + 1, UINT64_MAX)) {
        send_snapshot(f, index);
    }
}

static bool is_part_of(const struct ls_lock_event *ev, const struct ls_lock_record *any)
{
    const struct ls_lock_record *r = &ev->record;

    return !ev->is_view && r->bid.kind == LS_LOCK_SNAPSHOT &&
           r->snapshot.index == any->snapshot.index && ls_uuid_equal(&r->bid.node, &any->bid.node);
}

static bool is_complete(const struct ls_lock_follower *f, const struct ls_lock_record *any)
{
    uint32_t count = 0;

    for (const struct ls_lock_event *ev = f->kept; ev != NULL; ev = ev->next) {
        count += is_part_of(ev, any);
    }
    return count == any->snapshot.parts;
}

static void restore_part(struct ls_lock_follower *f, const struct ls_lock_record *any,
                         uint32_t part)
{
    struct ls_lock_bid bid;

    for (const struct ls_lock_event *ev = f->kept; ev != NULL; ev = ev->next) {
        if (is_part_of(ev, any) && ev->record.snapshot.part == part) {
            struct ls_reader r = ls_reader_init(ev->bids, ev->record.snapshot.size);
            while (ls_lock_bid_decode(&r, &bid)) {
                ls_lock_table_restore(&f->table, &bid);
            }
        }
    }
}

static void learn(struct ls_lock_follower *f, const struct ls_entry *e,
                  const struct ls_lock_record *last)
{
    const uint64_t as_of = last->snapshot.index;
    const struct ls_lock_view *before = &f->kept->view; /* the admission */
    enum ls_lock_result result;

    ls_lock_table_clear(&f->table, e->seqno);
    for (uint32_t part = 0; part < last->snapshot.parts; part++) {
        restore_part(f, last, part);
    }
    for (const struct ls_lock_event *ev = f->kept; ev != NULL; ev = ev->next) {
        if (ev->index > as_of && ev->is_view) {
            apply_view(&f->table, before, &ev->view, e->seqno);
        } else if (ev->index > as_of) {
            apply_bid(&f->table, &ev->record.bid, e->seqno, &result);
        }
        before = ev->is_view ? &ev->view : before;
    }
    finish_learning(f, e->index, as_of);
}

static void learn_from_record(struct ls_lock_follower *f, const struct ls_entry *e,
                              const struct ls_lock_record *r)
{
    struct ls_lock_event *ev = keep(f, e->index, r->snapshot.size);

    ev->record = *r;
    ev->record.snapshot.bids = NULL;
    if (r->snapshot.size > 0) {
        memcpy(ev->bids, r->snapshot.bids, r->snapshot.size);
    }
    if (r->bid.kind == LS_LOCK_SNAPSHOT && r->snapshot.index >= f->self.admission &&
        is_complete(f, r)) {
        learn(f, e, r);
    }
}

static void learn_from_view(struct ls_lock_follower *f, const struct ls_entry *e)
{
    struct ls_lock_event *ev = keep(f, e->index, 0);

    ev->is_view = true;
    ev->view = f->view;
    if (f->view.transparent_since == 0 || !has_admitted(&f->view, 0, f->self.admission - 1)) {
        ls_lock_table_clear(&f->table, e->seqno);
        finish_learning(f, e->index, f->self.admission);
    }
}

/* ---- the log ---- */

void ls_lock_follower_leave(struct ls_lock_follower *f)
{
    f->knowledge = LS_LOCK_OUT;
    drop_kept(f);
    ls_lock_table_clear(&f->table, 0);
    while (f->outbox != NULL) {
        ls_lock_follower_sent(f);
    }
}

void ls_lock_follower_view(struct ls_lock_follower *f, const struct ls_entry *e,
                           const struct ls_lock_view *view, const struct ls_uuid *self)
{
    const struct ls_lock_view before = f->view;

    f->view = *view;
    if (self != NULL) {
        ls_lock_follower_leave(f);
        f->self = (struct ls_lock_member){*self, e->index};
        f->knowledge = LS_LOCK_LEARNING;
        learn_from_view(f, e);
    } else if (f->knowledge == LS_LOCK_OUT || !is_member(view, &f->self)) {
        ls_lock_follower_leave(f);
    } else if (view->transparent_since != before.transparent_since) {
        ls_lock_table_clear(&f->table, e->seqno);
        finish_learning(f, e->index, e->index - 1);
    } else if (f->knowledge == LS_LOCK_LEARNING) {
        learn_from_view(f, e);
    } else {
        apply_view(&f->table, &before, view, e->seqno);
        finish_learning(f, e->index, e->index - 1);
    }
}

bool ls_lock_follower_record(struct ls_lock_follower *f, const struct ls_entry *e,
                             const struct ls_lock_record *r, enum ls_lock_result *result)
{
    const struct ls_lock_member origin = {e->sub.origin, r->admission};
    struct ls_lock_record own = *r;

    if (f->knowledge == LS_LOCK_OUT || r->transparent_since == 0 ||
        r->transparent_since != f->view.transparent_since || !is_member(&f->view, &origin)) {
        return false;
    }
    own.bid.node = origin.id;
    if (f->knowledge == LS_LOCK_LEARNING) {
        learn_from_record(f, e, &own);
        return false;
    }
    apply_bid(&f->table, &own.bid, e->seqno, result);
    return true;
}
