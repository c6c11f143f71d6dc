/* A part has the count of parts, its own number from 1 on, and flags. One flag announces the size
 * of the row event, which the first part has. */
#include "plugin/binlog/split_rows.h"

struct part {
    uint32_t count, number;
    struct ls_piece payload;
};

static bool read_part(const struct ls_binlog_event *e, struct part *out)
{
    struct ls_reader r = ls_reader_init(e->bytes + LS_EVENT_HEADER, e->size - LS_EVENT_HEADER);

    if (e->type != LS_EVENT_ROWS_PART) {
        return false;
    }
    out->count = ls_get_u32(&r);
    out->number = ls_get_u32(&r);
    const uint8_t flags = ls_get_u8(&r);
    if (flags == LS_PART_HAS_SIZE) {
        (void)ls_get_u64(&r);
    }
    out->payload = (struct ls_piece){r.pos, ls_reader_left(&r)};
    return !r.failed && (flags == 0 || flags == LS_PART_HAS_SIZE);
}

/* Whether the payload begins with the header of a row event of this size. */
static bool announces(struct ls_piece first, size_t size)
{
    if (first.len < LS_EVENT_HEADER) {
        return false;
    }
    const uint8_t *header = first.data;
    struct ls_reader r = ls_reader_init(header + LS_EVENT_SIZE_AT, sizeof(uint32_t));

    return ls_event_has_rows(header[LS_EVENT_TYPE_AT]) && ls_get_u32(&r) == size;
}

bool ls_split_rows_find(struct ls_piece events, size_t from, struct ls_split_rows *out)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;
    struct part first = {}, part;
    uint32_t seen = 0;

    (void)ls_get_view(&r, from);
    for (size_t at = from; !r.failed && ls_events_next(&r, &e); at += e.size) {
        const bool is_part = read_part(&e, &part);

        if (is_part && part.number == 1) {
            first = part;
            seen = 0;
            *out = (struct ls_split_rows){.at = at};
        }
        if (!is_part || part.number != seen + 1 || part.count != first.count) {
            seen = 0;
            continue;
        }
        out->size += e.size;
        out->joined_size += part.payload.len;
        if (++seen == first.count && announces(first.payload, out->joined_size)) {
            return true;
        }
    }
    return false;
}

bool ls_split_rows_join(struct ls_piece events, const struct ls_split_rows *split,
                        bool (*put)(void *ctx, struct ls_piece bytes), void *ctx)
{
    struct ls_reader r = ls_reader_init((const uint8_t *)events.data + split->at, split->size);
    struct ls_binlog_event e;
    struct part part;

    while (ls_events_next(&r, &e) && read_part(&e, &part)) {
        if (!put(ctx, part.payload)) {
            return false;
        }
    }
    return true;
}
