/* Builds a table map from information_schema, and row images from the values of a SELECT. */
#include "plugin/ctl/schema/row_events.h"

#include "plugin/binlog/encode.h"
#include "plugin/binlog/values.h"
#include "plugin/binlog/write.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/schema/value_text.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TABLE_ID 1
constexpr size_t PIECE_BYTES = 256 << 10;
#define MAP_HAS_TRIGGERS 0x4000 /* so that slave_run_triggers_for_rbr runs none */
#define ROWS_NO_CHECK_CONSTRAINTS 0x80

/* size: of a FLOAT or DOUBLE, of the prefix of a BLOB, or of a type that is stored as BINARY. */
static const struct type {
    const char *names;
    uint8_t type, size;
} types[] = {
    {" tinyint ", LS_TYPE_TINY, 0},
    {" smallint ", LS_TYPE_SHORT, 0},
    {" mediumint ", LS_TYPE_INT24, 0},
    {" int ", LS_TYPE_LONG, 0},
    {" bigint ", LS_TYPE_LONGLONG, 0},
    {" float ", LS_TYPE_FLOAT, 4},
    {" double ", LS_TYPE_DOUBLE, 8},
    {" decimal ", LS_TYPE_DECIMAL, 0},
    {" bit ", LS_TYPE_BIT, 0},
    {" year ", LS_TYPE_YEAR, 0},
    {" date ", LS_TYPE_DATE, 0},
    {" time ", LS_TYPE_TIME, 0},
    {" datetime ", LS_TYPE_DATETIME, 0},
    {" timestamp ", LS_TYPE_TIMESTAMP, 0},
    {" enum ", LS_TYPE_ENUM, 0},
    {" set ", LS_TYPE_SET, 0},
    {" char binary ", LS_TYPE_CHAR, 0},
    {" inet4 ", LS_TYPE_CHAR, 4},
    {" inet6 uuid ", LS_TYPE_CHAR, 16},
    {" varchar varbinary vector ", LS_TYPE_VARCHAR, 0},
    {" tinyblob tinytext ", LS_TYPE_BLOB, 1},
    {" blob text ", LS_TYPE_BLOB, 2},
    {" mediumblob mediumtext ", LS_TYPE_BLOB, 3},
    {" longblob longtext ", LS_TYPE_BLOB, 4},
    {LS_CTL_SHAPES, LS_TYPE_GEOMETRY, 4},
};

static const struct type *type_of(const struct ls_table_column *column)
{
    for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
        if (ls_is_among(column->type, types[i].names)) {
            return &types[i];
        }
    }
    return NULL;
}

/* Integers are little endian. */
static void add_number(struct ls_ctl_buf *b, uint64_t value, size_t size)
{
    ls_ctl_buf_bytes(b, &value, size);
}

/* The length-encoded integer of the client protocol, for one below 65,536. */
static void add_length(struct ls_ctl_buf *b, size_t length)
{
    const size_t two_bytes = 252;

    if (length >= two_bytes - 1) {
        add_number(b, two_bytes, 1);
    }
    add_number(b, length, length >= two_bytes - 1 ? 2 : 1);
}

static void add_full_bitmap(struct ls_ctl_buf *b, size_t bits)
{
    for (size_t i = 0; i < (bits + 7) / 8; i++) {
        add_number(b, UINT8_MAX, 1);
    }
}

static size_t begin_event(struct ls_ctl_buf *b, uint8_t type, uint16_t flags)
{
    uint8_t header[LS_EVENT_HEADER] = {[LS_EVENT_TYPE_AT] = type};
    size_t start = b->size;

    ls_event_set(header, 0, 1); /* a time; 0 has a meaning of its own */
    ls_ctl_buf_bytes(b, header, sizeof(header));
    add_number(b, TABLE_ID, 6);
    add_number(b, flags, 2);
    return start;
}

