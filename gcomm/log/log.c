/* The write-set log on disk: its format; open, flush, sync, truncate and close.
 *
 * FORMAT 2. All integers little endian. A log is a row of segment files with consecutive numbers,
 *
 *     lockstep-NNNNNNNN.sst    NNNNNNNN: number, decimal, eight digits or more
 *     lockstep-spare.sst       a reserved file for the next segment; its content means nothing
 *     lockstep-temp.sst        a segment in the making; removed at start
 *
 * Segment file:
 *
 *     offset size
 *      0      8   "LOCKSTEP"
 *      8      2   format the segment is written in
 *     10      2   lowest format version that a reader must know
 *     12      4   flags; 1: the log starts here, segments with lower numbers do not count
 *     16      8   XXH3-64 of everything else from 0 to the end of the context, without a seed
 *     24      8   number, as in the file's name
 *     32     40   position before the first entry: index, term, seqno, chain (16)
 *     72      4   generation (below)
 *     76      4   size of log key and context together, at most 1 MiB
 *     80      4   offset of the first entry: behind the context, rounded up to 64
 *     84      4   when the segment was begun, in Unix seconds; 0: not stored
 *     88      8   durable mark (below)
 *     96      8   log key (below)
 *    104      -   context: what the core needs to start here; zeros up to the first entry
 *
 * then entries without gaps, each rounded up to 8 with zeros:
 *
 *      0      8   XXH3-64 of the bytes 8 to 110, seeded with the segment's key (below)
 *      8      4   "LSE1"
 *     12      4   generation
 *     16      8   index: one above that of the entry before
 *     24      8   term
 *     32      8   seqno in force after the entry; never falls
 *     40     16   origin      56  8  incarnation      64  8  submission id
 *     72      8   XXH3-64 of the payload
 *     80     16   chain: ls_entry_chain() of the chain before and this entry
 *     96      8   durable mark
 *    104      4   size of the payload
 *    108      1   type; 0 is the end mark: no payload, and the chain of the entry before it
 *    109      1   flags
 *    110      1   zero
 *    111      1   result: 0x5a pass, 0xa5 fail, anything else unknown. Written in place after
 *                 certification, hence outside of the checksum and coded against flipped bits
 *    112      -   payload
 *
 * What makes an entry valid: checksum, index, chain, payload checksum, and a generation not below
 * that of the entry (or header) before it. The generation rises at every truncation and at every
 * start, and an end mark of the new generation is put where the log was cut. So bytes behind a cut
 * never come back, even when the entry before them is written again byte for byte.
 *
 * The log key is random, made when a log is begun, and the same in all its segments; a segment's
 * key is the XXH3-64 of its number (8 bytes) seeded with it. What lies behind the last entry is
 * whatever the file held before it was recycled, or the rest of a torn batch: to a large part bytes
 * that clients chose. No client knows the key, so none can make bytes that pass for an entry, and
 * since files that are used again get another number, their old entries do not pass either. Each
 * segment's key can be had from any other's header: one that has lost its own is still searched for
 * lost entries.
 *
 * FORMAT 3 is written in place of format 2 while the log is encrypted; see seal.c.
 *
 * The durable mark is the highest index known to be synced when the bytes were written. If entries
 * are missing at or below the highest mark found, what was acknowledged is lost; above it, a power
 * failure explains a gap. When damage was found, the end mark that is put before it (or the header
 * of the log begun again) carries a mark above the last entry, so that the next start finds the
 * damage as well if the process crashes before it could draw its conclusions.
 *
 * A segment ends at the end of a flush, never in the middle of a batch: only then does the context
 * that the core gives belong to the position. A batch that does not fit makes its segment
 * longer. */
#include "gcomm/log/log.h"

#include "gcomm/log/found.h"
#include "gcomm/log/keyring.h"
#include "gcomm/log/log_internal.h"
#include "gcomm/log/roll.h"
#include "gcomm/log/scan.h"
#include "gcomm/log/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the move to the newest key ---- */

/* A rotation wraps each segment's data key again, in place. The change lies within
 * the file's first sector, so a power cut leaves the header with the old key or with the new one.
 * A key counts as in use until that write is synced. */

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

/* [W] Moves at most one segment to the newest key. An error has failed the log. */
static enum ls_rc rotate_step(struct ls_log *log, struct ls_error *err)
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

/* ---- flush ---- */

static enum ls_rc roll(struct ls_log *log, struct ls_error *err)
{
    const struct ls_segment *active = ls_log_active(log);
    size_t size;

