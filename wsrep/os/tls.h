/* TLS for the connections of wsrep/os/tcp.h (OpenSSL 3): the node's certificate and key, and the CA
 * that it trusts. TLS 1.3 only, and both sides present a certificate that the other's CA has
 * signed. Names in certificates are not compared with addresses: the CA is the cluster's own, and
 * any certificate that it has signed is admitted. */
#ifndef LS_OS_TLS_H
#define LS_OS_TLS_H

#include "wsrep/base/error.h"
#include "wsrep/base/key_id.h"

#include <stdint.h>

#define LS_TLS_CHAIN_MAX 102 /* certificates; OpenSSL verifies no longer chain */

struct ls_tls;

/* Paths of PEM files; copied. NULL and "" mean: not given. */
struct ls_tls_files {
    const char *key;
    const char *cert;          /* with the chain behind it, if there is one */
    const char *ca;            /* not given: cert itself is the only trusted certificate */
    const char *cipher;        /* suites of TLS 1.3 separated by colons, or none: OpenSSL's */
    const char *password_file; /* of the key: its first line */
};

/* Reads the files. LS_E_INVAL with a text that names option, file and what is wrong with it. */
enum ls_rc ls_tls_create(const struct ls_tls_files *files, struct ls_tls **out,
                         struct ls_error *err);
void ls_tls_destroy(struct ls_tls *tls); /* NULL is allowed; sessions may live on */

/* Reads the files again, for new connections; open ones are not affected. On failure the previous
 * certificates stay in force. Any thread. */
enum ls_rc ls_tls_reload(struct ls_tls *tls, struct ls_error *err);

/* If the files were read since *loads, which starts as 0: gives the key that stands for this node,
 * and the lines on keys in the CA file. Any thread. */
bool ls_tls_take_keys(struct ls_tls *tls, uint64_t *loads, struct ls_key_id *own,
                      struct ls_key_lines *lines);
/* New connections also accept a certificate below a CA with one of these keys. Any thread. */
void ls_tls_set_anchors(struct ls_tls *tls, const struct ls_key_list *anchors);

/* When this node's certificate, or a CA in its chain, expires (Unix time); INT64_MAX: unknown. Any
 * thread. */
int64_t ls_tls_end_s(struct ls_tls *tls);
/* Logs a line if that is soon or past. The same check runs whenever the files are read. */
void ls_tls_tell_end(struct ls_tls *tls);

#endif
