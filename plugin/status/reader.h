/* Identifies the client that reads the status, and how much it is shown. */
#ifndef LS_STATUS_READER_H
#define LS_STATUS_READER_H

#include <stddef.h>

/* The connection whose thread this is; NULL: there is none. The server passes another one when the
 * performance schema reports on other threads. */
void *reader_connection(void);
/* Whether its statement is SHOW STATUS, as opposed to a query of a table. */
bool reader_shows_status(void *connection);
/* Whether its statement begins with LS_HEALTH_PROXY_COMMENT. If so, `addresses` gets those of the
 * next comment, or "". */
bool reader_asks_for_proxy(void *connection, char *addresses, size_t size);
/* The port in its statement's LS_HEALTH_PORT_COMMENT; 0: none. */
unsigned reader_health_port(void *connection);
bool reader_begins_with(void *connection, const char *comment);
/* Whether it has the SUPER privilege. */
bool reader_may_see_log(void *connection);
/* Whether it has the PROCESS privilege; false also if the server cannot be asked. */
bool reader_may_see_names(void *connection);

#endif
