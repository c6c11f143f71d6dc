/* Changes the query events of a TOI write-set, and keeps its other events. Each function returns a
 * copy for free(), which ends before an event that does not fit. */
#ifndef LS_PROVIDER_MARIADB_REWRITE_H
#define LS_PROVIDER_MARIADB_REWRITE_H

#include <stddef.h>

/* Takes its GTID, changes nothing and stays out of the binary log. */
#define LS_STATEMENT_NOTHING "DO 0"

void *ls_rewrite_statement(const void *events, size_t size, const char *text, size_t *copy_size);

/* The server names the session's time zone only if the statement has used it, and replicates DDL
 * before it can have. Appliers would then convert TIMESTAMP values in another zone. name: at most
 * 255 bytes. */
void *ls_rewrite_time_zone(const void *events, size_t size, const char *name, size_t *copy_size);
/* The reverse, for an applier that is in that zone already: what it dumps of a failed statement is
 * then what the server has written. Another zone stays. */
void *ls_rewrite_no_time_zone(const void *events, size_t size, const char *name, size_t *copy_size);

#endif
