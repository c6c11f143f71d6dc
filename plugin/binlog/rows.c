/* See rows.h. The layouts are those of MariaDB's replication protocol. */
#include "plugin/binlog/rows.h"

#include <string.h>

#define KINDS 3
#define FRACTION_DIGITS_MAX 6

static uint64_t get_uint(struct ls_reader *r, size_t size)
{
    uint64_t value = 0;

    ls_get_bytes(r, &value, size);
    return value;
}

/* The length-encoded integer of the client protocol. */
static uint64_t get_length(struct ls_reader *r)
{
    uint8_t first = ls_get_u8(r);

    return first < 252 ? first : get_uint(r, first == 252 ? 2 : first == 253 ? 3 : 8);
}

/* Nine digits take four bytes. */
static unsigned decimal_bytes(unsigned digits)
{
    return digits / 9 * 4 + (digits % 9 + 1) / 2;
}

bool ls_column_read_decimal(struct ls_reader *meta, struct ls_column *c)
{
    c->type = LS_TYPE_DECIMAL;
    c->digits = ls_get_u8(meta);
    c->scale = ls_get_u8(meta);
    c->size = (uint16_t)(decimal_bytes(c->digits - c->scale) + decimal_bytes(c->scale));
    return c->digits >= 1 && c->digits <= LS_DECIMAL_MAX_PRECISION && c->scale <= c->digits;
}

/* CHAR, ENUM and SET share one type. Its metadata has the real one, in which two bits that are
 * otherwise set extend the size. */
static bool read_char_metadata(struct ls_reader *meta, struct ls_column *c)
{
    uint8_t real = ls_get_u8(meta);

    c->size = (uint16_t)(ls_get_u8(meta) | (~real & 0x30) << 4);
    c->type = real | 0x30;
    c->prefix = c->type != LS_TYPE_CHAR ? 0 : c->size > 255 ? 2 : 1;
    return c->type == LS_TYPE_CHAR ||
           ((c->type == LS_TYPE_ENUM || c->type == LS_TYPE_SET) && c->size >= 1 && c->size <= 8);
}

static bool read_column(uint8_t type, struct ls_reader *meta, struct ls_column *c)
{
    static const uint8_t sizes[UINT8_MAX + 1] = {
        [LS_TYPE_TINY] = 1,          [LS_TYPE_SHORT] = 2,    [LS_TYPE_INT24] = 3,
        [LS_TYPE_LONG] = 4,          [LS_TYPE_LONGLONG] = 8, [LS_TYPE_FLOAT] = 4,
        [LS_TYPE_DOUBLE] = 8,        [LS_TYPE_YEAR] = 1,     [LS_TYPE_DATE] = 3,
        [LS_TYPE_TIMESTAMP] = 4,     [LS_TYPE_DATETIME] = 5, [LS_TYPE_TIME] = 3,
        [LS_TYPE_OLD_TIMESTAMP] = 4, [LS_TYPE_OLD_TIME] = 3, [LS_TYPE_OLD_DATETIME] = 8};

    *c = (struct ls_column){.type = type, .size = sizes[type]};
    switch (type) {
    case LS_TYPE_FLOAT:
    case LS_TYPE_DOUBLE:
        return ls_get_u8(meta) == c->size;
    case LS_TYPE_TIMESTAMP:
    case LS_TYPE_DATETIME:
    case LS_TYPE_TIME:
        c->scale = ls_get_u8(meta);
        c->size += (c->scale + 1) / 2;
        return c->scale <= FRACTION_DIGITS_MAX;
    case LS_TYPE_DECIMAL:
        return ls_column_read_decimal(meta, c);
    case LS_TYPE_BIT:
        c->size = ls_get_u8(meta) > 0;
        c->size += ls_get_u8(meta);
        return c->size >= 1 && c->size <= 8;
    case LS_TYPE_VARCHAR:
    case LS_TYPE_VARCHAR_COMPRESSED:
        c->prefix = ls_get_u16(meta) > 255 ? 2 : 1;
        return true;
    case LS_TYPE_BLOB:
    case LS_TYPE_BLOB_COMPRESSED:
    case LS_TYPE_GEOMETRY:
        c->prefix = ls_get_u8(meta);
        return c->prefix >= 1 && c->prefix <= 4;
    case LS_TYPE_CHAR:
        return read_char_metadata(meta, c);
    default:
        return c->size > 0;
    }
}

static struct ls_reader body_of(const struct ls_binlog_event *e)
{
    return ls_reader_init(e->bytes + LS_EVENT_HEADER, e->size - LS_EVENT_HEADER);
}

uint64_t ls_event_table_id(const struct ls_binlog_event *e)
{
    struct ls_reader r = body_of(e);
    uint64_t id = get_uint(&r, LS_TABLE_ID_SIZE);

    return r.failed ? UINT64_MAX : id;
}

/* Reads a table map up to its columns, and returns its flags. A name has a length byte before it,
 * and a NUL after it. */
static uint16_t get_map_head(struct ls_reader *r, struct ls_piece names[2])
{
    (void)ls_get_view(r, LS_TABLE_ID_SIZE);
    uint16_t flags = ls_get_u16(r);
    for (size_t i = 0; i < 2; i++) {
        names[i].len = ls_get_u8(r);
        names[i].data = ls_get_view(r, names[i].len + 1);
    }
    return flags;
}

bool ls_table_map_names(const struct ls_binlog_event *e, struct ls_piece names[2])
{
    struct ls_reader r = body_of(e);

    if (e->type != LS_EVENT_TABLE_MAP) {
        return false;
    }
    (void)get_map_head(&r, names);
    return !r.failed;
}

