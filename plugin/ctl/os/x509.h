/* Makes and checks keys and certificates (libcrypto). All are PEM text; results are for free().
 * Errors do not name a file: the caller does. */
#ifndef LS_CTL_OS_X509_H
#define LS_CTL_OS_X509_H

#include "wsrep/base/error.h"
#include "wsrep/base/key_id.h"

#include <stddef.h>
#include <stdint.h>

#define LS_X509_NAME_MAX 64 /* characters of a common name (RFC 5280) */

/* An unencrypted ECDSA key on P-256. */
enum ls_rc ls_x509_new_key(char **key, struct ls_error *err);

enum ls_rc ls_x509_public_key(const char *key, char **public_key, struct ls_error *err);

struct ls_x509_request {
    const char *name;  /* the common name, in UTF-8 */
    const char *hosts; /* DNS names and IP addresses, separated by commas; may be "" */
    int64_t days;      /* cut to what the CA has left */
    const char *key;
    /* ca NULL: the result is a self-signed CA. Otherwise ca may hold several certificates, and
     * that of ca_key signs. */
    const char *ca, *ca_key;
    const char *ca_password; /* may be NULL */
    /* Not NULL: the result is an intermediate CA for this public key, and key is not used. */
    const char *ca_for;
};
/* A node's certificate is valid for both ends of a connection. */
enum ls_rc ls_x509_sign(const struct ls_x509_request *request, char **cert, struct ls_error *err);

struct ls_x509_info {
    char name[256];
    char hosts[2048]; /* as in the request */
    int64_t not_before_s, not_after_s;
};
/* Describes the first certificate. */
enum ls_rc ls_x509_describe(const char *cert, struct ls_x509_info *out, struct ls_error *err);

/* The key belongs to the first certificate. LS_E_UNKNOWN: it is encrypted. */
enum ls_rc ls_x509_check_key(const char *cert, const char *key, struct ls_error *err);
/* A node with this CA file accepts the certificate, dates aside. Lowers *not_after_s to the expiry
 * of the issuer that expires first. */
enum ls_rc ls_x509_check_issuer(const char *cert, const char *ca, int64_t *not_after_s,
                                struct ls_error *err);
/* The same, and the chain is valid for both ends of a connection, as a node's must be. Its keys
 * are long enough for this machine's OpenSSL. */
enum ls_rc ls_x509_check_node(const char *cert, const char *ca, int64_t *not_after_s,
                              struct ls_error *err);

/* ---- for invitations ---- */

#define LS_X509_DIGEST_SIZE 32

/* The last certificate of a chain, and the SHA-256 of its DER encoding. root may be NULL. */
enum ls_rc ls_x509_root(const char *chain, char **root, uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                        struct ls_error *err);

struct ls_x509_item {
    char *pem;
    struct ls_key_id key;                    /* as a CA's */
    uint8_t key_digest[LS_X509_DIGEST_SIZE]; /* SHA-256 of the public key */
    int64_t not_after_s;
    bool self_signed;
};
struct ls_x509_list {
    struct ls_x509_item *items;
    size_t count;
};
/* The certificates of a text, in order. Aborts without memory. */
struct ls_x509_list ls_x509_split(const char *pem);
void ls_x509_list_free(struct ls_x509_list *list);

/* SHA-256. */
void ls_x509_digest(const void *data, size_t size, uint8_t out[LS_X509_DIGEST_SIZE]);
/* Bytes that are fit for a secret. */
enum ls_rc ls_x509_random(uint8_t *out, size_t size, struct ls_error *err);

#endif
