/* Keys and certificates for a cluster's own CA, with libcrypto. */
#include "plugin/ctl/os/x509.h"

#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/tls_keys.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SERIAL_BITS 127
#define BACKDATE_DAYS 1 /* for nodes whose clock is behind */

static enum ls_rc failed(struct ls_error *err, const char *what)
{
    const char *reason = ERR_reason_error_string(ERR_peek_last_error());

    ERR_clear_error();
    return ls_error_set(err, LS_E_INVAL, "%s (%s)", what, reason != NULL ? reason : "no reason");
}

/* Frees the BIO. */
static enum ls_rc take_text(BIO *bio, bool written, char **out, struct ls_error *err)
{
    char *data = NULL;
    long size = written ? BIO_get_mem_data(bio, &data) : 0;

    *out = size > 0 ? strndup(data, (size_t)size) : NULL;
    BIO_free(bio);
    return *out != NULL ? LS_OK : failed(err, "OpenSSL cannot make a key or certificate");
}

struct password {
    const char *text;
    bool asked;
};

/* Without a callback, OpenSSL would prompt on the terminal. */
static int give_password(char *buf, int size, int writing, void *arg)
{
    struct password *p = arg;

    p->asked = true;
    return p->text != NULL && strlen(p->text) < (size_t)size
               ? snprintf(buf, (size_t)size, "%s", p->text)
               : -1;
}

static enum ls_rc read_key(const char *pem, const char *password, EVP_PKEY **key,
                           struct ls_error *err)
{
    struct password p = {.text = password};
    BIO *bio = BIO_new_mem_buf(pem, -1);

    *key = bio != NULL ? PEM_read_bio_PrivateKey(bio, NULL, give_password, &p) : NULL;
    BIO_free(bio);
    ERR_clear_error();
    if (*key == NULL && p.asked) {
        return ls_error_set(err, LS_E_UNKNOWN, "the key is encrypted, and %s",
                            password != NULL ? "the password is wrong" : "no password is given");
    }
    return *key != NULL ? LS_OK : ls_error_set(err, LS_E_INVAL, "the key is no private key in PEM");
}

/* Never empty; NULL instead. */
static STACK_OF(X509) * read_certs(const char *pem)
{
    STACK_OF(X509) *certs = sk_X509_new_null();
    BIO *bio = BIO_new_mem_buf(pem, -1);
    struct password none = {};
    X509 *cert;

    while (bio != NULL && (cert = PEM_read_bio_X509(bio, NULL, give_password, &none)) != NULL) {
        if (sk_X509_push(certs, cert) <= 0) {
            X509_free(cert);
        }
    }
    BIO_free(bio);
    ERR_clear_error();
    if (sk_X509_num(certs) <= 0) {
        sk_X509_free(certs);
        return NULL;
    }
    return certs;
}

static enum ls_rc no_certificate(struct ls_error *err, const char *what)
{
    return ls_error_set(err, LS_E_INVAL, "the %s file has no certificate in PEM", what);
}

static int64_t seconds_of(const ASN1_TIME *time)
{
    struct tm tm;

    return ASN1_TIME_to_tm(time, &tm) == 1 ? timegm(&tm) : 0;
}

enum ls_rc ls_x509_new_key(char **key, struct ls_error *err)
{
    EVP_PKEY *pair = EVP_EC_gen("P-256");
    BIO *bio = BIO_new(BIO_s_secmem());
    bool written = pair != NULL && bio != NULL &&
                   PEM_write_bio_PrivateKey(bio, pair, NULL, NULL, 0, NULL, NULL) == 1;

    EVP_PKEY_free(pair);
    return take_text(bio, written, key, err);
}

enum ls_rc ls_x509_public_key(const char *key, char **public_key, struct ls_error *err)
{
    EVP_PKEY *pair;
    enum ls_rc rc = read_key(key, NULL, &pair, err);

    *public_key = NULL;
    if (rc == LS_OK) {
        BIO *bio = BIO_new(BIO_s_mem());
        rc = take_text(bio, bio != NULL && PEM_write_bio_PUBKEY(bio, pair) == 1, public_key, err);
    }
    EVP_PKEY_free(pair);
    return rc;
}

