/* Recovers the log from the files of a directory. Every entry is checked, except in the segments
 * that go to the archive; what cannot be used is logged and removed. No new entry is written before
 * that is done.
 *
 * The scan stops at the first invalid place. What follows it decides whether that is the end of the
 * log, a torn tail or corruption: entries of this log that are newer than the last valid one mean
 * that something before them is lost. The key of their checksums proves that they belong to this
 * log, and are not bytes that a client wrote. */
#include "gcomm/log/log_internal.h"

#include "gcomm/log/found.h"
#include "gcomm/log/scan.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

enum ls_rc ls_log_recover(struct ls_log *log, const struct ls_log_options *opt, bool *damaged,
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