bool ls_table_maps_next(struct ls_reader *events, struct ls_piece names[2])
{
    struct ls_binlog_event e;

    while (ls_events_next(events, &e)) {
        if (ls_table_map_names(&e, names)) {
            return true;
        }
    }
    return false;
}

static void copy_name(char out[256], struct ls_piece name)
{
    size_t size = name.data != NULL ? name.len : 0;

    memcpy(out, size > 0 ? name.data : "", size);
    out[size] = '\0';
}

bool ls_table_map_read(const struct ls_binlog_event *e, struct ls_table_map *out)
{
    struct ls_reader r = body_of(e);
    struct ls_piece names[2];

    out->id = ls_event_table_id(e);
    out->has_triggers = (get_map_head(&r, names) & LS_MAP_HAS_TRIGGERS) != 0;
    copy_name(out->db, names[0]);
    copy_name(out->name, names[1]);
    uint64_t count = get_length(&r);
    const uint8_t *types = ls_get_view(&r, count);
    uint64_t meta_size = get_length(&r);
    const uint8_t *meta_bytes = ls_get_view(&r, meta_size);
    if (e->type != LS_EVENT_TABLE_MAP || r.failed || count == 0 || count > LS_COLUMNS_MAX) {
        return false;
    }
    struct ls_reader meta = ls_reader_init(meta_bytes, meta_size);
    out->count = (uint32_t)count;
    for (uint32_t i = 0; i < out->count; i++) {
        if (!read_column(types[i], &meta, &out->columns[i])) {
            return false;
        }
    }
    return !meta.failed;
}

/* The INSERT of the group of three that the type is in; 0: it is no row event. */
static uint8_t group_of(uint8_t type)
{
    static const uint8_t groups[] = {LS_EVENT_WRITE_ROWS, LS_EVENT_WRITE_ROWS_V2,
                                     LS_EVENT_WRITE_ROWS_COMPRESSED,
                                     LS_EVENT_WRITE_ROWS_V2_COMPRESSED};

    for (size_t i = 0; i < sizeof(groups); i++) {
        if (type >= groups[i] && type < groups[i] + KINDS) {
            return groups[i];
        }
    }
    return 0;
}

bool ls_event_has_rows(uint8_t type)
{
    return group_of(type) != 0;
}

bool ls_rows_read(const struct ls_binlog_event *e, struct ls_rows *out)
{
    uint8_t group = group_of(e->type);
    bool v2 = group == LS_EVENT_WRITE_ROWS_V2 || group == LS_EVENT_WRITE_ROWS_V2_COMPRESSED;
    struct ls_reader r = body_of(e);

    if (group == 0) {
        return false;
    }
    *out = (struct ls_rows){.kind = e->type - group,
                            .compressed = group >= LS_EVENT_WRITE_ROWS_COMPRESSED};
    out->plain_type = (uint8_t)((v2 ? LS_EVENT_WRITE_ROWS_V2 : LS_EVENT_WRITE_ROWS) + out->kind);
    (void)ls_get_view(&r, LS_TABLE_ID_SIZE);
    out->flags = ls_get_u16(&r);
    if (v2) {
        (void)ls_get_view(&r, ls_get_u16(&r) - sizeof(uint16_t));
    }
    uint64_t count = get_length(&r);
    if (count == 0 || count > LS_COLUMNS_MAX) {
        return false;
    }
    out->count = (uint32_t)count;
    out->present[0] = ls_get_view(&r, (count + 7) / 8);
    out->present[1] =
        out->kind == LS_ROW_UPDATE ? ls_get_view(&r, (count + 7) / 8) : out->present[0];
    out->head = (size_t)(r.pos - e->bytes);
    out->rest = r;
    return !r.failed;
}

static bool has_bit(const uint8_t *bits, uint32_t i)
{
    return (bits[i / 8] >> i % 8 & 1) != 0;
}

static uint32_t count_present(const struct ls_rows *rows, unsigned which)
{
    uint32_t count = 0;

    for (uint32_t i = 0; i < rows->count; i++) {
        count += has_bit(rows->present[which], i);
    }
    return count;
}

bool ls_rows_have_column(const struct ls_rows *rows, uint32_t column)
{
    return has_bit(rows->present[0], column) && has_bit(rows->present[1], column);
}

bool ls_values_equal(const struct ls_value *a, const struct ls_value *b)
{
    return a->state == b->state && a->size == b->size &&
           (a->size == 0 || memcmp(a->bytes, b->bytes, a->size) == 0);
}

bool ls_rows_next_image(struct ls_rows *rows, const struct ls_table_map *map, unsigned which,
                        struct ls_value *values)
{
    struct ls_reader *r = &rows->rest;
    uint32_t present = count_present(rows, which), seen = 0;
    const uint8_t *nulls = ls_get_view(r, (present + 7) / 8);

    if (r->failed || rows->count != map->count || (present == 0 && which == 0)) {
        return false;
    }
    for (uint32_t i = 0; i < map->count; i++) {
        const struct ls_column *c = &map->columns[i];
        struct ls_value v = {.state = LS_VALUE_ABSENT};

        if (has_bit(rows->present[which], i)) {
            v.state = has_bit(nulls, seen++) ? LS_VALUE_NULL : LS_VALUE_SET;
        }
        if (v.state == LS_VALUE_SET) {
            v.size = c->prefix > 0 ? get_uint(r, c->prefix) : c->size;
            v.bytes = ls_get_view(r, v.size);
        }
        if (values != NULL) {
            values[i] = v;
        }
    }
    return !r->failed;
}
