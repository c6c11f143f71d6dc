/* Creates and removes the log's files: new segments, the spare one, private copies.
 *
 * A segment gets its final name only when its header is written, so that a process killed in
 * between leaves no incomplete segment. The spare is a purged segment kept for the next one: its
 * blocks are there (no full disk) and have been written before (an fdatasync need not journal their
 * first use). What it still holds has the key of an earlier number and is never taken for new. */
#include "gcomm/log/identity.h"
#include "gcomm/log/keyring.h"
#include "gcomm/log/log_internal.h"
#include "gcomm/log/seal.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr uint32_t SEGMENT_MIN_BYTES = 1024 * 1024;
constexpr uint32_t SEGMENT_MAX_BYTES = 32 * 1024 * 1024;
constexpr uint32_t COPY_CHUNK_BYTES = 1024 * 1024;
#define SEGMENTS_MANY 1024
#define ARCHIVED_MANY 256

uint64_t ls_log_default_segment_bytes(uint64_t max_bytes)
{
    uint64_t n = max_bytes / 8;

    n = n < SEGMENT_MIN_BYTES ? SEGMENT_MIN_BYTES : n;
    n = n > SEGMENT_MAX_BYTES ? SEGMENT_MAX_BYTES : n;
    return n & ~(uint64_t)4095;
}

enum ls_rc ls_log_table_push(struct ls_log *log, struct ls_segment *s, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&log->lock);
    if (log->segment_count == log->segment_capacity) {
        size_t capacity = log->segment_capacity == 0 ? 16 : log->segment_capacity * 2;
        struct ls_segment **bigger = realloc(log->segments, capacity * sizeof(*bigger));
        if (bigger == NULL) {
            rc = ls_error_set(err, LS_E_NOMEM, "no memory for the table of log segments");
        } else {
            log->segments = bigger;
            log->segment_capacity = capacity;
        }
    }
    if (rc == LS_OK) {
        log->segments[log->segment_count++] = s;
        log->dir_writes++;
    }
    if (log->segment_count > LS_OFFSETS_WHOLE_SEGMENTS) {
        ls_offsets_thin(log->segments[log->segment_count - 1 - LS_OFFSETS_WHOLE_SEGMENTS]);
    }
    ls_mutex_unlock(&log->lock);
    return rc;
}

uint64_t ls_log_new_key(void)
{
    uint64_t key = ls_os_random();

    return key != 0 ? key : 1; /* 0 stands for none */
}

/* A new file of `bytes` bytes that are reserved on the disk. */
static enum ls_rc make_file(const char *path, uint64_t bytes, int *fd, struct ls_error *err)
{
    enum ls_rc rc = ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE | LS_FILE_EMPTY, fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_file_allocate(*fd, 0, bytes, path, err);
    if (rc != LS_OK) {
        ls_file_close(*fd);
        (void)ls_file_unlink(path, NULL);
        *fd = -1;
    }
    return rc;
}

void ls_log_spare_drop(struct ls_log *log)
{
    char *path = ls_log_path(log, LS_LOG_SPARE);

    log->have_spare = false;
    log->spare_bytes = 0;
    if (path != NULL) {
        (void)ls_file_unlink(path, NULL);
        free(path);
    }
}

enum ls_rc ls_log_spare_prepare(struct ls_log *log, struct ls_error *err)
{
    char *path;
    enum ls_rc rc;
    int fd;

    if (log->have_spare) {
        return LS_OK;
    }
    path = ls_log_path(log, LS_LOG_SPARE);
    if (path == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    rc = make_file(path, log->segment_bytes, &fd, err);
    if (rc == LS_OK) {
        ls_file_close(fd);
        log->have_spare = true;
        log->spare_bytes = log->segment_bytes;
    }
    free(path);
    return rc;
}

enum ls_rc ls_log_reserve_next(struct ls_log *log, bool now, struct ls_error *err)
{
    const struct ls_segment *s = ls_log_active(log);

