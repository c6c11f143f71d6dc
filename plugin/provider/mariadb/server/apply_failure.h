/* Tells whether the server has failed to apply this thread's rows, when it asks for the commit
 * order. It passes the error only when it leaves that order, and has by then stored a position
 * past the write-set. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLY_FAILURE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLY_FAILURE_H

#include <stdbool.h>

/* Before the server gets the write-set. */
void ls_apply_failure_reset(void);
/* For each error that the server raises. */
void ls_apply_failure_note(unsigned code);
/* False also if it cannot be read from this server. */
bool ls_apply_failure_is_seen(bool fragment);

#endif
