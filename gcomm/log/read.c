/* The reading side of the log: any thread, concurrent with the writer. */
#include "gcomm/log/log_internal.h"

#include "gcomm/log/seal.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spill.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define COPIED_MOST ((uint64_t)16 << 20) /* beyond this, copies are shed */

/* The pin of an encrypted or a secured entry. It holds one reference to the segment. */
struct entry_pin {
    struct ls_log_pin pin;
    struct ls_segment *segment;
    const uint8_t *bytes; /* as stored */
    uint8_t *payload;     /* decrypted or copied; NULL: shed, or only mapped */
    uint32_t size;        /* of a payload in clear, */
    uint64_t hash;        /* and its checksum */
};

static _Atomic uint64_t copied_bytes; /* in all pins, which may outlive their log */

struct ls_log_plain {
    struct ls_log_plain *next;
    uint8_t *payload;
};

/* Highest segment whose base lies before index, which must be held. Under the lock, or writer. */
static struct ls_segment *find_segment(const struct ls_log *log, uint64_t index)
{
    size_t lo = 0;
    size_t hi = log->segment_count;

    if (log->segments[hi - 1]->base.index < index) {
        return log->segments[hi - 1]; /* most reads are of new entries */
    }
    while (hi - lo > 1) {
        size_t mid = lo + (hi - lo) / 2;
        if (log->segments[mid]->base.index < index) {
            lo = mid;
        } else {
            hi = mid;
        }
    }
    return log->segments[lo];
}

/* A published entry's segment, referenced, and the way to it. NULL when not held. */
static struct ls_segment *hold_entry(struct ls_log *log, uint64_t index, struct ls_offsets_way *way,
                                     const uint8_t **map)
{
    struct ls_segment *s = NULL;

    ls_mutex_lock(&log->lock);
    if (index > log->segments[0]->base.index && index <= log->last.index) {
        s = find_segment(log, index);
        LS_ASSERT(index - s->base.index <= s->count);
        *way = ls_offsets_find(s, index - s->base.index - 1);
        *map = s->map;
        ls_segment_ref(s);
    }
    ls_mutex_unlock(&log->lock);
    return s;
}

/* Parses what was checked when it was read or written; checked again since the page may have been
 * read from the disk again. An encrypted payload is left out. */
static bool load_entry(struct ls_log *log, const struct ls_segment *s, const uint8_t *bytes,
                       uint64_t index, struct ls_entry *out)
{
    struct ls_entry_head head;

    if (!ls_entry_head_read(bytes, s->cipher != NULL, s->key, &head) || head.h.index != index ||
        (s->cipher != NULL && !ls_seal_open_header(s->cipher, &head))) {
        if (ls_log_may_report_corrupt(log)) {
            ls_error_log("write-set log: the header of entry %" PRIu64
                         " in %s is corrupt. Check the disk; after a restart this node receives "
                         "what it lacks by IST or SST",
                         index, s->path);
        }
        return false;
    }
    ls_entry_header_decode(&head.h, out);
    out->payload = s->cipher == NULL ? bytes + LS_ENTRY_HEADER_BYTES : NULL;
    return true;
}

static bool report_corrupt(struct ls_log *log, uint64_t index, const char *or_else)
{
    if (ls_log_may_report_corrupt(log)) {
        ls_error_log("write-set log: entry %" PRIu64
                     " is corrupt%s. Check the disk; after a restart this node receives what it "
                     "lacks by IST or SST",
                     index, or_else);
    }
    return false;
}

bool ls_log_payload_is_whole(struct ls_log *log, const struct ls_entry *e)
{
    return ls_hash64(e->payload, e->size) == e->payload_hash || report_corrupt(log, e->index, "");
}

/* The payload of an encrypted entry, for ls_spill_free(); NULL if it is corrupt or there is no
 * memory. */
static uint8_t *decrypt(const struct ls_segment *s, const uint8_t *bytes)
{
    struct ls_entry_head head;
    uint8_t *payload = ls_entry_head_read(bytes, true, s->key, &head)
                           ? ls_spill_alloc((size_t)head.h.size + 1)
                           : NULL;

    if (payload != NULL && !ls_seal_open(s->cipher, &head, bytes + sizeof(head), payload)) {
        ls_spill_free(payload);
        return NULL;
    }
    return payload;
}

