/* The other ends of this process's TCP connections. */
#ifndef LS_OS_TCP_PEERS_H
#define LS_OS_TCP_PEERS_H

#include <stdint.h>

/* Calls fn with the numeric address and the port of each. False: they cannot be listed. */
bool ls_tcp_peers_each(void (*fn)(void *ctx, const char *address, uint16_t port), void *ctx);

#endif
