/* See batch.h. Entries before the wanted one are passed by their headers alone. */
#include "gcomm/log/batch.h"

#include "gcomm/log/found.h"
#include "gcomm/log/keyring.h"
#include "gcomm/log/log_internal.h"
#include "gcomm/log/seal.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t WINDOW_BYTES = LS_LOG_LARGE_BYTES + LS_LOG_PAGE; /* any entry that is not large */
constexpr size_t SLICE_BYTES = 8 << 20;                           /* of one call */
constexpr uint64_t AHEAD_BYTES = 8 << 20;

struct walk {
    struct ls_batch_read *read;
    int fd;
    char *path;
    uint64_t key;
    struct ls_cipher *cipher;

    uint8_t *data; /* holds `filled` bytes of the file, from `offset` on */
    size_t capacity;
    size_t filled;
    uint64_t offset;

    struct ls_batch_place at;
    struct ls_entry_head head; /* of the entry there, as it is stored */
    struct ls_entry entry;
};

static enum ls_rc corrupt(struct walk *w, const char *why)
{
    return ls_error_set(&w->read->error, LS_E_CORRUPT, "%s is corrupt at offset %llu (%s)", w->path,
                        (unsigned long long)w->at.offset, why);
}

static size_t head_bytes(const struct walk *w)
{
    return ls_log_head_bytes(w->cipher != NULL);
}

static uint64_t stride(const struct walk *w)
{
    return ls_log_stride(w->cipher != NULL, w->entry.size);
}

/* ---- the file ---- */

static enum ls_rc open_archived(struct ls_log *log, struct walk *w)
{
    struct ls_batch_read *r = w->read;
    struct ls_segment_header h;
    uint8_t *bytes = NULL;
    enum ls_rc rc = ls_file_open(w->path, LS_FILE_READ, &w->fd, &r->error);

    if (rc == LS_OK) {
        rc = ls_found_read_header(w->fd, w->path, &h, &bytes, &r->error);
        free(bytes);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (ls_keyring_unwrap(log, &h, w->path, NULL) != LS_OK || h.number != r->number ||
        h.base.index != r->base.index || !ls_hash128_equal(h.base.chain, r->base.chain)) {
        rc = ls_error_set(&r->error, LS_E_CORRUPT, "the header of %s is corrupt", w->path);
    } else if (h.key_id != 0 && (w->cipher = ls_cipher_create(h.data_key)) == NULL) {
        rc = LS_E_NOMEM;
    }
    w->key = ls_log_segment_key(h.log_key, h.number);
    w->at.offset = w->at.offset != 0 ? w->at.offset : h.data_start;
    ls_cipher_wipe(&h, sizeof(h));
    return rc;
}

static enum ls_rc open_segment(struct ls_log *log, struct walk *w)
{
    const struct ls_segment *s = w->read->segment;

    w->path = ls_log_segment_path(log, w->read->number);
    if (w->path == NULL) {
        return LS_E_NOMEM;
    }
    if (s == NULL) {
        return open_archived(log, w);
    }
    w->fd = s->fd;
    w->key = s->key;
    w->cipher = s->cipher;
    w->at.offset = w->at.offset != 0 ? w->at.offset : s->data_start;
    return LS_OK;
}

static bool holds(const struct walk *w, uint64_t bytes)
{
    return w->at.offset + bytes <= w->offset + w->filled;
}

/* Makes the window hold so many bytes from the current entry on. */
static enum ls_rc load(struct walk *w, size_t bytes)
{
    struct ls_batch_read *r = w->read;
    uint64_t left = r->end_offset > w->at.offset ? r->end_offset - w->at.offset : 0;
    size_t size = left < WINDOW_BYTES ? (size_t)left : WINDOW_BYTES;

