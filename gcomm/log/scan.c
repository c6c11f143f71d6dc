/* See scan.h. */
#include "gcomm/log/scan.h"

#include "gcomm/log/seal.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"

#include <string.h>

void ls_scan_init(struct ls_scan *s, const uint8_t *data, size_t size,
                  const struct ls_segment_header *h)
{
    *s = (struct ls_scan){
        .data = data,
        .size = size,
        .key = ls_log_segment_key(h->log_key, h->number),
        .offset = h->data_start,
        .pos = h->base,
        .generation = h->generation,
        .durable = h->durable,
    };
}

void ls_scan_decrypt(struct ls_scan *s, struct ls_cipher *cipher, uint8_t *data)
{
    s->cipher = cipher;
    s->plain = data;
}

static bool scan_stop(struct ls_scan *s, enum ls_scan_end end, const char *why)
{
    s->end = end;
    s->why = why;
    return false;
}

static bool all_zero(const uint8_t *p, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        if (p[i] != 0) {
            return false;
        }
    }
    return true;
}

static bool continues(const struct ls_scan *s, const struct ls_entry_header *h)
{
    struct ls_entry e;

    ls_entry_header_decode(h, &e);
    return h->index == s->pos.index + 1 && h->seqno >= s->pos.seqno && h->seqno <= LS_COUNT_MAX &&
           h->term <= (uint64_t)LS_COUNT_MAX &&
           ls_hash128_equal(h->chain, ls_entry_chain(s->pos.chain, &e));
}

/* Decides whether the header at hand continues the log; stops the scan when it does not. */
static bool scan_accept(struct ls_scan *s, const struct ls_entry_header *h, struct ls_entry *out)
{
    bool mine = h->generation >= s->generation;

    if (mine && h->type == 0 && h->index == s->pos.index + 1 &&
        ls_hash128_equal(h->chain, s->pos.chain)) {
        s->generation = h->generation;
        s->durable = h->durable > s->durable ? h->durable : s->durable;
        s->marked = true;
        return scan_stop(s, LS_SCAN_CLEAN, NULL);
    }
    /* From before a truncation, or from the file's earlier use: intact, but not part of this
     * log. */
    if (!mine || h->index <= s->pos.index) {
        return scan_stop(s, LS_SCAN_CLEAN, NULL);
    }
    if (h->type == 0 || h->size > LS_LOG_PAYLOAD_CAP || !continues(s, h)) {
        return scan_stop(s, LS_SCAN_TORN, "the entry there does not follow the one before it");
    }
    ls_entry_header_decode(h, out);
    return true;
}

/* Leaves the clear header and payload in the entry's place. */
static bool decrypt_in_place(struct ls_scan *s, struct ls_entry_head *stored)
{
    uint8_t *payload = s->plain + s->offset + sizeof(*stored);

    if (!ls_seal_open(s->cipher, stored, payload, payload) ||
        ls_hash64(payload, stored->h.size) != stored->h.payload_hash) {
        return false;
    }
    memcpy(s->plain + s->offset, &stored->h, sizeof(stored->h));
    return true;
}

bool ls_scan_next(struct ls_scan *s, struct ls_entry *out, size_t *at)
{
    bool encrypted = s->cipher != NULL;
    struct ls_entry_head stored;
    uint64_t left = s->size - s->offset;

    LS_ASSERT(s->end == LS_SCAN_RUNNING);
    if (left < ls_log_head_bytes(encrypted)) {
        return scan_stop(s, LS_SCAN_CLEAN, NULL);
    }
    if (!ls_entry_head_read(s->data + s->offset, encrypted, s->key, &stored)) {
        if (all_zero(s->data + s->offset, LS_ENTRY_HEADER_BYTES)) {
            return scan_stop(s, LS_SCAN_CLEAN, NULL);
        }
        return scan_stop(s, LS_SCAN_TORN, "no valid entry header there");
    }
    struct ls_entry_header h = stored.h;
    if (encrypted) {
        struct ls_entry_head clear = stored;
        if (!ls_seal_open_header(s->cipher, &clear)) {
            return scan_stop(s, LS_SCAN_TORN, "the entry there cannot be decrypted");
        }
        h = clear.h;
    }
    if (!scan_accept(s, &h, out)) {
        return false;
    }
    if (ls_log_stride(encrypted, h.size) > left) {
        return scan_stop(s, LS_SCAN_TORN, "the entry there passes the end of the file");
    }
    out->payload = s->data + s->offset + ls_log_head_bytes(encrypted);
    if (encrypted ? !decrypt_in_place(s, &stored)
                  : ls_hash64(out->payload, out->size) != out->payload_hash) {
        return scan_stop(s, LS_SCAN_TORN, "wrong checksum of the payload of the entry there");
    }
    *at = s->offset;
    s->offset += ls_log_stride(encrypted, h.size);
    s->pos = ls_entry_pos(out);
    s->generation = h.generation;
    if (h.durable > s->durable) {
        s->durable = h.durable;
    }
    return true;
}

size_t ls_scan_behind(struct ls_scan *s, const uint8_t *data, size_t size, size_t from)
{
    struct ls_entry_head head;
    uint32_t floor = s->generation;
    size_t found = 0;

    LS_ASSERT(from % LS_LOG_ALIGN == 0);
    for (size_t at = from; at + LS_ENTRY_HEADER_BYTES <= size; at += LS_LOG_ALIGN) {
        uint32_t magic;

        memcpy(&magic, data + at + offsetof(struct ls_entry_header, magic), sizeof(magic));
        bool encrypted = magic == LS_LOG_SEALED_MAGIC && at + sizeof(head) <= size;
        if ((magic != LS_LOG_ENTRY_MAGIC && !encrypted) ||
            !ls_entry_head_read(data + at, encrypted, s->key, &head)) {
            continue;
        }
        bool here = data == s->data && at == s->offset;
        if (here && encrypted) {
            here = s->cipher != NULL && ls_seal_open_header(s->cipher, &head);
        }
        const struct ls_entry_header h = head.h;
        if (h.generation < floor || h.index <= s->pos.index || h.type == 0) {
            continue;
        }
        if (!here || !continues(s, &h)) {
            found++;
        } else { /* the torn entry at which the scan stopped: older ones were truncated */
            floor = h.generation;
        }
        if (h.durable > s->durable) {
            s->durable = h.durable;
        }
        if (h.generation > s->generation) {
            s->generation = h.generation;
        }
    }
    return found;
}
