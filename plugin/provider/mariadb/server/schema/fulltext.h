/* What InnoDB's full-text indexes need after a crash. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_H

#include <stdint.h>

/* ---- the ids of rows ---- */

/* Keeps InnoDB from giving a new row the full-text id of a deleted one, which hides the row from
 * MATCH.
 *
 * After a crash, an SST or a restore, InnoDB goes on after the highest id that it has synced or
 * finds in a row. Its list of deleted ids can have higher ones. Optimizing the index empties that
 * list, and unlike a rebuild keeps the table's row format and stop words. */

/* Optimizes each index that has such ids, on this node only. It changes global variables meanwhile,
 * so call it before the node applies or serves anything. */
void ls_fulltext_ids_free_up(void);

/* ---- the tables ---- */

/* Lists the InnoDB tables that have a full-text index. It opens and locks none of them. */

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