static void end_event(struct ls_ctl_buf *b, size_t start)
{
    ls_event_set((uint8_t *)b->text + start, LS_EVENT_SIZE_AT, (uint32_t)(b->size - start));
}

/* ---- the table map ---- */

/* Of enum('a','b,c'), in which a quote is doubled. */
static size_t count_members(const char *definition)
{
    size_t count = 1;
    bool quoted = false;

    for (; *definition != '\0'; definition++) {
        quoted = quoted != (*definition == '\'');
        count += !quoted && *definition == ',';
    }
    return count;
}

/* Adds the column's metadata, and returns its type in the map. */
static uint8_t describe(const struct ls_table_column *column, const struct type *t,
                        struct ls_ctl_buf *meta)
{
    const char *definition = column->full_type;
    bool compressed = strstr(definition, "COMPRESSED") != NULL;
    uint64_t digits = (uint64_t)column->digits;
    uint64_t bytes = t->size > 0 ? t->size : (uint64_t)column->bytes;

    switch (t->type) {
    case LS_TYPE_FLOAT:
    case LS_TYPE_DOUBLE:
    case LS_TYPE_GEOMETRY:
    case LS_TYPE_BLOB:
        add_number(meta, t->size, 1);
        return compressed ? LS_TYPE_BLOB_COMPRESSED : t->type;
    case LS_TYPE_DECIMAL:
        add_number(meta, digits | (uint64_t)column->scale << 8, 2);
        return t->type;
    case LS_TYPE_BIT:
        add_number(meta, digits % 8 | digits / 8 << 8, 2);
        return t->type;
    case LS_TYPE_TIME:
    case LS_TYPE_DATETIME:
    case LS_TYPE_TIMESTAMP:
        add_number(meta, (uint64_t)column->fraction, 1);
        return t->type;
    case LS_TYPE_VARCHAR:
        add_number(meta, bytes + compressed, 2);
        return compressed ? LS_TYPE_VARCHAR_COMPRESSED : t->type;
    case LS_TYPE_ENUM:
        bytes = count_members(definition) > UINT8_MAX ? 2 : 1;
        break;
    case LS_TYPE_SET:
        bytes = (count_members(definition) + 7) / 8;
        bytes = bytes > 4 ? 8 : bytes;
        break;
    case LS_TYPE_CHAR:
        break;
    default:
        return t->type;
    }
    add_number(meta, (t->type ^ (bytes & 0x300) >> 4) | (bytes & 0xff) << 8, 2);
    return LS_TYPE_CHAR;
}

static void select_value(struct ls_ctl_buf *sql, const char *name, const struct type *t)
{
    switch (t->type) {
    case LS_TYPE_FLOAT:
    case LS_TYPE_DOUBLE:
        ls_ctl_buf_sql(sql, ", CAST(`%s` AS DOUBLE)", name);
        break;
    case LS_TYPE_BIT:
    case LS_TYPE_ENUM:
    case LS_TYPE_SET:
        ls_ctl_buf_sql(sql, ", CAST(`%s` AS UNSIGNED)", name);
        break;
    case LS_TYPE_TIMESTAMP: /* in UTC, whatever the session's zone */
        ls_ctl_buf_sql(sql,
                       ", IF(UNIX_TIMESTAMP(`%s`) > 0, CONCAT(TIMESTAMP'1970-01-01 00:00:00' + "
                       "INTERVAL UNIX_TIMESTAMP(`%s`) SECOND), CONCAT(`%s`))",
                       name, name, name);
        break;
    case LS_TYPE_YEAR: /* YEAR(2) prints two digits */
        ls_ctl_buf_sql(sql, ", IF(`%s` = 0, 0, YEAR(`%s`))", name, name);
        break;
    case LS_TYPE_CHAR:
        ls_ctl_buf_sql(sql, ", CAST(`%s` AS BINARY)", name);
        break;
    case LS_TYPE_VARCHAR:
    case LS_TYPE_BLOB: /* a CAST would be cut at max_allowed_packet */
        ls_ctl_buf_sql(sql, ", CONVERT(`%s` USING binary)", name);
        break;
    default:
        ls_ctl_buf_sql(sql, ", `%s`", name);
    }
}

