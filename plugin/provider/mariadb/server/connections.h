/* Counts the server's client connections. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CONNECTIONS_H
#define LS_PROVIDER_MARIADB_SERVER_CONNECTIONS_H

#include <stdbool.h>
#include <stdint.h>

/* Threads_connected. It takes no lock. False: this server does not show it. */
bool ls_connections_count(uint32_t *out);

#endif
