/* Loads the node's key, certificate and CA into an OpenSSL context: see tls.h. */
#include "wsrep/os/tls.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/tls_internal.h"
#include "wsrep/os/tls_keys.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define EXPIRY_WARN_DAYS 30
constexpr int DAY_S = 86'400;
#define PASSWORD_MAX 1024
#define CA_FILE_MAX ((size_t)16 << 20)

/* The certificate that expires first, of this node's own and the CAs in its chain. */
struct expiry {
    int64_t at_s; /* Unix time */
    bool is_ca;   /* it is a CA's certificate */
    char subject[160];
};

struct ls_tls {
    struct ls_tls_files files; /* own copies, NULL: not given */
    ls_mutex lock;             /* guards the fields below */
    SSL_CTX *ctx;
    struct expiry expiry;
    uint64_t loads;
    struct ls_key_lines lines;
    struct ls_key_list anchors;
};

/* The text of the first error in OpenSSL's queue. Empties the queue. */
static const char *openssl_reason(void)
{
    unsigned long code = ERR_peek_error();
    const char *text = ERR_reason_error_string(code);

    if (text == NULL && ERR_SYSTEM_ERROR(code)) {
        text = strerror(ERR_GET_REASON(code));
    }
    ERR_clear_error();
    return text != NULL ? text : "unknown error";
}

/* What happened while a key was read. */
struct password_request {
    const char *file; /* NULL: none is configured */
    bool asked;       /* the key is encrypted */
    int open_errno;
};

static int give_password(char *buf, int size, int writing, void *arg)
{
    struct password_request *request = arg;
    char text[PASSWORD_MAX] = "";
    char *cursor = text;

    (void)writing;
    if (request == NULL) {
        return 0;
    }
    request->asked = true;
    if (request->file == NULL) {
        return 0;
    }
    FILE *f = fopen(request->file, "re");
    if (f == NULL) {
        request->open_errno = errno;
        return 0;
    }
    const char *line = fgets(text, sizeof(text), f) != NULL ? ls_text_next_line(&cursor) : NULL;
    fclose(f);
    size_t len = line != NULL && strlen(line) < (size_t)size ? strlen(line) : 0;
    if (len > 0) {
        memcpy(buf, line, len + 1);
    }
    OPENSSL_cleanse(text, sizeof(text));
    return (int)len;
}

static enum ls_rc explain_password(const char *key, const struct password_request *request,
                                   struct ls_error *err)
{
    ERR_clear_error();
    if (request->file == NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_key '%s' needs a password. Put it in the first line of a "
                            "file, and set socket.ssl_password_file to that file",
                            key);
    }
    if (request->open_errno != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_key '%s' needs a password, but socket.ssl_password_file "
                            "'%s' cannot be read (%s). Give a file that the server's user may read",
                            key, request->file, strerror(request->open_errno));
    }
    return ls_error_set(err, LS_E_INVAL,
                        "socket.ssl_key '%s' needs a password, and the first line of "
                        "socket.ssl_password_file '%s' does not decrypt it. Correct that line; "
                        "blanks in it count",
                        key, request->file);
}

/* Restricts the key exchange groups. OpenSSL's default list has finite fields of up to 8192 bits.
 * Any host may request one, and each time the loop's thread would be busy for as long as with
 * thirty signatures. The first list that the library supports is used: post-quantum since 3.5, and
 * only NIST's curves in FIPS mode. */
static bool take_groups(SSL_CTX *ctx)
{
    static const char *const lists[] = {"X25519MLKEM768:X25519:P-256:P-384", "X25519:P-256:P-384",
                                        "P-256:P-384"};
    bool taken = false;

    for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]) && !taken; i++) {
        taken = SSL_CTX_set1_groups_list(ctx, lists[i]) == 1;
    }
    ERR_clear_error();
    return taken;
}

/* Sets the suites of TLS 1.3. A list of older ciphers, as in a Galera configuration, is checked and
 * has no effect. Anything else is an error. */