    if (active->count == 0) { /* the position is still that of its own context */
        return ls_log_roll(log, active->map + ls_log_context_start(active->format),
                           active->context_size, err);
    }
    void *context = ls_log_ask_context(log, &size);
    enum ls_rc rc = context != NULL ? ls_log_roll(log, context, size, err) : LS_OK;
    free(context);
    return rc;
}

static bool has_other_key(const struct ls_log *log, const struct ls_segment *s)
{
    return s->key_id != atomic_load_explicit(&log->write_key, memory_order_relaxed);
}

enum ls_rc ls_log_flush(struct ls_log *log, struct ls_error *err)
{
    enum ls_rc rc = ls_log_check_failed(log, err);

    if (rc == LS_OK) {
        rc = log->backlog.count > 0 ? ls_backlog_flush(log, err) : ls_log_write_out(log, err);
    }
    ls_log_forget_plain(log);
    const struct ls_segment *s = ls_log_active(log);
    if (rc == LS_OK && s->count > 0 && log->backlog.count == 0 &&
        (ls_log_is_segment_due(log, s->used) || has_other_key(log, s))) {
        rc = roll(log, err);
    }
    return rc;
}

enum ls_rc ls_log_tend(struct ls_log *log, struct ls_error *err)
{
    enum ls_rc rc = ls_log_flush(log, err);
    const struct ls_segment *s = ls_log_active(log);

    ls_prefetch_trim(log);
    if (rc == LS_OK && log->backlog.count == 0 &&
        (has_other_key(log, s) || (s->count > 0 && s->begun_s <= log->limits.end_s))) {
        rc = roll(log, err);
    }
    return rc == LS_OK ? rotate_step(log, err) : rc;
}

/* ---- sync ---- */

/* The next segment above *number, up to the given one, that has something to sync; referenced. */
static struct ls_segment *next_dirty(struct ls_log *log, uint64_t *number, uint64_t up_to,
                                     uint64_t *writes)
{
    struct ls_segment *found = NULL;

    ls_mutex_lock(&log->lock);
    for (size_t i = 0; i < log->segment_count && found == NULL; i++) {
        struct ls_segment *s = log->segments[i];
        if (s->number > *number && s->number <= up_to && s->writes != s->synced) {
            found = s;
            *number = s->number;
            *writes = s->writes;
            ls_segment_ref(s);
        }
    }
    ls_mutex_unlock(&log->lock);
    return found;
}

static enum ls_rc sync_segments(struct ls_log *log, uint64_t up_to, struct ls_error *err)
{
    struct ls_segment *s;
    uint64_t number = 0;
    uint64_t writes = 0;
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && (s = next_dirty(log, &number, up_to, &writes)) != NULL) {
        rc = ls_file_sync_data(s->fd, s->path, err);
        if (rc == LS_OK) {
            ls_mutex_lock(&log->lock);
            if (s->synced < writes) {
                s->synced = writes;
            }
            ls_mutex_unlock(&log->lock);
        }
        ls_segment_unref(s);
    }
    return rc;
}

enum ls_rc ls_log_sync(struct ls_log *log, struct ls_error *err)
{
    struct ls_error why;
    uint64_t target;
    uint64_t up_to;
    uint64_t dir_writes;
    uint32_t generation;
    bool dir_dirty;
    enum ls_rc rc = ls_log_check_failed(log, err);

    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&log->lock);
    target = log->last.index;
    up_to = ls_log_active(log)->number;
    generation = log->generation;
    dir_writes = log->dir_writes;
    dir_dirty = dir_writes != log->dir_synced;
    ls_mutex_unlock(&log->lock);

    rc = sync_segments(log, up_to, &why);
    if (rc == LS_OK && dir_dirty) {
        rc = ls_file_sync_open_dir(log->dir_fd, log->dir, &why);
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    ls_mutex_lock(&log->lock);
    if (log->dir_synced < dir_writes) {
        log->dir_synced = dir_writes;
    }
    /* After a truncation in between, it is unknown which entries with these indexes were synced. */
    if (generation == log->generation && log->durable < target) {
        atomic_store(&log->durable, target);
    }
    ls_mutex_unlock(&log->lock);
    return LS_OK;
}

/* ---- truncation and reset ---- */

