/* See large.h. */
#include "gcomm/log/large.h"

#include "gcomm/log/log_internal.h"
#include "gcomm/log/seal.h"
#include "gcomm/log/write.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

/* The file's lock is free between two slices, for the certification results of earlier entries. */
constexpr size_t SLICE_BYTES = LS_LOG_BUFFER_BYTES;
/* From this size on the disk starts on each slice at once, so the sync has little left to do. */
constexpr size_t EARLY_WRITEBACK_BYTES = 8 * SLICE_BYTES;
/* The thread stays at most this far ahead of the disk. Every other sync on that disk, of the
 * database or of another node, waits behind what is queued. */
constexpr size_t QUEUED_BYTES = 8 * SLICE_BYTES;

static uint64_t stride_of(const struct ls_large_write *w)
{
    return ls_log_stride(w->segment->cipher != NULL, w->entry.size);
}

/* Writer's thread. */
static enum ls_rc prepare(struct ls_log *log, const struct ls_entry *e, struct ls_large_write *w,
                          struct ls_error *err)
{
    struct ls_error why;
    enum ls_rc rc = ls_log_write_out(log, err);

    if (rc != LS_OK) {
        return rc;
    }
    *w = (struct ls_large_write){.entry = *e, .segment = ls_log_active(log), .buf = log->buf};
    w->head = ls_log_make_head(log, e);
    rc = ls_log_reserve_offset(log, &why);
    if (rc == LS_OK) {
        rc = ls_log_allocate(log, stride_of(w), &why);
    }
    return rc == LS_OK ? LS_OK : ls_log_fail(log, &why, err);
}

static void note_progress(struct ls_large_thread *t)
{
    ls_mutex_lock(&t->mutex);
    t->progress_us = ls_clock_us();
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
}

static enum ls_rc write_slice(struct ls_large_write *w, struct ls_cipher_run *run,
                              struct ls_piece slice, uint64_t at)
{
    static const uint8_t padding[LS_LOG_ALIGN];
    const struct ls_segment *s = w->segment;
    uint64_t payload_end = s->used + ls_log_head_bytes(s->cipher != NULL) + w->entry.size;
    struct ls_piece pieces[3] = {slice};
    size_t count = 1;

    if (s->cipher != NULL) {
        ls_cipher_update(run, slice.data, w->buf, slice.len);
        pieces[0].data = w->buf;
    }
    if (at + slice.len == payload_end) {
        pieces[count++] = (struct ls_piece){padding, s->used + stride_of(w) - payload_end};
        pieces[count++] = ls_log_zeros_behind(s, stride_of(w));
    }
    enum ls_rc rc = ls_file_write_pieces_at(s->fd, pieces, count, at, s->path, &w->error);
    if (rc == LS_OK && w->entry.size >= EARLY_WRITEBACK_BYTES) {
        ls_file_begin_writeback(s->fd, at, slice.len);
    }
    return rc;
}

/* Any thread; t is NULL on the writer's. Sets w->rc. */
static void write_entry(struct ls_large_write *w, const struct ls_piece *pieces, size_t count,
                        struct ls_large_thread *t)
{
    const struct ls_segment *s = w->segment;
    size_t head_bytes = ls_log_head_bytes(s->cipher != NULL);
    uint64_t at = s->used + head_bytes;
    struct ls_cipher_run run = {};
    int pace_fd = -1; /* without it, the write is not paced */

    if (s->cipher != NULL) {
        run = ls_seal_begin(s->cipher, &w->head);
    }
    if (t != NULL && w->entry.size > QUEUED_BYTES) {
        (void)ls_file_open(s->path, LS_FILE_READ, &pace_fd, NULL);
    }
    for (size_t i = 0; i < count; i++) {
        for (size_t done = 0, n; done < pieces[i].len && w->rc == LS_OK; done += n, at += n) {
            n = pieces[i].len - done < SLICE_BYTES ? pieces[i].len - done : SLICE_BYTES;
            w->rc = write_slice(w, &run,
                                (struct ls_piece){(const uint8_t *)pieces[i].data + done, n}, at);
            if (pace_fd >= 0 && at >= s->used + QUEUED_BYTES) {
                ls_file_await_writeback(pace_fd, at - QUEUED_BYTES, n);
            }
            if (t != NULL) {
                note_progress(t);
            }
        }
    }
    ls_file_close(pace_fd);
    if (s->cipher != NULL && !ls_seal_end(&run, &w->head, s->key) && w->rc == LS_OK) {
        w->rc = ls_log_cannot_encrypt(&w->entry, &w->error);
    }
    if (w->rc == LS_OK) {
        w->rc = ls_file_write_at(s->fd, &w->head, head_bytes, s->used, s->path, &w->error);
    }
}

