/* Reads table map events, and splits row events into rows and values. */
#ifndef LS_BINLOG_ROWS_H
#define LS_BINLOG_ROWS_H

#include "plugin/binlog/events.h"
#include "wsrep/base/hash.h"

#define LS_ROWS_FLAGS_AT (LS_EVENT_HEADER + 6)

enum ls_column_type {
    LS_TYPE_TINY = LS_MYSQL_TYPE_TINY,
    LS_TYPE_SHORT = LS_MYSQL_TYPE_SHORT,
    LS_TYPE_LONG = LS_MYSQL_TYPE_LONG,
    LS_TYPE_FLOAT = LS_MYSQL_TYPE_FLOAT,
    LS_TYPE_DOUBLE = LS_MYSQL_TYPE_DOUBLE,
    LS_TYPE_OLD_TIMESTAMP =
        LS_MYSQL_TYPE_TIMESTAMP, /* the old types do not say whether they have a fraction */
    LS_TYPE_LONGLONG = LS_MYSQL_TYPE_LONGLONG,
    LS_TYPE_INT24 = LS_MYSQL_TYPE_INT24,
    LS_TYPE_DATE = LS_MYSQL_TYPE_DATE,
    LS_TYPE_OLD_TIME = LS_MYSQL_TYPE_TIME,
    LS_TYPE_OLD_DATETIME = LS_MYSQL_TYPE_DATETIME,
    LS_TYPE_YEAR = LS_MYSQL_TYPE_YEAR,
    LS_TYPE_VARCHAR = LS_MYSQL_TYPE_VARCHAR,
    LS_TYPE_BIT = LS_MYSQL_TYPE_BIT,
    LS_TYPE_TIMESTAMP = LS_MYSQL_TYPE_TIMESTAMP2,
    LS_TYPE_DATETIME = LS_MYSQL_TYPE_DATETIME2,
    LS_TYPE_TIME = LS_MYSQL_TYPE_TIME2,
    LS_TYPE_BLOB_COMPRESSED = LS_MYSQL_TYPE_BLOB_COMPRESSED,
    LS_TYPE_VARCHAR_COMPRESSED = LS_MYSQL_TYPE_VARCHAR_COMPRESSED,
    LS_TYPE_DECIMAL = LS_MYSQL_TYPE_NEWDECIMAL,
    LS_TYPE_ENUM = LS_MYSQL_TYPE_ENUM,
    LS_TYPE_SET = LS_MYSQL_TYPE_SET,
    LS_TYPE_BLOB = LS_MYSQL_TYPE_BLOB,
    LS_TYPE_CHAR = LS_MYSQL_TYPE_STRING,
    LS_TYPE_GEOMETRY = LS_MYSQL_TYPE_GEOMETRY,
};

struct ls_column {
    uint8_t type;
    uint8_t prefix;        /* bytes that give a value's size; 0: the size is fixed */
    uint16_t size;         /* the fixed size; for CHAR, that of the padded value */
    uint8_t digits, scale; /* of DECIMAL; scale also of the temporal types */
};

/* Reads a DECIMAL's digits and scale. False: they are invalid. */
bool ls_column_read_decimal(struct ls_reader *meta, struct ls_column *c);

struct ls_table_map {
    uint64_t id;
    bool has_triggers;
    char db[256], name[256];
    uint32_t count;
    struct ls_column columns[LS_COLUMNS_MAX];
};

/* False for a corrupt event and for an unknown column type. */
bool ls_table_map_read(const struct ls_binlog_event *e, struct ls_table_map *out);
/* Only its database and table, which point into the event. False for any other event. */
bool ls_table_map_names(const struct ls_binlog_event *e, struct ls_piece names[2]);
/* The same of the next table map among these events. False at the end. */
bool ls_table_maps_next(struct ls_reader *events, struct ls_piece names[2]);
/* Of a table map or a row event; UINT64_MAX if it is too short. */
uint64_t ls_event_table_id(const struct ls_binlog_event *e);

enum ls_row_kind { LS_ROW_INSERT, LS_ROW_UPDATE, LS_ROW_DELETE };

struct ls_rows {
    enum ls_row_kind kind;
    bool compressed;
    uint8_t plain_type; /* of the same event without compression */
    uint16_t flags;
    uint32_t count;            /* of columns */
    const uint8_t *present[2]; /* bitmaps of the columns in a row's first and second image */
    size_t head;               /* bytes of the event before its rows */
    struct ls_reader rest;
};

/* False for another type of event, and for a corrupt one. */
bool ls_rows_read(const struct ls_binlog_event *e, struct ls_rows *out);
/* Every image has it. */
bool ls_rows_have_column(const struct ls_rows *rows, uint32_t column);

struct ls_value {
    enum { LS_VALUE_ABSENT, LS_VALUE_NULL, LS_VALUE_SET } state;
    const uint8_t *bytes; /* without the prefix */
    size_t size;
};

bool ls_values_equal(const struct ls_value *a, const struct ls_value *b);

/* Takes the next image from rows->rest: an UPDATE has two for each row, `which` 0 and 1, and the
 * other kinds one. values has map->count places, or is NULL. False: the bytes do not fit the map.
 */
bool ls_rows_next_image(struct ls_rows *rows, const struct ls_table_map *map, unsigned which,
                        struct ls_value *values);

#endif