    if (log->have_spare || (!now && s->used < log->segment_bytes / 4)) {
        return LS_OK;
    }
    return ls_log_spare_prepare(log, err);
}

/* A new segment leaves the rest of the active one unused, so the two do not add up. The spare is
 * either the next segment, or is removed so that the active one can grow, in steps of a quarter. */
uint64_t ls_log_allocated_room(const struct ls_log *log)
{
    const struct ls_segment *s = log->segments[log->segment_count - 1];
    const uint64_t taken = s->used + log->buf_used + LS_LOG_PAGE; /* and an end mark */
    const uint64_t active =
        log->backlog.count == 0 && s->allocated > taken ? s->allocated - taken : 0;
    const uint64_t spare = log->spare_bytes - log->spare_bytes / 4;
    const uint64_t owed = log->buf_used + log->backlog.unallocated + LS_LOG_PAGE;

    return spare > owed + active ? spare - owed : active;
}

/* Creates a file under the temporary name. If the disk is full, the spare is removed for it. */
static enum ls_rc make_temp(struct ls_log *log, const char *path, uint64_t bytes, int *fd,
                            struct ls_error *err)
{
    enum ls_rc rc = make_file(path, bytes, fd, err);

    if (rc == LS_E_NOSPC && log->have_spare) {
        ls_log_spare_drop(log);
        rc = make_file(path, bytes, fd, err);
    }
    return rc;
}

/* Gives a spare that another program has shortened its size again. A failure closes it. */
static enum ls_rc refill(int *fd, uint64_t bytes, const char *path, struct ls_error *err)
{
    uint64_t size = 0;
    enum ls_rc rc = ls_file_size(*fd, &size, path, err);

    if (rc == LS_OK && size < bytes) {
        rc = ls_file_allocate(*fd, size, bytes, path, err);
    }
    if (rc != LS_OK) {
        ls_file_close(*fd);
        *fd = -1;
    }
    return rc;
}

/* Opens the spare, or makes a file; *from is on the heap. */
static enum ls_rc obtain_file(struct ls_log *log, uint64_t bytes, char **from, int *fd,
                              struct ls_error *err)
{
    enum ls_rc rc;
    bool spare;

    if (log->have_spare && log->spare_bytes != bytes) {
        ls_log_spare_drop(log);
    }
    spare = log->have_spare;
    *from = ls_log_path(log, spare ? LS_LOG_SPARE : LS_LOG_TEMP);
    if (*from == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    if (spare) {
        rc = ls_file_open(*from, LS_FILE_WRITE, fd, err);
        if (rc != LS_E_NOFILES) {
            log->have_spare = false;
            log->spare_bytes = 0;
        }
        rc = rc == LS_OK ? refill(fd, bytes, *from, err) : rc;
    } else {
        rc = make_temp(log, *from, bytes, fd, err);
    }
    if (rc != LS_OK) {
        free(*from);
        *from = NULL;
    }
    /* An operator may have removed the spare to free space, which is harmless. */
    return spare && rc == LS_E_NOTFOUND ? obtain_file(log, bytes, from, fd, err) : rc;
}

/* Header into the file, final name, segment around it. Takes over fd and from. */
static enum ls_rc finish_file(struct ls_log *log, int fd, char *from, uint64_t bytes,
                              const struct ls_segment_header *h, const void *context,
                              struct ls_segment **out, struct ls_error *err)
{
    char *path = ls_log_segment_path(log, h->number);
    size_t size = (h->data_start + LS_LOG_PAGE - 1) / LS_LOG_PAGE * LS_LOG_PAGE;
    uint8_t *buf = calloc(1, size);
    enum ls_rc rc = LS_OK;

