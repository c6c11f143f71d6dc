/* The keys of certificates, as rule 52 names them. */
#ifndef LS_OS_TLS_KEYS_H
#define LS_OS_TLS_KEYS_H

#include "wsrep/base/key_id.h"

#include <openssl/ssl.h>

/* With 16 hex digits, the name of a CA that serves one machine. */
#define LS_TLS_OWN_CA_NAME "Lockstep CA "

bool ls_tls_is_own_ca(const X509 *cert);
/* Zero only without memory. */
struct ls_key_id ls_tls_key_id(const X509 *cert, bool as_ca);
/* The key that stands for this node: that of its machine's own CA, or else its certificate's. */
struct ls_key_id ls_tls_own_key(SSL_CTX *ctx);
/* X509_verify_cert(), for which a presented CA with one of these keys is a trust anchor too. */
int ls_tls_verify_with(X509_STORE_CTX *store, const struct ls_key_list *anchors);

#endif