static bool report_undecrypted(struct ls_log *log, uint64_t index)
{
    return report_corrupt(log, index, ", or there is no memory to decrypt it");
}

static bool decrypt_unpinned(struct ls_log *log, const struct ls_segment *s, const uint8_t *bytes,
                             struct ls_entry *out)
{
    struct ls_log_plain *plain = malloc(sizeof(*plain));

    if (plain == NULL || (plain->payload = decrypt(s, bytes)) == NULL) {
        free(plain);
        return report_undecrypted(log, out->index);
    }
    plain->next = log->plain;
    log->plain = plain;
    out->payload = plain->payload;
    return true;
}

void ls_log_forget_plain(struct ls_log *log)
{
    while (log->plain != NULL) {
        struct ls_log_plain *plain = log->plain;

        log->plain = plain->next;
        ls_spill_free(plain->payload);
        free(plain);
    }
}

/* Reads the file unless a batch has the entry. */
static bool get_archived(struct ls_log *log, uint64_t index, bool peek, struct ls_entry *out)
{
    struct ls_batch_want want = {.kind = peek ? LS_BATCH_HEADER : LS_BATCH_PAYLOAD, .index = index};

    return index > ls_archive_base(log, log->archive.lost).index &&
           (ls_prefetch_get(log, index, peek, out) ||
            (ls_prefetch_read_now(log, &want) && ls_prefetch_get(log, index, peek, out)));
}

/* The writer's view: published entries without a reference, those not yet written, the archive. */
static bool get_unpinned(struct ls_log *log, uint64_t index, bool peek, struct ls_entry *out)
{
    if (index <= log->segments[0]->base.index) {
        return get_archived(log, index, peek, out);
    }
    if (index > log->tail.index) {
        return ls_backlog_get(log, index, out);
    }
    if (ls_prefetch_get(log, index, peek, out)) {
        return true;
    }
    const struct ls_segment *s = find_segment(log, index);
    size_t i = index - s->base.index - 1;
    const uint8_t *bytes = index > log->last.index ? log->buf + (ls_segment_offset(s, i) - s->used)
                                                   : ls_offsets_follow(s, ls_offsets_find(s, i));

    if (!load_entry(log, s, bytes, index, out)) {
        return false;
    }
    return s->cipher == NULL || (peek && out->type == LS_ENTRY_WRITESET) ||
           decrypt_unpinned(log, s, bytes, out);
}

bool ls_log_peek(struct ls_log *log, uint64_t index, struct ls_entry *out)
{
    return get_unpinned(log, index, true, out);
}

bool ls_log_hold(struct ls_log *log, uint64_t index, struct ls_log_held *out)
{
    struct ls_offsets_way way = {};
    const uint8_t *map;
    struct ls_segment *s = hold_entry(log, index, &way, &map);

    *out =
        (struct ls_log_held){.bytes = way.bytes, .end = way.end, .skip = way.skip, .index = index};
    out->pin = s != NULL ? &s->pin : NULL;
    return s != NULL;
}

/* Puts an entry's pin in place of the segment's. */
static bool decrypt_pinned(struct ls_log *log, struct ls_log_held *held, struct ls_entry *out)
{
    struct ls_segment *s = (struct ls_segment *)held->pin;
    struct entry_pin *p = calloc(1, sizeof(*p));

    if (p == NULL || (p->payload = decrypt(s, held->bytes)) == NULL) {
        free(p);
        return report_undecrypted(log, out->index);
    }
    p->pin.of_entry = true;
    p->segment = s;
    p->bytes = held->bytes;
    held->pin = &p->pin;
    out->payload = p->payload;
    return true;
}

bool ls_log_load(struct ls_log *log, struct ls_log_held *held, struct ls_entry *out)
{
    /* The pin is the first member of its segment. */
    struct ls_segment *s = (struct ls_segment *)held->pin;

    held->bytes = ls_offsets_follow(s, (struct ls_offsets_way){held->bytes, held->end, held->skip});
    held->skip = 0;
    bool ok = load_entry(log, s, held->bytes, held->index, out) &&
              (s->cipher == NULL || decrypt_pinned(log, held, out));

    if (!ok) {
        ls_segment_unref(s);
    }
    return ok;
}

