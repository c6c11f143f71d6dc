/* Opens listening sockets and accepts on them without an event loop: see listen.h. */
#include "wsrep/os/listen.h"

#include "wsrep/base/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* A bound and listening descriptor, or -1 with errno. */
static int open_listener(const struct addrinfo *a, int backlog, int v6_only)
{
    int fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int on = 1;

    if (fd < 0) {
        return -1;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (a->ai_family == AF_INET6) {
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &v6_only, sizeof(v6_only));
    }
    if (bind(fd, a->ai_addr, a->ai_addrlen) != 0 || listen(fd, backlog) != 0) {
        int saved = errno;
        close(fd);
        errno = saved;
        return -1;
    }
    return fd;
}

/* Listens at the first usable address of this family; AF_UNSPEC: of any. */
static int open_first(const struct addrinfo *list, int family, int backlog)
{
    int fd = -1;

    for (const struct addrinfo *a = list; a != NULL && fd < 0; a = a->ai_next) {
        if (family == AF_UNSPEC || a->ai_family == family) {
            fd = open_listener(a, backlog, 0);
        }
    }
    return fd;
}

static enum ls_rc bind_any(const char *host, uint16_t port, int backlog, int *out,
                           struct ls_error *err)
{
    struct addrinfo hints = {
        .ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    struct addrinfo *list = NULL;
    char port_text[8];
    bool all = host[0] == '\0' || strcmp(host, "*") == 0;
    int error = EADDRNOTAVAIL;
    int rc;

    snprintf(port_text, sizeof(port_text), "%u", (unsigned)port);
    rc = getaddrinfo(all ? NULL : host, port_text, &hints, &list);
    if (rc != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "cannot listen on '%s:%u': %s. Give an address of this machine", host,
                            (unsigned)port, gai_strerror(rc));
    }
    /* Prefer the IPv6 wildcard, which accepts both families. The list has IPv4's first. */
    *out = all ? open_first(list, AF_INET6, backlog) : -1;
    if (*out < 0) {
        *out = open_first(list, AF_UNSPEC, backlog);
        error = errno;
    }
    freeaddrinfo(list);
    if (*out >= 0) {
        return LS_OK;
    }
    return ls_error_set(err, error == EADDRINUSE ? LS_E_EXISTS : LS_E_IO,
                        "cannot listen on '%s:%u': %s. %s", host, (unsigned)port, strerror(error),
                        error == EADDRINUSE
                            ? "Another process uses the port: stop it or choose another port"
                            : "Give an address of this machine and a port that this user may open");
}

static uint16_t bound_port(int fd)
{
    union address a = {};
    socklen_t len = sizeof(a);
    in_port_t port = 0;

    if (getsockname(fd, &a.any, &len) == 0) {
        port = a.any.sa_family == AF_INET6 ? a.v6.sin6_port : a.v4.sin_port;
    }
    return ntohs(port);
}

enum ls_rc ls_listen_open(const char *host, uint16_t port, int backlog, int *fd, uint16_t *bound,
                          struct ls_error *err)
{
    enum ls_rc rc = bind_any(host, port, backlog, fd, err);

    *bound = rc == LS_OK ? bound_port(*fd) : 0;
    return rc;
}

enum ls_rc ls_listen_open_ipv6(uint16_t port, int backlog, int *fd, struct ls_error *err)
{
    union address any = {.v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)}};
    struct addrinfo a = {.ai_family = AF_INET6, .ai_addr = &any.any, .ai_addrlen = sizeof(any.v6)};

    *fd = open_listener(&a, backlog, 1);
    return *fd >= 0 ? LS_OK
                    : ls_error_errno(err, errno, "cannot listen on '[::]:%u'", (unsigned)port);
}

/* Without SO_REUSEADDR, which would share the port with any user. */
enum ls_rc ls_listen_reserve(uint16_t port, int *fd, struct ls_error *err)
{
    const union address any = {.v4 = {.sin_family = AF_INET, .sin_port = htons(port)}};
    const int on = 1;