/* ---- signing ---- */

static enum ls_rc read_public_key(const char *pem, EVP_PKEY **key, struct ls_error *err)
{
    struct password none = {};
    BIO *bio = BIO_new_mem_buf(pem, -1);

    *key = bio != NULL ? PEM_read_bio_PUBKEY(bio, NULL, give_password, &none) : NULL;
    BIO_free(bio);
    ERR_clear_error();
    return *key != NULL ? LS_OK : ls_error_set(err, LS_E_INVAL, "the key is no public key in PEM");
}

static bool add_extension(X509 *cert, X509 *issuer, int nid, const char *value)
{
    X509V3_CTX ctx = {};

    X509V3_set_ctx(&ctx, issuer, cert, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &ctx, nid, value);
    bool added = extension != NULL && X509_add_ext(cert, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

static bool add_hosts(X509 *cert, const char *hosts)
{
    GENERAL_NAMES *names = GENERAL_NAMES_new();
    bool ok = names != NULL;

    for (size_t size; ok && *hosts != '\0'; hosts += size + (hosts[size] == ',')) {
        char host[LS_HOST_SIZE];
        size = strcspn(hosts, ",");
        snprintf(host, sizeof(host), "%.*s", (int)size, hosts);
        GENERAL_NAME *name = a2i_GENERAL_NAME(
            NULL, NULL, NULL, ls_address_is_numeric(host) ? GEN_IPADD : GEN_DNS, host, 0);
        ok = name != NULL && sk_GENERAL_NAME_push(names, name) > 0;
    }
    ok = ok && (sk_GENERAL_NAME_num(names) == 0 ||
                X509_add1_ext_i2d(cert, NID_subject_alt_name, names, 0, 0) == 1);
    GENERAL_NAMES_free(names);
    return ok;
}

/* A CA has no limit on its path length, since each node that joins gets a CA below its inviter's.
 */
static bool add_purposes(X509 *cert, X509 *issuer, bool is_ca)
{
    if (is_ca) {
        return add_extension(cert, issuer, NID_basic_constraints, "critical,CA:TRUE") &&
               add_extension(cert, issuer, NID_key_usage, "critical,keyCertSign,cRLSign") &&
               (issuer == cert ||
                add_extension(cert, issuer, NID_authority_key_identifier, "keyid,issuer"));
    }
    return add_extension(cert, issuer, NID_basic_constraints, "critical,CA:FALSE") &&
           add_extension(cert, issuer, NID_key_usage, "critical,digitalSignature") &&
           add_extension(cert, issuer, NID_ext_key_usage, "serverAuth,clientAuth") &&
           add_extension(cert, issuer, NID_authority_key_identifier, "keyid,issuer");
}

static bool set_serial(X509 *cert)
{
    BIGNUM *serial = BN_new();
    bool ok = serial != NULL &&
              BN_rand(serial, SERIAL_BITS, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
              BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(cert)) != NULL;

    BN_free(serial);
    return ok;
}

static bool set_dates(X509 *cert, const X509 *issuer, int64_t days)
{
    if (X509_time_adj_ex(X509_getm_notBefore(cert), -BACKDATE_DAYS, 0, NULL) == NULL ||
        X509_time_adj_ex(X509_getm_notAfter(cert), (int)days, 0, NULL) == NULL) {
        return false;
    }
    return ASN1_TIME_compare(X509_get0_notAfter(cert), X509_get0_notAfter(issuer)) <= 0 ||
           X509_set1_notAfter(cert, X509_get0_notAfter(issuer)) == 1;
}

/* issuer NULL: self-signed. */
static enum ls_rc sign(const struct ls_x509_request *r, EVP_PKEY *key, X509 *issuer,
                       EVP_PKEY *issuer_key, char **out, struct ls_error *err)
{
    X509 *cert = X509_new();
    BIO *bio = BIO_new(BIO_s_mem());
    bool has_own_digest =
        EVP_PKEY_is_a(issuer_key, "ED25519") || EVP_PKEY_is_a(issuer_key, "ED448");

    issuer = issuer != NULL ? issuer : cert;
    bool written =
        cert != NULL && bio != NULL && X509_set_version(cert, X509_VERSION_3) == 1 &&
        X509_NAME_add_entry_by_NID(X509_get_subject_name(cert), NID_commonName, MBSTRING_UTF8,
                                   (const unsigned char *)r->name, -1, -1, 0) == 1 &&
        X509_set_issuer_name(cert, X509_get_subject_name(issuer)) == 1 && set_serial(cert) &&
        set_dates(cert, issuer, r->days) && X509_set_pubkey(cert, key) == 1 &&
        add_extension(cert, issuer, NID_subject_key_identifier, "hash") &&
        add_purposes(cert, issuer, issuer == cert || r->ca_for != NULL) &&
        add_hosts(cert, r->hosts) &&
        X509_sign(cert, issuer_key, has_own_digest ? NULL : EVP_sha256()) > 0 &&
        PEM_write_bio_X509(bio, cert) == 1;
    X509_free(cert);
    return take_text(bio, written, out, err);
}

/* Of several certificates of the key, the one that expires last. */
static enum ls_rc find_issuer(STACK_OF(X509) * certs, const EVP_PKEY *key, X509 **issuer,
                              struct ls_error *err)
{
    *issuer = NULL;
    for (int i = 0; i < sk_X509_num(certs); i++) {
        X509 *c = sk_X509_value(certs, i);
        if (X509_check_private_key(c, key) == 1 &&
            (*issuer == NULL ||
             ASN1_TIME_compare(X509_get0_notAfter(c), X509_get0_notAfter(*issuer)) > 0)) {
            *issuer = c;
        }
    }
    ERR_clear_error();
    if (*issuer == NULL) {
        return ls_error_set(err, LS_E_INVAL, "the CA's key belongs to none of its certificates");
    }
    if (X509_check_ca(*issuer) == 0) {
        return ls_error_set(err, LS_E_INVAL, "the CA's certificate may not sign certificates");
    }
    if (X509_cmp_current_time(X509_get0_notAfter(*issuer)) <= 0) {
        return ls_error_set(err, LS_E_INVAL, "the CA has expired. Create a new one");
    }
    return LS_OK;
}

enum ls_rc ls_x509_sign(const struct ls_x509_request *r, char **cert, struct ls_error *err)
{
    STACK_OF(X509) *certs = NULL;
    EVP_PKEY *key;
    EVP_PKEY *ca_key = NULL;
    X509 *issuer = NULL;
    enum ls_rc rc = r->ca_for != NULL ? read_public_key(r->ca_for, &key, err)
                                      : read_key(r->key, NULL, &key, err);

    *cert = NULL;
    if (rc == LS_OK && r->ca != NULL) {
        certs = read_certs(r->ca);
        rc = certs != NULL ? read_key(r->ca_key, r->ca_password, &ca_key, err)
                           : no_certificate(err, "CA");
        if (rc == LS_OK) {
            rc = find_issuer(certs, ca_key, &issuer, err);
        } else if (certs != NULL) {
            (void)ls_error_wrap(err, rc, "the CA");
        }
    }
    if (rc == LS_OK) {
        rc = sign(r, key, issuer, ca_key != NULL ? ca_key : key, cert, err);
    }
    sk_X509_pop_free(certs, X509_free);
    EVP_PKEY_free(key);
    EVP_PKEY_free(ca_key);
    return rc;
}

/* ---- checking ---- */

static void describe_hosts(const X509 *cert, char *out, size_t size)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);

    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
        int type;
        const void *value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
        char host[LS_HOST_SIZE] = "";
        size_t used = strlen(out);
        if (type == GEN_DNS) {
            snprintf(host, sizeof(host), "%.*s", ASN1_STRING_length(value),
                     (const char *)ASN1_STRING_get0_data(value));
        } else if (type == GEN_IPADD &&
                   (ASN1_STRING_length(value) == 4 || ASN1_STRING_length(value) == 16)) {
            inet_ntop(ASN1_STRING_length(value) == 4 ? AF_INET : AF_INET6,
                      ASN1_STRING_get0_data(value), host, sizeof(host));
        }
        if (host[0] != '\0' && used + strlen(host) + 2 <= size) {
            snprintf(out + used, size - used, "%s%s", used > 0 ? "," : "", host);
        }
    }
    GENERAL_NAMES_free(names);
}

