/* See archive.h. A segment is read into memory, as far as its entries are asked for, and checked by
 * the scanner of a start. It is not mapped: old sectors are the likeliest to be unreadable, and
 * through a mapping that would end the process. */
#include "gcomm/log/archive.h"

#include "gcomm/log/log_internal.h"
#include "gcomm/log/rotate.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define READ_BYTES ((uint64_t)1 << 20)
#define AHEAD_BYTES ((uint64_t)8 << 20)
#define IDLE_US 2000000
/* A fast IST passes many segments within IDLE_US. Beyond this number, readers go sooner; a stalled
 * joiner's stays, because each heartbeat reads its position. */
#define READERS_MANY 3
#define IDLE_MANY_US 250000

struct ls_archive_reader {
    struct ls_archive_reader *next;
    uint64_t number;
    char *path;
    int fd;
    uint8_t *data; /* room for the file; the scanner decrypts in place */
    uint64_t size;
    uint64_t filled;
    struct ls_cipher *cipher;
    struct ls_scan scan;
    uint32_t *offsets; /* of the entries scanned so far, in units of LS_LOG_ALIGN */
    size_t count;
    bool used; /* since the last ls_archive_rest() */
    int64_t used_us;
};

static void reader_free(struct ls_archive_reader *r)
{
    ls_file_close(r->fd);
    ls_cipher_destroy(r->cipher);
    free(r->offsets);
    free(r->data);
    free(r->path);
    free(r);
}

static void drop_reader(struct ls_archive *a, uint64_t number)
{
    for (struct ls_archive_reader **link = &a->readers; *link != NULL; link = &(*link)->next) {
        struct ls_archive_reader *r = *link;

        if (r->number == number) {
            *link = r->next;
            reader_free(r);
            return;
        }
    }
}

void ls_archive_rest(struct ls_archive *a)
{
    int64_t now_us = a->readers != NULL ? ls_clock_us() : 0;
    size_t kept = 0;

    for (struct ls_archive_reader **link = &a->readers; *link != NULL;) {
        struct ls_archive_reader *r = *link;

        r->used_us = r->used ? now_us : r->used_us;
        r->used = false;
        if (now_us - r->used_us > (kept < READERS_MANY ? IDLE_US : IDLE_MANY_US)) {
            *link = r->next;
            reader_free(r);
        } else {
            link = &r->next;
            kept++;
        }
    }
}

/* ---- the records ---- */

bool ls_archive_push(struct ls_archive *a, const struct ls_archived *segment)
{
    if (a->count == a->room) {
        size_t room = a->room == 0 ? 16 : 2 * a->room;
        struct ls_archived *bigger = realloc(a->segments, room * sizeof(*bigger));

        if (bigger == NULL) {
            return false;
        }
        a->segments = bigger;
        a->room = room;
    }
    a->segments[a->count++] = *segment;
    a->bytes += segment->bytes;
    return true;
}

struct ls_archived ls_archive_pop(struct ls_log *log)
{
    struct ls_archive *a = &log->archive;
    struct ls_archived oldest = a->segments[0];

    drop_reader(a, oldest.number);
    ls_mutex_lock(&log->lock);
    a->count--;
    a->lost -= a->lost > 0;
    a->bytes -= oldest.bytes;
    memmove(a->segments, a->segments + 1, a->count * sizeof(*a->segments));
    log->dir_writes++;
    ls_mutex_unlock(&log->lock);
    return oldest;
}

void ls_archive_free(struct ls_archive *a)
{
    while (a->readers != NULL) {
        drop_reader(a, a->readers->number);
    }
    free(a->segments);
    *a = (struct ls_archive){0};
}

struct ls_log_pos ls_archive_base(const struct ls_log *log, size_t i)
{
    return i < log->archive.count ? log->archive.segments[i].base : log->segments[0]->base;
}

uint32_t ls_archive_begun(const struct ls_log *log, size_t i)
{
    return i < log->archive.count ? log->archive.segments[i].begun_s : log->segments[0]->begun_s;
}

