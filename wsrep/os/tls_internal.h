/* Shared by tls.c and tls_session.c. */
#ifndef LS_OS_TLS_INTERNAL_H
#define LS_OS_TLS_INTERNAL_H

#include "wsrep/os/tls.h"

#include <openssl/ssl.h>
#include <stdint.h>

#define LS_TLS_READ_BUFFER ((size_t)64 << 10) /* ciphertext of one recv() */

/* A connection with the current certificates; NULL: no memory. */
SSL *ls_tls_new_ssl(struct ls_tls *tls, struct ls_key_list *anchors);
/* Replaces OpenSSL's verification of a chain (tls_session.c). */
int ls_tls_verify_chain(X509_STORE_CTX *store, void *arg);
/* OpenSSL's verify callback: records a refused certificate for the error text (tls_session.c). */
int ls_tls_on_verify(int good, X509_STORE_CTX *store);

#endif