/* Removes segments that start at or behind the position, the first one excepted. */
static enum ls_rc drop_later_segments(struct ls_log *log, uint64_t last_kept, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    /* Newest first, so that a crash in between still leaves a contiguous log. */
    while (rc == LS_OK && log->segment_count > 1 && ls_log_active(log)->base.index > last_kept) {
        struct ls_segment *s = ls_log_active(log);
        const struct ls_segment *before = log->segments[log->segment_count - 2];

        ls_mutex_lock(&log->lock);
        log->segment_count--;
        log->last = s->base;
        log->dir_writes++;
        ls_mutex_unlock(&log->lock);
        LS_ASSERT(before->base.index + before->count == s->base.index);
        rc = ls_names_remove(s->path, err);
        ls_segment_unref(s);
    }
    return rc;
}

/* Makes the active segment end before entry i of it. If it is pinned its bytes must stay, so a copy
 * takes its place. */
static enum ls_rc cut_segment(struct ls_log *log, size_t i, const struct ls_log_pos *last,
                              struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    struct ls_segment *copy = NULL;
    uint64_t used = i < s->count ? ls_segment_offset(s, i) : s->used;
    enum ls_rc rc;

    ls_mutex_lock(&log->lock);
    if (ls_segment_pins(s) == 0) {
        s->count = i;
        s->used = used;
        log->last = *last;
    }
    rc = log->last.index == last->index ? LS_OK : LS_E_BUSY;
    ls_mutex_unlock(&log->lock);
    if (rc == LS_OK) {
        return LS_OK;
    }
    rc = ls_log_segment_copy(log, s, used, i, &copy, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&log->lock);
    log->segments[log->segment_count - 1] = copy;
    log->last = *last;
    log->dir_writes++;
    ls_mutex_unlock(&log->lock);
    ls_segment_unref(s);
    return LS_OK;
}

/* A truncation has made an old segment the active one, which needs every offset. */
static enum ls_rc restore_offsets(struct ls_log *log, struct ls_error *err)
{
    struct ls_segment *s = ls_log_active(log);
    uint32_t *all = ls_offsets_read_all(s);

    if (all == NULL) {
        return ls_error_set(err, LS_E_CORRUPT, "%s is corrupt, or there is no memory for its index",
                            s->path);
    }
    ls_mutex_lock(&log->lock);
    free(s->offsets);
    s->offsets = all;
    s->offsets_capacity = s->count;
    s->spacing = 1;
    ls_mutex_unlock(&log->lock);
    return LS_OK;
}

/* Drops everything after `last`, which is before the log's end. The end mark is synced at once:
 * the next write over the dropped entries may reach the disk only in part, and the rest of them,
 * which were durable, would be taken for entries that the log has lost. */
static enum ls_rc truncate_to(struct ls_log *log, const struct ls_log_pos *last,
                              struct ls_error *err)
{
    enum ls_rc rc = drop_later_segments(log, last->index, err);

    if (rc == LS_OK && ls_log_active(log)->spacing > 1) {
        rc = restore_offsets(log, err);
    }
    if (rc == LS_OK && log->last.index > last->index) {
        rc = cut_segment(log, (size_t)(last->index - ls_log_active(log)->base.index), last, err);
    }
    ls_mutex_lock(&log->lock);
    log->generation++;
    if (log->durable > last->index) {
        atomic_store(&log->durable, last->index);
    }
    ls_mutex_unlock(&log->lock);
    log->tail = *last;
    if (rc == LS_OK) {
        rc = ls_log_mark_end(log, log->durable, err);
    }
    return rc == LS_OK ? ls_file_sync_data(ls_log_active(log)->fd, ls_log_active(log)->path, err)
                       : rc;
}

enum ls_rc ls_log_truncate(struct ls_log *log, uint64_t index, struct ls_error *err)
{
    struct ls_log_pos last = log->segments[0]->base;
    struct ls_error why;
    struct ls_entry e;
    enum ls_rc rc = ls_log_drain(log, err);

    if (rc == LS_OK) {
        rc = ls_log_write_out(log, err);
    }
    if (rc != LS_OK || index > log->last.index) {
        return rc;
    }
    if (index <= last.index) {
        return ls_error_set(err, LS_E_INVAL,
                            "cannot truncate the write-set log at entry %" PRIu64
                            ": it starts after entry %" PRIu64,
                            index, last.index);
    }
    if (index > last.index + 1) {
        if (!ls_log_peek(log, index - 1, &e)) {
            (void)ls_error_set(&why, LS_E_CORRUPT, "entry %" PRIu64 " cannot be read", index - 1);
            return ls_log_fail(log, &why, err);
        }
        last = ls_entry_pos(&e);
    }
    ls_prefetch_forget(log, &last);
    rc = truncate_to(log, &last, &why);
    return rc == LS_OK ? LS_OK : ls_log_fail(log, &why, err);
}

