/* Finds the writes whose effect the server would not replicate as it is. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_WRITE_FAULTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_WRITE_FAULTS_H

#include <stdint.h>

/* ---- calls of the handler ---- */

/* Corrects or refuses calls of InnoDB's handler whose effect the other nodes would not get. The
 * hooks on that handler ask these functions, for the statement of this thread. A function that
 * refuses returns true and sets the client's error, and the hook must then fail with
 * HA_ERR_INTERNAL_ERROR, which no IGNORE ignores. */

/* Refuses DISCARD TABLESPACE and IMPORT TABLESPACE. Call it when a statement has opened a table. */
bool ls_row_faults_refuse_open(void);

/* Refuses a row that was just inserted, if LOAD DATA would not replicate it, or if each node would
 * generate its own id for it. */
bool ls_row_faults_refuse_insert(const void *handler, bool has_generated_id);

/* Refuses the deletion with which the server takes a duplicate back, if a foreign key could make
 * that fail or cascade. The server logs neither the duplicate nor its deletion. */
bool ls_row_faults_refuse_delete(const void *handler);

/* Whether this update is a REPLACE for which InnoDB would check no foreign key, as the appliers do.
 * The hook must then delete the old row and insert the new one, which checks them. */
bool ls_row_faults_update_skips_parents(const void *handler, const void *before, const void *after);
/* Returns the error with which such a REPLACE ends, if its insert has failed with `error`. */
int ls_row_faults_fail_replacement(int error);

/* Keeps writers out of a partitioned table that this thread's ALTER TABLE is about to copy. MariaDB
 * 11 would let them in, and put their rows into the copy even if they are rolled back. Call it when
 * the handler of all partitions begins a scan. Returns false if the statement must fail. */
bool ls_row_faults_guard_copy(const void *handler);

/* ---- a statement's locks ---- */

/* Finds the writes that the server would replicate wrongly or not at all, when their statement
 * locks the table. It serves a node without patches, which sees no call of a handler, and so
 * refuses more than the functions above. For the statement of this thread; each function returns
 * the client's error, or NULL. */

/* The table was locked for writing. traits: of enum ls_trait. */
const char *ls_lock_faults_of_write(const char *db, const char *table, uint32_t traits);
/* An ALTER TABLE begins outside the cluster's order. */
const char *ls_lock_faults_of_alter(void);

#endif
