/* Reads an index's name and column types from a table's .frm file. The file needs no lock of the
 * server, and its layout is the same in every release. It may be any bytes. */
#ifndef LS_PROVIDER_MARIADB_FRM_H
#define LS_PROVIDER_MARIADB_FRM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LS_IDENTIFIER_SIZE 193 /* 64 characters of three bytes, and a NUL */
#define LS_INDEX_PARTS_MAX 32
#define LS_TYPE_OF_PLUGIN 200 /* no number of the server's */

struct ls_index_part {
    uint8_t type; /* the server's number for it */
    uint16_t collation;
    uint16_t bytes; /* in the index; the most, for a text */
    uint16_t width; /* of the column, as it is displayed */
    uint8_t scale;  /* of a DECIMAL */
    bool is_signed, nullable;
};

struct ls_index {
    char name[LS_IDENTIFIER_SIZE];
    bool hashed; /* USING HASH: its keys are not the columns' values */
    size_t part_count;
    struct ls_index_part parts[LS_INDEX_PARTS_MAX];
};

struct ls_frm {
    bool has_unique; /* without a unique index the server also makes a key of each row's digest */
    bool has_index;  /* the one that was asked for, which is then `index` */
    struct ls_index index;
};

/* False: these bytes are no table's definition. */
bool ls_frm_parse(const void *bytes, size_t size, unsigned index_number, struct ls_frm *out);
/* The same for the table's file; false also if that cannot be read. */
bool ls_frm_read(const char *data_dir, const char *schema, const char *table, unsigned index_number,
                 struct ls_frm *out);

#endif
