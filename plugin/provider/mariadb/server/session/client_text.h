/* Reads the statement of this thread's connection without a private symbol. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_TEXT_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_TEXT_H

#include <stddef.h>

/* Returns a copy with a final NUL, for free(). NULL: the connection has no statement, or its lock
 * stays taken. */
char *ls_client_text(size_t *len);

#endif
