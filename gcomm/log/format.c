/* Encodes and decodes segment files; see format.h. */
#include "gcomm/log/format.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"

#include <stdckdint.h>
#include <string.h>

#define CHECKSUM_AT 16
#define CHECKED_AT 24
#define WRAPPED_BYTES (uint32_t)(sizeof(uint32_t) + sizeof(struct ls_wrapped_key))

/* Far apart from each other and from zero, so that no flipped bit turns one into another. */
#define VERDICT_PASS_CODE 0x5a
#define VERDICT_FAIL_CODE 0xa5

uint32_t ls_log_context_start(uint16_t format)
{
    return LS_SEGMENT_HEADER_BYTES + LS_SEGMENT_KEY_BYTES +
           (format == LS_LOG_FORMAT_ENCRYPTED ? WRAPPED_BYTES : 0);
}

uint32_t ls_log_data_start(uint16_t format, uint32_t context_size)
{
    LS_ASSERT(context_size <= LS_LOG_CONTEXT_CAP);
    return (ls_log_context_start(format) + context_size + 63u) & ~63u;
}

uint64_t ls_log_segment_key(uint64_t log_key, uint64_t number)
{
    return ls_hash64_seeded(&number, sizeof(number), log_key);
}

/* The checksum covers all but itself. `behind`: how many bytes after the fixed part it covers. */
static uint64_t header_checksum(const uint8_t *buf, uint32_t behind)
{
    struct ls_piece pieces[2] = {
        {.data = buf, .len = CHECKSUM_AT},
        {.data = buf + CHECKED_AT, .len = LS_SEGMENT_HEADER_BYTES - CHECKED_AT + behind},
    };
    return ls_hash64_pieces(pieces, 2);
}

void ls_segment_header_encode(const struct ls_segment_header *h, const void *context, uint8_t *buf)
{
    struct ls_writer w = ls_writer_init(buf, h->data_start);
    uint32_t key_bytes = ls_log_context_start(h->format) - LS_SEGMENT_HEADER_BYTES;
    bool encrypted = h->format == LS_LOG_FORMAT_ENCRYPTED;

    LS_ASSERT(h->data_start == ls_log_data_start(h->format, h->context_size));
    memset(buf, 0, h->data_start);
    ls_put_bytes(&w, LS_LOG_MAGIC, 8);
    ls_put_u16(&w, h->format);
    ls_put_u16(&w, h->needs);
    ls_put_u32(&w, h->flags);
    ls_put_u64(&w, 0);
    ls_put_u64(&w, h->number);
    ls_put_u64(&w, h->base.index);
    ls_put_u64(&w, h->base.term);
    ls_put_i64(&w, h->base.seqno);
    ls_put_u64(&w, encrypted ? 0 : h->base.chain.lo);
    ls_put_u64(&w, encrypted ? 0 : h->base.chain.hi);
    ls_put_u32(&w, h->generation);
    ls_put_u32(&w, key_bytes + h->context_size);
    ls_put_u32(&w, h->data_start);
    ls_put_u32(&w, h->begun_s);
    ls_put_u64(&w, h->durable);
    ls_put_u64(&w, h->log_key);
    if (encrypted) {
        ls_put_u32(&w, h->key_id);
        ls_put_bytes(&w, &h->wrapped, sizeof(h->wrapped));
    }
    ls_put_bytes(&w, context, h->context_size);
    LS_ASSERT(!w.failed);

    w = ls_writer_init(buf + CHECKSUM_AT, sizeof(uint64_t));
    ls_put_u64(&w, header_checksum(buf, key_bytes + h->context_size));
}

/* The key precedes the context, and counts as part of it in the header's size and checksum. */
static bool decode_key(struct ls_reader *r, struct ls_segment_header *out)
{
    if (ckd_sub(&out->context_size, out->context_size, LS_SEGMENT_KEY_BYTES)) {
        return false;
    }
    out->log_key = ls_get_u64(r);
    if (out->format == LS_LOG_FORMAT_ENCRYPTED) {
        out->key_id = ls_get_u32(r);
        ls_get_bytes(r, &out->wrapped, sizeof(out->wrapped));
        if (ckd_sub(&out->context_size, out->context_size, WRAPPED_BYTES) || out->key_id == 0) {
            return false;
        }
    }
    return !r->failed && out->context_size <= LS_LOG_CONTEXT_CAP;
}

enum ls_rc ls_segment_header_decode(const uint8_t *data, size_t size, struct ls_segment_header *out,
                                    struct ls_error *err)
{
    struct ls_reader r = ls_reader_init(data, size);
    const uint8_t *magic = ls_get_view(&r, 8);
    uint64_t checksum;

    memset(out, 0, sizeof(*out));
    out->format = ls_get_u16(&r);
    out->needs = ls_get_u16(&r);
    out->flags = ls_get_u32(&r);
    checksum = ls_get_u64(&r);
    out->number = ls_get_u64(&r);
    out->base.index = ls_get_u64(&r);
    out->base.term = ls_get_u64(&r);
    out->base.seqno = ls_get_i64(&r);
    out->base.chain.lo = ls_get_u64(&r);
    out->base.chain.hi = ls_get_u64(&r);
    out->generation = ls_get_u32(&r);
    out->context_size = ls_get_u32(&r);
    out->data_start = ls_get_u32(&r);
    out->begun_s = ls_get_u32(&r);
    out->durable = ls_get_u64(&r);

