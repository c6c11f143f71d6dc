/* Keeps InnoDB from giving a new row the full-text id of a deleted one, which hides the row from
 * MATCH.
 *
 * After a crash, an SST or a restore, InnoDB goes on after the highest id that it has synced or
 * finds in a row. Its list of deleted ids can have higher ones. Optimizing the index empties that
 * list, and unlike a rebuild keeps the table's row format and stop words. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_IDS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FULLTEXT_IDS_H

/* Optimizes each index that has such ids, on this node only. It changes global variables meanwhile,
 * so call it before the node applies or serves anything. */
void ls_fulltext_ids_free_up(void);

#endif
