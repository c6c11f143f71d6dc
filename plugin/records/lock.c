/* See lock.h. */
#include "plugin/records/lock.h"

static void put_request(const struct ls_lock_claim *c, struct ls_writer *w)
{
    ls_put_u64(w, c->connection);
    ls_put_u64(w, c->id);
    ls_put_str(w, c->name);
}

static void get_request(struct ls_reader *r, struct ls_lock_claim *out)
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

void ls_lock_claim_encode(const struct ls_lock_claim *c, struct ls_writer *w)
{
    ls_put_bytes(w, &c->node, sizeof(c->node));
    put_request(c, w);
    ls_put_u8(w, (uint8_t)c->kind);
}

bool ls_lock_claim_decode(struct ls_reader *r, struct ls_lock_claim *out)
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
    ls_put_u8(w, LS_LOCK_VERSION);
    ls_put_u8(w, (uint8_t)r->claim.kind);
    ls_put_u64(w, r->admission);
    ls_put_i64(w, r->period);
    if (r->claim.kind != LS_LOCK_SNAPSHOT) {
        put_request(&r->claim, w);
        return;
    }
    ls_put_u64(w, r->snapshot.index);
    ls_put_u32(w, r->snapshot.part);
    ls_put_u32(w, r->snapshot.parts);
    ls_put_bytes(w, r->snapshot.claims, r->snapshot.size);
}

static void get_snapshot(struct ls_reader *r, struct ls_lock_record *out)
{
    struct ls_lock_claim claim;

    out->snapshot.index = ls_get_u64(r);
    out->snapshot.part = ls_get_u32(r);
    out->snapshot.parts = ls_get_u32(r);
    out->snapshot.claims = r->pos;
    out->snapshot.size = ls_reader_left(r);
    r->failed |= out->snapshot.part >= out->snapshot.parts;
    while (ls_lock_claim_decode(r, &claim)) {
    }
}

bool ls_lock_record_decode(const void *data, size_t size, struct ls_lock_record *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t version = ls_get_u8(&r);

    *out = (struct ls_lock_record){.claim.kind = get_kind(&r, LS_LOCK_SNAPSHOT)};
    out->admission = ls_get_u64(&r);
    out->period = ls_get_i64(&r);
    if (out->claim.kind == LS_LOCK_SNAPSHOT) {
        get_snapshot(&r, out);
    } else {
        get_request(&r, &out->claim);
    }
    return !r.failed && ls_reader_left(&r) == 0 && version == LS_LOCK_VERSION;
}
