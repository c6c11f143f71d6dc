/* Listening sockets, for tcp.h and for programs that use a library's loop (the health endpoint). */
#ifndef LS_OS_LISTEN_H
#define LS_OS_LISTEN_H

#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

/* Opens a listening descriptor, non-blocking and close-on-exec. host may be a name or numeric, ""
 * or "*" for all addresses; port 0 takes any free one, *bound is the real one. LS_E_EXISTS: the
 * port is taken. */
enum ls_rc ls_listen_open(const char *host, uint16_t port, int backlog, int *fd, uint16_t *bound,
                          struct ls_error *err);
/* Opens such a descriptor for all IPv6 addresses and no IPv4 one, beside a socket that has this
 * port for IPv4. */
enum ls_rc ls_listen_open_ipv6(uint16_t port, int backlog, int *fd, struct ls_error *err);
/* Reserves a port on all IPv4 addresses until the descriptor is closed. Only this user's sockets
 * with SO_REUSEPORT can then listen at it, or connect from it. */
enum ls_rc ls_listen_reserve(uint16_t port, int *fd, struct ls_error *err);
/* Whether host is an address of this machine, and no process listens at that port of it. Nothing is
 * sent. */
bool ls_listen_is_unused(const char *host, uint16_t port);
/* Opens a *beacon*: a named socket that shows the other processes of this network namespace that
 * the caller runs, until the descriptor is closed. It takes no data. Returns -1 if the name is
 * taken already, or there is no descriptor. */
int ls_listen_open_beacon(const char *kind, const char *name);
/* Whether a process holds the beacon of this kind and name open. */
bool ls_listen_has_beacon(const char *kind, const char *name);

/* Returns a second descriptor of the socket, or -1 if none is free. */
int ls_listen_duplicate(int fd);
/* Closes a descriptor, which may be -1. */
void ls_listen_close(int fd);

/* Accepts a connection, and returns it non-blocking. Returns -1 if none came within timeout_ms, or
 * it went away. */
int ls_listen_accept(int fd, int timeout_ms);

/* Writes the numeric address of a connection's peer, without a zone; "" if it is unknown. */
void ls_listen_peer(int connection, char *out, size_t size);

/* Sends the text to a fresh connection, as far as it takes it at once, and closes it. */
void ls_listen_answer(int connection, const char *text, size_t size);

/* Makes a library's TCP connection fail within half a minute if the peer's machine vanishes. A peer
 * that is merely slow to answer keeps it. */
void ls_listen_keep_alive(int connection);

/* Shuts down a connection that another thread or library owns and will close. */
void ls_listen_break(int connection);

#endif
