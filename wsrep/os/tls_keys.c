/* See tls_keys.h. */
#include "wsrep/os/tls_keys.h"

#include <openssl/x509v3.h>
#include <string.h>

#define OWN_CA_DIGITS 16

struct ls_key_id ls_tls_key_id(const X509 *cert, bool as_ca)
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    struct ls_key_id id = {};

    if (X509_pubkey_digest(cert, EVP_sha256(), digest, NULL) == 1) {
        memcpy(id.b, digest, sizeof(id.b));
        id.b[sizeof(id.b) - 1] = (uint8_t)((id.b[sizeof(id.b) - 1] & ~1) | as_ca);
    }
    return id;
}

bool ls_tls_is_own_ca(const X509 *cert)
{
    const size_t prefix = strlen(LS_TLS_OWN_CA_NAME);
    char name[64] = "";

    (void)X509_NAME_get_text_by_NID(X509_get_subject_name(cert), NID_commonName, name,
                                    (int)sizeof(name));
    return strlen(name) == prefix + OWN_CA_DIGITS &&
           strncmp(name, LS_TLS_OWN_CA_NAME, prefix) == 0 &&
           strspn(name + prefix, "0123456789abcdef") == OWN_CA_DIGITS;
}

struct ls_key_id ls_tls_own_key(SSL_CTX *ctx)
{
    X509 *cert = SSL_CTX_get0_certificate(ctx);
    STACK_OF(X509) *chain = NULL;

    SSL_CTX_get0_chain_certs(ctx, &chain);
    for (int i = 0; i < sk_X509_num(chain); i++) {
        X509 *issuer = sk_X509_value(chain, i);

        if (ls_tls_is_own_ca(issuer) && X509_check_issued(issuer, cert) == X509_V_OK) {
            return ls_tls_key_id(issuer, true);
        }
    }
    return ls_tls_key_id(cert, false);
}

/* The peer may have written anything into such a certificate, but only the holder of its key can
 * have signed the one below. */
int ls_tls_verify_with(X509_STORE_CTX *store, const struct ls_key_list *anchors)
{
    STACK_OF(X509) *presented = X509_STORE_CTX_get0_untrusted(store), *trusted = NULL;

    for (int i = 1; i < sk_X509_num(presented); i++) {
        X509 *cert = sk_X509_value(presented, i);
        struct ls_key_id key = ls_tls_key_id(cert, true);

        if (ls_key_list_has(anchors, &key)) {
            if (trusted == NULL) {
                trusted = X509_STORE_get1_all_certs(X509_STORE_CTX_get0_store(store));
            }
            (void)X509_add_cert(trusted, cert, X509_ADD_FLAG_UP_REF);
        }
    }
    if (trusted != NULL) {
        X509_STORE_CTX_set0_trusted_stack(store, trusted);
    }
    int result = X509_verify_cert(store);
    sk_X509_pop_free(trusted, X509_free);
    return result;
}