static enum ls_rc take_cipher(SSL_CTX *ctx, const char *cipher, struct ls_error *err)
{
    if (cipher == NULL || SSL_CTX_set_ciphersuites(ctx, cipher) == 1) {
        return LS_OK;
    }
    ERR_clear_error();
    if (SSL_CTX_set_cipher_list(ctx, cipher) == 1) {
        ls_info("socket.ssl_cipher '%s' lists ciphers of TLS 1.2 and older. Nodes use TLS 1.3 with "
                "its default suites, so the option has no effect",
                cipher);
        return LS_OK;
    }
    ERR_clear_error();
    return ls_error_set(err, LS_E_INVAL,
                        "socket.ssl_cipher: '%.100s' names no cipher that OpenSSL knows. Remove "
                        "the option, or name TLS 1.3 suites such as TLS_AES_256_GCM_SHA384",
                        cipher);
}

/* While the key is being replaced, its file has the old and the new one, so that either certificate
 * finds its own. Takes no encrypted key, and leaves OpenSSL's errors as they were. */
static bool take_matching_key(SSL_CTX *ctx, const char *path)
{
    bool taken = false;
    EVP_PKEY *key;

    ERR_set_mark();
    BIO *bio = BIO_new_file(path, "r");
    while (!taken && bio != NULL &&
           (key = PEM_read_bio_PrivateKey(bio, NULL, give_password, NULL)) != NULL) {
        taken = X509_check_private_key(SSL_CTX_get0_certificate(ctx), key) == 1 &&
                SSL_CTX_use_PrivateKey(ctx, key) == 1;
        EVP_PKEY_free(key);
    }
    BIO_free(bio);
    ERR_pop_to_mark();
    return taken;
}

static enum ls_rc take_key_pair(SSL_CTX *ctx, const struct ls_tls_files *files,
                                struct ls_error *err)
{
    if (SSL_CTX_use_certificate_chain_file(ctx, files->cert) != 1) {
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_cert: no certificate can be read from '%s' (%s); give a "
                            "PEM file that the server's user may read",
                            files->cert, openssl_reason());
    }
    if (take_matching_key(ctx, files->key)) {
        return LS_OK;
    }
    struct password_request request = {.file = files->password_file};
    SSL_CTX_set_default_passwd_cb(ctx, give_password);
    SSL_CTX_set_default_passwd_cb_userdata(ctx, &request);
    bool taken = SSL_CTX_use_PrivateKey_file(ctx, files->key, SSL_FILETYPE_PEM) == 1;
    SSL_CTX_set_default_passwd_cb_userdata(ctx, NULL);
    int reason = taken ? 0 : ERR_GET_REASON(ERR_peek_last_error());
    bool mismatch = reason == X509_R_KEY_VALUES_MISMATCH || reason == X509_R_KEY_TYPE_MISMATCH;
    /* OpenSSL accepts a key of another type than the certificate's, but then has no certificate for
     * it. */
    if (mismatch || (taken && SSL_CTX_check_private_key(ctx) != 1)) {
        ERR_clear_error();
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_key '%s' is not the key of the certificate in '%s'. Give "
                            "the key and the certificate of one pair",
                            files->key, files->cert);
    }
    if (!taken && request.asked) {
        return explain_password(files->key, &request, err);
    }
    if (!taken) {
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_key: no key can be read from '%s' (%s); give a PEM file "
                            "that the server's user may read",
                            files->key, openssl_reason());
    }
    return LS_OK;
}

/* Without a CA the nodes share one certificate, and only the first of its file is trusted. Trusting
 * the chain behind it would admit every certificate that those CAs have signed. */
static enum ls_rc take_ca(SSL_CTX *ctx, const struct ls_tls_files *files, struct ls_error *err)
{
    if (files->ca == NULL) {
        if (X509_STORE_add_cert(SSL_CTX_get_cert_store(ctx), SSL_CTX_get0_certificate(ctx)) != 1) {
            return ls_error_set(err, LS_E_NOMEM, "TLS: out of memory");
        }
    } else if (SSL_CTX_load_verify_file(ctx, files->ca) != 1) {
        return ls_error_set(err, LS_E_INVAL,
                            "socket.ssl_ca: no CA certificate can be read from '%s' "
                            "(%s); give a PEM file that the server's user may read",
                            files->ca, openssl_reason());
    }
    /* An intermediate CA, or a certificate that all nodes share, may be the trust anchor. */
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(ctx), X509_V_FLAG_PARTIAL_CHAIN);
    return LS_OK;
}