    if (buf == NULL || path == NULL) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory to make a log segment");
    } else {
        ls_segment_header_encode(h, context, buf);
        rc = ls_file_write_at(fd, buf, size < bytes ? size : h->data_start, 0, from, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_rename(from, path, err);
    }
    if (rc == LS_OK) {
        rc = ls_segment_open(fd, path, h, bytes, out, err);
        if (rc != LS_OK) {
            (void)ls_names_remove(path, NULL); /* the segment before it may go on */
        }
    } else {
        ls_file_close(fd);
        (void)ls_file_unlink(from, NULL);
    }
    free(from);
    free(buf);
    free(path);
    return rc;
}

/* Each segment has a descriptor and a mapping: a log that holds much more than it was made for goes
 * on in larger ones. So does one with a long archive, since a start reads each header. */
static void choose_segment_bytes(struct ls_log *log)
{
    uint64_t held = ls_log_table_bytes(log);

    if (log->segment_bytes_given) {
        return;
    }
    uint64_t bytes = log->archive.count >= ARCHIVED_MANY
                         ? SEGMENT_MAX_BYTES
                         : ls_log_default_segment_bytes(log->max_bytes);
    while (held / bytes >= SEGMENTS_MANY) {
        bytes *= 2;
    }
    ls_mutex_lock(&log->lock); /* the statistics show it */
    log->segment_bytes = bytes;
    ls_mutex_unlock(&log->lock);
}

enum ls_rc ls_log_segment_create(struct ls_log *log, struct ls_segment_header *h,
                                 const void *context, struct ls_segment **out, struct ls_error *err)
{
    uint64_t bytes;
    char *from;
    enum ls_rc rc;
    int fd;

    *out = NULL;
    choose_segment_bytes(log);
    bytes = log->segment_bytes;
    h->generation = log->generation;
    h->log_key = log->key;
    h->begun_s = (uint32_t)(ls_clock_wall_ms() / 1000);
    rc = ls_keyring_prepare(log, h, err);
    if (h->key_id != 0 && log->segment_count > 0 && ls_log_active(log)->key_id == 0) {
        ls_log_spare_drop(log); /* it may hold rows in clear */
    }
    h->data_start = ls_log_data_start(h->format, h->context_size);
    h->durable = atomic_load(&log->durable);
    if (log->segment_count > 0 && h->durable > h->base.index) {
        h->durable = h->base.index; /* after a reset, the old mark refers to other entries */
    }
    if (bytes < 2 * (uint64_t)h->data_start) {
        bytes = 2 * (uint64_t)h->data_start;
    }
    if (rc == LS_OK) {
        rc = obtain_file(log, bytes, &from, &fd, err);
    }
    if (rc == LS_OK) {
        rc = finish_file(log, fd, from, bytes, h, context, out, err);
    }
    ls_cipher_wipe(h->data_key, sizeof(h->data_key));
    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot start a new segment of the write-set log");
    }
    return LS_OK;
}

static enum ls_rc copy_bytes(int fd, const char *to, const struct ls_segment *s, uint64_t used,
                             struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (uint64_t at = 0; at < used && rc == LS_OK; at += COPY_CHUNK_BYTES) {
        uint64_t n = used - at < COPY_CHUNK_BYTES ? used - at : COPY_CHUNK_BYTES;
        rc = ls_file_write_at(fd, s->map + at, (size_t)n, at, to, err);
    }
    /* What the old file held durably must not be less durable in the new one. */
    return rc == LS_OK ? ls_file_sync_data(fd, to, err) : rc;
}

enum ls_rc ls_log_segment_copy(struct ls_log *log, struct ls_segment *s, uint64_t used,
                               size_t count, struct ls_segment **out, struct ls_error *err)
{
    struct ls_segment_header h = {.format = s->format,
                                  .log_key = s->log_key,
                                  .begun_s = s->begun_s,
                                  .key_id = s->key_id,
                                  .number = s->number,
                                  .base = s->base,
                                  .data_start = s->data_start,
                                  .context_size = s->context_size};
    char *temp = ls_log_path(log, LS_LOG_TEMP);
    enum ls_rc rc;
    int fd = -1;

    *out = NULL;
    if (temp == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    memcpy(h.data_key, s->data_key, sizeof(h.data_key));
    rc = make_temp(log, temp, s->allocated, &fd, err);
    if (rc == LS_OK) {
        rc = copy_bytes(fd, temp, s, used, err);
        if (rc == LS_OK) {
            rc = ls_file_rename(temp, s->path, err);
        }
        if (rc == LS_OK) {
            rc = ls_segment_open(fd, s->path, &h, s->allocated, out, err);
        } else {
            ls_file_close(fd);
            (void)ls_file_unlink(temp, NULL);
        }
    }
    free(temp);
    ls_cipher_wipe(h.data_key, sizeof(h.data_key));
    size_t offsets = (count + s->spacing - 1) / s->spacing;
    if (rc == LS_OK && !ls_segment_reserve_offsets(*out, offsets)) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory to copy %s", s->path);
        ls_segment_unref(*out);
        *out = NULL;
    }
    if (rc == LS_OK) {
        if (count > 0) {
            memcpy((*out)->offsets, s->offsets, offsets * sizeof(*s->offsets));
        }
        (*out)->spacing = s->spacing;
        (*out)->count = count;
        (*out)->used = used;
    }
    return rc;
}

enum ls_rc ls_log_mark_end(struct ls_log *log, uint64_t durable, struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    struct ls_entry_head mark;
    enum ls_rc rc;

    ls_end_mark_encode(&log->last, log->generation, durable, s->key, &mark.h);
    if (s->cipher != NULL) {
        ls_cipher_random(mark.nonce, sizeof(mark.nonce));
        struct ls_cipher_run run = ls_seal_begin(s->cipher, &mark);
        if (!ls_seal_end(&run, &mark, s->key)) {
            return ls_error_set(err, LS_E_NOMEM, "OpenSSL cannot encrypt with AES-256-GCM");
        }
    }
    rc =
        ls_file_write_at(s->fd, &mark, ls_log_head_bytes(s->cipher != NULL), s->used, s->path, err);
    ls_mutex_lock(&log->lock);
    s->writes++;
    ls_mutex_unlock(&log->lock);
    log->end_marked = true;
    return rc;
}

void ls_log_set_max_bytes(struct ls_log *log, uint64_t max_bytes)
{
    ls_mutex_lock(&log->lock);
    log->max_bytes = max_bytes;
    if (!log->segment_bytes_given) {
        log->segment_bytes = ls_log_default_segment_bytes(max_bytes);
    }
    ls_mutex_unlock(&log->lock);
}

void ls_log_move_all(const char *from, const char *to)
{
    struct ls_file_list list;

    if (ls_identity_is_in(to) || !ls_identity_is_in(from) ||
        ls_file_list_dir(from, LS_LOG_PREFIX, "", &list, NULL) != LS_OK) {
        return;
    }
    for (size_t i = 0; i < list.count; i++) {
        char *old, *new;

        if (!ls_names_is_ours(list.names[i])) {
            continue;
        }
        if (asprintf(&old, "%s/%s", from, list.names[i]) < 0) {
            break;
        }
        if (asprintf(&new, "%s/%s", to, list.names[i]) >= 0) {
            struct ls_error err = {};
            if (ls_file_rename(old, new, &err) != LS_OK) {
                ls_warn("A file of the write-set log stays behind: %s. This node may need an SST",
                        err.text);
            }
            free(new);
        }
        free(old);
    }
    ls_file_list_free(&list);
}

enum ls_rc ls_log_remove_all(const char *dir, struct ls_error *err)
{
    struct ls_file_list list;
    enum ls_rc rc = ls_names_migrate(dir, err);

    if (rc == LS_OK) {
        rc = ls_file_list_dir(dir, LS_LOG_PREFIX, LS_LOG_SUFFIX, &list, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    for (size_t i = 0; i < list.count && rc == LS_OK; i++) {
        const char *name = list.names[i];
        char *path;

        if (!ls_names_is_segment(name, LS_LOG_SUFFIX, NULL) && strcmp(name, LS_LOG_SPARE) != 0 &&
            strcmp(name, LS_LOG_TEMP) != 0) {
            continue;
        }
        if (asprintf(&path, "%s/%s", dir, name) < 0) {
            rc = ls_error_set(err, LS_E_NOMEM, "no memory for a path");
        } else {
            rc = ls_names_remove(path, err);
            free(path);
        }
    }
    ls_file_list_free(&list);
    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}
