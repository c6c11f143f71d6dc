/* Whole messages over TLS 1.3, for the enrolment of a node. Only the listening side has a
 * certificate, and the dialling side knows its CA by a fingerprint. Calls block, until one deadline
 * for the whole connection. A message is a 32-bit length, little endian, and that many bytes. */
#ifndef LS_CTL_OS_PINNED_H
#define LS_CTL_OS_PINNED_H

#include "plugin/ctl/os/x509.h"
#include "wsrep/base/error.h"
#include "wsrep/os/address.h"

struct ls_pinned;

/* Returns once the peer has proved a certificate below the CA with this fingerprint, or
 * directly below the CA whose key has it; until then
 * only the TLS handshake is sent. LS_E_NOTFOUND: the peer has another CA. LS_E_INVAL: its
 * certificate is invalid. LS_E_PROTO: it does not speak TLS. Otherwise it cannot be reached. */
enum ls_rc ls_pinned_dial(const struct ls_address *to,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE], int64_t timeout_us,
                          struct ls_pinned **out, struct ls_error *err);
/* Takes the non-blocking socket, also if it fails. chain: PEM, from our certificate to the root. */
enum ls_rc ls_pinned_accept(int fd, const char *key, const char *chain, int64_t timeout_us,
                            struct ls_pinned **out, struct ls_error *err);
void ls_pinned_close(struct ls_pinned *c); /* NULL is allowed */

enum ls_rc ls_pinned_send(struct ls_pinned *c, const void *data, size_t size, struct ls_error *err);
/* LS_E_TOOBIG above capacity. */
enum ls_rc ls_pinned_receive(struct ls_pinned *c, void *data, size_t capacity, size_t *size,
                             struct ls_error *err);
/* The numeric address of our end; "" if it is unknown. */
void ls_pinned_own_host(const struct ls_pinned *c, char out[LS_HOST_SIZE]);

/* Opens a TCP connection and closes it again. */
enum ls_rc ls_pinned_probe(const struct ls_address *to, int64_t timeout_us, struct ls_error *err);

#endif
