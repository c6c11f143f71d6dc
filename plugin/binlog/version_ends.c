/* Measures the copy in a first pass, since a compressed event is copied without its compression. */
#include "plugin/binlog/version_ends.h"

#include "plugin/binlog/rows.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/binlog/write.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

static const uint8_t rest[] = {0xff, 0xff, 0xff, 0x0f, 0x42, 0x3f};
static constexpr size_t end_size = 1 + sizeof(rest);

bool ls_version_end_is_current(struct ls_piece value)
{
    const uint8_t *bytes = value.data;

    return value.len == end_size && (bytes[0] == LS_ENDS_IN_2038 || bytes[0] == LS_ENDS_IN_2106) &&
           memcmp(bytes + 1, rest, sizeof(rest)) == 0;
}

size_t ls_version_end_find(struct ls_piece key, enum ls_version_end end)
{
    const uint8_t *bytes = key.data;

    for (size_t after = key.len; after >= end_size; after--) {
        const size_t at = after - end_size;

        if (bytes[at] == end &&
            ls_version_end_is_current((struct ls_piece){bytes + at, end_size})) {
            return at;
        }
    }
    return key.len;
}

struct pass {
    enum ls_version_end end;
    ls_end_column_fn *column_of;
    void *ctx;
    uint8_t *out; /* NULL: it only measures */
    size_t size, room;
    bool has_other_end;
};

struct table {
    struct ls_table_map map;
    struct ls_value values[LS_COLUMNS_MAX];
};

/* Returns where the bytes are in the copy, or NULL. */
static uint8_t *put(struct pass *p, const void *bytes, size_t size)
{
    const bool fits = p->out != NULL && p->size <= p->room && size <= p->room - p->size;
    uint8_t *at = fits ? memcpy(p->out + p->size, bytes, size) : NULL;

    p->size += size;
    return at;
}

/* Returns the first byte of the image's row_end if the row is current, and else NULL. */
static const uint8_t *current_end(const struct table *t, int column)
{
    if ((uint32_t)column >= t->map.count || t->map.columns[column].type != LS_TYPE_TIMESTAMP) {
        return NULL;
    }
    const struct ls_value *v = &t->values[column];
    return v->state == LS_VALUE_SET &&
                   ls_version_end_is_current((struct ls_piece){v->bytes, v->size})
               ? v->bytes
               : NULL;
}

/* Copies the rows, which are not compressed, and sets their ends. */
static void put_rows(struct pass *p, struct table *t, struct ls_rows *rows, int column)
{
    const uint8_t *first = rows->rest.pos;
    uint8_t *copy = put(p, first, ls_reader_left(&rows->rest));
    unsigned image = 0;

    for (size_t left; (left = ls_reader_left(&rows->rest)) > 0 &&
                      ls_rows_next_image(rows, &t->map, image, t->values) &&
                      ls_reader_left(&rows->rest) < left;) {
        const uint8_t *end = current_end(t, column);

        p->has_other_end |= end != NULL && *end != p->end;
        if (end != NULL && copy != NULL) {
            copy[end - first] = p->end;
        }
        image = rows->kind == LS_ROW_UPDATE ? 1 - image : 0;
    }
}

/* False: the event cannot be read, and nothing was put. */
static bool put_versioned(struct pass *p, const struct ls_row_event *e, int column)
{
    struct table *t = ls_alloc_raw(sizeof(*t));
    struct ls_rows rows;
    void *inflated = NULL;
    size_t size = 0;
    bool ok = ls_rows_read(&e->event, &rows) && ls_table_map_read(&e->map, &t->map);

    if (ok && rows.compressed) {
        inflated = ls_events_inflate(&rows.rest, &size);
        ok = inflated != NULL;
    }
    if (ok) {
        rows.rest = inflated != NULL ? ls_reader_init(inflated, size) : rows.rest;
        uint8_t *head = put(p, e->event.bytes, rows.head);
        if (head != NULL && inflated != NULL) {
            head[LS_EVENT_TYPE_AT] = rows.plain_type;
            ls_event_set(head, LS_EVENT_SIZE_AT, (uint32_t)(rows.head + size));
        }
        put_rows(p, t, &rows, column);
    }
    free(inflated);
    free(t);
    return ok;
}

/* Returns whether the bytes end with an event. */
static bool run(struct pass *p, struct ls_piece events)
{
    struct ls_event_walk walk = ls_event_walk_begin(events);
    struct ls_row_event e;
    const uint8_t *asked = NULL; /* the map whose table `column` is of */
    int column = LS_NO_END_COLUMN;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (step == LS_WALK_ROWS && e.map.bytes != asked) {
            asked = e.map.bytes;
            column = p->column_of(p->ctx, (struct ls_piece[]){e.schema, e.table});
        }
        if (step != LS_WALK_ROWS || column == LS_NO_END_COLUMN || !put_versioned(p, &e, column)) {
            (void)put(p, e.event.bytes, e.event.size);
        }
    }
    return walk.is_whole;
}

/* The second pass can meet another definition, if the table was changed on this node alone. */
void *ls_version_ends_set(struct ls_piece events, enum ls_version_end end,
                          ls_end_column_fn *column_of, void *ctx, size_t *size)
{
    struct pass p = {.end = end, .column_of = column_of, .ctx = ctx};

    if (!run(&p, events) || !p.has_other_end) {
        return NULL;
    }
    while (p.size > p.room) {
        ls_spill_free(p.out);
        p.room = p.size;
        p.size = 0;
        p.out = ls_spill_alloc(p.room);
        LS_ASSERT(p.out != NULL);
        (void)run(&p, events);
    }
    *size = p.size;
    return p.out;
}
