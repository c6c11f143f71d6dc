/* See prefetch.h. */
#include "gcomm/log/prefetch.h"

#include "gcomm/log/log_internal.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>

/* Several times what may be in flight to one node, whose acknowledgements need those entries. */
constexpr size_t KEPT_BYTES = 48 << 20;
constexpr int64_t IDLE_US = 5'000'000;
constexpr int64_t RETRY_US = 1'000'000;

/* ---- the reading threads ---- */

/* A thread that runs one read of batch.h at a time for the writer, and frees large batches.
 * Every function but run() is for the writer's thread. */

static void *run(void *arg)
{
    struct ls_read_thread *t = arg;

    ls_mutex_lock(&t->mutex);
    while (!t->stop || t->garbage != NULL) {
        struct ls_batch *b = t->garbage;

        if (b != NULL) {
            t->garbage = b->next;
            ls_mutex_unlock(&t->mutex);
            ls_batch_free(b);
            ls_mutex_lock(&t->mutex);
        } else if (t->reading) {
            ls_mutex_unlock(&t->mutex);
            ls_batch_read(t->log, &t->read);
            ls_mutex_lock(&t->mutex);
            t->reading = false;
            ls_cond_broadcast(&t->changed);
            if (t->finished != NULL) { /* under the mutex, so that it never follows a cancel */
                t->finished(t->finished_ctx);
            }
        } else {
            ls_cond_wait(&t->changed, &t->mutex);
        }
    }
    ls_mutex_unlock(&t->mutex);
    return NULL;
}

static void read_thread_init(struct ls_read_thread *t, struct ls_log *log,
                             const struct ls_log_options *opt)
{
    t->log = log;
    t->finished = opt->written;
    t->finished_ctx = opt->context_ctx;
    ls_mutex_init(&t->mutex);
    ls_cond_init(&t->changed);
}

/* The thread is not busy. If it cannot be started, the caller reads. */
static void read_thread_start(struct ls_read_thread *t, const struct ls_batch_read *read)
{
    t->busy = true;
    t->read = *read;
    t->read.cancel = &t->cancel;
    atomic_store(&t->cancel, false);
    t->started = t->started || ls_thread_start(&t->thread, "ls-log-read", run, t);
    if (!t->started) {
        ls_batch_read(t->log, &t->read);
        return;
    }
    ls_mutex_lock(&t->mutex);
    t->reading = true;
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
}

/* The finished read, valid until the next start; NULL: there is none. With `cancel` it waits for
 * the system call in progress. */
static struct ls_batch_read *read_thread_take(struct ls_read_thread *t, bool cancel)
{
    if (!t->busy) {
        return NULL;
    }
    if (cancel) {
        atomic_store(&t->cancel, true);
    }
    ls_mutex_lock(&t->mutex);
    while (cancel && t->reading) {
        ls_cond_wait(&t->changed, &t->mutex);
    }
    t->busy = t->reading;
    ls_mutex_unlock(&t->mutex);
    return t->busy ? NULL : &t->read;
}

static void read_thread_free(struct ls_read_thread *t, struct ls_batch *b)
{
    if (!t->started) {
        ls_batch_free(b);
        return;
    }
    ls_mutex_lock(&t->mutex);
    b->next = t->garbage;
    t->garbage = b;
    ls_mutex_unlock(&t->mutex);
    ls_cond_broadcast(&t->changed);
}

/* It is not busy. */
static void read_thread_stop(struct ls_read_thread *t)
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

void ls_prefetch_init(struct ls_log *log, const struct ls_log_options *opt)
{
    for (size_t i = 0; i < 2; i++) {
        read_thread_init(&log->prefetch.threads[i], log, opt);
    }
}

/* ---- what is fresh ---- */

void ls_log_age(struct ls_log *log)
{
    log->prefetch.aged = log->prefetch.aging;
    log->prefetch.aging = log->last;
}

void ls_prefetch_evicted(struct ls_log *log, const struct ls_log_pos *end)
{
    struct ls_prefetch *p = &log->prefetch;

    p->aged = p->aged.index < end->index ? *end : p->aged;
    p->aging = p->aging.index < end->index ? *end : p->aging;
}