static enum ls_rc read_key_lines(const char *ca, struct ls_key_lines *out, struct ls_error *err)
{
    char *text = NULL;
    size_t size;
    enum ls_rc rc = ca != NULL ? ls_file_read_small(ca, CA_FILE_MAX, &text, &size, err) : LS_OK;
    unsigned invalid = ls_key_lines_parse(text != NULL ? text : "", out);

    free(text);
    if (rc != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL, "socket.ssl_ca");
    }
    return invalid == 0 ? LS_OK
                        : ls_error_set(err, LS_E_INVAL,
                                       "socket.ssl_ca: line %u of '%s' names no key. Give 32 hex "
                                       "digits, or delete the line",
                                       invalid, ca);
}

/* Finds when a node's certificate expires. Open connections survive the expiry, but the first
 * network fault after it would partition the cluster for good. So the node warns in advance. */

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

static void find_expiry(SSL_CTX *ctx, struct expiry *out)
{
    const X509 *cert = SSL_CTX_get0_certificate(ctx);
    STACK_OF(X509) *trusted = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(ctx));
    STACK_OF(X509) *chain = NULL;

    SSL_CTX_get0_chain_certs(ctx, &chain);
    *out = (struct expiry){.at_s = INT64_MAX};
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

/* Logs an expiry on the node that has the file, so that not only its peers report it. */
static void log_expiry(const struct ls_tls_files *files, const struct expiry *expiry)
{
    int64_t left_s = expiry->at_s - ls_clock_wall_ms() / 1000;
    const char *what = expiry->is_ca ? "CA certificate" : "certificate";
    const char *file = expiry->is_ca && files->ca != NULL ? files->ca : files->cert;

    if (left_s < 0) {
        ls_logger_write(LS_LOGGER_ERROR,
                        "the %s %s ('%s') has expired: other nodes refuse this one. Replace the "
                        "file and run FLUSH SSL (restart instead if this is an arbitrator, or a "
                        "server that is still starting)",
                        what, expiry->subject, file);
    } else if (left_s < EXPIRY_WARN_DAYS * DAY_S) {
        ls_warn("the %s %s ('%s') expires in %d days. After that this node cannot open new "
                "connections. Replace the file and run FLUSH SSL (restart instead if this is an "
                "arbitrator)",
                what, expiry->subject, file, (int)(left_s / DAY_S));
    }
}

static enum ls_rc load(const struct ls_tls_files *files, SSL_CTX **out, struct expiry *expiry,
                       struct ls_key_lines *lines, struct ls_error *err)
{
    const char *const paths[] = {files->key, files->cert, files->ca, files->password_file};
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        if (ls_file_refuse_pipe(paths[i], err) != LS_OK) {
            (void)ls_error_wrap(err, LS_E_INVAL, "cannot read a file of socket.ssl_*");
            return LS_E_INVAL;
        }
    }
    SSL_CTX *ctx = SSL_CTX_new(TLS_method());
    ERR_clear_error();
    if (ctx == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "TLS: out of memory");
    }
    SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION);
    /* Frames carry their length, so truncation is detected without TLS's close_notify. */
    SSL_CTX_set_options(ctx, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(ctx, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                              SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_read_ahead(ctx, 1);
    SSL_CTX_set_default_read_buffer_len(ctx, LS_TLS_READ_BUFFER);
    /* Connections are few and long: nothing is resumed. */
    SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(ctx, 0);
    SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, ls_tls_on_verify);
    SSL_CTX_set_cert_verify_callback(ctx, ls_tls_verify_chain, NULL);
    rc = take_groups(ctx)
             ? take_cipher(ctx, files->cipher, err)
             : ls_error_set(err, LS_E_INVAL,
                            "TLS: this OpenSSL has none of the curves X25519, P-256 "
                            "and P-384. Enable one of them in the OpenSSL configuration");
    if (rc == LS_OK) {
        rc = take_key_pair(ctx, files, err);
    }
    if (rc == LS_OK) {
        rc = take_ca(ctx, files, err);
    }
    if (rc == LS_OK) {
        rc = read_key_lines(files->ca, lines, err);
    }
    if (rc != LS_OK) {
        SSL_CTX_free(ctx);
        return rc;
    }
    if (ls_file_is_public(files->key)) {
        ls_info("every user of this machine can read socket.ssl_key '%s', and join the cluster "
                "with it. Run chmod o= on the file",
                files->key);
    }
    find_expiry(ctx, expiry);
    log_expiry(files, expiry);
    *out = ctx;
    return LS_OK;
}

