/* Asks InnoDB about the deadlock that this thread's connection has just lost. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_INNODB_DEADLOCK_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_INNODB_DEADLOCK_H

#include "plugin/provider/mariadb/formats/deadlock_report.h"

/* Call it after the rollback. False: InnoDB's latest deadlock is another one, or InnoDB was asked
 * too often. Its report holds up all row locks for a moment, so it is asked for at most 20
 * in 10 s. */
bool ls_innodb_deadlock_read(struct ls_deadlock_report *out);

#endif