/* Makes s the only segment in one step, so that no reader meets two histories in the table. The old
 * ones come back in *old. */
static void replace_table(struct ls_log *log, struct ls_segment *s, struct ls_segment **fresh,
                          struct ls_segment ***old, size_t *old_count)
{
    ls_mutex_lock(&log->lock);
    *old = log->segments;
    *old_count = log->segment_count;
    fresh[0] = s;
    log->segments = fresh;
    log->segment_count = 1;
    log->segment_capacity = 1;
    log->archive.lost = log->archive.count;
    log->last = s->base;
    log->dir_writes++;
    log->generation++;
    atomic_store(&log->durable, 0);
    ls_mutex_unlock(&log->lock);
    log->tail = s->base;
    log->buf_used = 0;
    log->pending = 0;
}

/* The new start must be durable before the old entries go, or a power failure would leave neither.
 */
static enum ls_rc drop_old_segments(struct ls_log *log, struct ls_segment **old, size_t count,
                                    struct ls_error *err)
{
    const struct ls_segment *s = ls_log_active(log);
    enum ls_rc rc = ls_file_sync_data(s->fd, s->path, err);

    if (rc == LS_OK) {
        rc = ls_file_sync_open_dir(log->dir_fd, log->dir, err);
    }
    for (size_t i = 0; i < count; i++) {
        if (rc == LS_OK) {
            rc = ls_names_remove(old[i]->path, err);
        }
        ls_segment_unref(old[i]);
    }
    free(old);
    return rc;
}

