/* Reads the statement of this thread's connection without a private symbol. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_TEXT_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_TEXT_H

#include <stddef.h>

/* Returns a copy with a final NUL, for free(). NULL: the connection has no statement, or its lock
 * stays taken. The caller must not hold that lock. */
char *ls_client_text(size_t *len);
/* Copies as much of it as fits into `out`, or else "". Its cost does not grow with the statement.
 */
void ls_client_text_beginning(char *out, size_t size);

#endif