static bool make_map(struct ls_ctl_node *n, const struct ls_ctl_layout *table,
                     struct ls_repair_shape *s)
{
    size_t count = s->columns.count;
    LS_AUTO_BUF struct ls_ctl_buf meta = {};
    bool known = true;

    begin_event(&s->map, LS_EVENT_TABLE_MAP, MAP_HAS_TRIGGERS);
    add_number(&s->map, strlen(table->db), 1);
    ls_ctl_buf_bytes(&s->map, table->db, strlen(table->db) + 1);
    add_number(&s->map, strlen(table->name), 1);
    ls_ctl_buf_bytes(&s->map, table->name, strlen(table->name) + 1);
    add_length(&s->map, count);
    for (size_t i = 0; i < count && known; i++) {
        const struct ls_table_column *column = ls_column_at(&s->columns, i);
        const struct type *t = type_of(column);

        known = t != NULL;
        if (known) {
            add_number(&s->map, describe(column, t, &meta), 1);
            select_value(&s->select, column->name, t);
        }
    }
    add_length(&s->map, meta.size);
    ls_ctl_buf_bytes(&s->map, ls_ctl_buf_text(&meta), meta.size);
    add_full_bitmap(&s->map, count); /* any may be NULL */
    end_event(&s->map, 0);

    struct ls_binlog_event e = {(const uint8_t *)s->map.text, s->map.size, LS_EVENT_TABLE_MAP};
    if (!known || !ls_table_map_read(&e, s->read)) {
        snprintf(n->error, sizeof(n->error), "it has a column of an unknown type");
        return false;
    }
    return true;
}

bool ls_repair_shape_read(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                          struct ls_repair_shape *out)
{
    bool implicit_period = t->row_end != NULL;

    *out = (struct ls_repair_shape){.read = ls_alloc(sizeof(*out->read))};
    if (!ls_columns_read(n, t->db, t->name, &out->columns)) {
        return false;
    }
    LS_EACH_COLUMN(c, &t->columns)
    {
        implicit_period = implicit_period && !c->ends_period;
    }
    if (implicit_period) {
        ls_columns_add_implicit_period(&out->columns);
    }
    return make_map(n, t, out);
}

void ls_repair_shape_free(struct ls_repair_shape *s)
{
    ls_columns_free(&s->columns);
    ls_ctl_buf_free(&s->map);
    ls_ctl_buf_free(&s->select);
    free(s->read);
    *s = (struct ls_repair_shape){};
}

/* ---- rows ---- */

static bool add_value(struct ls_ctl_buf *b, const struct ls_column *c, const char *value,
                      size_t size)
{
    uint8_t fixed[LS_VALUE_FIXED_MAX] = {};
    /* A first byte of 0 says that the value is not compressed. */
    bool has_header =
        size > 0 && (c->type == LS_TYPE_BLOB_COMPRESSED || c->type == LS_TYPE_VARCHAR_COMPRESSED);

    if (c->prefix == 0) {
        bool valid = ls_value_encode(c, value, fixed);

        ls_ctl_buf_bytes(b, fixed, c->size);
        return valid;
    }
    add_number(b, size + has_header, c->prefix);
    ls_ctl_buf_bytes(b, fixed, has_header);
    ls_ctl_buf_bytes(b, value, size);
    return (size + has_header) >> (8 * c->prefix) == 0;
}

struct ls_ctl_buf *ls_repair_pieces_add(struct ls_repair_pieces *p)
{
    p->at = ls_resize_array(p->at, p->count + 1, sizeof(*p->at));
    p->at[p->count] = (struct ls_ctl_buf){};
    return &p->at[p->count++];
}

