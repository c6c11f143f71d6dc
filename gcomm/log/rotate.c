/* See rotate.h. A rotation wraps each segment's data key again, in place. The change lies within
 * the file's first sector, so a power cut leaves the header with the old key or with the new one.
 * A key counts as in use until that write is synced. */
#include "gcomm/log/rotate.h"

#include "gcomm/log/found.h"
#include "gcomm/log/keyring.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdlib.h>

#define REST_FACTOR 9 /* commits wait for the writer: it gives a rotation a tenth of its time */

/* Rewrites the header of an open segment file. *key_id follows once that is durable. */
static enum ls_rc rewrap(struct ls_log *log, int fd, const char *path, uint32_t *key_id,
                         struct ls_error *err)
{
    const uint32_t fixed = ls_log_context_start(LS_LOG_FORMAT_ENCRYPTED);
    struct ls_segment_header h;
    uint8_t *old = NULL, *new = NULL;
    enum ls_rc rc = ls_found_read_header(fd, path, &h, &old, err);

    if (rc == LS_OK && h.key_id == 0) {
        rc = ls_error_set(err, LS_E_CORRUPT, "%s was replaced by a file in clear", path);
    }
    if (rc == LS_OK) {
        rc = ls_keyring_unwrap(log, &h, path, err);
    }
    if (rc == LS_OK) {
        rc = ls_keyring_rewrap(log, &h, err);
    }
    if (rc == LS_OK && (new = malloc(h.data_start)) == NULL) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory for the header of %s", path);
    }
    if (rc == LS_OK) {
        ls_segment_header_encode(&h, old + fixed, new);
        rc = ls_file_write_at(fd, new, fixed, 0, path, err);
    }
    if (rc == LS_OK) {
        rc = ls_file_sync_data(fd, path, err);
    }
    if (rc == LS_OK) {
        ls_mutex_lock(&log->lock);
        *key_id = h.key_id;
        ls_mutex_unlock(&log->lock);
    }
    ls_cipher_wipe(&h, sizeof(h));
    free(old);
    free(new);
    return rc;
}

static void rewrap_archived(struct ls_log *log, size_t i)
{
    struct ls_archived *a = &log->archive.segments[i];
    char *path = ls_log_segment_path(log, a->number);
    struct ls_error why = {};
    int fd = -1;
    enum ls_rc rc = path != NULL ? ls_file_open(path, LS_FILE_WRITE, &fd, &why) : LS_E_NOMEM;

    if (rc == LS_OK) {
        rc = rewrap(log, fd, path, &a->key_id, &why);
    }
    if (rc != LS_OK) {
        ls_archive_failed(log, i, rc, why.text);
    }
    ls_file_close(fd);
    free(path);
}

static bool is_outdated(uint32_t key_id, uint32_t newest)
{
    return key_id != 0 && key_id != newest;
}

/* *more: there was a segment to move, or there will be one when the active segment has ended. */
static enum ls_rc rewrap_next(struct ls_log *log, bool *more, struct ls_error *err)
{
    struct ls_error why;

    ls_mutex_lock(&log->lock);
    uint32_t newest = log->keys.newest;
    ls_mutex_unlock(&log->lock);
    *more = true;
    for (size_t i = log->archive.lost; i < log->archive.count; i++) {
        if (is_outdated(log->archive.segments[i].key_id, newest)) {
            rewrap_archived(log, i);
            return LS_OK;
        }
    }
    for (size_t i = 0; i + 1 < log->segment_count; i++) {
        struct ls_segment *s = log->segments[i];

        if (is_outdated(s->key_id, newest)) {
            enum ls_rc rc = rewrap(log, s->fd, s->path, &s->key_id, &why);
            return rc == LS_OK || rc == LS_E_NOMEM ? LS_OK : ls_log_fail(log, &why, err);
        }
    }
    *more = is_outdated(ls_log_active(log)->key_id, newest);
    return LS_OK;
}

enum ls_rc ls_rotate_step(struct ls_log *log, struct ls_error *err)
{
    bool more;

    if (!atomic_load(&log->rotating)) {
        return LS_OK;
    }
    int64_t begin_us = ls_clock_us();
    if (begin_us < log->rotate_us) {
        return LS_OK;
    }
    atomic_store(&log->rotating, false); /* first: another thread may set it again meanwhile */
    enum ls_rc rc = rewrap_next(log, &more, err);
    if (more) {
        atomic_store(&log->rotating, true);
    }
    int64_t end_us = ls_clock_us();
    log->rotate_us = end_us + REST_FACTOR * (end_us - begin_us);
    return rc;
}
