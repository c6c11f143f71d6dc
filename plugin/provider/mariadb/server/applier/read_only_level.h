/* Refuses read_only=NO_LOCK_NO_ADMIN of MariaDB 12. That level exempts only asynchronous
 * replication, so an applier would fail at its next write-set, and the node would need an SST. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_READ_ONLY_LEVEL_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_READ_ONLY_LEVEL_H

/* Turns that level into NO_LOCK, and logs it. Call it before each write-set, also on the origin of
 * DDL, where the server may check the level only after it has replicated the statement. */
void ls_read_only_level_lower(void);

#endif