    *fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (*fd >= 0 && setsockopt(*fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof(on)) == 0 &&
        bind(*fd, &any.any, sizeof(any.v4)) == 0) {
        return LS_OK;
    }
    const enum ls_rc rc = ls_error_errno(err, errno, "cannot reserve port %u", (unsigned)port);
    ls_listen_close(*fd);
    *fd = -1;
    return rc;
}

bool ls_listen_is_unused(const char *host, uint16_t port)
{
    struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *list = NULL;
    char port_text[8];
    int on = 1;

    snprintf(port_text, sizeof(port_text), "%u", (unsigned)port);
    if (getaddrinfo(host, port_text, &hints, &list) != 0) {
        return false;
    }
    int fd = socket(list->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool unused = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
                  bind(fd, list->ai_addr, list->ai_addrlen) == 0;
    ls_listen_close(fd);
    freeaddrinfo(list);
    return unused;
}

/* A datagram socket in the abstract namespace, which leaves no file behind. */
static int open_beacon(const char *kind, const char *name, bool own)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const struct sockaddr *any = (const void *)&address;
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1, "%s-%016llx", kind,
             (unsigned long long)ls_hash64(name, strlen(name)));
    if (fd >= 0 && (own ? bind(fd, any, sizeof(address)) != 0 || shutdown(fd, SHUT_RD) != 0
                        : connect(fd, any, sizeof(address)) != 0)) {
        close(fd);
        return -1;
    }
    return fd;
}

int ls_listen_open_beacon(const char *kind, const char *name)
{
    return open_beacon(kind, name, true);
}

bool ls_listen_has_beacon(const char *kind, const char *name)
{
    int fd = open_beacon(kind, name, false);

    ls_listen_close(fd);
    return fd >= 0;
}

int ls_listen_duplicate(int fd)
{
    return fcntl(fd, F_DUPFD_CLOEXEC, 0);
}

void ls_listen_close(int fd)
{
    if (fd >= 0) {
        close(fd);
    }
}

int ls_listen_accept(int fd, int timeout_ms)
{
    struct pollfd p = {.fd = fd, .events = POLLIN};

    if (poll(&p, 1, timeout_ms) <= 0) {
        return -1;
    }
    return accept4(fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
}

void ls_listen_peer(int connection, char *out, size_t size)
{
    struct sockaddr_storage peer;
    socklen_t length = sizeof(peer);
    char host[NI_MAXHOST] = "";

    if (getpeername(connection, (struct sockaddr *)&peer, &length) != 0 ||
        getnameinfo((struct sockaddr *)&peer, length, host, sizeof(host), NULL, 0,
                    NI_NUMERICHOST) != 0) {
        host[0] = '\0';
    }
    bool is_mapped = strncmp(host, "::ffff:", 7) == 0 && strchr(host, '.') != NULL;
    const char *bare = is_mapped ? host + 7 : host;
    snprintf(out, size, "%.*s", (int)strcspn(bare, "%"), bare);
}

void ls_listen_answer(int connection, const char *text, size_t size)
{
    if (send(connection, text, size, MSG_NOSIGNAL) >= 0) {
        shutdown(connection, SHUT_WR);
    }
    close(connection);
}

void ls_listen_break(int connection)
{
    shutdown(connection, SHUT_RDWR);
}

/* Probes are sent only while nothing is in flight; the last option covers the other case. A failure
 * leaves the system's much longer times. */
void ls_listen_keep_alive(int connection)
{
    static const int options[][3] = {{SOL_SOCKET, SO_KEEPALIVE, 1},
                                     {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                     {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                     {IPPROTO_TCP, TCP_USER_TIMEOUT, 30000}};

    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        (void)setsockopt(connection, options[i][0], options[i][1], &options[i][2], sizeof(int));
    }
}
