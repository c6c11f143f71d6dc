/* See backlog.h. */
#include "gcomm/log/backlog.h"

#include "gcomm/log/log_internal.h"
#include "gcomm/log/roll.h"
#include "gcomm/log/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

static bool is_lent(const struct ls_backlog_item *item)
{
    return item->loan.release != NULL;
}

static uint64_t counted_bytes(const struct ls_backlog_item *item)
{
    return sizeof(*item) + (is_lent(item) ? LS_LOG_LARGE_BYTES : item->entry.size);
}

struct ls_log_pos ls_backlog_tail(const struct ls_log *log)
{
    const struct ls_backlog *b = &log->backlog;

    return b->count > 0 ? ls_entry_pos(&b->items[b->count - 1].entry) : log->tail;
}

bool ls_backlog_has_capacity(const struct ls_log *log, uint64_t bytes)
{
    return bytes <= LS_LOG_LARGE_BYTES && log->backlog.bytes + bytes <= LS_BACKLOG_MAX_BYTES;
}

bool ls_backlog_get(const struct ls_log *log, uint64_t index, struct ls_entry *out)
{
    const struct ls_backlog *b = &log->backlog;

    if (b->count == 0 || index < b->items[0].entry.index ||
        index - b->items[0].entry.index >= b->count) {
        return false;
    }
    *out = b->items[index - b->items[0].entry.index].entry;
    return true;
}

bool ls_log_find_unwritten(struct ls_log *log, int64_t seqno, struct ls_log_pos *out)
{
    const struct ls_backlog *b = &log->backlog;

    for (size_t i = b->count; i-- > 0;) {
        if (b->items[i].entry.seqno <= seqno) {
            *out = ls_entry_pos(&b->items[i].entry);
            return true;
        }
    }
    return false;
}

uint64_t ls_log_unallocated_bytes(struct ls_log *log)
{
    return log->backlog.unallocated;
}

/* ---- sharing ---- */

struct shared_loan {
    struct ls_log_loan loan;
    size_t refs;
};

static void release_shared(void *ctx, const void *payload)
{
    struct shared_loan *s = ctx;

    if (--s->refs == 0) {
        s->loan.release(s->loan.ctx, payload);
        free(s);
    }
}

struct ls_log_loan ls_backlog_share_again(const struct ls_log_loan *loan)
{
    ((struct shared_loan *)loan->ctx)->refs++;
    return *loan;
}

bool ls_backlog_share(struct ls_log *log, uint64_t index, struct ls_log_loan *out)
{
    struct ls_backlog *b = &log->backlog;

    if (b->count == 0 || index - b->items[0].entry.index >= b->count) {
        return false;
    }
    struct ls_backlog_item *item = &b->items[index - b->items[0].entry.index];
    if (item->loan.release != release_shared) {
        struct shared_loan *s = is_lent(item) ? malloc(sizeof(*s)) : NULL;

        if (s == NULL) {
            return false;
        }
        *s = (struct shared_loan){item->loan, 1};
        item->loan = (struct ls_log_loan){item->loan.payload, release_shared, s};
    }
    *out = ls_backlog_share_again(&item->loan);
    return true;
}

/* ---- adding ---- */

static enum ls_rc no_memory(struct ls_error *err)
{
    return ls_error_set(err, LS_E_NOMEM, "no memory for an entry of the write-set log");
}

static bool push(struct ls_log *log, const struct ls_backlog_item *item)
{
    struct ls_backlog *b = &log->backlog;
    const struct ls_segment *s = ls_log_active(log);

    if (b->count == b->capacity) {
        size_t capacity = b->capacity == 0 ? 16 : 2 * b->capacity;
        struct ls_backlog_item *items = realloc(b->items, capacity * sizeof(*items));

        if (items == NULL) {
            return false;
        }
        b->items = items;
        b->capacity = capacity;
    }
    if (b->count == 0) {
        b->segment_used = s->used + log->buf_used;
    } else {
        b->unallocated += item->entry.size;
    }
    b->items[b->count++] = *item;
    b->bytes += counted_bytes(item);
    b->segment_used += ls_log_stride(s->cipher != NULL, item->entry.size);
    return true;
}

enum ls_rc ls_backlog_add_copy(struct ls_log *log, const struct ls_entry *e,
                               const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    struct ls_backlog_item item = {.entry = *e};
    uint8_t *copy = ls_spill_resize(NULL, (size_t)e->size + 1, LS_SPILL_FOR_LOG);
    size_t at = 0;

    LS_ASSERT(log->backlog.count > 0);
    item.entry.payload = copy;
    if (copy == NULL || !push(log, &item)) {
        ls_spill_free(copy);
        return no_memory(err);
    }
    for (size_t i = 0; i < count; at += pieces[i++].len) {
        if (pieces[i].len > 0) {
            memcpy(copy + at, pieces[i].data, pieces[i].len);
        }
    }
    return LS_OK;
}