void ls_archive_failed(struct ls_log *log, size_t i, enum ls_rc rc, const char *why)
{
    if (rc == LS_E_NOMEM || rc == LS_E_NOFILES) {
        return;
    }
    ls_warn("write-set log: %s. The write-sets of seqnos %" PRId64 " to %" PRId64
            " are discarded from this node's log; its database is not affected. A node that needs "
            "them receives them from another node, or an SST. Check the disk",
            why, ls_archive_base(log, log->archive.lost).seqno + 1,
            ls_archive_base(log, i + 1).seqno);
    ls_mutex_lock(&log->lock);
    log->archive.lost = i + 1;
    ls_mutex_unlock(&log->lock);
}

/* ---- reading ---- */

/* Reads the file up to this offset at least, or to its end. */
static enum ls_rc fill(struct ls_archive_reader *r, uint64_t to, struct ls_error *err)
{
    size_t got;

    if (to <= r->filled || r->filled == r->size) {
        return LS_OK;
    }
    to = to + READ_BYTES < r->size ? to + READ_BYTES : r->size;
    enum ls_rc rc =
        ls_file_read_at(r->fd, r->data + r->filled, to - r->filled, r->filled, &got, r->path, err);
    if (rc != LS_OK) {
        return rc;
    }
    if (got < to - r->filled) {
        return ls_error_set(err, LS_E_CORRUPT, "%s was truncated", r->path);
    }
    r->filled = to;
    ls_file_expect_read(r->fd, to, AHEAD_BYTES);
    return LS_OK;
}

