/* Applies row events to this server alone, without its binary log, by a BINLOG statement. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_LOCAL_ROWS_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_LOCAL_ROWS_H

#include <stddef.h>

/* Applies these events, which have no checksums. Returns the server's error number, or 0. The
 * caller's session must hold no lock on their tables. */
unsigned ls_local_rows_apply(const void *events, size_t size);

#endif
