/* Keeps InnoDB's purge alive through a schema change.
 *
 * DDL kills every user of its tables, and the server (10.11.19 and 11.8.9, with any provider)
 * takes InnoDB's purge for one. That connection runs no next statement, so it stays killed: purge
 * can no longer open a table with an index on a virtual column, and retries without a pause. Old
 * row versions stay, the process grows by 150 MB/s until the kernel kills it, and a donor never
 * gets past "Stopping purge". */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_INNODB_PURGE_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_INNODB_PURGE_H

/* Returns whether this error is that of a killed purge thread, which is then revived. */
bool ls_innodb_purge_handle_error(unsigned code);

#endif
