/* Moves old segments to the archive, and removes from there what is beyond the limits. Without
 * limits above max_bytes a segment passes through the archive at once. */
#include "gcomm/log/log_internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define PURGE_MOST 4 /* segments a call */

void ls_log_set_limits(struct ls_log *log, const struct ls_log_limits *limits)
{
    log->limits = *limits;
}

/* What the log keeps although it is not needed. */
static uint64_t floor_bytes(const struct ls_log *log)
{
    return log->limits.tight && log->limits.bytes < log->max_bytes ? log->limits.bytes
                                                                   : log->max_bytes;
}

/* A segment ended when the next one was begun. */
static bool is_expired(const struct ls_log *log, uint32_t next_begun_s)
{
    return next_begun_s <= log->limits.expired_s;
}

static bool should_remove(const struct ls_log *log, uint64_t keep_from)
{
    if (log->archive.count == 0 || log->archive.lost > 0) {
        return log->archive.lost > 0;
    }
    if (ls_archive_base(log, 1).index >= keep_from) {
        return false;
    }
    uint64_t held = ls_log_table_bytes(log) + log->archive.bytes;
    if (is_expired(log, ls_archive_begun(log, 1))) {
        return log->limits.strict || held > floor_bytes(log);
    }
    return held > floor_bytes(log) && held > log->limits.bytes;
}

/* The spare keeps its old content until that is overwritten. It must not be from a bad place of the
 * disk, nor hold rows that have expired or that should be encrypted. */
static bool may_recycle(const struct ls_log *log)
{
    const struct ls_archived *oldest = &log->archive.segments[0];

    return !log->have_spare && oldest->bytes == log->segment_bytes && log->archive.lost == 0 &&
           !(log->limits.strict && is_expired(log, ls_archive_begun(log, 1))) &&
           (oldest->key_id != 0 || ls_log_active(log)->key_id == 0);
}

/* Makes the oldest file the spare, or removes it. */
static void remove_oldest(struct ls_log *log)
{
    char *spare = may_recycle(log) ? ls_log_path(log, LS_LOG_SPARE) : NULL;
    struct ls_archived oldest = ls_archive_pop(log);
    char *path = ls_log_segment_path(log, oldest.number);
    struct ls_error err = {.text = "no memory for a path"};

    if (path != NULL && spare != NULL && !ls_file_lacks_reservation(path) &&
        ls_file_rename(path, spare, NULL) == LS_OK) {
        log->have_spare = true;
        log->spare_bytes = oldest.bytes;
    } else if (path == NULL || (ls_file_unlink(path, &err) != LS_OK && err.code != LS_E_NOTFOUND)) {
        ls_warn("write-set log: %s. The purged segment still takes disk space; remove the file",
                err.text);
    }
    free(path);
    free(spare);
}

static bool should_archive(const struct ls_log *log, uint64_t keep_from)
{
    return log->segment_count > 1 && log->segments[1]->base.index < keep_from &&
           ls_segment_pins(log->segments[0]) == 0 &&
           (ls_log_table_bytes(log) > floor_bytes(log) ||
            (log->limits.strict && is_expired(log, log->segments[1]->begun_s)));
}

/* False if it was pinned meanwhile. */
static bool archive_oldest(struct ls_log *log)
{
    struct ls_segment *s = log->segments[0];
    struct ls_archived record = {.number = s->number,
                                 .bytes = s->allocated,
                                 .base = s->base,
                                 .begun_s = s->begun_s,
                                 .key_id = s->key_id};

    ls_mutex_lock(&log->lock);
    bool moved = ls_segment_pins(s) == 0 && ls_archive_push(&log->archive, &record);
    if (moved) {
        log->segment_count--;
        memmove(log->segments, log->segments + 1, log->segment_count * sizeof(*log->segments));
    }
    ls_mutex_unlock(&log->lock);
    if (moved) {
        ls_segment_unref(s);
    }
    return moved;
}

bool ls_log_purge(struct ls_log *log, uint64_t keep_from)
{
    for (unsigned i = 0; i < PURGE_MOST; i++) {
        if (!should_remove(log, keep_from) &&
            (!should_archive(log, keep_from) || !archive_oldest(log))) {
            return false;
        }
        if (should_remove(log, keep_from)) {
            remove_oldest(log);
        }
    }
    return should_remove(log, keep_from) || should_archive(log, keep_from);
}

bool ls_log_purge_archive(struct ls_log *log, uint64_t keep_from)
{
    for (unsigned i = 0; i < PURGE_MOST && should_remove(log, keep_from); i++) {
        remove_oldest(log);
    }
    return should_remove(log, keep_from);
}
