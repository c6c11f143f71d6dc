/* See tcp_peers.h. It only asks about each descriptor, so other threads may close them meanwhile.
 */
#include "wsrep/os/tcp_peers.h"

#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>

/* 0: it is no connected socket of the internet. */
static uint16_t peer_port(int fd)
{
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } peer = {.v6 = {}};
    socklen_t length = sizeof(peer);

    if (getpeername(fd, &peer.any, &length) != 0) {
        return 0;
    }
    return peer.any.sa_family == AF_INET    ? ntohs(peer.v4.sin_port)
           : peer.any.sa_family == AF_INET6 ? ntohs(peer.v6.sin6_port)
                                            : 0;
}

bool ls_tcp_peers_each(void (*fn)(void *ctx, const char *address, uint16_t port), void *ctx)
{
    struct ls_file_list fds;
    char address[INET6_ADDRSTRLEN];

    if (ls_file_list_dir("/proc/self/fd", "", "", &fds, NULL) != LS_OK) {
        return false;
    }
    for (size_t i = 0; i < fds.count; i++) {
        const int fd = (int)strtol(fds.names[i], NULL, 10);
        const uint16_t port = peer_port(fd);

        if (port != 0) {
            ls_listen_peer(fd, address, sizeof(address));
            fn(ctx, address, port);
        }
    }
    ls_file_list_free(&fds);
    return true;
}
