/* Notices what another program does to the files of an open log.
 *
 * A recent segment that has lost its name is still open, so it is written again from there. One
 * that was shortened has lost entries for good. The archive is closed and only a cache: the log
 * then starts after the segment that is missing or short. */
#include "gcomm/log/log_internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define ARCHIVED_MOST 256 /* segments a call */
#define ADVICE "Exclude lockstep-* from whatever rotates or deletes files there"

/* After a truncation the writer may have extended the file again, around a hole. */
static bool is_shortened(const struct ls_log *log, const struct ls_segment *s)
{
    static const uint8_t hole[8];
    uint8_t start[sizeof(hole)];
    uint64_t size;
    size_t got;

    if (ls_file_size(s->fd, &size, s->path, NULL) == LS_OK && size < s->allocated) {
        return true;
    }
    /* On XFS a read would wait for a large write in the background. */
    return s == ls_log_active(log) && log->backlog.count == 0 &&
           ls_file_read_at(s->fd, start, sizeof(start), 0, &got, s->path, NULL) == LS_OK &&
           got == sizeof(start) && memcmp(start, hole, sizeof(hole)) == 0;
}

static enum ls_rc write_again(struct ls_log *log, size_t i, struct ls_error *err)
{
    struct ls_segment *s = log->segments[i], *copy;
    enum ls_rc rc = ls_log_segment_copy(log, s, s->used, s->count, &copy, err);

    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "%s was removed, and cannot be written again", s->path);
    }
    ls_mutex_lock(&log->lock);
    log->segments[i] = copy;
    ls_mutex_unlock(&log->lock);
    ls_segment_unref(s);
    log->end_marked = false;
    ls_warn("write-set log: %s was removed or replaced, and has been written again. Nothing is "
            "lost. " ADVICE,
            copy->path);
    return ls_file_sync_open_dir(log->dir_fd, log->dir, err);
}

static void watch_archive(struct ls_log *log)
{
    const struct ls_archive *a = &log->archive;

    for (size_t n = 0; n < ARCHIVED_MOST && n < a->count - a->lost; n++) {
        size_t i = a->lost + log->watched++ % (a->count - a->lost);
        char *path = ls_log_segment_path(log, a->segments[i].number);
        struct ls_error why;
        uint64_t size = UINT64_MAX;
        int fd = -1;
        enum ls_rc rc = path != NULL ? ls_file_open(path, LS_FILE_READ, &fd, NULL) : LS_E_NOMEM;

        if (rc == LS_OK) {
            (void)ls_file_size(fd, &size, path, NULL);
            ls_file_close(fd);
        }
        if (rc == LS_E_NOTFOUND || size < a->segments[i].bytes) {
            (void)ls_error_set(&why, LS_E_CORRUPT, "%s was removed or shortened", path);
            ls_archive_failed(log, i, LS_E_CORRUPT, why.text);
        }
        free(path);
    }
}

enum ls_rc ls_log_watch(struct ls_log *log, struct ls_error *err)
{
    for (size_t i = 0; i < log->segment_count; i++) {
        if (is_shortened(log, log->segments[i])) {
            return ls_error_set(err, LS_E_CORRUPT, "%s was shortened", log->segments[i]->path);
        }
    }
    if (log->backlog.count > 0 || log->pending > 0 || atomic_load(&log->failed)) {
        return LS_E_BUSY;
    }
    /* One copy at a time, the newest first: the cluster waits for the writer. */
    for (size_t i = log->segment_count; i-- > 0;) {
        if (ls_file_has_lost_name(log->segments[i]->fd, log->segments[i]->path)) {
            enum ls_rc rc = write_again(log, i, err);
            return rc == LS_OK ? LS_E_BUSY : rc;
        }
    }
    watch_archive(log);
    return LS_OK;
}
