/* TCP on the event loop: listen, connect, read, write.
 *
 * Addresses are text: "192.0.2.1:4567", "[2001:db8::1]:4567" (wsrep/os/address.h). Sockets are
 * non-blocking and close-on-exec, with keepalive and without Nagle's delay. A connection fails if
 * its peer accepts nothing for LS_TCP_DEAD_MS. Call all functions on the loop's thread.
 *
 * This layer buffers nothing: a read or write returns how many bytes it moved, so the owner decides
 * what to keep and how long to serve one peer. */
#ifndef LS_OS_TCP_H
#define LS_OS_TCP_H

#include "wsrep/base/error.h"
#include "wsrep/base/hash.h" /* struct ls_piece */
#include "wsrep/os/loop.h"
#include "wsrep/os/tls.h"

#include <stddef.h>
#include <stdint.h>

#define LS_TCP_ADDR_SIZE 72 /* numeric "[address%scope]:port" and NUL */
#define LS_TCP_DEAD_MS 30000

struct ls_tcp;
struct ls_tcp_listener;

struct ls_tcp_callbacks {
    /* The outcome of ls_tcp_connect(): LS_OK, or why not. Not called for accepted connections. */
    void (*connected)(void *ctx, enum ls_rc rc, const char *why);
    /* There is something to read (perhaps only the end): called again each turn until it is read.
     */
    void (*readable)(void *ctx);
    /* After ls_tcp_want_write(true): the socket takes more. */
    void (*writable)(void *ctx);
};

/* ---- listening ---- */
/* host may be a name or numeric, "" or "*" for all addresses; port 0 takes any free one. accepted()
 * gets a connection that the callee owns and for which it must call ls_tcp_set_callbacks() or
 * ls_tcp_close(). */
enum ls_rc ls_tcp_listen(struct ls_loop *loop, const char *host, uint16_t port,
                         void (*accepted)(void *ctx, struct ls_tcp *tcp), void *ctx,
                         struct ls_tcp_listener **out, struct ls_error *err);
/* For a listener at 0.0.0.0: a second one, for IPv6, with the same port and callback. */
enum ls_rc ls_tcp_listen_ipv6(const struct ls_tcp_listener *ipv4, struct ls_tcp_listener **out,
                              struct ls_error *err);
/* Stops accepting for `ms`; new connections wait in the kernel. May be called from accepted(). */
void ls_tcp_listener_pause(struct ls_tcp_listener *l, unsigned ms);
uint16_t ls_tcp_listener_port(const struct ls_tcp_listener *l);
void ls_tcp_listener_close(struct ls_tcp_listener *l); /* NULL is allowed */

/* ---- connections ---- */
/* Starts connecting to a numeric address "host:port". connected() follows, never from inside this
 * call. `from` is the numeric source address, or NULL for any. It is ignored unless it has addr's
 * family, and both or neither are loopback addresses. */
enum ls_rc ls_tcp_connect(struct ls_loop *loop, const char *addr, const char *from,
                          const struct ls_tcp_callbacks *cb, void *ctx, struct ls_tcp **out,
                          struct ls_error *err);
/* The same from a numeric "host:port", whose port this user has reserved: see listen.h. */
enum ls_rc ls_tcp_connect_reserved(struct ls_loop *loop, const char *addr, const char *from,
                                   const struct ls_tcp_callbacks *cb, void *ctx,
                                   struct ls_tcp **out, struct ls_error *err);
void ls_tcp_set_callbacks(struct ls_tcp *t, const struct ls_tcp_callbacks *cb, void *ctx);

/* Turns TLS on. Call it once connected, before the first byte is read or written. accepted: the
 * other side has dialled. The handshake is part of the first reads and writes; if it fails, they
 * return LS_E_PROTO with the reason. */
enum ls_rc ls_tcp_secure(struct ls_tcp *t, struct ls_tls *tls, bool accepted, struct ls_error *err);
bool ls_tcp_is_secure(const struct ls_tcp *t);
/* The keys of the peer's verified certificates, its own first. Returns how many; 0 without TLS. */
size_t ls_tcp_peer_keys(const struct ls_tcp *t, struct ls_key_id out[LS_TLS_CHAIN_MAX]);
/* Packets lost in either direction, as far as the kernel can see. The count may fall a little when
 * a packet turns out to be only late. */
uint32_t ls_tcp_lost_packets(const struct ls_tcp *t);
/* Whether the other machine owes an acknowledgement; false if that is unknown. Its kernel also
 * acknowledges for a stopped process. *acked_bytes: how much it has acknowledged so far. */
bool ls_tcp_awaits_ack(const struct ls_tcp *t, uint64_t *acked_bytes);
/* The kernel's smoothed round-trip time; 0 when it is not known. */
int64_t ls_tcp_round_trip_us(const struct ls_tcp *t);
/* Peeks at the first byte; errors as for ls_tcp_read(). Only before ls_tcp_secure(). */
enum ls_rc ls_tcp_peek(struct ls_tcp *t, uint8_t *first, struct ls_error *err);

/* Up to size bytes; *got > 0 with LS_OK. LS_E_BUSY: nothing there now; LS_E_CLOSED: the other side
 * has closed; LS_E_IO: broken. */
enum ls_rc ls_tcp_read(struct ls_tcp *t, void *buf, size_t size, size_t *got, struct ls_error *err);
/* Writes as much of the pieces as the socket accepts, in order. With LS_OK, *written may be
 * anything from 0 to all. LS_E_CLOSED or LS_E_IO: the connection is broken, and readable() follows,
 * so that one place cleans up. */
enum ls_rc ls_tcp_write(struct ls_tcp *t, const struct ls_piece *pieces, size_t count,
                        size_t *written, struct ls_error *err);
/* Reading is on from the start, writing off. */
void ls_tcp_want_read(struct ls_tcp *t, bool on);
void ls_tcp_want_write(struct ls_tcp *t, bool on);

/* Shuts down both directions. readable() follows, and the read returns LS_E_CLOSED. For code that
 * must not be called back at once. */
void ls_tcp_shutdown(struct ls_tcp *t);
/* Shuts down the sending direction only. Not with TLS. */
void ls_tcp_end_writing(struct ls_tcp *t);
/* Lifts the limit of LS_TCP_DEAD_MS, for a connection to a process on this machine. */
void ls_tcp_never_time_out(struct ls_tcp *t);
/* Makes ls_tcp_close() discard unsent data and reset the connection at once. A FIN would wait
 * behind that data for the retransmission timer. */
void ls_tcp_reset_on_close(struct ls_tcp *t);
/* Closes and frees; no callback follows. NULL is allowed. */
void ls_tcp_close(struct ls_tcp *t);

/* Moves a connection, with its TLS session, to another thread's loop. Detaching frees t like
 * ls_tcp_close(); NULL: no memory, and t is unchanged. Attaching frees d, and closes the connection
 * if it returns NULL; ls_tcp_set_callbacks() follows. */
struct ls_tcp_detached;
struct ls_tcp_detached *ls_tcp_detach(struct ls_tcp *t);
struct ls_tcp *ls_tcp_attach(struct ls_loop *loop, struct ls_tcp_detached *d);
void ls_tcp_detached_close(struct ls_tcp_detached *d); /* any thread; NULL is allowed */

/* The peer's numeric address, as "host:port" and as the bare host. An IPv4 address that came over
 * an IPv6 socket is given as IPv4. */
const char *ls_tcp_peer(const struct ls_tcp *t);
const char *ls_tcp_peer_host(const struct ls_tcp *t);

#endif
