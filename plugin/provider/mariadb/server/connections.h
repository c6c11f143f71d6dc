/* The server's client connections: their number, ids and addresses. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CONNECTIONS_H
#define LS_PROVIDER_MARIADB_SERVER_CONNECTIONS_H

#include <stdbool.h>
#include <stdint.h>

/* Threads_connected. It takes no lock. False: this server does not show it. */
bool ls_connections_count(uint32_t *out);
/* The id of the newest connection. It takes no lock. False: this server does not show it. */
bool ls_connections_last_id(uint64_t *out);
/* The numeric address of this thread's client. NULL: it has none, or that cannot be read. */
const char *ls_connections_own_address(void);

#endif
