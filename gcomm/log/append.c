/* Appends entries to the active segment, through the writer's buffer or, if they are large, past
 * it. The layout stands at the top of log.c and seal.c. */
#include "gcomm/log/log_internal.h"

#include "gcomm/log/seal.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <string.h>

#define DIRECT_BYTES (128u * 1024)         /* larger payloads are not copied to the buffer */
#define GROW_BYTES ((uint64_t)1024 * 1024) /* a segment grows in steps of at most this */
#define AHEAD_BYTES ((uint64_t)128 * 1024) /* see zeros_behind() */
#define PIECES_MAX 16

static enum ls_rc ensure_room(struct ls_log *log, struct ls_segment *s, uint64_t bytes,
                              struct ls_error *err)
{
    uint64_t need = s->used + bytes + ls_log_head_bytes(s->cipher != NULL); /* and an end mark */
    uint64_t step = log->segment_bytes / 4 < GROW_BYTES ? log->segment_bytes / 4 : GROW_BYTES;
    uint64_t to = (need + step - 1) / step * step;
    enum ls_rc rc;

    if (need <= s->allocated) {
        return LS_OK;
    }
    rc = ls_file_allocate(s->fd, s->allocated, to, s->path, err);
    if (rc == LS_E_NOSPC && log->have_spare) {
        ls_log_spare_drop(log); /* a next segment is of no use when this one cannot be ended */
        rc = ls_file_allocate(s->fd, s->allocated, to, s->path, err);
    }
    if (rc == LS_OK) {
        ls_mutex_lock(&log->lock);
        rc = ls_segment_map(s, to, err);
        if (rc == LS_OK) {
            s->allocated = to;
        }
        ls_mutex_unlock(&log->lock);
    }
    return rc;
}

/* From the end of a write to the end of its unit, if it is the first one in there. */
static uint64_t rest_of(uint64_t unit, uint64_t begin, uint64_t end)
{
    return end / unit != (begin - 1) / unit ? (unit - end % unit) % unit : 0;
}

/* Zeros behind a write. Up to the end of its page: a used file is written anew, and the kernel
 * reads a page that is written in part from the disk first, when it has it in memory no more.
 * Further behind a small one: the first sync of a block that was only reserved has the file system
 * write its own records as well, which it then does once for many syncs. */
static struct ls_piece zeros_behind(const struct ls_segment *s, uint64_t bytes)
{
    static const uint8_t zeros[AHEAD_BYTES];
    uint64_t end = s->used + bytes;
    uint64_t rest = bytes < AHEAD_BYTES / 4 ? rest_of(AHEAD_BYTES, s->used, end) : 0;

    rest = rest > 0 ? rest : rest_of(LS_LOG_PAGE, s->used, end);
    rest = rest < s->allocated - end ? rest : s->allocated - end;
    return (struct ls_piece){.data = zeros, .len = rest};
}

static void publish(struct ls_log *log, struct ls_segment *s, uint64_t bytes)
{
    ls_mutex_lock(&log->lock);
    s->used += bytes;
    s->count += log->pending;
    s->writes++;
    log->last = log->tail;
    ls_mutex_unlock(&log->lock);
    log->buf_used = 0;
    log->pending = 0;
    log->end_marked = false;
}

