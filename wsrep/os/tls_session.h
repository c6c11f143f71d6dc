/* For tcp.c only: TLS on one connected, non-blocking socket. The handshake is part of the first
 * reads and writes. */
#ifndef LS_OS_TLS_SESSION_H
#define LS_OS_TLS_SESSION_H

#include "wsrep/base/hash.h" /* struct ls_piece */
#include "wsrep/os/tls.h"

#include <stddef.h>

struct ls_tls_session;

/* NULL: no memory. accepted: the other side has dialled. */
struct ls_tls_session *ls_tls_session_create(struct ls_tls *tls, int fd, bool accepted);
void ls_tls_session_free(struct ls_tls_session *s); /* NULL is allowed */

/* As ls_tcp_read() and ls_tcp_write(). LS_E_PROTO: the handshake or the session has failed; the
 * text is complete and says which side is at fault. Unsent bytes must be offered again, first and
 * in the same order. */
enum ls_rc ls_tls_session_read(struct ls_tls_session *s, void *buf, size_t size, size_t *got,
                               struct ls_error *err);
enum ls_rc ls_tls_session_write(struct ls_tls_session *s, const struct ls_piece *pieces,
                                size_t count, size_t *written, struct ls_error *err);

size_t ls_tls_session_peer_keys(const struct ls_tls_session *s,
                                struct ls_key_id out[LS_TLS_CHAIN_MAX]);

/* Whether the last read waits for the socket to be writable, and the last write for input. */
bool ls_tls_session_read_needs_write(const struct ls_tls_session *s);
bool ls_tls_session_write_needs_read(const struct ls_tls_session *s);
/* Whether a read has more to return (bytes or an error) that no socket event will announce. */
bool ls_tls_session_has_more(const struct ls_tls_session *s);

#endif
