/* See write.h. */
#include "gcomm/log/write.h"

#include "gcomm/log/seal.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <string.h>

constexpr uint64_t GROW_BYTES = 1024 * 1024; /* a segment grows in steps of at most this */
constexpr uint64_t AHEAD_BYTES = 128 * 1024; /* see ls_log_zeros_behind() */

enum ls_rc ls_log_allocate(struct ls_log *log, uint64_t bytes, struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    uint64_t need = s->used + bytes + ls_log_head_bytes(s->cipher != NULL); /* and an end mark */
    uint64_t step = log->segment_bytes / 4 < GROW_BYTES ? log->segment_bytes / 4 : GROW_BYTES;
    uint64_t to = (need + step - 1) / step * step;
    enum ls_rc rc;

    if (need <= s->allocated) {
        return LS_OK;
    }
    rc = ls_file_allocate(s->fd, s->allocated, to, s->path, err);
    if (rc == LS_E_NOSPC && log->have_spare) {
        ls_log_spare_drop(log); /* a next segment is useless if this one cannot be completed */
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

/* Bytes from the end of a write to the end of its unit, if it is the first write in that unit. */
static uint64_t rest_of(uint64_t unit, uint64_t begin, uint64_t end)
{
    return end / unit != (begin - 1) / unit ? (unit - end % unit) % unit : 0;
}

/* Zeros to append to a write. They always reach the end of the page: in a recycled file, the kernel
 * would otherwise read a partly written page from the disk first, unless it is cached. After a
 * small write they reach further: the first sync of a block that was only reserved also writes file
 * system metadata, and this pays that cost once for many syncs. */
struct ls_piece ls_log_zeros_behind(const struct ls_segment *s, uint64_t bytes)
{
    static const uint8_t zeros[AHEAD_BYTES];
    uint64_t end = s->used + bytes;
    uint64_t rest = bytes < AHEAD_BYTES / 4 ? rest_of(AHEAD_BYTES, s->used, end) : 0;

    rest = rest > 0 ? rest : rest_of(LS_LOG_PAGE, s->used, end);
    rest = rest < s->allocated - end ? rest : s->allocated - end;
    return (struct ls_piece){.data = zeros, .len = rest};
}

void ls_log_publish(struct ls_log *log, uint64_t bytes)
{
    struct ls_segment *s = ls_log_active(log);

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
    struct ls_piece pieces[LS_LOG_PIECES_MAX + 4];
    struct ls_error why;
    uint64_t bytes = log->buf_used;
    enum ls_rc rc;

    pieces[0] = (struct ls_piece){.data = log->buf, .len = log->buf_used};
    LS_ASSERT(more_count <= LS_LOG_PIECES_MAX + 2);
    for (size_t i = 0; i < more_count; i++) {
        pieces[i + 1] = more[i];
        bytes += more[i].len;
    }
    if (bytes == 0) {
        return LS_OK;
    }
    rc = ls_log_allocate(log, bytes, &why);
    if (rc == LS_OK) {
        pieces[more_count + 1] = ls_log_zeros_behind(s, bytes);
        rc = ls_file_write_pieces_at(s->fd, pieces, more_count + 2, s->used, s->path, &why);
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    ls_log_publish(log, bytes);
    return LS_OK;
}

enum ls_rc ls_log_write_out(struct ls_log *log, struct ls_error *err)
{
    return write_out(log, NULL, 0, err);
}

/* The first entry of a batch draws a nonce, and the rest count up from it (seal.c). */
struct ls_entry_head ls_log_make_head(struct ls_log *log, const struct ls_entry *e)
{
    const struct ls_segment *s = ls_log_active(log);
    struct ls_entry_head head;

    ls_entry_header_encode(e, log->generation, atomic_load(&log->durable), s->key, &head.h);
    if (s->cipher != NULL) {
        if (log->pending == 0) {
            ls_cipher_random(log->nonce, sizeof(log->nonce));
        }
        for (size_t i = 0; i < sizeof(log->nonce) && ++log->nonce[i] == 0; i++) {
        }
        memcpy(head.nonce, log->nonce, sizeof(head.nonce));
    }
    return head;
}

enum ls_rc ls_log_cannot_encrypt(const struct ls_entry *e, struct ls_error *err)
{
    return ls_error_set(err, LS_E_NOMEM, "OpenSSL cannot encrypt log entry %" PRIu64, e->index);
}

enum ls_rc ls_log_reserve_offset(struct ls_log *log, struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);

    if (s->count + log->pending == s->offsets_capacity) {
        ls_mutex_lock(&log->lock);
        bool ok = ls_segment_reserve_offsets(s, s->count + log->pending + 1);
        ls_mutex_unlock(&log->lock);
        if (!ok) {
            return ls_error_set(err, LS_E_NOMEM, "no memory for the index of the write-set log");
        }
    }
    LS_ASSERT((s->used + log->buf_used) / LS_LOG_ALIGN <= UINT32_MAX);
    s->offsets[s->count + log->pending] = (uint32_t)((s->used + log->buf_used) / LS_LOG_ALIGN);
    return LS_OK;
}

/* Large payloads go from where they are to the page cache, behind what the buffer holds. */
static enum ls_rc append_direct(struct ls_log *log, const struct ls_entry *e,
                                const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    static const uint8_t zeros[LS_LOG_ALIGN];
    struct ls_piece all[LS_LOG_PIECES_MAX + 2];
    struct ls_entry_header h = ls_log_make_head(log, e).h;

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
    struct ls_entry_head head = ls_log_make_head(log, e);
    if (s->cipher != NULL) {
        struct ls_cipher_run run = ls_seal_begin(s->cipher, &head);
        ls_cipher_update(&run, payload, payload, e->size);
        if (!ls_seal_end(&run, &head, s->key)) {
            return ls_log_cannot_encrypt(e, err);
        }
    }
    memcpy(start, &head, (size_t)(payload - start));
    memset(at, 0, (size_t)(start + stride - at));
    log->buf_used += stride;
    log->pending++;
    log->tail = ls_entry_pos(e);
    return LS_OK;
}

enum ls_rc ls_log_write_entry(struct ls_log *log, const struct ls_entry *e,
                              const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    bool encrypted = ls_log_active(log)->cipher != NULL;
    enum ls_rc rc = LS_OK;

    if (log->buf_used + ls_log_stride(encrypted, e->size) > LS_LOG_BUFFER_BYTES) {
        rc = write_out(log, NULL, 0, err);
    }
    if (rc == LS_OK) {
        rc = ls_log_reserve_offset(log, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    return e->size >= LS_LOG_DIRECT_BYTES ? append_direct(log, e, pieces, count, err)
                                          : append_buffered(log, e, pieces, count, err);
}