const struct ls_log_pos *ls_prefetch_before_fresh(const struct ls_log *log, bool later)
{
    const struct ls_log_pos *pos = later ? &log->prefetch.aging : &log->prefetch.aged;

    return pos->index > log->segments[0]->base.index ? pos : &log->segments[0]->base;
}

/* ---- large entries that are still being written ---- */

static const struct ls_log_loan *find_unwritten(const struct ls_prefetch *p, uint64_t index)
{
    for (size_t i = 0; i < p->unwritten_count; i++) {
        if (p->unwritten[i].index == index) {
            return &p->unwritten[i].loan;
        }
    }
    return NULL;
}

/* Such an entry is sent from memory: a quorum must not wait for this node's disk (rule 19). */
static bool hold_unwritten(struct ls_log *log, uint64_t index)
{
    struct ls_prefetch *p = &log->prefetch;

    if (find_unwritten(p, index) != NULL) {
        return true;
    }
    if (p->unwritten_count == LS_PREFETCH_UNWRITTEN ||
        !ls_backlog_share(log, index, &p->unwritten[p->unwritten_count].loan)) {
        return false;
    }
    p->unwritten[p->unwritten_count++].index = index;
    return true;
}

static void release_unwritten(struct ls_prefetch *p)
{
    while (p->unwritten_count > 0) {
        const struct ls_log_loan *loan = &p->unwritten[--p->unwritten_count].loan;

        loan->release(loan->ctx, loan->payload);
    }
}

/* ---- the batches ---- */

static void unref(struct ls_batch *b)
{
    if (--b->refs > 0) {
        return;
    }
    if (b->large) { /* free() gives it back to the kernel page by page */
        read_thread_free(&b->log->prefetch.threads[1], b);
    } else {
        ls_batch_free(b);
    }
}

static struct ls_batch *use(struct ls_prefetch *p, struct ls_batch **link)
{
    struct ls_batch *b = *link;

    *link = b->next;
    b->next = p->batches;
    p->batches = b;
    b->used = true;
    return b;
}

/* A certification result that was stored after the read is not in the batch. */
static bool is_usable(const struct ls_batch *b, const struct ls_entry *e, bool with_payload)
{
    if (e->type != LS_ENTRY_WRITESET) {
        return e->payload != NULL;
    }
    return (e->payload != NULL || !with_payload) &&
           (e->verdict != LS_VERDICT_UNKNOWN || e->index <= b->delivered ||
            e->index > b->log->prefetch.delivered);
}

/* The batch that has what is wanted, and where. A large batch is used only for its payload. */
static struct ls_batch *find(struct ls_log *log, const struct ls_batch_want *want, size_t *i)
{
    for (struct ls_batch **link = &log->prefetch.batches; *link != NULL; link = &(*link)->next) {
        const struct ls_batch *b = *link;

        if (b->large != (want->kind == LS_BATCH_LARGE)) {
            continue;
        }
        if (want->kind == LS_BATCH_SEQNO) {
            int64_t lowest = b->start.chained ? b->start.before.seqno : b->entries[0].seqno;

            if (lowest <= want->seqno && want->seqno < b->entries[b->count - 1].seqno) {
                for (*i = 0; b->entries[*i].seqno <= want->seqno; ++*i) {
                }
                return use(&log->prefetch, link);
            }
        } else if (want->index - b->entries[0].index < b->count) {
            *i = (size_t)(want->index - b->entries[0].index);
            if (b->large || is_usable(b, &b->entries[*i], want->kind == LS_BATCH_PAYLOAD)) {
                return use(&log->prefetch, link);
            }
        }
    }
    return NULL;
}

bool ls_prefetch_get(struct ls_log *log, uint64_t index, bool peek, struct ls_entry *out)
{
    struct ls_batch_want want = {.kind = peek ? LS_BATCH_HEADER : LS_BATCH_PAYLOAD, .index = index};
    size_t i;
    const struct ls_batch *b =
        index <= ls_prefetch_before_fresh(log, false)->index ? find(log, &want, &i) : NULL;

    if (b != NULL) {
        *out = b->entries[i];
    }
    return b != NULL;
}

