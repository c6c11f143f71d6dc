/* The definition files of the objects that a TOI statement's note names. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_DEFINITIONS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_DEFINITIONS_H

#include "plugin/records/note.h"
#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

/* Every CREATE and ALTER writes a new random id into the .frm file, so equal hashes mean that no
 * such statement came between. */
struct ls_definitions {
    bool known;        /* each file was read, or does not exist */
    bool first_exists; /* the first table */
    bool any_exists;
    bool lacks_other;    /* one of the other tables does not exist */
    bool uses_sequences; /* a column's default may */
    bool has_own_rows;   /* a table is not in InnoDB, so its rows may be on this node only */
    uint64_t first, others;
};

void ls_definitions_read(const char *data_dir, const void *note, size_t size,
                         struct ls_definitions *out);

struct ls_innodb_files {
    bool is_partitioned;
    int64_t size; /* of all partitions; -1 if any has no file of its own in the data directory */
};

struct ls_innodb_files ls_definitions_innodb_files(const char *data_dir, const char *schema,
                                                   const char *table);

/* Checks that the server could open some more files, and make them in the tables' databases and
 * in `schema`, unless that is empty. */
enum ls_rc ls_definitions_can_change(const char *data_dir, const void *note, size_t size,
                                     const char *schema, struct ls_error *err);
/* Never 0, unless they are not known. */
uint64_t ls_definitions_fingerprint(const struct ls_definitions *d);

#endif