bool ls_log_get(struct ls_log *log, uint64_t index, struct ls_entry *out, struct ls_log_pin **pin)
{
    struct ls_log_held held;

    if (pin == NULL) {
        return get_unpinned(log, index, false, out);
    }
    *pin = NULL;
    if (!ls_log_hold(log, index, &held) || !ls_log_load(log, &held, out)) {
        return false;
    }
    *pin = held.pin;
    return true;
}

static void drop_payload(struct entry_pin *p)
{
    if (p->payload != NULL && p->segment->cipher == NULL) {
        atomic_fetch_sub_explicit(&copied_bytes, p->size, memory_order_relaxed);
    }
    ls_spill_free(p->payload);
    p->payload = NULL;
}

/* The checked payload of an entry in clear; NULL if it is corrupt. */
static const void *check_clear(struct entry_pin *p)
{
    const uint8_t *payload = p->bytes + LS_ENTRY_HEADER_BYTES;

    if (p->size <= LS_LOG_COPY_BYTES && (p->payload = malloc((size_t)p->size + 1)) != NULL) {
        atomic_fetch_add_explicit(&copied_bytes, p->size, memory_order_relaxed);
        payload = memcpy(p->payload, payload, p->size);
    }
    if (ls_hash64(payload, p->size) != p->hash) {
        drop_payload(p);
        return NULL;
    }
    return payload;
}

bool ls_log_secure(struct ls_log *log, struct ls_log_pin **pin, struct ls_entry *e)
{
    struct entry_pin *p = (*pin)->of_entry ? NULL : calloc(1, sizeof(*p));

    if (p == NULL) {
        return ls_log_payload_is_whole(log, e);
    }
    p->pin.of_entry = true;
    p->segment = (struct ls_segment *)*pin;
    p->bytes = (const uint8_t *)e->payload - LS_ENTRY_HEADER_BYTES;
    p->size = e->size;
    p->hash = e->payload_hash;
    *pin = &p->pin;
    e->payload = check_clear(p);
    return e->payload != NULL || report_corrupt(log, e->index, "");
}

void ls_log_unpin(struct ls_log_pin *pin)
{
    if (!pin->of_entry) {
        ls_segment_unref((struct ls_segment *)pin);
        return;
    }
    struct entry_pin *p = (struct entry_pin *)pin;
    drop_payload(p);
    ls_segment_unref(p->segment);
    free(p);
}

void ls_log_shed(struct ls_log_pin *pin)
{
    if (pin->of_entry) {
        struct entry_pin *p = (struct entry_pin *)pin;

        if (p->segment->cipher != NULL ||
            atomic_load_explicit(&copied_bytes, memory_order_relaxed) > COPIED_MOST) {
            drop_payload(p);
        }
    }
}

const void *ls_log_regain(struct ls_log_pin *pin, const void *payload)
{
    if (!pin->of_entry) {
        return payload;
    }
    struct entry_pin *p = (struct entry_pin *)pin;
    if (p->payload == NULL && p->segment->cipher == NULL) {
        return check_clear(p);
    }
    if (p->payload == NULL) {
        p->payload = decrypt(p->segment, p->bytes);
    }
    return p->payload;
}

bool ls_log_is_intact(const struct ls_log_pin *pin)
{
    const struct entry_pin *p = (const struct entry_pin *)pin;

    return !pin->of_entry || p->payload != NULL ||
           ls_hash64(p->bytes + LS_ENTRY_HEADER_BYTES, p->size) == p->hash;
}

struct ls_log_pos ls_log_base(struct ls_log *log)
{
    struct ls_log_pos pos;

    ls_mutex_lock(&log->lock);
    pos = ls_archive_base(log, log->archive.lost);
    ls_mutex_unlock(&log->lock);
    return pos;
}

struct ls_log_pos ls_log_recent_base(struct ls_log *log)
{
    struct ls_log_pos pos;

    ls_mutex_lock(&log->lock);
    pos = log->segments[0]->base;
    ls_mutex_unlock(&log->lock);
    return pos;
}

struct ls_log_pos ls_log_last(struct ls_log *log)
{
    struct ls_log_pos pos;