/* Writer's thread. */
static enum ls_rc publish(struct ls_log *log, const struct ls_large_write *w, struct ls_error *err)
{
    if (w->rc != LS_OK) {
        return ls_log_fail(log, &w->error, err);
    }
    log->pending++;
    log->tail = ls_entry_pos(&w->entry);
    ls_log_publish(log, stride_of(w));
    return LS_OK;
}

enum ls_rc ls_large_append(struct ls_log *log, const struct ls_entry *e,
                           const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    struct ls_large_write w;
    enum ls_rc rc = prepare(log, e, &w, err);

    if (rc != LS_OK) {
        return rc;
    }
    write_entry(&w, pieces, count, NULL);
    return publish(log, &w, err);
}

/* ---- the thread ---- */

static void write_lent(struct ls_large_write *w, struct ls_large_thread *t)
{
    struct ls_piece payload = {w->entry.payload, w->entry.size};

    write_entry(w, &payload, 1, t);
}

static void *write_thread(void *arg)
{
    struct ls_large_thread *t = arg;

    ls_mutex_lock(&t->mutex);
    while (!t->stop) {
        if (!t->writing) {
            ls_cond_wait(&t->changed, &t->mutex);
            continue;
        }
        ls_mutex_unlock(&t->mutex);
        write_lent(&t->write, t);
        ls_mutex_lock(&t->mutex);
        t->writing = false;
        ls_cond_broadcast(&t->changed);
        if (t->written != NULL) { /* under the mutex, so that it never follows a drain */
            t->written(t->written_ctx);
        }
    }
    ls_mutex_unlock(&t->mutex);
    return NULL;
}

void ls_large_init(struct ls_large_thread *t, const struct ls_log_options *opt)
{
    t->written = opt->written;
    t->written_ctx = opt->context_ctx;
    ls_mutex_init(&t->mutex);
    ls_cond_init(&t->changed);
}

enum ls_rc ls_large_start(struct ls_log *log, struct ls_large_thread *t, const struct ls_entry *e,
                          struct ls_error *err)
{
    enum ls_rc rc = prepare(log, e, &t->write, err);

    if (rc != LS_OK) {
        return rc;
    }
    t->started = t->started || ls_thread_start(&t->thread, "ls-log-write", write_thread, t);
    if (!t->started) {
        write_lent(&t->write, NULL); /* the next flush publishes it */
        return LS_OK;
    }
    ls_mutex_lock(&t->mutex);
    t->writing = true;
    t->progress_us = ls_clock_us();
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
    return LS_OK;
}

bool ls_large_is_written(struct ls_large_thread *t)
{
    ls_mutex_lock(&t->mutex);
    while (t->writing && ls_clock_us() - t->progress_us > LS_LARGE_STALL_US) {
        ls_cond_wait(&t->changed, &t->mutex);
    }
    bool written = !t->writing;
    ls_mutex_unlock(&t->mutex);
    return written;
}

void ls_large_wait(struct ls_large_thread *t)
{
    ls_mutex_lock(&t->mutex);
    while (t->writing) {
        ls_cond_wait(&t->changed, &t->mutex);
    }
    ls_mutex_unlock(&t->mutex);
}

enum ls_rc ls_large_finish(struct ls_log *log, struct ls_large_thread *t, struct ls_error *err)
{
    ls_large_wait(t);
    return publish(log, &t->write, err);
}

void ls_large_stop(struct ls_large_thread *t)
{
    if (t->started) {
        ls_mutex_lock(&t->mutex);
        t->stop = true;
        ls_mutex_unlock(&t->mutex);
        ls_cond_broadcast(&t->changed);
        ls_thread_join(t->thread);
    }
    ls_cond_destroy(&t->changed);
    ls_mutex_destroy(&t->mutex);
}