enum ls_rc ls_x509_describe(const char *cert, struct ls_x509_info *out, struct ls_error *err)
{
    STACK_OF(X509) *certs = read_certs(cert);

    *out = (struct ls_x509_info){};
    if (certs == NULL) {
        return no_certificate(err, "certificate");
    }
    const X509 *first = sk_X509_value(certs, 0);
    const X509_NAME *subject = X509_get_subject_name(first);
    int place = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
    unsigned char *name = NULL;
    if (place >= 0 && ASN1_STRING_to_UTF8(&name, X509_NAME_ENTRY_get_data(
                                                     X509_NAME_get_entry(subject, place))) > 0) {
        ls_text_copy(out->name, sizeof(out->name), (const char *)name);
    }
    OPENSSL_free(name);
    describe_hosts(first, out->hosts, sizeof(out->hosts));
    out->not_before_s = seconds_of(X509_get0_notBefore(first));
    out->not_after_s = seconds_of(X509_get0_notAfter(first));
    sk_X509_pop_free(certs, X509_free);
    return LS_OK;
}

enum ls_rc ls_x509_check_key(const char *cert, const char *key, struct ls_error *err)
{
    STACK_OF(X509) *certs = read_certs(cert);
    EVP_PKEY *pair = NULL;
    enum ls_rc rc =
        certs != NULL ? read_key(key, NULL, &pair, err) : no_certificate(err, "certificate");

