/* See long_annotations.h. */
#include "plugin/provider/mariadb/server/applier/long_annotations.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/mapping.h"
#include "wsrep/os/spill.h"

#include <string.h>

#define DOTS "..."
#define DOTS_BYTES (sizeof(DOTS) - 1)
#define UTF8_TRAILERS_MAX 3

/* The server's file caches copy whatever is shorter than a block. */
static bool is_long(const struct ls_binlog_event *e)
{
    return e->type == LS_EVENT_ANNOTATE && e->size > LS_IO_SIZE;
}

/* Returns the size of the shortened event, which splits no character of UTF-8. */
static size_t put_cut(const struct ls_binlog_event *e, uint8_t *out)
{
    size_t kept = LS_IO_SIZE - DOTS_BYTES;

    for (int i = 0; i < UTF8_TRAILERS_MAX && (e->bytes[kept] & 0xc0) == 0x80; i++) {
        kept--;
    }
    memcpy(out, e->bytes, kept);
    memcpy(out + kept, DOTS, DOTS_BYTES);
    ls_event_set(out, LS_EVENT_SIZE_AT, (uint32_t)(kept + DOTS_BYTES));
    return kept + DOTS_BYTES;
}

static size_t excess_of(const wsrep_buf_t *events, bool removes)
{
    struct ls_reader r = ls_reader_init(events->ptr, events->len);
    struct ls_binlog_event e;
    size_t excess = 0;

    while (ls_events_next(&r, &e)) {
        if (removes) {
            excess += e.type == LS_EVENT_ANNOTATE ? e.size : 0;
        } else {
            excess += is_long(&e) ? e.size - LS_IO_SIZE : 0;
        }
    }
    return excess;
}

void *ls_long_annotations_cut(wsrep_buf_t *events)
{
    const bool removes = ls_symbols.query == NULL && ls_server_has_tables();
    const size_t excess = removes || (ls_mapping_is_paged(events->ptr) && ls_server_has_binlog())
                              ? excess_of(events, removes)
                              : 0;

    if (excess == 0 || !ls_events_are_whole(events->ptr, events->len)) {
        return NULL;
    }
    struct ls_reader r = ls_reader_init(events->ptr, events->len);
    struct ls_binlog_event e;
    uint8_t *copy = ls_spill_alloc(events->len - excess + 1);
    size_t size = 0;

    LS_ASSERT(copy != NULL);
    while (ls_events_next(&r, &e)) {
        if (removes && e.type == LS_EVENT_ANNOTATE) {
            continue;
        }
        if (is_long(&e)) {
            size += put_cut(&e, copy + size);
        } else {
            memcpy(copy + size, e.bytes, e.size);
            size += e.size;
        }
    }
    *events = (wsrep_buf_t){copy, size};
    return copy;
}
