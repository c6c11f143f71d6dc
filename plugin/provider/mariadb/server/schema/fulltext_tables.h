/* Lists the InnoDB tables that have a full-text index. It opens and locks none of them. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_TABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_TABLES_H

#include <stdint.h>

struct ls_fulltext_table {
    uint64_t id;        /* InnoDB's, which changes when the table is rebuilt */
    uint64_t name;      /* as in struct ls_table_traits */
    const char *path;   /* as in frm_file.h */
    const char *quoted; /* `schema`.`table` in UTF-8 */
};

typedef void ls_fulltext_table_fn(void *ctx, const struct ls_fulltext_table *table);

/* Calls fn for each such table. Returns the server's error number, or 0. */
unsigned ls_fulltext_tables_each(ls_fulltext_table_fn *fn, void *ctx);

#endif