void ls_repair_pieces_free(struct ls_repair_pieces *p)
{
    for (size_t i = 0; i < p->count; i++) {
        ls_ctl_buf_free(&p->at[i]);
    }
    free(p->at);
    *p = (struct ls_repair_pieces){};
}

/* A large row gets a piece of its own, since it can fill a packet. */
static struct ls_ctl_buf *piece_for(struct ls_repair_pieces *images,
                                    const struct ls_repair_shape *s, struct ls_repair_values row)
{
    size_t size = images->count > 0 ? images->at[images->count - 1].size : SIZE_MAX / 2;

    for (size_t i = 0; i < s->read->count; i++) {
        size += row.sizes[i];
    }
    return size > PIECE_BYTES ? ls_repair_pieces_add(images) : &images->at[images->count - 1];
}

bool ls_repair_add_image(struct ls_repair_pieces *images, const struct ls_repair_shape *s,
                         struct ls_repair_values row)
{
    struct ls_ctl_buf *piece = piece_for(images, s, row);
    size_t nulls = piece->size;
    bool valid = true;

    add_full_bitmap(piece, s->read->count);
    for (size_t i = 0; i < s->read->count && valid; i++) {
        if (row.at[i] != NULL) {
            ((uint8_t *)piece->text)[nulls + i / 8] &= (uint8_t)~(1U << i % 8);
            valid = add_value(piece, &s->read->columns[i], row.at[i], row.sizes[i]);
        }
    }
    return valid;
}

bool ls_repair_send_images(struct ls_ctl_node *n, const struct ls_repair_shape *s,
                           enum ls_row_kind kind, const struct ls_ctl_buf *images)
{
    LS_AUTO_BUF struct ls_ctl_buf events = {};

    ls_ctl_buf_bytes(&events, s->map.text, s->map.size);
    size_t start = begin_event(&events, (uint8_t)(LS_EVENT_WRITE_ROWS + kind),
                               LS_ROWS_STATEMENT_END | LS_ROWS_NO_FOREIGN_KEY_CHECKS |
                                   ROWS_NO_CHECK_CONSTRAINTS);
    add_length(&events, s->read->count);
    add_full_bitmap(&events, s->read->count);
    ls_ctl_buf_bytes(&events, images->text, images->size);
    end_event(&events, start);
    return ls_send_events(n, &events);
}

/* ---- SQL ---- */

static void add_literal(struct ls_ctl_buf *sql, const struct ls_column *c,
                        const struct ls_table_column *column, const char *value, size_t size)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    if (value == NULL) {
        ls_ctl_buf_add(sql, "NULL");
    } else if (ls_column_class(c) == LS_CLASS_TIME) {
        ls_ctl_buf_sql(sql, "'%s'", value);
    } else if (c->prefix == 0) {
        ls_ctl_buf_add(sql, "%s", value);
    } else {
        ls_ctl_buf_bytes(&text, value, size);
        if (ls_make_readable(&text, column)) {
            ls_ctl_buf_sql(sql, "'%s'", ls_ctl_buf_text(&text));
        } else {
            ls_ctl_buf_hex(sql, value, size);
        }
    }
}

void ls_repair_add_insert(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                          const struct ls_repair_shape *s, struct ls_repair_values row)
{
    LS_AUTO_BUF struct ls_ctl_buf values = {};

    ls_ctl_buf_sql(sql, "INSERT INTO `%s`.`%s` (", t->db, t->name);
    for (size_t i = 0; i < s->read->count; i++) {
        const struct ls_table_column *column = ls_column_at(&s->columns, i);
        const char *comma = values.size > 0 ? ", " : "";

        if (!column->generated) {
            ls_ctl_buf_sql(sql, "%s`%s`", comma, column->name);
            ls_ctl_buf_add(&values, "%s", comma);
            add_literal(&values, &s->read->columns[i], column, row.at[i], row.sizes[i]);
        }
    }
    ls_ctl_buf_add(sql, ") VALUES (%s);\n", ls_ctl_buf_text(&values));
}