    ls_mutex_lock(&log->lock);
    pos = log->last;
    ls_mutex_unlock(&log->lock);
    return pos;
}

uint64_t ls_log_durable(struct ls_log *log)
{
    return atomic_load(&log->durable);
}

static const void *context_of(const struct ls_segment *s, size_t *size)
{
    *size = s->context_size;
    return s->map + ls_log_context_start(s->format);
}

const void *ls_log_context(struct ls_log *log, size_t *size)
{
    return context_of(log->segments[0], size);
}

const void *ls_log_newest_context(struct ls_log *log, uint64_t *base, size_t *size)
{
    *base = ls_log_active(log)->base.index;
    return context_of(ls_log_active(log), size);
}

/* Highest segment whose base seqno is at or below seqno, referenced; NULL when the log is later. */
static struct ls_segment *hold_seqno(struct ls_log *log, int64_t seqno, size_t *count)
{
    struct ls_segment *s = NULL;

    ls_mutex_lock(&log->lock);
    if (log->segments[0]->base.seqno <= seqno) {
        size_t lo = 0;
        size_t hi = log->segment_count;
        while (hi - lo > 1) {
            size_t mid = lo + (hi - lo) / 2;
            if (log->segments[mid]->base.seqno <= seqno) {
                lo = mid;
            } else {
                hi = mid;
            }
        }
        s = log->segments[lo];
        *count = s->count;
        ls_segment_ref(s);
    }
    ls_mutex_unlock(&log->lock);
    return s;
}

/* Entry i of a referenced segment. The offsets may move while the writer appends, the bytes of a
 * referenced segment do not change. */
static bool segment_entry(struct ls_log *log, struct ls_segment *s, size_t i, struct ls_entry *out)
{
    ls_mutex_lock(&log->lock);
    struct ls_offsets_way way = ls_offsets_find(s, i);
    ls_mutex_unlock(&log->lock);
    return load_entry(log, s, ls_offsets_follow(s, way), s->base.index + i + 1, out);
}

bool ls_log_find_seqno(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_entry e;
    size_t hi = 0;
    size_t lo = 0; /* entries below lo are at or below seqno, those from hi on above */
    struct ls_segment *s = hold_seqno(log, seqno, &hi);
    bool ok = s != NULL;

    while (ok && lo < hi) {
        size_t mid = lo + (hi - lo) / 2;
        ok = segment_entry(log, s, mid, &e);
        if (ok && e.seqno <= seqno) {
            lo = mid + 1;
        } else {
            hi = mid;
        }
    }
    if (ok && lo == 0) {
        *out = s->base;
    } else if (ok) {
        ok = segment_entry(log, s, lo - 1, &e);
        *out = ls_entry_pos(&e);
    }
    if (s != NULL) {
        ls_segment_unref(s);
    }
    return ok;
}

bool ls_log_find_archived(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_batch_want want = {.kind = LS_BATCH_SEQNO, .seqno = seqno};

    return seqno < log->segments[0]->base.seqno &&
           seqno >= ls_archive_base(log, log->archive.lost).seqno &&
           (ls_prefetch_find_seqno(log, seqno, out) ||
            (ls_prefetch_read_now(log, &want) && ls_prefetch_find_seqno(log, seqno, out)));
}

bool ls_log_find_prepared(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    *out = log->last.seqno <= seqno ? log->last : *ls_prefetch_before_fresh(log, false);
    if (out->seqno > seqno) {
        return ls_archive_base(log, log->archive.lost).seqno <= seqno &&
               ls_prefetch_find_seqno(log, seqno, out);
    }
    for (uint64_t above = log->last.index; out->index + 1 < above;) {
        struct ls_entry e;

        if (!ls_log_peek(log, out->index + (above - out->index) / 2, &e)) {
            return false;
        }
        if (e.seqno <= seqno) {
            *out = ls_entry_pos(&e);
        } else {
            above = e.index;
        }
    }
    return true;
}

/* Seqnos have no gaps, so no entry is read. The oldest ones would come from the disk, and the
 * status must answer even if the disk does not. */