static bool copy_path(const char **out, const char *path)
{
    *out = path != NULL && path[0] != '\0' ? strdup(path) : NULL;
    return *out != NULL || path == NULL || path[0] == '\0';
}

static void free_files(struct ls_tls_files *f)
{
    const char *all[] = {f->key, f->cert, f->ca, f->cipher, f->password_file};

    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        free((void *)(uintptr_t)all[i]);
    }
}

enum ls_rc ls_tls_create(const struct ls_tls_files *files, struct ls_tls **out,
                         struct ls_error *err)
{
    struct ls_tls *tls = calloc(1, sizeof(*tls));
    enum ls_rc rc = LS_E_NOMEM;

    *out = NULL;
    if (tls == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "TLS: out of memory");
    }
    ls_mutex_init(&tls->lock);
    if (!copy_path(&tls->files.key, files->key) || !copy_path(&tls->files.cert, files->cert) ||
        !copy_path(&tls->files.ca, files->ca) || !copy_path(&tls->files.cipher, files->cipher) ||
        !copy_path(&tls->files.password_file, files->password_file)) {
        (void)ls_error_set(err, LS_E_NOMEM, "TLS: out of memory");
    } else if (tls->files.key == NULL || tls->files.cert == NULL) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "TLS needs %s: give a PEM file, or set socket.ssl=no for plain "
                          "connections in a network that only the nodes can reach",
                          tls->files.key == NULL ? "socket.ssl_key" : "socket.ssl_cert");
    } else {
        rc = load(&tls->files, &tls->ctx, &tls->expiry, &tls->lines, err);
        tls->loads = 1;
    }
    if (rc != LS_OK) {
        ls_tls_destroy(tls);
        return rc;
    }
    *out = tls;
    return LS_OK;
}

void ls_tls_destroy(struct ls_tls *tls)
{
    if (tls == NULL) {
        return;
    }
    SSL_CTX_free(tls->ctx);
    ls_mutex_destroy(&tls->lock);
    free_files(&tls->files);
    free(tls);
}

enum ls_rc ls_tls_reload(struct ls_tls *tls, struct ls_error *err)
{
    SSL_CTX *ctx;
    SSL_CTX *before;
    struct expiry expiry;
    struct ls_key_lines lines;
    enum ls_rc rc = load(&tls->files, &ctx, &expiry, &lines, err);

    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&tls->lock);
    before = tls->ctx;
    tls->ctx = ctx;
    tls->expiry = expiry;
    tls->lines = lines;
    tls->loads++;
    ls_mutex_unlock(&tls->lock);
    SSL_CTX_free(before);
    return LS_OK;
}

bool ls_tls_take_keys(struct ls_tls *tls, uint64_t *loads, struct ls_key_id *own,
                      struct ls_key_lines *lines)
{
    ls_mutex_lock(&tls->lock);
    bool changed = *loads != tls->loads;
    if (changed) {
        *loads = tls->loads;
        *own = ls_tls_own_key(tls->ctx);
        *lines = tls->lines;
    }
    ls_mutex_unlock(&tls->lock);
    return changed;
}

void ls_tls_set_anchors(struct ls_tls *tls, const struct ls_key_list *anchors)
{
    ls_mutex_lock(&tls->lock);
    tls->anchors = *anchors;
    ls_mutex_unlock(&tls->lock);
}

int64_t ls_tls_end_s(struct ls_tls *tls)
{
    ls_mutex_lock(&tls->lock);
    int64_t at_s = tls->expiry.at_s;
    ls_mutex_unlock(&tls->lock);
    return at_s;
}

void ls_tls_tell_end(struct ls_tls *tls)
{
    struct expiry expiry;

    ls_mutex_lock(&tls->lock);
    expiry = tls->expiry;
    ls_mutex_unlock(&tls->lock);
    log_expiry(&tls->files, &expiry);
}

SSL *ls_tls_new_ssl(struct ls_tls *tls, struct ls_key_list *anchors)
{
    SSL *ssl;

    ls_mutex_lock(&tls->lock);
    ssl = SSL_new(tls->ctx);
    *anchors = tls->anchors;
    ls_mutex_unlock(&tls->lock);
    return ssl;
}
