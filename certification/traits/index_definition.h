/* Describes one index of a table, as the server has defined it. */
#ifndef LS_CERT_TRAITS_INDEX_DEFINITION_H
#define LS_CERT_TRAITS_INDEX_DEFINITION_H

#include <stddef.h>
#include <stdint.h>

#define LS_INDEXES_MAX 128     /* of a table, in any build of the server */
#define LS_IDENTIFIER_SIZE 193 /* 64 characters of three bytes, and a NUL */
#define LS_INDEX_PARTS_MAX 32
#define LS_INDEX_LABELS_SIZE 4096

/* The server's numbers. */
enum ls_frm_type {
    LS_TYPE_TINY = 1,
    LS_TYPE_SHORT = 2,
    LS_TYPE_LONG = 3,
    LS_TYPE_LONGLONG = 8,
    LS_TYPE_INT24 = 9,
    LS_TYPE_YEAR = 13,
    LS_TYPE_DATE = 14,
    LS_TYPE_VARCHAR = 15,
    LS_TYPE_TIMESTAMP = 17,
    LS_TYPE_DATETIME = 18,
    LS_TYPE_TIME = 19,
    LS_TYPE_OF_PLUGIN = 200, /* no number of the server's: UUID, INET4, INET6 */
    LS_TYPE_DECIMAL = 246,
    LS_TYPE_ENUM = 247,
    LS_TYPE_SET = 248,
    LS_TYPE_TINY_BLOB = 249,
    LS_TYPE_BLOB = 252,
    LS_TYPE_OLD_VARCHAR = 253, /* stored as a CHAR */
    LS_TYPE_CHAR = 254,
    LS_TYPE_GEOMETRY = 255,
};

struct ls_index_part {
    uint8_t type;    /* enum ls_frm_type */
    uint16_t column; /* its number in the table */
    uint16_t collation;
    uint16_t bytes; /* in the index; the most, for a text */
    uint16_t width; /* of the column, as it is displayed */
    uint8_t scale;  /* of a DECIMAL */
    bool is_signed, nullable;
    bool generated, is_virtual; /* the column is computed from others; and it is not stored */
    /* Of an ENUM or SET, in the index's `labels`: a separator, then each label followed by it. The
     * length is 0 if they did not fit. */
    uint16_t labels_at, labels_len;
};

struct ls_index {
    char name[LS_IDENTIFIER_SIZE];
    bool hashed; /* USING HASH: its keys are not the columns' values */
    bool unique;
    size_t part_count;
    struct ls_index_part parts[LS_INDEX_PARTS_MAX];
    uint8_t labels[LS_INDEX_LABELS_SIZE];
    size_t labels_used;
};

/* Whether the column is a string of characters or bytes. */
bool ls_index_part_is_text(const struct ls_index_part *part);
/* Whether the column is a string that is padded to its full length. */
bool ls_index_part_is_char(const struct ls_index_part *part);
/* Whether the column's length differs from key to key. */
bool ls_index_part_varies(const struct ls_index_part *part);
/* Whether the index has only the beginning of the column. */
bool ls_index_part_is_prefix(const struct ls_index_part *part);

/* Whether InnoDB takes a table's first index for its primary key. The server puts unique indexes
 * first, and among them those without NULL values. */
bool ls_index_serves_as_primary(const struct ls_index *first);

#endif
