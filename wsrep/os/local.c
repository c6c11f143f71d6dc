/* Finds which of a host's addresses belong to this machine: see local.h. */
#include "wsrep/os/local.h"

#include "wsrep/os/address.h"
#include "wsrep/os/tcp_sockaddr.h"

#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The route to an own address has that address as its source. No packet is sent. A test by bind()
 * would pass for any address with ip_nonlocal_bind, which keepalived's hosts often have. */
static bool is_own(const struct addrinfo *a, const char *host)
{
    struct sockaddr_storage source;
    socklen_t len = sizeof(source);
    char text[LS_TCP_ADDR_SIZE];
    int fd = socket(a->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool own = fd >= 0 && connect(fd, a->ai_addr, a->ai_addrlen) == 0 &&
               getsockname(fd, (struct sockaddr *)&source, &len) == 0 &&
               ls_sockaddr_format((struct sockaddr *)&source, len, text, sizeof(text), NULL, 0) &&
               strcmp(text, host) == 0;

    if (fd >= 0) {
        close(fd);
    }
    return own;
}

static void add(struct ls_local_addresses *out, const char *host, uint16_t port)
{
    out->count += ls_address_format(host, port, out->addresses[out->count], LS_TCP_ADDR_SIZE);
}

void ls_local_addresses_of(const char *host, uint16_t port, struct ls_local_addresses *out)
{
    struct addrinfo hints = {.ai_socktype = SOCK_DGRAM, .ai_flags = AI_NUMERICSERV};
    struct addrinfo *list = NULL;
    char service[8], text[LS_TCP_ADDR_SIZE];

    out->count = 0;
    snprintf(service, sizeof(service), "%u", (unsigned)port);
    if (getaddrinfo(host, service, &hints, &list) == 0) {
        for (const struct addrinfo *a = list; a != NULL && out->count + 2 < LS_LOCAL_ADDRESSES;
             a = a->ai_next) {
            if (ls_sockaddr_format(a->ai_addr, a->ai_addrlen, text, sizeof(text), NULL, 0) &&
                (ls_address_is_loopback(text) || is_own(a, text))) {
                add(out, text, port);
            }
        }
        freeaddrinfo(list);
    }
    if (out->count == 0 || !ls_address_is_numeric(host)) {
        add(out, "127.0.0.1", port);
        add(out, "::1", port);
    }
}