bool ls_prefetch_find_seqno(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    size_t i;
    const struct ls_batch *b =
        find(log, &(struct ls_batch_want){.kind = LS_BATCH_SEQNO, .seqno = seqno}, &i);

    if (b != NULL) {
        *out = ls_batch_place(b, i).before;
    }
    return b != NULL;
}

static void give_back(void *ctx, const void *payload)
{
    unref(ctx);
}

bool ls_log_lend(struct ls_log *log, uint64_t index, struct ls_log_loan *out)
{
    const struct ls_log_loan *unwritten = find_unwritten(&log->prefetch, index);
    size_t i;

    if (unwritten != NULL) {
        *out = ls_backlog_share_again(unwritten);
        return true;
    }
    struct ls_batch *b =
        find(log, &(struct ls_batch_want){.kind = LS_BATCH_LARGE, .index = index}, &i);

    if (b != NULL) {
        b->refs++;
        b->lent = true;
        *out = (struct ls_log_loan){b->entries[0].payload, give_back, b};
    }
    return b != NULL;
}

void ls_prefetch_trim(struct ls_log *log)
{
    struct ls_batch **link = &log->prefetch.batches;
    int64_t now_us = *link != NULL ? ls_clock_us() : 0;
    size_t bytes = 0;

    while (*link != NULL) {
        struct ls_batch *b = *link;

        b->used_us = b->used ? now_us : b->used_us;
        b->used = false;
        if (b->lent || now_us - b->used_us > IDLE_US || (!b->large && bytes > KEPT_BYTES)) {
            *link = b->next;
            unref(b);
        } else {
            bytes += b->large ? 0 : b->bytes;
            link = &b->next;
        }
    }
}

/* ---- reads ---- */

static bool is_same(const struct ls_batch_want *a, const struct ls_batch_want *b)
{
    return a->kind == b->kind && a->index == b->index && a->seqno == b->seqno;
}

static bool precedes(const struct ls_log_pos *pos, const struct ls_batch_want *want)
{
    return want->kind == LS_BATCH_SEQNO ? pos->seqno <= want->seqno : pos->index < want->index;
}

/* Archived segments are counted first, then the recent ones. */
static struct ls_log_pos base_of(const struct ls_log *log, size_t n)
{
    size_t archived = log->archive.count;

    return n < archived                        ? log->archive.segments[n].base
           : n < archived + log->segment_count ? log->segments[n - archived]->base
                                               : log->last;
}

/* The last segment whose base precedes what is wanted. False: the log starts later. */
static bool find_segment(const struct ls_log *log, const struct ls_batch_want *want, size_t *n)
{
    size_t lo = log->archive.lost;
    size_t hi = log->archive.count + log->segment_count;

    while (lo < hi) {
        size_t mid = lo + (hi - lo) / 2;
        struct ls_log_pos base = base_of(log, mid);

        if (precedes(&base, want)) {
            lo = mid + 1;
        } else {
            hi = mid;
        }
    }
    *n = lo - 1;
    return lo > log->archive.lost;
}

bool ls_log_find_segment(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    size_t n;
    bool found =
        find_segment(log, &(struct ls_batch_want){.kind = LS_BATCH_SEQNO, .seqno = seqno}, &n);

    if (found) {
        *out = base_of(log, n);
    }
    return found;
}

/* An archived segment has no index, so a read starts at the nearest place that a batch shows. */
static void start_nearer(const struct ls_log *log, struct ls_batch_read *r)
{
    for (const struct ls_batch *b = log->prefetch.batches; b != NULL; b = b->next) {
        uint64_t first = b->entries[0].index;
        bool inside = r->want.kind != LS_BATCH_SEQNO && r->want.index - first < b->count;
        struct ls_batch_place place =
            ls_batch_place(b, inside ? (size_t)(r->want.index - first) : b->count);

        if (b->number == r->number && precedes(&place.before, &r->want) &&
            place.before.index > r->from.before.index) {
            r->from = place;
        }
    }
}

