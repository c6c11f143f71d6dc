/* Writes them as the server does under binlog_row_image=MINIMAL. */
#include "plugin/binlog/sequence_row.h"

#include "plugin/binlog/rows.h"
#include "plugin/binlog/write.h"
#include "plugin/server/constants.h"

#define TABLE_ID 1
#define COLUMNS 8
#define FIRST_AND_LAST_COLUMN 0x81
#define NO_NULLS 0xfc /* the unused bits are set */

static size_t width_of(uint8_t type)
{
    static const uint8_t widths[] = {[LS_MYSQL_TYPE_TINY] = 1,
                                     [LS_MYSQL_TYPE_SHORT] = 2,
                                     [LS_MYSQL_TYPE_INT24] = 3,
                                     [LS_MYSQL_TYPE_LONG] = 4,
                                     [LS_MYSQL_TYPE_LONGLONG] = 8};

    return type < sizeof(widths) ? widths[type] : 0;
}

static uint8_t *begin(struct ls_writer *w, const struct ls_sequence_row *row, uint8_t type,
                      uint16_t flags)
{
    const uint64_t table_id = TABLE_ID;
    uint8_t *event = w->pos;

    ls_put_u32(w, row->time_s);
    ls_put_u8(w, type);
    ls_put_u32(w, row->server_id);
    ls_put_u32(w, 0); /* the size, below */
    ls_put_u32(w, 0); /* its end in a file */
    ls_put_u16(w, 0);
    ls_put_bytes(w, &table_id, LS_TABLE_ID_SIZE);
    ls_put_u16(w, flags);
    return event;
}

static void end(const struct ls_writer *w, uint8_t *event)
{
    ls_event_set(event, LS_EVENT_SIZE_AT, (uint32_t)(w->pos - event));
}

static void put_name(struct ls_writer *w, struct ls_piece name)
{
    ls_put_u8(w, (uint8_t)name.len);
    ls_put_bytes(w, name.data, name.len);
    ls_put_u8(w, 0);
}

size_t ls_sequence_row_events(const struct ls_sequence_row *row,
                              uint8_t out[LS_SEQUENCE_EVENTS_MAX])
{
    const uint8_t types[COLUMNS] = {row->type,
                                    row->type,
                                    row->type,
                                    row->type,
                                    LS_MYSQL_TYPE_LONGLONG,
                                    LS_MYSQL_TYPE_LONGLONG,
                                    LS_MYSQL_TYPE_TINY,
                                    LS_MYSQL_TYPE_LONGLONG};
    const size_t width = width_of(row->type);
    struct ls_writer w = ls_writer_init(out, LS_SEQUENCE_EVENTS_MAX);

    if (width == 0 || row->schema.len > UINT8_MAX || row->name.len > UINT8_MAX) {
        return 0;
    }
    uint8_t *event = begin(&w, row, LS_EVENT_TABLE_MAP, LS_MAP_EXACT_BITS);
    put_name(&w, row->schema);
    put_name(&w, row->name);
    ls_put_u8(&w, COLUMNS);
    ls_put_bytes(&w, types, sizeof(types));
    ls_put_u8(&w, 0); /* integers have no metadata */
    ls_put_u8(&w, 0); /* no column may be NULL */
    end(&w, event);

    event = begin(&w, row, LS_EVENT_WRITE_ROWS, LS_ROWS_STATEMENT_END);
    ls_put_u8(&w, COLUMNS);
    ls_put_u8(&w, FIRST_AND_LAST_COLUMN);
    ls_put_u8(&w, NO_NULLS);
    ls_put_bytes(&w, &row->value, width);
    ls_put_u64(&w, row->round);
    end(&w, event);
    return w.failed ? 0 : (size_t)(w.pos - out);
}

bool ls_sequence_row_read(const struct ls_binlog_event *map, const struct ls_binlog_event *rows,
                          struct ls_sequence_row *out, int64_t *with_sign)
{
    uint8_t made[LS_SEQUENCE_EVENTS_MAX];
    struct ls_piece names[2];

    if (ls_event_table_id(rows) != TABLE_ID || !ls_table_map_names(map, names)) {
        return false;
    }
    /* Both events have a header, so they are longer than what is read from their ends. */
    *out = (struct ls_sequence_row){.schema = names[0],
                                    .name = names[1],
                                    .type = map->bytes[map->size - 2 - COLUMNS],
                                    .time_s = ls_event_get(rows->bytes, 0),
                                    .server_id = ls_event_get(rows->bytes, LS_EVENT_SERVER_AT)};
    const uint8_t *round = rows->bytes + rows->size - sizeof(out->round);
    const size_t width = width_of(out->type);

    memcpy(&out->round, round, sizeof(out->round));
    memcpy(&out->value, round - width, width);
    if (width == 0 || ls_sequence_row_events(out, made) != map->size + rows->size) {
        return false;
    }
    const uint64_t sign = (uint64_t)1 << (8 * width - 1);
    *with_sign = (int64_t)((out->value ^ sign) - sign);
    return memcmp(made, map->bytes, map->size) == 0 &&
           memcmp(made + map->size, rows->bytes, rows->size) == 0;
}
