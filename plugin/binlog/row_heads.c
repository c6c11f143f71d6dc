/* No table has the id 0, so such an event only ends its statement. A stamp is a flag that the
 * server does not use, and the low 32 bits of the seqno in place of the event's end in the file,
 * which means nothing in a write-set. */
#include "plugin/binlog/row_heads.h"

#include "plugin/binlog/rows.h"
#include "plugin/binlog/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

#define STAMPED_AT (LS_ROWS_FLAGS_AT + 1)
#define STAMPED 0x40

struct edit {
    ls_row_event_test *is_wanted;
    void *ctx;
    struct ls_piece events;
    uint8_t *out;
    uint32_t stamp;
};

static uint8_t *place_of(const struct edit *d, const struct ls_row_event *e)
{
    return d->out + (e->event.bytes - (const uint8_t *)d->events.data);
}

static void disable(void *ctx, const struct ls_row_event *e)
{
    struct edit *d = ctx;

    if (!d->is_wanted(d->ctx, e)) {
        return;
    }
    if (d->out == NULL) {
        d->out = ls_spill_alloc(d->events.len);
        LS_ASSERT(d->out != NULL);
        memcpy(d->out, d->events.data, d->events.len);
    }
    memset(place_of(d, e) + LS_EVENT_HEADER, 0, LS_ROWS_FLAGS_AT - LS_EVENT_HEADER);
}

void *ls_row_heads_disable(struct ls_piece events, ls_row_event_test *is_wanted, void *ctx)
{
    struct edit d = {.is_wanted = is_wanted, .ctx = ctx, .events = events};

    (void)ls_table_writes_each(events, disable, &d);
    return d.out;
}

static void put_stamp(void *ctx, const struct ls_row_event *e)
{
    const struct edit *d = ctx;

    if (d->is_wanted(d->ctx, e)) {
        place_of(d, e)[STAMPED_AT] |= STAMPED;
        ls_event_set(place_of(d, e), LS_EVENT_END_AT, d->stamp);
    }
}

void ls_row_heads_stamp(void *events, size_t size, ls_row_event_test *is_wanted, void *ctx,
                        int64_t stamp)
{
    struct edit d = {is_wanted, ctx, {events, size}, events, (uint32_t)stamp};

    (void)ls_table_writes_each(d.events, put_stamp, &d);
}

bool ls_row_heads_read_stamp(struct ls_piece events, int64_t seqno, int64_t *stamp)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;

    while (ls_events_next(&r, &e)) {
        if (ls_event_has_rows(e.type) && e.size > STAMPED_AT &&
            (e.bytes[STAMPED_AT] & STAMPED) != 0) {
            *stamp = seqno - (uint32_t)((uint32_t)seqno - ls_event_get(e.bytes, LS_EVENT_END_AT));
            return true;
        }
    }
    return false;
}

/* ---- rows of a table without a key ---- */

/* An event that deletes rows has the layout of one that inserts them. */

#define INSERT_TO_DELETE 2 /* between their types, in each version and with compression */

struct copy {
    bool (*is_wanted)(void *ctx, const struct ls_row_event *e);
    void *ctx;
    uint8_t *bytes;
    size_t size;
};

static uint8_t *append(struct copy *c, const void *bytes, size_t size)
{
    c->bytes = ls_spill_resize(c->bytes, c->size + size, LS_SPILL_TRANSIENT);
    LS_ASSERT(c->bytes != NULL);
    c->size += size;
    return memcpy(c->bytes + c->size - size, bytes, size);
}

/* Each delete is a statement of its own. */
static void add_delete(void *ctx, const struct ls_row_event *e)
{
    struct copy *c = ctx;

    if (e->inserts && c->is_wanted(c->ctx, e)) {
        (void)append(c, e->map.bytes, e->map.size);
        uint8_t *event = append(c, e->event.bytes, e->event.size);
        event[LS_EVENT_TYPE_AT] += INSERT_TO_DELETE;
        event[LS_ROWS_FLAGS_AT] |= LS_ROWS_STATEMENT_END;
    }
}

void *ls_delete_first_alone(struct ls_piece events,
                            bool (*is_wanted)(void *ctx, const struct ls_row_event *e), void *ctx,
                            size_t *size)
{
    struct copy c = {.is_wanted = is_wanted, .ctx = ctx};

    (void)ls_table_writes_each(events, add_delete, &c);
    *size = c.size;
    return c.bytes;
}

void *ls_delete_first(struct ls_piece events,
                      bool (*is_wanted)(void *ctx, const struct ls_row_event *e), void *ctx,
                      size_t *copy_size)
{
    struct copy c = {};

    c.bytes = ls_delete_first_alone(events, is_wanted, ctx, &c.size);
    if (c.bytes != NULL) {
        (void)append(&c, events.data, events.len);
    }
    *copy_size = c.size;
    return c.bytes;
}