/* Writes the buffer and the pieces behind it, and publishes what is now complete. */
static enum ls_rc write_out(struct ls_log *log, const struct ls_piece *more, size_t more_count,
                            struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    struct ls_piece pieces[PIECES_MAX + 4];
    struct ls_error why;
    uint64_t bytes = log->buf_used;
    enum ls_rc rc;

    pieces[0] = (struct ls_piece){.data = log->buf, .len = log->buf_used};
    LS_ASSERT(more_count <= PIECES_MAX + 2);
    for (size_t i = 0; i < more_count; i++) {
        pieces[i + 1] = more[i];
        bytes += more[i].len;
    }
    if (bytes == 0) {
        return LS_OK;
    }
    rc = ensure_room(log, s, bytes, &why);
    if (rc == LS_OK) {
        pieces[more_count + 1] = zeros_behind(s, bytes);
        rc = ls_file_write_pieces_at(s->fd, pieces, more_count + 2, s->used, s->path, &why);
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    publish(log, s, bytes);
    return LS_OK;
}

enum ls_rc ls_log_write_out(struct ls_log *log, struct ls_error *err)
{
    return write_out(log, NULL, 0, err);
}

static enum ls_rc check_entry(const struct ls_log *log, const struct ls_entry *e,
                              const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    uint64_t size = 0;

    for (size_t i = 0; i < count; i++) {
        size += pieces[i].len;
    }
    if (size != e->size || e->size > LS_LOG_PAYLOAD_CAP || count > PIECES_MAX) {
        return ls_error_set(err, LS_E_INVAL,
                            "log entry %" PRIu64 " says %u bytes and has %" PRIu64 " in %zu pieces",
                            e->index, e->size, size, count);
    }
    if (e->index != log->tail.index + 1 || e->seqno < log->tail.seqno || e->type == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "log entry %" PRIu64 " (seqno %" PRId64 ", type %u) cannot follow "
                            "entry %" PRIu64 " (seqno %" PRId64 ")",
                            e->index, e->seqno, e->type, log->tail.index, log->tail.seqno);
    }
    if (!ls_hash128_equal(e->chain, ls_entry_chain(log->tail.chain, e))) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the chain hash of log entry %" PRIu64 " does not follow from entry "
                            "%" PRIu64 " as this node has it",
                            e->index, log->tail.index);
    }
    return LS_OK;
}

static enum ls_rc wrong_payload(const struct ls_entry *e, struct ls_error *err)
{
    return ls_error_set(err, LS_E_CORRUPT,
                        "the payload of log entry %" PRIu64
                        " does not match its hash: it was corrupted in transit",
                        e->index);
}

static struct ls_entry_head head_of(struct ls_log *log, const struct ls_entry *e)
{
    struct ls_entry_head head;

    ls_entry_header_encode(e, log->generation, atomic_load(&log->durable), ls_log_active(log)->key,
                           &head.h);
    return head;
}

/* The first entry of a batch draws a nonce, and the rest count up from it (seal.c). */
static struct ls_cipher_run begin_encrypting(struct ls_log *log, struct ls_entry_head *head)
{
    if (log->pending == 0) {
        ls_cipher_random(log->nonce, sizeof(log->nonce));
    }
    for (size_t i = 0; i < sizeof(log->nonce) && ++log->nonce[i] == 0; i++) {
    }
    memcpy(head->nonce, log->nonce, sizeof(head->nonce));
    return ls_seal_begin(ls_log_active(log)->cipher, head);
}

static enum ls_rc cannot_encrypt(const struct ls_entry *e, struct ls_error *err)
{
    return ls_error_set(err, LS_E_NOMEM, "OpenSSL cannot encrypt log entry %" PRIu64, e->index);
}

/* Passes the pieces through the empty buffer into the file, from offset `at` on. */
static enum ls_rc write_encrypted(struct ls_log *log, struct ls_cipher_run *run,
                                  const struct ls_piece *pieces, size_t count, uint64_t at,
                                  struct ls_error *err)
{
    const struct ls_segment *s = ls_log_active(log);
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < count; i++) {
        for (size_t done = 0, n; done < pieces[i].len && rc == LS_OK; done += n, at += n) {
            n = pieces[i].len - done < log->buf_room ? pieces[i].len - done : log->buf_room;
            ls_cipher_update(run, (const uint8_t *)pieces[i].data + done, log->buf, n);
            rc = ls_file_write_at(s->fd, log->buf, n, at, s->path, err);
        }
    }
    return rc;
}

