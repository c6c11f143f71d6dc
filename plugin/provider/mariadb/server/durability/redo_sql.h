/* Controls InnoDB's redo log by SQL, on a node that may not use its symbols (patches.h). The
 * storage engine must be up. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_REDO_SQL_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_REDO_SQL_H

#include "plugin/server/constants.h"

/* Has InnoDB write all commits so far to its redo log, which the caller must then sync. Returns the
 * server's error number; 0: none. */
unsigned ls_redo_sql_write(void);

/* Sets innodb_flush_log_at_trx_commit to 1 unless it is 1 or 3. Returns whether that has changed it
 * from the value in *before. */
bool ls_redo_sql_require_syncs(unsigned long *before);

#endif