int64_t ls_log_first_seqno(struct ls_log *log)
{
    int64_t base;
    int64_t last;

    ls_mutex_lock(&log->lock);
    base = ls_archive_base(log, log->archive.lost).seqno;
    last = log->last.seqno;
    ls_mutex_unlock(&log->lock);
    return last > base ? base + 1 : LS_SEQNO_UNDEFINED;
}

/* One write for several certification results copies at most so many bytes. */
#define VERDICTS_SPAN 16384

/* Returns the header of an entry whose result lies within VERDICTS_SPAN of `from`, in that segment.
 * NULL: it does not, or its place is not at hand. */
static const uint8_t *find_near(struct ls_log *log, const struct ls_segment *s, uint64_t index,
                                const uint8_t *from)
{
    const uint8_t *head = NULL;

    ls_mutex_lock(&log->lock);
    if (index > log->segments[0]->base.index && index <= log->last.index &&
        find_segment(log, index) == s && s->spacing == 1) {
        head = ls_offsets_find(s, index - s->base.index - 1).bytes;
    }
    ls_mutex_unlock(&log->lock);
    return head != NULL &&
                   (uintptr_t)head + LS_ENTRY_VERDICT_OFFSET - (uintptr_t)from < VERDICTS_SPAN
               ? head
               : NULL;
}

/* Stores the results of the first entries, as far as they lie close together in one segment, and
 * returns how many those are. The bytes between them are written again as they are: nothing else
 * changes a flushed entry. */
static size_t store_verdicts(struct ls_log *log, uint64_t first, const enum ls_verdict *verdicts,
                             size_t count)
{
    uint8_t copy[VERDICTS_SPAN];
    struct ls_error err;
    struct ls_offsets_way way;
    struct ls_entry found;
    const uint8_t *map;
    struct ls_segment *s = hold_entry(log, first, &way, &map);

    if (s == NULL) {
        return 1;
    }
    const uint8_t *head = ls_offsets_follow(s, way), *from = head + LS_ENTRY_VERDICT_OFFSET;
    const bool is_found = way.skip == 0 || load_entry(log, s, head, first, &found);
    size_t done = 0, size = 0;
    bool differs = false;

    while (is_found && head != NULL) {
        const size_t at = (size_t)(head + LS_ENTRY_VERDICT_OFFSET - from);

        memcpy(copy + size, from + size, at - size);
        copy[at] = ls_log_verdict_code((uint8_t)verdicts[done++]);
        differs = differs || copy[at] != from[at];
        size = at + 1;
        head = done < count ? find_near(log, s, first + done, from) : NULL;
    }
    /* A lost certification result is computed again, so a failed write only costs time. The
     * reference keeps the writer from reusing these bytes for another entry meanwhile. */
    if (differs &&
        ls_file_write_at(s->fd, copy, size, (uint64_t)(from - map), s->path, &err) != LS_OK) {
        ls_warn("write-set log: cannot store the certification result of entry %" PRIu64
                ": %s. It is computed again when needed. Check the disk",
                first, err.text);
    }
    ls_segment_unref(s);
    return is_found ? done : 1;
}

void ls_log_set_verdicts(struct ls_log *log, uint64_t first, const enum ls_verdict *verdicts,
                         size_t count)
{
    for (size_t done = 0; done < count;) {
        done += store_verdicts(log, first + done, verdicts + done, count - done);
    }
}

void ls_log_set_verdict(struct ls_log *log, uint64_t index, enum ls_verdict verdict)
{
    ls_log_set_verdicts(log, index, &verdict, 1);
}

void ls_log_get_stats(struct ls_log *log, struct ls_log_stats *out)
{
    *out = (struct ls_log_stats){};
    ls_mutex_lock(&log->lock);
    out->spare_bytes = log->spare_bytes;
    out->bytes = ls_log_table_bytes(log) + log->archive.bytes + out->spare_bytes;
    out->segment_bytes = log->segment_bytes;
    out->segments = log->segment_count + log->archive.count;
    out->recent_segments = log->segment_count;
    out->begun_s = ls_archive_begun(log, log->archive.lost);
    out->encrypted = ls_log_active(log)->cipher != NULL;
    for (size_t i = 0; i < log->segment_count; i++) {
        out->pins += ls_segment_pins(log->segments[i]);
    }
    ls_mutex_unlock(&log->lock);
}
