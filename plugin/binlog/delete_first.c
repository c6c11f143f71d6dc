/* An event that deletes rows has the layout of one that inserts them. */
#include "plugin/binlog/delete_first.h"

#include "plugin/binlog/rows.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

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