    if (holds(w, bytes)) {
        return LS_OK;
    }
    if (bytes > left) {
        return corrupt(w, "the entry there passes the end of the file");
    }
    size = size > bytes ? size : bytes;
    if (size > w->capacity) {
        ls_spill_free(w->data);
        w->data = ls_spill_alloc(size);
        w->capacity = size;
    }
    if (w->data == NULL) {
        return LS_E_NOMEM;
    }
    w->offset = w->at.offset;
    w->filled = 0;
    for (size_t got = 1; w->filled < size && got > 0; w->filled += got) {
        size_t slice = size - w->filled < SLICE_BYTES ? size - w->filled : SLICE_BYTES;
        enum ls_rc rc = atomic_load(r->cancel)
                            ? LS_E_INTERRUPTED
                            : ls_file_read_at(w->fd, w->data + w->filled, slice,
                                              w->offset + w->filled, &got, w->path, &r->error);
        if (rc != LS_OK) {
            return rc;
        }
    }
    return w->filled >= bytes ? LS_OK
                              : ls_error_set(&r->error, LS_E_CORRUPT, "%s was truncated", w->path);
}

/* ---- entries ---- */

static enum ls_rc check_header(struct walk *w)
{
    const struct ls_log_pos *before = &w->at.before, *end = &w->read->end;
    struct ls_entry *e = &w->entry;

    if (!ls_entry_head_read(w->data + (w->at.offset - w->offset), w->cipher != NULL, w->key,
                            &w->head)) {
        return corrupt(w, "no valid entry header there");
    }
    struct ls_entry_head clear = w->head;
    if (w->cipher != NULL && !ls_seal_open_header(w->cipher, &clear)) {
        return corrupt(w, "the entry there cannot be decrypted");
    }
    ls_entry_header_decode(&clear.h, e);
    if (e->type == 0 || e->size > LS_LOG_PAYLOAD_CAP || e->index != before->index + 1 ||
        (w->at.chained && (e->seqno < before->seqno ||
                           !ls_hash128_equal(e->chain, ls_entry_chain(before->chain, e))))) {
        return corrupt(w, "the entry there does not follow the one before it");
    }
    if (e->index > end->index ||
        (e->index == end->index && !ls_hash128_equal(e->chain, end->chain))) {
        return ls_error_set(&w->read->error, LS_E_CORRUPT, "%s does not lead to the next segment",
                            w->path);
    }
    return LS_OK;
}

/* Sets entry.payload if it is intact. The window holds it. */
static void check_payload(struct walk *w)
{
    uint8_t *payload = w->data + (w->at.offset - w->offset) + head_bytes(w);

    if ((w->cipher == NULL || ls_seal_open(w->cipher, &w->head, payload, payload)) &&
        ls_hash64(payload, w->entry.size) == w->entry.payload_hash) {
        w->entry.payload = payload;
    }
}

static void advance(struct walk *w)
{
    w->at = (struct ls_batch_place){
        .offset = w->at.offset + stride(w), .before = ls_entry_pos(&w->entry), .chained = true};
}

static enum ls_rc find_wanted(struct walk *w)
{
    const struct ls_batch_want *want = &w->read->want;

    for (;; advance(w)) {
        enum ls_rc rc = load(w, head_bytes(w));

        rc = rc == LS_OK ? check_header(w) : rc;
        if (rc != LS_OK || (want->kind == LS_BATCH_SEQNO ? w->entry.seqno > want->seqno
                                                         : w->entry.index == want->index)) {
            return rc;
        }
    }
}

static enum ls_rc load_wanted(struct walk *w)
{
    enum ls_batch_kind kind = w->read->want.kind;
    bool needed = kind == LS_BATCH_PAYLOAD || kind == LS_BATCH_LARGE ||
                  (kind == LS_BATCH_HEADER && w->entry.type != LS_ENTRY_WRITESET);

