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
 * that the core gives belong to the position. A batch that does not fit makes its segment longer.
 */
#include "gcomm/log/log_internal.h"

#include "gcomm/log/roll.h"
#include "gcomm/log/rotate.h"
#include "gcomm/log/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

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
    return rc == LS_OK ? ls_rotate_step(log, err) : rc;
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
        rc = ls_log_recover(log, opt, damaged, err);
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
