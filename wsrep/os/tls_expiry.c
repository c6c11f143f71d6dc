/* Finds when a node's certificate expires. Open connections survive the expiry, but the first
 * network fault after it would partition the cluster for good. So the node warns in advance. */
#include "wsrep/os/tls_internal.h"

#include <openssl/x509v3.h>

#include <string.h>
#include <time.h>

#define CHAIN_MAX 10 /* longer ones are not verified either */

static int64_t expiry_of(const X509 *cert)
{
    struct tm tm;

    return ASN1_TIME_to_tm(X509_get0_notAfter(cert), &tm) == 1 ? timegm(&tm) : INT64_MAX;
}

/* Of several possible issuers (a CA that was renewed with the same key), the one that expires last
 * counts, as it does in verification. */
static const X509 *latest_issuer(const STACK_OF(X509) * certs, const X509 *cert, const X509 *best)
{
    for (int i = 0; i < sk_X509_num(certs); i++) {
        X509 *c = sk_X509_value(certs, i);
        if (X509_check_issued(c, (X509 *)(uintptr_t)cert) == X509_V_OK &&
            (best == NULL || expiry_of(c) > expiry_of(best))) {
            best = c;
        }
    }
    return best;
}

void ls_tls_find_expiry(SSL_CTX *ctx, struct ls_tls_expiry *out)
{
    const X509 *cert = SSL_CTX_get0_certificate(ctx);
    STACK_OF(X509) *trusted = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(ctx));
    STACK_OF(X509) *chain = NULL;

    SSL_CTX_get0_chain_certs(ctx, &chain);
    *out = (struct ls_tls_expiry){.at_s = INT64_MAX};
    for (int depth = 0; cert != NULL && depth < CHAIN_MAX; depth++) {
        const X509 *issuer = latest_issuer(trusted, cert, latest_issuer(chain, cert, NULL));
        if (expiry_of(cert) < out->at_s) {
            out->at_s = expiry_of(cert);
            out->is_ca = depth > 0;
            X509_NAME_oneline(X509_get_subject_name(cert), out->subject, (int)sizeof(out->subject));
        }
        cert = issuer != cert ? issuer : NULL;
    }
    sk_X509_pop_free(trusted, X509_free);
}