    if (rc == LS_OK && X509_check_private_key(sk_X509_value(certs, 0), pair) != 1) {
        rc = ls_error_set(err, LS_E_INVAL, "the key does not belong to the certificate");
    }
    ERR_clear_error();
    EVP_PKEY_free(pair);
    sk_X509_pop_free(certs, X509_free);
    return rc;
}

/* A node both accepts and opens connections. */
static enum ls_rc check_purposes(X509 *cert, bool is_ca, struct ls_error *err)
{
    bool as_server = X509_check_purpose(cert, X509_PURPOSE_SSL_SERVER, is_ca) > 0;

    if (as_server && X509_check_purpose(cert, X509_PURPOSE_SSL_CLIENT, is_ca) > 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "the %s is not valid for a TLS %s. Issue it for both serverAuth and "
                        "clientAuth",
                        is_ca ? "CA" : "certificate", as_server ? "client" : "server");
}

/* The level that OpenSSL's configuration gives to a node's connections. */
static int security_level(void)
{
    SSL_CTX *ctx = SSL_CTX_new(TLS_method());
    int level = ctx != NULL ? SSL_CTX_get_security_level(ctx) : 2;

    SSL_CTX_free(ctx);
    return level;
}

static enum ls_rc explain_chain(int error, struct ls_error *err)
{
    bool weak = error == X509_V_ERR_EE_KEY_TOO_SMALL || error == X509_V_ERR_CA_KEY_TOO_SMALL ||
                error == X509_V_ERR_CA_MD_TOO_WEAK;

    return ls_error_set(err, LS_E_INVAL,
                        weak ? "OpenSSL refuses it (%s). Use SHA-256, and keys of P-256 or of RSA "
                               "with 2048 bits or more"
                             : "the CA has not signed the certificate (%s)",
                        X509_verify_cert_error_string(error));
}

static enum ls_rc check_chain(const char *cert, const char *ca, bool of_node, int64_t *not_after_s,
                              struct ls_error *err)
{
    STACK_OF(X509) *certs = read_certs(cert);
    STACK_OF(X509) *trusted = read_certs(ca);
    X509_STORE_CTX *ctx = X509_STORE_CTX_new();
    enum ls_rc rc = LS_OK;

