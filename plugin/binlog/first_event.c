/* Looks at each statement as a whole, and copies the events only once one needs a change. */
#include "plugin/binlog/first_event.h"

#include "plugin/binlog/rows.h"
#include "plugin/binlog/write.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

#define EMPTY_SIZE_MAX (LS_ROWS_FLAGS_AT + 5) /* flags, one column, and up to two bitmaps */

struct statement {
    const struct ls_first_event_rules *rules;
    size_t maps;
    bool matters, updates, deletes;
    struct ls_binlog_event first; /* of its row events; no bytes: it has none */
    enum ls_row_kind first_kind;
};

static void read_statement(struct ls_reader *r, struct statement *s)
{
    struct ls_binlog_event e;
    struct ls_piece names[2];
    struct ls_rows rows;

    while (ls_events_next(r, &e)) {
        if (ls_table_map_names(&e, names)) {
            s->maps++;
            s->matters = s->matters || s->rules->matters(names);
        } else if (ls_rows_read(&e, &rows)) {
            if (s->first.bytes == NULL) {
                s->first = e;
                s->first_kind = rows.kind;
            }
            if ((rows.flags & LS_ROWS_STATEMENT_END) != 0) {
                return;
            }
        }
    }
}

static void note_kind(void *ctx, const struct ls_row_event *e)
{
    struct statement *s = ctx;
    const bool deletes = e->deletes || (e->updates && s->rules->is_deletion(e));

    s->deletes |= deletes;
    s->updates |= e->updates && !deletes;
}

static enum ls_row_kind kind_of(struct statement *s, struct ls_piece events)
{
    if (s->matters && s->maps > 1) {
        (void)ls_table_writes_each(events, note_kind, s);
    }
    return s->deletes ? LS_ROW_DELETE : s->updates ? LS_ROW_UPDATE : s->first_kind;
}

/* It has the time and the flags of the event that follows. No table has the id 0. */
static size_t make_empty(const struct ls_binlog_event *next, enum ls_row_kind kind, uint8_t *out)
{
    const uint32_t size = kind == LS_ROW_UPDATE ? EMPTY_SIZE_MAX : EMPTY_SIZE_MAX - 1;

    memset(out, 1, size);
    memcpy(out, next->bytes, LS_ROWS_FLAGS_AT + 2);
    out[LS_EVENT_TYPE_AT] = (uint8_t)(LS_EVENT_WRITE_ROWS + kind);
    ls_event_set(out, LS_EVENT_SIZE_AT, size);
    memset(out + LS_EVENT_HEADER, 0, LS_ROWS_FLAGS_AT - LS_EVENT_HEADER);
    out[LS_ROWS_FLAGS_AT] &= (uint8_t)~LS_ROWS_STATEMENT_END;
    return size;
}

/* A copy in which statements are cut. */
struct cuts {
    const uint8_t *rest; /* the first byte that is not copied yet */
    uint8_t *copy;
    size_t size, capacity;
    bool has_failed;
    struct statement part;   /* what the events since the last cut do */
    struct ls_piece maps;    /* those of the statement */
    const uint8_t *previous; /* its last row event so far */
};

static void append(struct cuts *c, const uint8_t *bytes, size_t size)
{
    if (!c->has_failed && c->size + size > c->capacity) {
        c->capacity = ls_spill_next_capacity(c->size + size);
        uint8_t *larger = ls_spill_resize(c->copy, c->capacity, LS_SPILL_TRANSIENT);
        c->has_failed = larger == NULL;
        c->copy = larger != NULL ? larger : c->copy;
    }
    if (!c->has_failed) {
        memcpy(c->copy + c->size, bytes, size);
        c->size += size;
    }
}

static void cut_before(struct cuts *c, const uint8_t *event)
{
    const size_t previous_at = c->size + (size_t)(c->previous - c->rest);
    struct ls_reader r = ls_reader_init(c->maps.data, c->maps.len);
    struct ls_binlog_event e;
    struct ls_piece names[2];

    append(c, c->rest, (size_t)(event - c->rest));
    c->rest = event;
    if (!c->has_failed) {
        c->copy[previous_at + LS_ROWS_FLAGS_AT] |= LS_ROWS_STATEMENT_END;
    }
    while (ls_events_next(&r, &e)) {
        if (ls_table_map_names(&e, names)) {
            append(c, e.bytes, e.size);
        }
    }
}

static void cut_at_new_kind(void *ctx, const struct ls_row_event *e)
{
    struct cuts *c = ctx;

    note_kind(&c->part, e);
    if (c->part.updates && c->part.deletes) {
        cut_before(c, e->event.bytes);
        c->part.updates = c->part.deletes = false;
        note_kind(&c->part, e);
    }
    c->previous = e->event.bytes;
}

/* Returns a copy in which no statement that matters both updates and deletes, or NULL. */
static uint8_t *separate_kinds(struct ls_piece events, const struct ls_first_event_rules *rules,
                               size_t *size)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct cuts c = {.rest = r.pos};

    for (const uint8_t *start = NULL; start != r.pos;) {
        struct statement s = {.rules = rules};

        start = r.pos;
        read_statement(&r, &s);
        if (s.matters && s.maps > 1 && s.first.bytes != NULL) {
            c.part = (struct statement){.rules = rules};
            c.maps = (struct ls_piece){start, (size_t)(s.first.bytes - start)};
            (void)ls_table_writes_each((struct ls_piece){start, (size_t)(r.pos - start)},
                                       cut_at_new_kind, &c);
        }
    }
    if (c.copy != NULL) {
        append(&c, c.rest, (size_t)(r.end - c.rest));
    }
    if (c.has_failed) {
        ls_spill_free(c.copy);
        return NULL;
    }
    *size = c.size;
    return c.copy;
}

static void *add_first_events(struct ls_piece events, const struct ls_first_event_rules *rules,
                              size_t *size)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    const uint8_t *rest = r.pos, *end = r.end;
    uint8_t *copy = NULL;

    *size = 0;
    for (const uint8_t *start = NULL; start != r.pos;) {
        struct statement s = {.rules = rules};

        start = r.pos;
        read_statement(&r, &s);
        const enum ls_row_kind kind =
            kind_of(&s, (struct ls_piece){start, (size_t)(r.pos - start)});
        if (s.first.bytes == NULL || kind == s.first_kind) {
            continue;
        }
        uint8_t *larger = ls_spill_resize(copy, *size + (size_t)(end - rest) + EMPTY_SIZE_MAX,
                                          LS_SPILL_TRANSIENT);
        if (larger == NULL) {
            ls_spill_free(copy);
            return NULL;
        }
        copy = larger;
        memcpy(copy + *size, rest, (size_t)(s.first.bytes - rest));
        *size += (size_t)(s.first.bytes - rest);
        *size += make_empty(&s.first, kind, copy + *size);
        rest = s.first.bytes;
    }
    if (copy != NULL) {
        memcpy(copy + *size, rest, (size_t)(end - rest));
        *size += (size_t)(end - rest);
    }
    return copy;
}

void *ls_first_events_add(struct ls_piece events, const struct ls_first_event_rules *rules,
                          size_t *size)
{
    size_t separate_size = 0;
    uint8_t *separate = separate_kinds(events, rules, &separate_size);
    void *copy = add_first_events(
        separate != NULL ? (struct ls_piece){separate, separate_size} : events, rules, size);

    if (copy == NULL && separate != NULL) {
        *size = separate_size;
        return separate;
    }
    ls_spill_free(separate);
    return copy;
}