/* False: the files do not hold it. */
static bool plan(struct ls_log *log, const struct ls_batch_want *want, struct ls_batch_read *r)
{
    size_t n;

    if (precedes(&log->last, want) || !find_segment(log, want, &n)) {
        return false;
    }
    *r = (struct ls_batch_read){.want = *want, .base = base_of(log, n), .end = base_of(log, n + 1)};
    r->from = (struct ls_batch_place){.before = r->base, .chained = true};
    if (n < log->archive.count) {
        r->number = log->archive.segments[n].number;
        r->key_id = log->archive.segments[n].key_id;
        r->end_offset = log->archive.segments[n].bytes;
    } else {
        struct ls_segment *s = r->segment = log->segments[n - log->archive.count];

        ls_segment_ref(s);
        r->number = s->number;
        r->end_offset = s->used;
        size_t i = want->kind != LS_BATCH_SEQNO ? (size_t)(want->index - s->base.index - 1) : 0;
        i -= i % s->spacing; /* the nearest entry that has an offset */
        if (i > 0) {
            r->from = (struct ls_batch_place){.offset = ls_segment_offset(s, i),
                                              .before.index = s->base.index + i};
        }
    }
    start_nearer(log, r);
    return true;
}

/* The segment may have been purged, or moved to another key, during the read. */
static void archived_failed(struct ls_log *log, const struct ls_batch_read *r)
{
    for (size_t i = log->archive.lost; i < log->archive.count; i++) {
        const struct ls_archived *a = &log->archive.segments[i];

        if (a->number == r->number && a->key_id == r->key_id) {
            ls_archive_failed(log, i, r->rc, r->error.text);
        }
    }
}

/* Takes the result of a read. True: a recent segment is corrupt. */
static bool finish(struct ls_log *log, struct ls_batch_read *r, uint64_t delivered)
{
    struct ls_prefetch *p = &log->prefetch;
    struct ls_batch *b = r->batch;
    bool recent = r->segment != NULL;

    if (recent) {
        ls_segment_unref(r->segment);
    }
    if (r->rc == LS_OK) {
        b->log = log;
        b->refs = 1;
        b->delivered = delivered;
        b->used = true;
        b->next = p->batches;
        p->batches = b;
        return false;
    }
    if (r->rc == LS_E_INTERRUPTED) {
        return false;
    }
    bool corrupt = recent && r->rc != LS_E_NOMEM;
    p->failures[p->failure_count++ % LS_PREFETCH_FAILURES] = (struct ls_prefetch_failure){
        .want = r->want, .corrupt = corrupt, .retry_us = ls_clock_us() + RETRY_US};
    if (!recent) {
        archived_failed(log, r);
    } else if (ls_log_may_report_corrupt(log)) {
        if (corrupt) {
            ls_error_log("write-set log: entry %" PRIu64 " is corrupt. Check the disk: %s. After a "
                         "restart this node receives what it lacks by IST or SST",
                         r->failed_index, r->error.text);
        } else {
            ls_warn("write-set log: no memory to read an entry for a node that catches up. That "
                    "node waits; free memory on this one");
        }
    }
    return corrupt;
}

bool ls_prefetch_read_now(struct ls_log *log, const struct ls_batch_want *want)
{
    static const atomic_bool never;
    struct ls_batch_read r;

    if (!plan(log, want, &r)) {
        return false;
    }
    r.cancel = &never;
    ls_batch_read(log, &r);
    (void)finish(log, &r, log->prefetch.delivered);
    return r.rc == LS_OK;
}

/* A large entry that is still being written, and could not be held, stays in the queue. */
static void start_reads(struct ls_log *log)
{
    struct ls_prefetch *p = &log->prefetch;
    size_t kept = 0;

    for (size_t k = 0; k < p->want_count; k++) {
        struct ls_batch_want want = p->wants[k];
        size_t lane = want.kind == LS_BATCH_LARGE;
        struct ls_batch_read r;
        size_t i;

        if (p->threads[lane].busy || want.index > log->last.index) {
            p->wants[kept++] = want;
        } else if (find(log, &want, &i) == NULL && plan(log, &want, &r)) {
            p->delivered_at_start[lane] = p->delivered;
            read_thread_start(&p->threads[lane], &r);
        }
    }
    p->want_count = kept;
}

