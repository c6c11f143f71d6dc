/* See pinned.h. */
#include "plugin/ctl/os/pinned.h"

#include "wsrep/os/clock.h"

#include <errno.h>
#include <netdb.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct ls_pinned {
    int fd;
    SSL *ssl;
    int64_t deadline_us;
};

static bool await(int fd, short events, int64_t deadline_us)
{
    struct pollfd p = {.fd = fd, .events = events};
    int64_t left_us;
    int ready = 0;

    while (ready <= 0 && (left_us = deadline_us - ls_clock_us()) > 0) {
        ready = poll(&p, 1, (int)(left_us / 1000 + 1));
    }
    return ready > 0;
}

/* A connected socket, or -1 with *error. */
static int connect_one(const struct addrinfo *a, int64_t deadline_us, int *error)
{
    int fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    socklen_t size = sizeof(*error);

    *error = fd >= 0 && connect(fd, a->ai_addr, a->ai_addrlen) == 0 ? 0 : errno;
    if (*error == EINPROGRESS && (!await(fd, POLLOUT, deadline_us) ||
                                  getsockopt(fd, SOL_SOCKET, SO_ERROR, error, &size) != 0)) {
        *error = ETIMEDOUT;
    }
    if (*error != 0 && fd >= 0) {
        close(fd);
    }
    return *error == 0 ? fd : -1;
}

static enum ls_rc connect_to(const struct ls_address *to, int64_t deadline_us, int *fd,
                             struct ls_error *err)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *list = NULL;
    char port[8];

    snprintf(port, sizeof(port), "%u", to->port);
    int error = getaddrinfo(to->host, port, &hints, &list);
    *fd = -1;
    if (error != 0) {
        return ls_error_set(err, LS_E_IO, "%s", gai_strerror(error));
    }
    for (const struct addrinfo *a = list; a != NULL && *fd < 0; a = a->ai_next) {
        *fd = connect_one(a, deadline_us, &error);
    }
    freeaddrinfo(list);
    return *fd >= 0 ? LS_OK : ls_error_set(err, LS_E_IO, "%s", strerror(error));
}

enum ls_rc ls_pinned_probe(const struct ls_address *to, int64_t timeout_us, struct ls_error *err)
{
    int fd;
    enum ls_rc rc = connect_to(to, ls_clock_us() + timeout_us, &fd, err);

    if (rc == LS_OK) {
        close(fd);
    }
    return rc;
}

/* After a call of OpenSSL that has not succeeded. LS_OK: repeat it. */
static enum ls_rc await_retry(struct ls_pinned *c, int result, struct ls_error *err)
{
    int need = SSL_get_error(c->ssl, result);
    const char *reason = ERR_reason_error_string(ERR_peek_last_error());

    ERR_clear_error();
    if (need != SSL_ERROR_WANT_READ && need != SSL_ERROR_WANT_WRITE) {
        return ls_error_set(err, LS_E_PROTO, "%s",
                            reason != NULL ? reason : "the connection was closed");
    }
    return await(c->fd, need == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT, c->deadline_us)
               ? LS_OK
               : ls_error_set(err, LS_E_TIMEOUT, "no answer in time");
}

/* Takes the socket and the context, which may be NULL. */
static enum ls_rc shake_hands(int fd, SSL_CTX *ctx, int (*step)(SSL *), int64_t deadline_us,
                              struct ls_pinned **out, struct ls_error *err)
{
    struct ls_pinned *c = calloc(1, sizeof(*c));
    enum ls_rc rc = LS_OK;

    if (c == NULL) {
        close(fd);
        SSL_CTX_free(ctx);
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    *c = (struct ls_pinned){fd, ctx != NULL ? SSL_new(ctx) : NULL, deadline_us};
    SSL_CTX_free(ctx);
    if (c->ssl == NULL || SSL_set_min_proto_version(c->ssl, TLS1_3_VERSION) != 1 ||
        SSL_set_num_tickets(c->ssl, 0) != 1 || SSL_set_fd(c->ssl, fd) != 1) {
        rc = ls_error_set(err, LS_E_IO, "OpenSSL cannot use the key and certificate");
    }
    ERR_clear_error();
    for (int result; rc == LS_OK && (result = step(c->ssl)) != 1;) {
        rc = await_retry(c, result, err);
    }
    if (rc != LS_OK) {
        ls_pinned_close(c);
        return rc;
    }
    *out = c;
    return LS_OK;
}

/* The handshake has proved that the peer holds the key of its first certificate. Of the rest, only
 * the one with the fingerprint is trusted. A CA that is named by its key must have signed the first
 * itself, because one below it may be a removed node's. */
static enum ls_rc verify(SSL *ssl, const uint8_t fingerprint[LS_X509_DIGEST_SIZE],
                         struct ls_error *err)
{
    STACK_OF(X509) *chain = SSL_get_peer_cert_chain(ssl), *trusted = sk_X509_new_null();
    X509_STORE_CTX *ctx = X509_STORE_CTX_new();
    enum ls_rc rc = LS_OK;
    bool by_key = false;

