/* See lock.h. */
#include "plugin/records/lock.h"

#include "gcomm/core/entry.h"

static void put_request(const struct ls_lock_bid *b, struct ls_writer *w)
{
    ls_put_u64(w, b->connection);
    ls_put_u64(w, b->id);
    ls_put_str(w, b->name);
}

static void get_request(struct ls_reader *r, struct ls_lock_bid *out)
{
    out->connection = ls_get_u64(r);
    out->id = ls_get_u64(r);
    ls_get_str(r, out->name, sizeof(out->name));
}

static enum ls_lock_kind get_kind(struct ls_reader *r, enum ls_lock_kind last)
{
    const uint8_t kind = ls_get_u8(r);

    r->failed |= kind < LS_LOCK_TRY || kind > last;
    return r->failed ? LS_LOCK_TRY : (enum ls_lock_kind)kind;
}

void ls_lock_bid_encode(const struct ls_lock_bid *b, struct ls_writer *w)
{
    ls_put_bytes(w, &b->node, sizeof(b->node));
    put_request(b, w);
    ls_put_u8(w, (uint8_t)b->kind);
}

bool ls_lock_bid_decode(struct ls_reader *r, struct ls_lock_bid *out)
{
    if (ls_reader_left(r) == 0) {
        return false;
    }
    ls_get_bytes(r, &out->node, sizeof(out->node));
    get_request(r, out);
    out->kind = get_kind(r, LS_LOCK_ADOPT);
    return !r->failed;
}

void ls_lock_record_encode(const struct ls_lock_record *r, struct ls_writer *w)
{
    ls_put_u8(w, LS_RECORD_KIND_LOCK);
    ls_put_u8(w, (uint8_t)r->bid.kind);
    ls_put_u64(w, r->admission);
    ls_put_i64(w, r->transparent_since);
    if (r->bid.kind != LS_LOCK_SNAPSHOT) {
        put_request(&r->bid, w);
        return;
    }
    ls_put_u64(w, r->snapshot.index);
    ls_put_u32(w, r->snapshot.part);
    ls_put_u32(w, r->snapshot.parts);
    ls_put_bytes(w, r->snapshot.bids, r->snapshot.size);
}

static void get_snapshot(struct ls_reader *r, struct ls_lock_record *out)
{
    struct ls_lock_bid bid;

    out->snapshot.index = ls_get_u64(r);
    out->snapshot.part = ls_get_u32(r);
    out->snapshot.parts = ls_get_u32(r);
    out->snapshot.bids = r->pos;
    out->snapshot.size = ls_reader_left(r);
    r->failed |= out->snapshot.part >= out->snapshot.parts;
    while (ls_lock_bid_decode(r, &bid)) {
    }
}

bool ls_lock_record_decode(const void *data, size_t size, struct ls_lock_record *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t record_kind = ls_get_u8(&r);

    *out = (struct ls_lock_record){.bid.kind = get_kind(&r, LS_LOCK_SNAPSHOT)};
    out->admission = ls_get_u64(&r);
    out->transparent_since = ls_get_i64(&r);
    if (out->bid.kind == LS_LOCK_SNAPSHOT) {
        get_snapshot(&r, out);
    } else {
        get_request(&r, &out->bid);
    }
    return !r.failed && ls_reader_left(&r) == 0 && record_kind == LS_RECORD_KIND_LOCK;
}