    if (certs == NULL || trusted == NULL) {
        rc = no_certificate(err, certs == NULL ? "certificate" : "CA");
    } else if (ctx == NULL || X509_STORE_CTX_init(ctx, NULL, sk_X509_value(certs, 0), certs) != 1) {
        rc = failed(err, "OpenSSL cannot check the certificate");
    } else {
        X509_STORE_CTX_set0_trusted_stack(ctx, trusted);
        X509_STORE_CTX_set_flags(ctx, X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
        if (of_node) {
            X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(ctx), security_level());
        }
        if (X509_verify_cert(ctx) != 1) {
            rc = explain_chain(X509_STORE_CTX_get_error(ctx), err);
        }
    }
    STACK_OF(X509) *chain = rc == LS_OK ? X509_STORE_CTX_get0_chain(ctx) : NULL;
    for (int i = 0; i < sk_X509_num(chain); i++) {
        int64_t end_s = seconds_of(X509_get0_notAfter(sk_X509_value(chain, i)));
        *not_after_s = end_s < *not_after_s ? end_s : *not_after_s;
        rc = rc != LS_OK || !of_node ? rc : check_purposes(sk_X509_value(chain, i), i > 0, err);
    }
    ERR_clear_error();
    X509_STORE_CTX_free(ctx);
    sk_X509_pop_free(certs, X509_free);
    sk_X509_pop_free(trusted, X509_free);
    return rc;
}

enum ls_rc ls_x509_check_issuer(const char *cert, const char *ca, int64_t *not_after_s,
                                struct ls_error *err)
{
    return check_chain(cert, ca, false, not_after_s, err);
}

enum ls_rc ls_x509_check_node(const char *cert, const char *ca, int64_t *not_after_s,
                              struct ls_error *err)
{
    return check_chain(cert, ca, true, not_after_s, err);
}

/* ---- for invitations ---- */

enum ls_rc ls_x509_root(const char *chain, char **root, uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                        struct ls_error *err)
{
    STACK_OF(X509) *certs = read_certs(chain);

    if (certs == NULL) {
        return no_certificate(err, "CA");
    }
    const X509 *last = sk_X509_value(certs, sk_X509_num(certs) - 1);
    enum ls_rc rc = X509_digest(last, EVP_sha256(), fingerprint, NULL) == 1
                        ? LS_OK
                        : failed(err, "OpenSSL cannot hash a certificate");
    if (rc == LS_OK && root != NULL) {
        BIO *bio = BIO_new(BIO_s_mem());
        rc = take_text(bio, bio != NULL && PEM_write_bio_X509(bio, last) == 1, root, err);
    }
    sk_X509_pop_free(certs, X509_free);
    return rc;
}

struct ls_x509_list ls_x509_split(const char *pem)
{
    STACK_OF(X509) *certs = read_certs(pem);
    struct ls_x509_list list = {.count = certs != NULL ? (size_t)sk_X509_num(certs) : 0};

    list.items = calloc(list.count + 1, sizeof(*list.items));
    for (size_t i = 0; i < list.count; i++) {
        X509 *cert = sk_X509_value(certs, (int)i);
        BIO *bio = BIO_new(BIO_s_mem());

        if (list.items == NULL ||
            take_text(bio, bio != NULL && PEM_write_bio_X509(bio, cert) == 1, &list.items[i].pem,
                      NULL) != LS_OK ||
            X509_pubkey_digest(cert, EVP_sha256(), list.items[i].key_digest, NULL) != 1) {
            abort();
        }
        list.items[i].key = ls_tls_key_id(cert, true);
        list.items[i].not_after_s = seconds_of(X509_get0_notAfter(cert));
        list.items[i].self_signed = X509_self_signed(cert, 0) == 1;
    }
    sk_X509_pop_free(certs, X509_free);
    return list;
}

void ls_x509_list_free(struct ls_x509_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        free(list->items[i].pem);
    }
    free(list->items);
    *list = (struct ls_x509_list){};
}

/* It fails only without memory, and no digest may then stand in for the right one. */
void ls_x509_digest(const void *data, size_t size, uint8_t out[LS_X509_DIGEST_SIZE])
{
    if (EVP_Digest(data, size, out, NULL, EVP_sha256(), NULL) != 1) {
        abort();
    }
}

enum ls_rc ls_x509_random(uint8_t *out, size_t size, struct ls_error *err)
{
    return RAND_priv_bytes(out, (int)size) == 1 ? LS_OK
                                                : failed(err, "OpenSSL has no random numbers");
}