static bool is_requested(const struct ls_prefetch *p, const struct ls_batch_want *want)
{
    const struct ls_read_thread *t = &p->threads[want->kind == LS_BATCH_LARGE];
    bool requested = t->busy && is_same(&t->read.want, want);

    for (size_t i = 0; i < p->want_count && !requested; i++) {
        requested = is_same(&p->wants[i], want);
    }
    return requested;
}

/* After corruption a lookup counts as prepared, so that its caller learns that it fails. A payload
 * never does: nothing unchecked may be sent. */
static bool request(struct ls_log *log, const struct ls_batch_want *want)
{
    struct ls_prefetch *p = &log->prefetch;
    struct ls_log_pos base = ls_archive_base(log, log->archive.lost);
    size_t i;

    if (!precedes(&base, want) || find(log, want, &i) != NULL) {
        return true;
    }
    for (i = 0; i < LS_PREFETCH_FAILURES; i++) {
        const struct ls_prefetch_failure *f = &p->failures[i];

        if (is_same(&f->want, want) && ls_clock_us() < f->retry_us) {
            return f->corrupt && (want->kind == LS_BATCH_HEADER || want->kind == LS_BATCH_SEQNO);
        }
    }
    if (p->want_count < LS_PREFETCH_WANTS && !is_requested(p, want)) {
        p->wants[p->want_count++] = *want;
        start_reads(log);
    }
    return false;
}

bool ls_log_prepare(struct ls_log *log, const struct ls_need *need)
{
    const struct ls_log_pos *before = ls_prefetch_before_fresh(log, need->later);
    struct ls_batch_want want = {.kind = LS_BATCH_HEADER, .index = need->index};

    if (need->kind == LS_NEED_SEQNO) {
        return before->seqno <= need->seqno ||
               request(log, &(struct ls_batch_want){.kind = LS_BATCH_SEQNO, .seqno = need->seqno});
    }
    bool fresh = need->index > before->index;
    if (!fresh && !request(log, &want)) {
        return false;
    }
    if (need->kind == LS_NEED_ENTRY) {
        return true;
    }
    want.kind = need->size > LS_LOG_LARGE_BYTES ? LS_BATCH_LARGE : LS_BATCH_PAYLOAD;
    return (want.kind == LS_BATCH_LARGE ? hold_unwritten(log, need->index) : fresh) ||
           request(log, &want);
}

bool ls_log_collect(struct ls_log *log, uint64_t delivered, bool *corrupt)
{
    struct ls_prefetch *p = &log->prefetch;
    bool finished = false;

    p->delivered = delivered;
    release_unwritten(p);
    for (size_t lane = 0; lane < 2; lane++) {
        struct ls_batch_read *r = read_thread_take(&p->threads[lane], false);

        if (r != NULL) {
            ls_prefetch_trim(log);
            *corrupt |= finish(log, r, p->delivered_at_start[lane]);
            finished = true;
        }
    }
    start_reads(log);
    return finished;
}

void ls_log_cancel_reads(struct ls_log *log)
{
    struct ls_prefetch *p = &log->prefetch;

    p->want_count = 0;
    release_unwritten(p);
    for (size_t lane = 0; lane < 2; lane++) {
        struct ls_batch_read *r = read_thread_take(&p->threads[lane], true);

        if (r != NULL) {
            (void)finish(log, r, p->delivered_at_start[lane]);
        }
    }
}

void ls_prefetch_forget(struct ls_log *log, const struct ls_log_pos *last)
{
    struct ls_prefetch *p = &log->prefetch;

    ls_log_cancel_reads(log);
    while (p->batches != NULL) {
        struct ls_batch *b = p->batches;

        p->batches = b->next;
        unref(b);
    }
    for (size_t i = 0; i < LS_PREFETCH_FAILURES; i++) {
        p->failures[i].retry_us = 0;
    }
    p->aged = p->aged.index < last->index ? p->aged : *last;
    p->aging = p->aging.index < last->index ? p->aging : *last;
}

void ls_prefetch_free(struct ls_log *log)
{
    ls_prefetch_forget(log, &log->last);
    for (size_t lane = 0; lane < 2; lane++) {
        read_thread_stop(&log->prefetch.threads[lane]);
    }
}