    for (int i = 0; i < sk_X509_num(chain); i++) {
        X509 *cert = sk_X509_value(chain, i);
        uint8_t digest[LS_X509_DIGEST_SIZE];
        bool has_key = X509_pubkey_digest(cert, EVP_sha256(), digest, NULL) == 1 &&
                       memcmp(digest, fingerprint, sizeof(digest)) == 0;

        if (has_key || (X509_digest(cert, EVP_sha256(), digest, NULL) == 1 &&
                        memcmp(digest, fingerprint, sizeof(digest)) == 0)) {
            sk_X509_push(trusted, cert);
        }
        by_key = by_key || has_key;
    }
    if (sk_X509_num(trusted) <= 0) {
        rc = ls_error_set(err, LS_E_NOTFOUND, "it has another CA");
    } else if (ctx == NULL ||
               X509_STORE_CTX_init(ctx, NULL, SSL_get0_peer_certificate(ssl), chain) != 1) {
        rc = ls_error_set(err, LS_E_NOMEM, "out of memory");
    } else {
        X509_STORE_CTX_set0_trusted_stack(ctx, trusted);
        X509_STORE_CTX_set_flags(ctx, X509_V_FLAG_PARTIAL_CHAIN);
        if (X509_verify_cert(ctx) != 1) {
            rc = ls_error_set(err, LS_E_INVAL, "%s",
                              X509_verify_cert_error_string(X509_STORE_CTX_get_error(ctx)));
        } else if (by_key && sk_X509_num(X509_STORE_CTX_get0_chain(ctx)) != 2) {
            rc = ls_error_set(err, LS_E_NOTFOUND, "it has another CA");
        }
    }
    ERR_clear_error();
    X509_STORE_CTX_free(ctx);
    sk_X509_free(trusted);
    return rc;
}

enum ls_rc ls_pinned_dial(const struct ls_address *to,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE], int64_t timeout_us,
                          struct ls_pinned **out, struct ls_error *err)
{
    int64_t now = ls_clock_us();
    int fd;
    enum ls_rc rc = connect_to(to, now + timeout_us / 3, &fd, err);

    *out = NULL;
    if (rc == LS_OK) {
        rc = shake_hands(fd, SSL_CTX_new(TLS_client_method()), SSL_connect, now + timeout_us, out,
                         err);
    }
    if (rc == LS_OK && (rc = verify((*out)->ssl, fingerprint, err)) != LS_OK) {
        ls_pinned_close(*out);
        *out = NULL;
    }
    return rc;
}

/* NULL: the key or the chain is invalid. The empty password keeps OpenSSL from prompting. */
static SSL_CTX *server_context(const char *key, const char *chain)
{
    static char no_password[] = "";
    SSL_CTX *ctx = SSL_CTX_new(TLS_server_method());
    BIO *key_bio = BIO_new_mem_buf(key, -1), *bio = BIO_new_mem_buf(chain, -1);
    bool ok = ctx != NULL && key_bio != NULL && bio != NULL;
    EVP_PKEY *pair = ok ? PEM_read_bio_PrivateKey(key_bio, NULL, NULL, no_password) : NULL;
    X509 *cert;

    for (int i = 0; ok && (cert = PEM_read_bio_X509(bio, NULL, NULL, no_password)) != NULL; i++) {
        ok = i == 0 ? SSL_CTX_use_certificate(ctx, cert) == 1
                    : SSL_CTX_add1_chain_cert(ctx, cert) == 1;
        X509_free(cert);
    }
    if (!ok || pair == NULL || SSL_CTX_use_PrivateKey(ctx, pair) != 1) {
        SSL_CTX_free(ctx);
        ctx = NULL;
    }
    EVP_PKEY_free(pair);
    BIO_free(key_bio);
    BIO_free(bio);
    return ctx;
}

enum ls_rc ls_pinned_accept(int fd, const char *key, const char *chain, int64_t timeout_us,
                            struct ls_pinned **out, struct ls_error *err)
{
    *out = NULL;
    return shake_hands(fd, server_context(key, chain), SSL_accept, ls_clock_us() + timeout_us, out,
                       err);
}

void ls_pinned_close(struct ls_pinned *c)
{
    if (c != NULL) {
        SSL_free(c->ssl);
        close(c->fd);
        free(c);
    }
}

static enum ls_rc write_all(struct ls_pinned *c, const void *data, size_t size,
                            struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    size_t written;

    while (rc == LS_OK && size > 0 && SSL_write_ex(c->ssl, data, size, &written) != 1) {
        rc = await_retry(c, 0, err);
    }
    return rc;
}

static enum ls_rc read_all(struct ls_pinned *c, uint8_t *data, size_t size, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (size_t done = 0, got; rc == LS_OK && done < size;) {
        if (SSL_read_ex(c->ssl, data + done, size - done, &got) == 1) {
            done += got;
        } else {
            rc = await_retry(c, 0, err);
        }
    }
    return rc;
}

enum ls_rc ls_pinned_send(struct ls_pinned *c, const void *data, size_t size, struct ls_error *err)
{
    uint32_t length = (uint32_t)size;
    enum ls_rc rc = write_all(c, &length, sizeof(length), err);

    return rc == LS_OK ? write_all(c, data, size, err) : rc;
}

enum ls_rc ls_pinned_receive(struct ls_pinned *c, void *data, size_t capacity, size_t *size,
                             struct ls_error *err)
{
    uint32_t length = 0;
    enum ls_rc rc = read_all(c, (uint8_t *)&length, sizeof(length), err);

    if (rc == LS_OK && length > capacity) {
        return ls_error_set(err, LS_E_TOOBIG, "the message is too long");
    }
    *size = length;
    return rc == LS_OK ? read_all(c, data, length, err) : rc;
}

void ls_pinned_own_host(const struct ls_pinned *c, char out[LS_HOST_SIZE])
{
    struct sockaddr_storage own;
    socklen_t size = sizeof(own);

    if (getsockname(c->fd, (struct sockaddr *)&own, &size) != 0 ||
        getnameinfo((struct sockaddr *)&own, size, out, LS_HOST_SIZE, NULL, 0, NI_NUMERICHOST) !=
            0) {
        out[0] = '\0';
    }
}
