/* Finds the writes that the server would replicate wrongly or not at all, when their statement
 * locks the table. It serves a node without patches, which sees no call of a handler, and so
 * refuses more than row_faults.h. For the statement of this thread; each function returns the
 * client's error, or NULL. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_LOCK_FAULTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_LOCK_FAULTS_H

#include <stdint.h>

/* The table was locked for writing. traits: of enum ls_trait. */
const char *ls_lock_faults_of_write(const char *db, const char *table, uint32_t traits);
/* An ALTER TABLE begins outside the cluster's order. */
const char *ls_lock_faults_of_alter(void);

#endif