    if (r.failed || memcmp(magic, LS_LOG_MAGIC, 8) != 0) {
        return ls_error_set(err, LS_E_CORRUPT, "no segment header");
    }
    if (out->context_size > LS_SEGMENT_KEY_BYTES + WRAPPED_BYTES + LS_LOG_CONTEXT_CAP ||
        out->context_size > ls_reader_left(&r) ||
        header_checksum(data, out->context_size) != checksum) {
        return ls_error_set(err, LS_E_CORRUPT, "wrong checksum of the segment header");
    }
    if (out->needs > LS_LOG_FORMAT_NEWEST || out->format < LS_LOG_FORMAT_LOWEST) {
        return ls_error_set(
            err, LS_E_VERSION,
            "written in format %u, which needs a reader of version %u; this one reads %u to %u. "
            "Start the version of Lockstep that wrote it, or remove grastate.dat to receive an SST",
            out->format, out->needs, LS_LOG_FORMAT_LOWEST, LS_LOG_FORMAT_NEWEST);
    }
    /* No cluster can have reached numbers near the end of their range. */
    if (!decode_key(&r, out) ||
        out->data_start != ls_log_data_start(out->format, out->context_size) ||
        out->data_start > size || out->base.index > (uint64_t)LS_COUNT_MAX ||
        out->base.term > (uint64_t)LS_COUNT_MAX || out->base.seqno < LS_SEQNO_UNDEFINED ||
        out->base.seqno > LS_COUNT_MAX || out->generation >= LS_LOG_GENERATION_CAP) {
        return ls_error_set(err, LS_E_CORRUPT, "segment header contradicts itself");
    }
    return LS_OK;
}

/* The bytes after the end of a segment are the file's earlier content or a torn batch, and clients
 * chose them. Without a key, a client that knows this format could forge an entry there. */
static uint64_t entry_checksum(const struct ls_entry_header *h, uint64_t key)
{
    return ls_hash64_seeded(&h->magic, LS_ENTRY_VERDICT_OFFSET - sizeof(h->checksum), key);
}

void ls_entry_header_encode(const struct ls_entry *e, uint32_t generation, uint64_t durable,
                            uint64_t key, struct ls_entry_header *out)
{
    *out = (struct ls_entry_header){
        .magic = LS_LOG_ENTRY_MAGIC,
        .generation = generation,
        .index = e->index,
        .term = e->term,
        .seqno = e->seqno,
        .origin = e->sub.origin,
        .incarnation = e->sub.incarnation,
        .id = e->sub.id,
        .payload_hash = e->payload_hash,
        .chain = e->chain,
        .durable = durable,
        .size = e->size,
        .type = e->type,
        .flags = e->flags,
        .verdict = ls_log_verdict_code(e->verdict),
    };
    out->checksum = entry_checksum(out, key);
}

void ls_end_mark_encode(const struct ls_log_pos *last, uint32_t generation, uint64_t durable,
                        uint64_t key, struct ls_entry_header *out)
{
    *out = (struct ls_entry_header){
        .magic = LS_LOG_ENTRY_MAGIC,
        .generation = generation,
        .index = last->index + 1,
        .term = last->term,
        .seqno = last->seqno,
        .chain = last->chain,
        .durable = durable,
        .type = 0,
    };
    out->checksum = entry_checksum(out, key);
}

uint64_t ls_entry_head_checksum(const struct ls_entry_head *head, uint64_t key)
{
    if (head->h.magic == LS_LOG_SEALED_MAGIC) {
        key = ls_hash64_seeded((const uint8_t *)head + LS_ENTRY_HEADER_BYTES,
                               sizeof(*head) - LS_ENTRY_HEADER_BYTES, key);
    }
    return entry_checksum(&head->h, key);
}

bool ls_entry_head_read(const uint8_t *bytes, bool encrypted, uint64_t key,
                        struct ls_entry_head *out)
{
    if (encrypted) {
        memcpy(out, bytes, sizeof(*out));
    } else {
        memcpy(&out->h, bytes, sizeof(out->h));
    }
    return out->h.magic == (encrypted ? LS_LOG_SEALED_MAGIC : LS_LOG_ENTRY_MAGIC) &&
           out->h.generation < LS_LOG_GENERATION_CAP &&
           out->h.checksum == ls_entry_head_checksum(out, key);
}

void ls_entry_header_decode(const struct ls_entry_header *h, struct ls_entry *out)
{
    *out = (struct ls_entry){
        .index = h->index,
        .term = h->term,
        .seqno = h->seqno,
        .sub = {.origin = h->origin, .incarnation = h->incarnation, .id = h->id},
        .type = h->type,
        .flags = h->flags,
        .verdict = ls_log_verdict_decode(h->verdict),
        .size = h->size,
        .payload_hash = h->payload_hash,
        .chain = h->chain,
        .payload = NULL,
    };
}

uint8_t ls_log_verdict_code(uint8_t verdict)
{
    switch (verdict) {
    case LS_VERDICT_PASS:
        return VERDICT_PASS_CODE;
    case LS_VERDICT_FAIL:
        return VERDICT_FAIL_CODE;
    default:
        return 0;
    }
}

uint8_t ls_log_verdict_decode(uint8_t code)
{
    switch (code) {
    case VERDICT_PASS_CODE:
        return LS_VERDICT_PASS;
    case VERDICT_FAIL_CODE:
        return LS_VERDICT_FAIL;
    default:
        return LS_VERDICT_UNKNOWN;
    }
}