    if (!needed && w->entry.size > LS_LOG_LARGE_BYTES) {
        return LS_OK;
    }
    enum ls_rc rc = load(w, (size_t)stride(w));
    if (rc != LS_OK) {
        return rc;
    }
    check_payload(w);
    return needed && w->entry.payload == NULL
               ? corrupt(w, "wrong checksum of the payload of the entry there")
               : LS_OK;
}

/* The next entry, if the window has it. Corruption only ends the batch: it is reported when that
 * entry is wanted. */
static bool take_next(struct walk *w)
{
    if (w->at.before.index == w->read->end.index || !holds(w, head_bytes(w)) ||
        check_header(w) != LS_OK) {
        return false;
    }
    if (w->entry.size > LS_LOG_LARGE_BYTES) {
        return true;
    }
    if (!holds(w, stride(w))) {
        return false;
    }
    check_payload(w);
    return true;
}

/* A joiner's history may need hundreds of lookups at once, so each keeps only its one entry. */
static enum ls_rc shrink_window(struct walk *w)
{
    size_t size = w->entry.payload != NULL ? w->entry.size : 0;
    uint8_t *copy = malloc(size + 1);

    if (copy == NULL) {
        return LS_E_NOMEM;
    }
    if (w->entry.payload != NULL) {
        w->entry.payload = memcpy(copy, w->entry.payload, size);
    }
    ls_spill_free(w->data);
    w->data = copy;
    w->capacity = size;
    return LS_OK;
}

static enum ls_rc collect(struct walk *w)
{
    struct ls_batch_read *r = w->read;
    bool single = r->want.kind == LS_BATCH_LARGE || r->want.kind == LS_BATCH_SEQNO;
    size_t most = single ? 1 : WINDOW_BYTES / LS_ENTRY_HEADER_BYTES + 1;
    struct ls_batch *b = calloc(1, sizeof(*b));

    if (b == NULL || (b->entries = malloc(most * sizeof(*b->entries))) == NULL ||
        (b->ends = malloc(most * sizeof(*b->ends))) == NULL) {
        ls_batch_free(b);
        return LS_E_NOMEM;
    }
    b->number = r->number;
    b->start = w->at;
    b->large = r->want.kind == LS_BATCH_LARGE;
    do {
        advance(w);
        b->entries[b->count] = w->entry;
        b->ends[b->count++] = w->at.offset;
    } while (b->count < most && take_next(w));
    b->data = w->data;
    b->bytes = sizeof(*b) + w->capacity + b->count * (sizeof(*b->entries) + sizeof(*b->ends));
    w->data = NULL;
    r->batch = b;
    if (!single && w->at.before.index < r->end.index) {
        ls_file_expect_read(w->fd, w->at.offset, AHEAD_BYTES);
    }
    return LS_OK;
}

void ls_batch_read(struct ls_log *log, struct ls_batch_read *r)
{
    struct walk w = {.read = r, .fd = -1, .at = r->from};
    enum ls_rc rc = open_segment(log, &w);

    rc = rc == LS_OK ? find_wanted(&w) : rc;
    rc = rc == LS_OK ? load_wanted(&w) : rc;
    rc = rc == LS_OK && r->want.kind == LS_BATCH_SEQNO ? shrink_window(&w) : rc;
    r->rc = rc == LS_OK ? collect(&w) : rc;
    r->failed_index = w.at.before.index + 1;
    if (r->segment == NULL) {
        ls_file_close(w.fd);
        ls_cipher_destroy(w.cipher);
    }
    ls_spill_free(w.data);
    free(w.path);
}

void ls_batch_free(struct ls_batch *b)
{
    if (b != NULL) {
        ls_spill_free(b->data);
        free(b->entries);
        free(b->ends);
        free(b);
    }
}

struct ls_batch_place ls_batch_place(const struct ls_batch *b, size_t i)
{
    if (i == 0) {
        return b->start;
    }
    return (struct ls_batch_place){
        .offset = b->ends[i - 1], .before = ls_entry_pos(&b->entries[i - 1]), .chained = true};
}