static enum ls_rc start_first(struct ls_log *log, struct ls_error *err)
{
    return ls_large_start(log, &log->backlog.thread, &log->backlog.items[0].entry, err);
}

enum ls_rc ls_backlog_add_lent(struct ls_log *log, const struct ls_entry *e,
                               const struct ls_log_loan *loan, struct ls_error *err)
{
    struct ls_backlog_item item = {.entry = *e, .loan = *loan};

    item.entry.payload = loan->payload;
    if (!push(log, &item)) {
        loan->release(loan->ctx, loan->payload);
        return no_memory(err);
    }
    return log->backlog.count == 1 ? start_first(log, err) : LS_OK;
}

/* ---- writing ---- */

enum ls_rc ls_backlog_bypass(struct ls_log *log, const struct ls_entry *e,
                             const struct ls_piece *pieces, size_t count, struct ls_error *err)
{
    return ls_log_active(log)->cipher != NULL && e->size >= LS_LOG_DIRECT_BYTES
               ? ls_large_append(log, e, pieces, count, err)
               : ls_log_write_entry(log, e, pieces, count, err);
}

static void drop_first(struct ls_backlog *b, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct ls_backlog_item *item = &b->items[i];

        b->bytes -= counted_bytes(item);
        b->unallocated -= i + 1 < b->count ? b->items[i + 1].entry.size : 0;
        free(item->context);
        if (is_lent(item)) {
            item->loan.release(item->loan.ctx, item->loan.payload);
        } else {
            ls_spill_free((void *)item->entry.payload);
        }
    }
    b->count -= count;
    if (b->count > 0) {
        memmove(b->items, b->items + count, b->count * sizeof(*b->items));
    }
}

/* Publishes the first entry, which the thread has written, and writes the copies behind it. Their
 * appends have succeeded, so any error here is the log's failure. */
static enum ls_rc advance(struct ls_log *log, struct ls_error *err)
{
    struct ls_backlog *b = &log->backlog;
    struct ls_error why;
    enum ls_rc rc = ls_large_finish(log, &b->thread, &why);
    size_t done = 0;

    for (; rc == LS_OK && done < b->count && (done == 0 || !is_lent(&b->items[done])); done++) {
        const struct ls_backlog_item *item = &b->items[done];
        struct ls_piece piece = {.data = item->entry.payload, .len = item->entry.size};

        if (done > 0) {
            rc = ls_backlog_bypass(log, &item->entry, &piece, 1, &why);
        }
        if (rc == LS_OK && item->context != NULL) {
            rc = ls_log_write_out(log, &why);
        }
        if (rc == LS_OK && item->context != NULL) {
            rc = ls_log_roll(log, item->context, item->context_size, &why);
        }
    }
    if (rc == LS_OK) {
        rc = ls_log_write_out(log, &why);
    }
    if (rc != LS_OK) {
        return ls_log_fail(log, &why, err);
    }
    drop_first(b, done);
    return b->count > 0 ? start_first(log, err) : LS_OK;
}

enum ls_rc ls_backlog_flush(struct ls_log *log, struct ls_error *err)
{
    struct ls_backlog *b = &log->backlog;

    if (ls_large_is_written(&b->thread)) {
        enum ls_rc rc = advance(log, err);

        if (rc != LS_OK || b->count == 0) {
            return rc;
        }
    }
    /* The context is that of the newest entry only now. Without it, a backlog that never runs
     * empty would never end its segment. */
    struct ls_backlog_item *last = &b->items[b->count - 1];
    if (last->context == NULL && ls_log_is_segment_due(log, b->segment_used)) {
        last->context = ls_log_ask_context(log, &last->context_size);
        if (last->context != NULL) {
            b->segment_used = 0;
        }
    }
    return LS_OK;
}

enum ls_rc ls_log_drain(struct ls_log *log, struct ls_error *err)
{
    ls_large_wait(&log->backlog.thread); /* in a failed log too: the caller may close it next */
    enum ls_rc rc = ls_log_check_failed(log, err);

    while (rc == LS_OK && log->backlog.count > 0) {
        rc = advance(log, err);
    }
    return rc;
}

void ls_backlog_free(struct ls_log *log)
{
    ls_large_stop(&log->backlog.thread);
    drop_first(&log->backlog, log->backlog.count);
    free(log->backlog.items);
}