enum ls_rc ls_log_reset(struct ls_log *log, const struct ls_log_pos *base, const void *context,
                        size_t context_size, struct ls_error *err)
{
    struct ls_segment_header h = {
        .base = *base, .flags = LS_SEGMENT_RESET, .context_size = (uint32_t)context_size};
    struct ls_segment **fresh;
    struct ls_segment **old;
    struct ls_segment *s;
    struct ls_error why;
    size_t old_count;
    enum ls_rc rc = ls_log_drain(log, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (context_size > LS_LOG_CONTEXT_CAP) {
        return ls_error_set(err, LS_E_TOOBIG, "the log context of %zu bytes is too large",
                            context_size);
    }
    fresh = malloc(sizeof(struct ls_segment *));
    if (fresh == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for the table of log segments");
    }
    /* The entries left in the spare may have higher indexes than the new ones will. */
    ls_log_spare_drop(log);
    h.number = ls_log_active(log)->number + 1; /* the drain may have begun a segment */
    rc = ls_log_segment_create(log, &h, context, &s, &why);
    if (rc != LS_OK) {
        free(fresh);
        return ls_log_fail(log, &why, err);
    }
    ls_prefetch_forget(log, &(struct ls_log_pos){});
    replace_table(log, s, fresh, &old, &old_count);
    /* The archive, which may be thousands of files, goes with the next purges. */
    rc = drop_old_segments(log, old, old_count, &why);
    return rc == LS_OK ? LS_OK : ls_log_fail(log, &why, err);
}

/* ---- recovery ---- */

/* Recovers the log from the files of a directory. Every entry is checked, except in the segments
 * that go to the archive; what cannot be used is logged and removed. No new entry is written before
 * that is done.
 *
 * The scan stops at the first invalid place. What follows it decides whether that is the end of the
 * log, a torn tail or corruption: entries of this log that are newer than the last valid one mean
 * that something before them is lost. The key of their checksums proves that they belong to this
 * log, and are not bytes that a client wrote. */

struct recovery {
    struct ls_log *log;
    const struct ls_log_options *opt;
    struct ls_found_file *files; /* by number */
    size_t count;
    size_t first;          /* the log starts with it */
    size_t loaded;         /* files [first, loaded) go to the archive */
    size_t used;           /* files [first, used) are part of the log, the others go */
    struct ls_log_pos pos; /* last valid entry */
    uint64_t log_key;      /* of the newest header that has one; 0: none has */
    uint32_t generation;
    uint64_t durable;
    size_t behind;   /* entries and segments found behind the end */
    bool torn;       /* something is there that is not an entry */
    char where[512]; /* the place, for the error log */
};

/* Skips the oldest files if their headers are invalid. After a power failure a purged segment's
 * name may be back, while its blocks hold what was written after it was recycled. Only older
 * history is lost by that, so the log starts with the first intact segment, if any. */
static void skip_headless(struct recovery *r)
{
    size_t i = r->first;

    while (i < r->count && !r->files[i].valid) {
        i++;
    }
    if (i == r->count) {
        return;
    }
    for (; r->first < i; r->first++) {
        ls_warn("write-set log: discarding %s (%s). The log starts with the next segment, so a "
                "node that needs older write-sets from this node receives an SST",
                r->files[r->first].path, r->files[r->first].why);
    }
}

/* Builds the segment around what the scan of its bytes finds. */
static enum ls_rc scan_segment(struct recovery *r, struct ls_segment *s, struct ls_scan *scan,
                               struct ls_error *err)
{
    struct ls_entry e;
    size_t at;

    while (ls_scan_next(scan, &e, &at)) {
        if (at / LS_LOG_ALIGN > UINT32_MAX || !ls_segment_reserve_offsets(s, s->count + 1)) {
            return ls_error_set(err, LS_E_NOMEM, "no memory for the index of %s", s->path);
        }
        s->offsets[s->count++] = (uint32_t)(at / LS_LOG_ALIGN);
    }
    s->used = scan->offset;
    return LS_OK;
}

/* True when the file's segment begins where the log ends so far. */
static bool file_continues(const struct recovery *r, size_t i)
{
    const struct ls_found_file *f = &r->files[i];
    const struct ls_log_pos *base = &f->header.base;

    if (!f->valid) {
        return false;
    }
    return i == r->loaded ||
           (f->number == r->files[i - 1].number + 1 && base->index == r->pos.index &&
            base->seqno == r->pos.seqno && ls_hash128_equal(base->chain, r->pos.chain) &&
            f->header.generation >= r->generation);
}

/* Records the result of scanning file i, and searches past its end unless that has an end mark. */
static void note_scan(struct recovery *r, size_t i, struct ls_scan *scan)
{
    const struct ls_found_file *f = &r->files[i];

    r->pos = scan->pos;
    r->generation = scan->generation;
    if (!scan->marked) {
        r->behind += ls_scan_behind(scan, scan->data, scan->size, scan->offset);
        r->generation = scan->generation;
    }
    r->durable = scan->durable > r->durable ? scan->durable : r->durable;
    r->torn = scan->end == LS_SCAN_TORN;
    snprintf(r->where, sizeof(r->where), "%.300s, offset %zu: %s", f->path, scan->offset,
             r->torn ? scan->why : "the entries end there");
}

/* A failed sync leaves pages that can be read and are on no disk. Behind the mark everything was
 * synced. */
static bool is_doubtful(const struct recovery *r, size_t i)
{
    return r->opt->reread && !r->opt->read_only &&
           (i + 1 >= r->count || !r->files[i + 1].valid ||
            r->files[i + 1].header.base.index > r->opt->durable);
}

static enum ls_rc load_segment(struct recovery *r, size_t i, struct ls_error *err)
{
    const struct ls_found_file *f = &r->files[i];
    struct ls_segment *s = NULL;
    struct ls_scan scan;
    struct ls_pages data = {};
    size_t got;
    int fd;
    enum ls_rc rc =
        ls_file_open(f->path, r->opt->read_only ? LS_FILE_READ : LS_FILE_WRITE, &fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    rc = is_doubtful(r, i) ? ls_file_reread(fd, f->path, err) : LS_OK;
    if (rc == LS_OK) {
        rc = ls_found_read_all(fd, f->path, &data, &got, err);
    }
    if (rc == LS_OK && got < f->header.data_start) {
        rc = ls_error_set(err, LS_E_IO, "%s was truncated while it was read", f->path);
        ls_pages_free(&data);
    }
    if (rc != LS_OK) {
        ls_file_close(fd);
        return rc;
    }
    rc = ls_segment_open(fd, f->path, &f->header, got, &s, err);
    if (rc == LS_OK) {
        ls_scan_init(&scan, data.at, got, &f->header);
        ls_scan_decrypt(&scan, s->cipher, data.at);
        if (scan.generation < r->generation) {
            scan.generation = r->generation;
        }
        rc = scan_segment(r, s, &scan, err);
    }
    if (rc == LS_OK) {
        note_scan(r, i, &scan);
        rc = ls_log_table_push(r->log, s, err);
    }
    ls_pages_free(&data);
    if (rc != LS_OK && s != NULL) {
        ls_segment_unref(s);
    }
    return rc;
}

/* Signs of lost entries in a file that is not part of the log. */
static enum ls_rc scan_rest(struct recovery *r, const struct ls_found_file *f, struct ls_error *err)
{
    /* The key of a segment follows from its name when its own header is gone. */
    struct ls_scan scan = {
        .key = ls_log_segment_key(f->valid ? f->header.log_key : r->log_key, f->number),
        .pos = r->pos,
        .generation = r->generation,
        .durable = r->durable,
        .data = NULL};
    struct ls_pages data = {};
    size_t got;
    int fd;
    enum ls_rc rc;

    if (f->valid && f->header.generation < r->generation) {
        return LS_OK; /* cut off; only its removal was undone by a power failure */
    }
    rc = ls_file_open(f->path, LS_FILE_READ, &fd, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_found_read_all(fd, f->path, &data, &got, err);
    ls_file_close(fd);
    if (rc != LS_OK) {
        return rc;
    }
    r->behind += ls_scan_behind(&scan, data.at, got, 0);
    ls_pages_free(&data);
    if (f->valid && f->header.base.index > r->pos.index) {
        r->behind++;
        scan.durable = f->header.durable > scan.durable ? f->header.durable : scan.durable;
    }
    if (!f->valid) {
        r->behind++; /* files get their names with their headers in them */
    }
    r->durable = scan.durable;
    r->generation = scan.generation;
    return LS_OK;
}

static bool leads_to(const struct ls_found_file *f, const struct ls_found_file *next)
{
    return f->valid && f->number + 1 == next->number &&
           f->header.base.index <= next->header.base.index &&
           f->header.base.seqno <= next->header.base.seqno;
}

/* Puts the files before `loaded` into the archive, as far back as their headers form a row. */
static enum ls_rc fill_archive(struct recovery *r, struct ls_error *err)
{
    size_t i = r->loaded;

    while (i > r->first && leads_to(&r->files[i - 1], &r->files[i])) {
        i--;
    }
    if (i > r->first) {
        ls_warn("write-set log: the segment before %s is missing or corrupt. The write-sets up to "
                "seqno %" PRId64 " are discarded from this node's log; its database is not "
                "affected. A node that needs them receives them from another node, or an SST",
                r->files[i].path, r->files[i].header.base.seqno);
    }
    for (r->first = i; i < r->loaded; i++) {
        const struct ls_found_file *f = &r->files[i];
        struct ls_archived segment = {.number = f->number,
                                      .bytes = f->bytes,
                                      .base = f->header.base,
                                      .begun_s = f->header.begun_s,
                                      .key_id = f->header.key_id};

        if (!ls_archive_push(&r->log->archive, &segment)) {
            return ls_error_set(err, LS_E_NOMEM, "no memory for the table of log segments");
        }
    }
    return LS_OK;
}

static enum ls_rc load_segments(struct recovery *r, struct ls_error *err)
{
    size_t i;

    skip_headless(r);
    struct ls_found usable = {.files = r->files, .count = r->count, .first = r->first};
    r->loaded = r->opt->recent_only
                    ? ls_found_first_needed(&usable, r->opt->position, r->log->max_bytes)
                    : r->first;
    enum ls_rc rc = fill_archive(r, err);
    i = r->loaded;
    while (i < r->count && rc == LS_OK && file_continues(r, i)) {
        r->behind = 0; /* what was found past the end is this segment */
        if (r->opt->reading != NULL) {
            r->opt->reading(r->opt->reading_ctx);
        }
        rc = load_segment(r, i, err);
        i++;
    }
    r->used = i;
    if (rc == LS_OK && i < r->count && !r->torn) {
        const struct ls_found_file *f = &r->files[i];
        snprintf(r->where, sizeof(r->where), "%.300s: %s", f->path,
                 f->valid ? "the segment does not follow the one before it" : f->why);
        r->torn = true;
    }
    for (; i < r->count && rc == LS_OK; i++) {
        rc = scan_rest(r, &r->files[i], err);
    }
    return rc;
}

/* Logs what was found. True: the log is corrupt, and entries are lost that should be there. */
static bool report(const struct recovery *r)
{
    bool lost = r->durable > r->pos.index;

    if (lost || (r->behind > 0 && !r->opt->rebooted)) {
        ls_error_log(
            "write-set log: corrupt after entry %" PRIu64 " (seqno %" PRId64
            "), %s. All write-sets after that seqno are lost on this node (%zu entries or segments "
            "found)%s; it receives them from the other nodes by IST or SST. Check the disk",
            r->pos.index, r->pos.seqno, r->where, r->behind,
            lost ? ", among them some that were acknowledged" : "");
        return true;
    }
    if (r->behind > 0 || r->torn) {
        ls_info("write-set log: ends after entry %" PRIu64 " (seqno %" PRId64
                "), %s. The bytes there are an unfinished write or remain from an earlier use of "
                "the file",
                r->pos.index, r->pos.seqno, r->where);
    }
    return false;
}

/* Files that are not part of the log, newest first so that a crash in between changes nothing. */
static enum ls_rc remove_rest(struct recovery *r, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (size_t i = r->count; i > 0 && rc == LS_OK; i--) {
        if (i - 1 < r->first || i - 1 >= r->used) {
            rc = ls_names_remove(r->files[i - 1].path, err);
            r->log->dir_writes++;
        }
    }
    return rc;
}

/* What an earlier process left unfinished, and its spare. */
static void settle_spare(struct ls_log *log)
{
    char *temp = ls_log_path(log, LS_LOG_TEMP);
    char *spare = ls_log_path(log, LS_LOG_SPARE);
    uint64_t size = 0;
    int fd = -1;

    if (temp != NULL) {
        (void)ls_file_unlink(temp, NULL);
    }
    if (spare != NULL && ls_file_open(spare, LS_FILE_WRITE, &fd, NULL) == LS_OK) {
        /* Its old entries could be of another log: make them unusable, whatever their index. */
        bool clean = ls_file_size(fd, &size, spare, NULL) == LS_OK && size == log->segment_bytes &&
                     ls_file_set_size(fd, 0, spare, NULL) == LS_OK &&
                     ls_file_allocate(fd, 0, size, spare, NULL) == LS_OK;
        ls_file_close(fd);
        log->have_spare = clean;
        log->spare_bytes = clean ? size : 0;
        if (!clean) {
            ls_log_spare_drop(log);
        }
    }
    free(temp);
    free(spare);
}

static enum ls_rc start_new(struct ls_log *log, uint64_t number, struct ls_error *err)
{
    struct ls_segment_header h = {.number = number, .flags = LS_SEGMENT_RESET};
    struct ls_segment *s;
    enum ls_rc rc = ls_log_segment_create(log, &h, NULL, &s, err);

    if (rc == LS_OK) {
        rc = ls_log_table_push(log, s, err);
        if (rc != LS_OK) {
            ls_segment_unref(s);
        }
    }
    return rc;
}

/* Marks the end of the log at the last valid entry. After corruption the mark is synced, because
 * only then may the evidence be removed. */
static enum ls_rc settle_end(struct recovery *r, bool damaged, struct ls_error *err)
{
    struct ls_log *log = r->log;
    uint64_t end = r->pos.index;
    uint64_t mark = r->durable < end ? r->durable : end;
    enum ls_rc rc = LS_OK;

    log->last = r->pos;
    log->key = r->log_key != 0 ? r->log_key : ls_log_new_key();
    log->generation = r->generation + 1;
    if (damaged) {
        mark = r->durable > end ? r->durable : end + 1;
    }
    atomic_store(&log->durable, mark);
    if (log->segment_count == 0) {
        rc = start_new(log, r->count > 0 ? r->files[r->count - 1].number + 1 : 1, err);
    }
    if (rc == LS_OK) {
        rc = ls_log_mark_end(log, mark, err);
    }
    if (rc == LS_OK && damaged) {
        rc = ls_file_sync_data(ls_log_active(log)->fd, ls_log_active(log)->path, err);
    }
    if (rc == LS_OK && damaged) {
        rc = ls_file_sync_open_dir(log->dir_fd, log->dir, err);
    }
    atomic_store(&log->durable, mark < end ? mark : end);
    return rc;
}

static enum ls_rc settle(struct recovery *r, bool *damaged, struct ls_error *err)
{
    enum ls_rc rc;

    if (r->generation >= LS_LOG_GENERATION_CAP / 2) {
        return ls_error_set(err, LS_E_CORRUPT, "its segments claim to have been truncated %u times",
                            r->generation); /* the generation must be able to rise further */
    }
    *damaged = report(r);
    settle_spare(r->log);
    rc = settle_end(r, *damaged, err);
    return rc == LS_OK ? remove_rest(r, err) : rc;
}

/* In place of settle(), for a log that is only read. */
static enum ls_rc freeze(struct recovery *r, bool *damaged, struct ls_error *err)
{
    struct ls_log *log = r->log;

    if (log->segment_count == 0) {
        return r->count == 0 ? ls_error_set(err, LS_E_NOTFOUND, "there is none")
                             : ls_error_set(err, LS_E_CORRUPT, "%s", r->where);
    }
    *damaged = report(r);
    log->last = r->pos;
    atomic_store(&log->durable, r->durable < r->pos.index ? r->durable : r->pos.index);
    (void)ls_error_set(&log->failure, LS_E_INVAL, "the write-set log is open for reading only");
    atomic_store(&log->failed, true);
    return LS_OK;
}

/* Fills the table from the directory, or starts a new log in it. */
static enum ls_rc recover(struct ls_log *log, const struct ls_log_options *opt, bool *damaged,
                          struct ls_error *err)
{
    struct ls_found found;
    enum ls_rc rc = ls_found_list(log, &found, err);
    struct recovery r = {.log = log,
                         .opt = opt,
                         .files = found.files,
                         .count = found.count,
                         .first = found.first,
                         .log_key = found.log_key};

    if (rc == LS_OK) {
        rc = load_segments(&r, err);
    }
    if (rc == LS_OK) {
        rc = opt->read_only ? freeze(&r, damaged, err) : settle(&r, damaged, err);
    }
    ls_found_free(&found);
    return rc;
}

/* ---- open, close ---- */

static void free_log(struct ls_log *log)
{
    ls_prefetch_free(log);
    ls_backlog_free(log);
    for (size_t i = 0; i < log->segment_count; i++) {
        ls_segment_unref(log->segments[i]);
    }
    ls_archive_free(&log->archive);
    ls_log_forget_plain(log);
    ls_cipher_wipe(&log->keys, sizeof(log->keys));
    free(log->segments);
    free(log->buf);
    ls_file_close(log->dir_fd);
    free(log->dir);
    ls_mutex_destroy(&log->lock);
    free(log);
}

/* A log that is only read keeps the names that it has. */
static enum ls_rc settle_names(struct ls_log *log, const struct ls_log_options *opt,
                               struct ls_error *err)
{
    bool old = false;
    enum ls_rc rc =
        opt->read_only ? ls_names_are_old(log->dir, &old, err) : ls_names_migrate(log->dir, err);

    log->suffix = old ? LS_LOG_OLD_SUFFIX : LS_LOG_SUFFIX;
    return rc;
}

enum ls_rc ls_log_open(const struct ls_log_options *opt, struct ls_log **out, bool *damaged,
                       struct ls_error *err)
{
    struct ls_log *log = calloc(1, sizeof(*log));
    enum ls_rc rc = LS_OK;

    *out = NULL;
    *damaged = false;
    if (log == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for the write-set log");
    }
    ls_mutex_init(&log->lock);
    ls_large_init(&log->backlog.thread, opt);
    ls_prefetch_init(log, opt);
    log->max_bytes = opt->max_bytes;
    log->segment_bytes_given = opt->segment_bytes != 0;
    log->segment_bytes = opt->segment_bytes != 0 ? (opt->segment_bytes + 4095) & ~(uint64_t)4095
                                                 : ls_log_default_segment_bytes(opt->max_bytes);
    log->context = opt->context;
    log->context_max = opt->context_max;
    log->context_ctx = opt->context_ctx;
    LS_ASSERT(log->context_max <= LS_LOG_CONTEXT_CAP);
    log->dir = strdup(opt->dir);
    log->dir_fd = -1;
    log->buf = malloc(LS_LOG_BUFFER_BYTES);
    log->evict_from = UINT64_MAX;
    if (log->dir == NULL || log->buf == NULL) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory for the write-set log");
    } else {
        rc = ls_file_open_dir(log->dir, &log->dir_fd, err);
    }
    if (rc == LS_OK) {
        rc = ls_log_set_keys(log, opt->key_file, opt->decrypt_only, err);
    }
    if (rc == LS_OK) {
        rc = settle_names(log, opt, err);
    }
    if (rc == LS_OK) {
        rc = recover(log, opt, damaged, err);
    }
    if (rc != LS_OK) {
        free_log(log);
        return ls_error_wrap(err, rc, "cannot open the write-set log in %s", opt->dir);
    }
    log->tail = log->last;
    *out = log;
    return LS_OK;
}

void ls_log_close(struct ls_log *log)
{
    if (log == NULL) {
        return;
    }
    /* The end mark saves the next start a search for later entries. Failures here have been logged,
     * or do no harm. A mark that records corruption stays unless something was written over it. */
    if (ls_log_drain(log, NULL) == LS_OK && ls_log_write_out(log, NULL) == LS_OK &&
        !log->end_marked) {
        (void)ls_log_mark_end(log, log->durable, NULL);
    }
    free_log(log);
}