/* A large entry is encrypted in steps, and its head, which has the tag, is written last. */
static enum ls_rc append_large_encrypted(struct ls_log *log, const struct ls_entry *e,
                                         const struct ls_piece *pieces, size_t count,
                                         struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    struct ls_entry_head head = head_of(log, e);
    uint64_t stride = ls_log_stride(true, e->size);
    struct ls_error why;
    enum ls_rc rc = write_out(log, NULL, 0, err);

    if (rc != LS_OK) {
        return rc;
    }
    struct ls_cipher_run run = begin_encrypting(log, &head);
    rc = ensure_room(log, s, stride, &why);
    if (rc == LS_OK) {
        rc = write_encrypted(log, &run, pieces, count, s->used + sizeof(head), &why);
    }
    if (!ls_seal_end(&run, &head, s->key) && rc == LS_OK) {
        rc = cannot_encrypt(e, &why);
    }
    if (rc == LS_OK) {
        rc = ls_file_write_at(s->fd, &head, sizeof(head), s->used, s->path, &why);
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    log->pending++;
    log->tail = ls_entry_pos(e);
    publish(log, s, stride);
    return LS_OK;
}

/* Large payloads go from where they are to the page cache, behind what the buffer holds. */
static enum ls_rc append_direct(struct ls_log *log, const struct ls_entry *e,
                                const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    static const uint8_t zeros[LS_LOG_ALIGN];
    struct ls_piece all[PIECES_MAX + 2];

    if (ls_hash64_pieces(pieces, count) != e->payload_hash) {
        return wrong_payload(e, err);
    }
    if (ls_log_active(log)->cipher != NULL) {
        return append_large_encrypted(log, e, pieces, count, err);
    }
    struct ls_entry_header h = head_of(log, e).h;
    all[0] = (struct ls_piece){.data = &h, .len = sizeof(h)};
    memcpy(all + 1, pieces, count * sizeof(*pieces));
    all[count + 1] = (struct ls_piece){
        .data = zeros, .len = (size_t)(ls_log_entry_stride(e->size) - sizeof(h) - e->size)};
    log->pending++;
    log->tail = ls_entry_pos(e);
    return write_out(log, all, count + 2, err);
}

static enum ls_rc append_buffered(struct ls_log *log, const struct ls_entry *e,
                                  const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    const struct ls_segment *s = ls_log_active(log);
    uint64_t stride = ls_log_stride(s->cipher != NULL, e->size);
    uint8_t *start = log->buf + log->buf_used;
    uint8_t *payload = start + ls_log_head_bytes(s->cipher != NULL);
    uint8_t *at = payload;

    for (size_t i = 0; i < count; i++) {
        if (pieces[i].len > 0) {
            memcpy(at, pieces[i].data, pieces[i].len);
            at += pieces[i].len;
        }
    }
    if (ls_hash64(payload, e->size) != e->payload_hash) {
        return wrong_payload(e, err);
    }
    struct ls_entry_head head = head_of(log, e);
    if (s->cipher != NULL) {
        struct ls_cipher_run run = begin_encrypting(log, &head);
        ls_cipher_update(&run, payload, payload, e->size);
        if (!ls_seal_end(&run, &head, s->key)) {
            return cannot_encrypt(e, err);
        }
    }
    memcpy(start, &head, (size_t)(payload - start));
    memset(at, 0, (size_t)(start + stride - at));
    log->buf_used += stride;
    log->pending++;
    log->tail = ls_entry_pos(e);
    return LS_OK;
}

enum ls_rc ls_log_append(struct ls_log *log, const struct ls_entry *entry,
                         const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    enum ls_rc rc = ls_log_check_failed(log, err);
    uint64_t stride = ls_log_stride(s->cipher != NULL, entry->size);

    if (rc == LS_OK) {
        rc = check_entry(log, entry, pieces, count, err);
    }
    if (rc == LS_OK && log->buf_used + stride > log->buf_room) {
        rc = write_out(log, NULL, 0, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (s->count + log->pending == s->offsets_room) {
        bool ok;
        ls_mutex_lock(&log->lock);
        ok = ls_segment_reserve_offsets(s, s->count + log->pending + 1);
        ls_mutex_unlock(&log->lock);
        if (!ok) {
            return ls_error_set(err, LS_E_NOMEM, "no memory for the index of the write-set log");
        }
    }
    LS_ASSERT((s->used + log->buf_used) / LS_LOG_ALIGN <= UINT32_MAX);
    s->offsets[s->count + log->pending] = (uint32_t)((s->used + log->buf_used) / LS_LOG_ALIGN);
    return entry->size >= DIRECT_BYTES ? append_direct(log, entry, pieces, count, err)
                                       : append_buffered(log, entry, pieces, count, err);
}
