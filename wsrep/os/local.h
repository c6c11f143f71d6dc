/* Where a program on this machine can be reached that has announced some address to other hosts. */
#ifndef LS_OS_LOCAL_H
#define LS_OS_LOCAL_H

#include "wsrep/os/tcp.h"

#define LS_LOCAL_ADDRESSES 8

struct ls_local_addresses {
    char addresses[LS_LOCAL_ADDRESSES][LS_TCP_ADDR_SIZE]; /* numeric, with the port */
    size_t count;                                         /* at least 1 */
};

/* Those of the host's addresses that belong to this machine. Loopback follows, unless the host is
 * itself one of them: behind NAT a program listens on all addresses. May wait for DNS. */
void ls_local_addresses_of(const char *host, uint16_t port, struct ls_local_addresses *out);

#endif