static enum ls_rc start_scan(struct ls_log *log, struct ls_archive_reader *r, size_t i,
                             struct ls_error *err)
{
    struct ls_log_pos base = ls_archive_base(log, i);
    struct ls_segment_header h;
    enum ls_rc rc = fill(r, LS_SEGMENT_START_MAX - READ_BYTES, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (ls_segment_header_decode(r->data, r->filled, &h, NULL) != LS_OK ||
        ls_rotate_unwrap(log, &h, r->path, NULL) != LS_OK || h.number != r->number ||
        h.base.index != base.index || !ls_hash128_equal(h.base.chain, base.chain)) {
        return ls_error_set(err, LS_E_CORRUPT, "the header of %s is corrupt", r->path);
    }
    ls_scan_init(&r->scan, r->data, r->size, &h);
    if (h.key_id != 0) {
        r->cipher = ls_cipher_create(h.data_key);
        ls_scan_decrypt(&r->scan, r->cipher, r->data);
        rc = r->cipher != NULL ? LS_OK : LS_E_NOMEM;
    }
    ls_cipher_wipe(&h, sizeof(h));
    return rc;
}

static enum ls_rc reader_open(struct ls_log *log, struct ls_archive_reader *r, size_t i,
                              struct ls_error *err)
{
    r->fd = -1;
    r->number = log->archive.segments[i].number;
    r->path = ls_log_segment_path(log, r->number);
    enum ls_rc rc = r->path != NULL ? ls_file_open(r->path, LS_FILE_READ, &r->fd, err) : LS_E_NOMEM;
    if (rc == LS_OK) {
        rc = ls_file_size(r->fd, &r->size, r->path, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    r->data = malloc(r->size + 1);
    r->offsets = malloc((r->size / LS_ENTRY_HEADER_BYTES + 1) * sizeof(*r->offsets));
    return r->data != NULL && r->offsets != NULL ? start_scan(log, r, i, err) : LS_E_NOMEM;
}

static enum ls_rc reader_of(struct ls_log *log, size_t i, struct ls_archive_reader **out,
                            struct ls_error *err)
{
    struct ls_archive_reader *r = log->archive.readers;

    while (r != NULL && r->number != log->archive.segments[i].number) {
        r = r->next;
    }
    if (r == NULL) {
        r = calloc(1, sizeof(*r));
        if (r == NULL) {
            return LS_E_NOMEM;
        }
        enum ls_rc rc = reader_open(log, r, i, err);
        if (rc != LS_OK) {
            reader_free(r);
            return rc;
        }
        r->next = log->archive.readers;
        log->archive.readers = r;
    }
    r->used = true;
    *out = r;
    return LS_OK;
}

/* end: the position that the segment must reach. */
static enum ls_rc scan_next(struct ls_archive_reader *r, const struct ls_log_pos *end,
                            struct ls_error *err)
{
    uint64_t at = r->scan.offset + sizeof(struct ls_entry_head);
    struct ls_entry_header unchecked = {0};
    struct ls_entry e;
    size_t offset;
    enum ls_rc rc = fill(r, at, err);

    if (rc == LS_OK && r->scan.offset + sizeof(unchecked) <= r->size) {
        memcpy(&unchecked, r->data + r->scan.offset, sizeof(unchecked));
        rc = fill(r, at + unchecked.size + LS_LOG_ALIGN, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (!ls_scan_next(&r->scan, &e, &offset)) {
        return ls_error_set(err, LS_E_CORRUPT, "%s is corrupt at offset %zu (%s)", r->path,
                            r->scan.offset,
                            r->scan.why != NULL ? r->scan.why : "the entries end too early");
    }
    if (e.index == end->index && !ls_hash128_equal(e.chain, end->chain)) {
        return ls_error_set(err, LS_E_CORRUPT, "%s does not lead to the next segment", r->path);
    }
    r->offsets[r->count++] = (uint32_t)(offset / LS_LOG_ALIGN);
    return LS_OK;
}

/* The nth entry of segment i, from 0. */
static bool entry_of(struct ls_log *log, size_t i, uint64_t n, struct ls_entry *out)
{
    struct ls_log_pos end = ls_archive_base(log, i + 1);
    struct ls_archive_reader *r = NULL;
    struct ls_entry_header h;
    struct ls_error why;

    why.text[0] = '\0';
    enum ls_rc rc = reader_of(log, i, &r, &why);
    while (rc == LS_OK && r->count <= n) {
        rc = scan_next(r, &end, &why);
    }
    if (rc != LS_OK) {
        ls_archive_failed(log, i, rc, why.text);
        return false;
    }
    const uint8_t *bytes = r->data + (uint64_t)r->offsets[n] * LS_LOG_ALIGN;
    memcpy(&h, bytes, sizeof(h));
    ls_entry_header_decode(&h, out);
    out->payload = bytes + ls_log_head_bytes(r->cipher != NULL);
    return true;
}

/* The last usable segment whose base is at or below both; false if there is none. */
static bool find_segment(const struct ls_archive *a, uint64_t index, int64_t seqno, size_t *out)
{
    size_t lo = a->lost;
    size_t hi = a->count;

    while (lo < hi) {
        size_t mid = lo + (hi - lo) / 2;
        if (a->segments[mid].base.index <= index && a->segments[mid].base.seqno <= seqno) {
            lo = mid + 1;
        } else {
            hi = mid;
        }
    }
    *out = lo - 1;
    return lo > a->lost;
}

bool ls_archive_get(struct ls_log *log, uint64_t index, struct ls_entry *out)
{
    size_t i;

    return index > 0 && find_segment(&log->archive, index - 1, INT64_MAX, &i) &&
           entry_of(log, i, index - 1 - ls_archive_base(log, i).index, out);
}

bool ls_archive_find_seqno(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_entry e;
    size_t i;

    if (!find_segment(&log->archive, UINT64_MAX, seqno, &i)) {
        return false;
    }
    *out = ls_archive_base(log, i);
    uint64_t count = ls_archive_base(log, i + 1).index - out->index;
    for (uint64_t n = 0; n < count; n++) {
        if (!entry_of(log, i, n, &e)) {
            return false;
        }
        if (e.seqno > seqno) {
            break;
        }
        *out = ls_entry_pos(&e);
    }
    return true;
}
