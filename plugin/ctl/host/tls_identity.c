/* See tls_identity.h. */
#include "plugin/ctl/host/tls_identity.h"

#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tls_keys.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CA_DAYS 3650
constexpr size_t CHAIN_MAX_BYTES = 56'000;  /* about 85 CAs; OpenSSL follows 100 */
constexpr size_t FORMER_MAX_BYTES = 20'000; /* of a chain that a new CA keeps whole */
#define FORMER "former" /* the directory with the copies of a key that is being replaced */
#define CERTIFICATE_START "-----BEGIN CERTIFICATE-----"

static enum ls_rc read_if_there(const char *name, char **text, struct ls_error *err)
{
    *text = ls_ctl_tls_read(LS_SETUP_CA_DIR, name, err);
    return *text != NULL || err->code == LS_E_NOTFOUND ? LS_OK : err->code;
}

bool ls_setup_has_identity(void)
{
    return ls_ctl_tls_exists(LS_SETUP_CA_DIR, LS_TLS_CA) &&
           (ls_ctl_tls_exists(LS_SETUP_NODE_TLS_DIR, LS_TLS_CERT) ||
            ls_ctl_tls_exists(LS_SETUP_GARB_TLS_DIR, LS_TLS_CERT));
}

static void forget_chain(struct ls_setup_ca *ca)
{
    free(ca->chain);
    free(ca->text);
    *ca = (struct ls_setup_ca){.key = ca->key};
}

/* The CA's own certificate comes first, and the root last. */
static enum ls_rc take_chain(struct ls_setup_ca *ca, const char *text, struct ls_error *err)
{
    struct ls_x509_list certs = ls_x509_split(text);
    struct ls_ctl_buf chain = {};

    forget_chain(ca);
    for (size_t i = 0; i < certs.count; i++) {
        ls_ctl_buf_add(&chain, "%s", certs.items[i].pem);
        if (ls_key_id_same(&certs.items[i].key, &certs.items[0].key)) {
            ca->end_s =
                certs.items[i].not_after_s > ca->end_s ? certs.items[i].not_after_s : ca->end_s;
        } else {
            ca->has_issuers = true;
        }
    }
    ca->id = certs.items[0].key;
    memcpy(ca->key_digest, certs.items[0].key_digest, sizeof(ca->key_digest));
    ca->chain = chain.text;
    ca->text = ls_ctl_format("%s", text);
    ls_x509_list_free(&certs);
    return ls_x509_root(text, NULL, ca->fingerprint, err);
}

enum ls_rc ls_setup_ca_read(struct ls_setup_ca *out, struct ls_error *err)
{
    LS_AUTO char *text = NULL;

    *out = (struct ls_setup_ca){};
    enum ls_rc rc = read_if_there(LS_TLS_CA_KEY, &out->key, err);

    rc = rc != LS_OK ? rc : read_if_there(LS_TLS_CA, &text, err);
    if (rc == LS_OK && text != NULL && (rc = take_chain(out, text, err)) != LS_OK) {
        (void)ls_error_wrap(err, rc, LS_SETUP_CA_DIR "/" LS_TLS_CA);
    }
    return rc;
}

static bool is_trusted(const struct ls_setup_ca *ca, const char *trusted)
{
    struct ls_x509_list roots = ls_x509_split(trusted);
    int64_t end_s = INT64_MAX;
    bool found = ls_x509_check_issuer(ca->chain, trusted, &end_s, NULL) == LS_OK;

    for (size_t i = 0; i < roots.count; i++) {
        found = found || ls_key_id_same(&roots.items[i].key, &ca->id);
    }
    ls_x509_list_free(&roots);
    return found;
}

enum ls_rc ls_setup_ca_open(const char *tls_dir, struct ls_setup_ca *out, struct ls_error *err)
{
    enum ls_rc rc = ls_setup_ca_read(out, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (out->key == NULL || out->chain == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "this node has no CA in " LS_SETUP_CA_DIR);
    }
    LS_AUTO char *trusted = ls_ctl_tls_read(tls_dir, LS_TLS_CA, err);
    if (trusted == NULL) {
        return err->code;
    }
    if (!is_trusted(out, trusted)) {
        rc = ls_error_set(err, LS_E_UNKNOWN,
                          "the CA in " LS_SETUP_CA_DIR " is not one that %s/" LS_TLS_CA " trusts",
                          tls_dir);
    }
    return rc;
}

void ls_setup_ca_free(struct ls_setup_ca *ca)
{
    forget_chain(ca);
    free(ca->key);
    *ca = (struct ls_setup_ca){};
}

bool ls_setup_ca_has_root(const struct ls_setup_ca *ca,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE])
{
    struct ls_x509_list certs = ls_x509_split(ca->chain != NULL ? ca->chain : "");
    bool has = ca->chain != NULL && memcmp(ca->fingerprint, fingerprint, LS_X509_DIGEST_SIZE) == 0;

    for (size_t i = 0; i < certs.count; i++) {
        has = has || memcmp(certs.items[i].key_digest, fingerprint, LS_X509_DIGEST_SIZE) == 0;
    }
    ls_x509_list_free(&certs);
    return has;
}

bool ls_setup_ca_has_issued(const struct ls_setup_ca *ca, const char *cert)
{
    struct ls_x509_list own = ls_x509_split(ca->chain);
    int64_t end_s = INT64_MAX;
    bool has = own.count > 0 && ls_x509_check_issuer(cert, own.items[0].pem, &end_s, NULL) == LS_OK;

    ls_x509_list_free(&own);
    return has;
}

enum ls_rc ls_setup_put(const char *dir, const char *name, unsigned mode, const char *owner,
                        const char *text, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);

    return ls_host_put_file(path, mode, owner, text, err);
}

enum ls_rc ls_setup_ca_new_key(struct ls_setup_ca *ca, struct ls_error *err)
{
    enum ls_rc rc = ls_host_make_dir(LS_SETUP_CA_DIR, 0700, NULL, err);

    if (rc == LS_OK && ls_ctl_tls_exists(LS_SETUP_CA_DIR, LS_SETUP_NEXT_CA)) {
        rc = ls_file_unlink(LS_SETUP_CA_DIR "/" LS_SETUP_NEXT_CA, err);
    }
    if (rc == LS_OK && ca->chain != NULL) {
        rc = ls_file_unlink(LS_SETUP_CA_DIR "/" LS_TLS_CA, err);
    }
    ls_setup_ca_free(ca);
    rc = rc != LS_OK ? rc : ls_x509_new_key(&ca->key, err);
    return rc != LS_OK ? rc
                       : ls_setup_put(LS_SETUP_CA_DIR, LS_TLS_CA_KEY, 0600, NULL, ca->key, err);
}

/* Names must differ within a chain, or OpenSSL takes a certificate for its own issuer. By this form
 * of the name, a node knows that the CA is its machine's alone. */
static char *new_ca_name(void)
{
    return ls_ctl_format(LS_TLS_OWN_CA_NAME "%016" PRIx64, ls_os_random());
}

/* Under a new name, unless the request has one. */
static enum ls_rc sign_ca(struct ls_x509_request request, char **cert, struct ls_error *err)
{
    LS_AUTO char *name = new_ca_name();

    request.name = request.name != NULL ? request.name : name;
    request.hosts = "";
    request.days = CA_DAYS;
    return ls_x509_sign(&request, cert, err);
}

static enum ls_rc keep_chain(struct ls_setup_ca *ca, const char *text, struct ls_error *err)
{
    LS_TRY(take_chain(ca, text, err));
    return ls_setup_put(LS_SETUP_CA_DIR, LS_TLS_CA, 0644, NULL, text, err);
}

enum ls_rc ls_setup_ca_new_root(struct ls_setup_ca *ca, struct ls_error *err)
{
    LS_AUTO char *root = NULL;

    LS_TRY(ls_setup_ca_new_key(ca, err));
    LS_TRY(sign_ca((struct ls_x509_request){.key = ca->key}, &root, err));
    return keep_chain(ca, root, err);
}

enum ls_rc ls_setup_ca_adopt(struct ls_setup_ca *ca, const char *chain,
                             const uint8_t fingerprint[LS_X509_DIGEST_SIZE], struct ls_error *err)
{
    uint8_t found[LS_X509_DIGEST_SIZE];
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca offered = {};
    int64_t end_s = INT64_MAX;
    LS_AUTO char *root = NULL;
    enum ls_rc rc = ls_x509_root(chain, &root, found, err);

    rc = rc != LS_OK ? rc : take_chain(&offered, chain, err);
    if (rc == LS_OK && !ls_setup_ca_has_root(&offered, fingerprint)) {
        rc = ls_error_set(err, LS_E_INVAL, "its CA is not that of the invitation");
    }
    rc = rc != LS_OK ? rc : ls_x509_check_issuer(chain, root, &end_s, err);
    rc = rc != LS_OK ? rc : ls_x509_check_key(chain, ca->key, err);
    return rc != LS_OK ? ls_error_wrap(err, rc, "the inviter has sent an invalid certificate")
                       : keep_chain(ca, chain, err);
}

/* ca.pem gets the new root only afterwards, so the old chain must still verify by itself. */
enum ls_rc ls_setup_ca_renew(struct ls_setup_ca *ca, struct ls_error *err)
{
    struct ls_x509_list certs = ls_x509_split(ca->chain);
    LS_AUTO_BUF struct ls_ctl_buf chain = {};
    struct ls_x509_info info;
    LS_AUTO char *root = NULL;
    enum ls_rc rc = ls_x509_describe(ca->chain, &info, err);

    rc = rc != LS_OK
             ? rc
             : sign_ca((struct ls_x509_request){.name = info.name, .key = ca->key}, &root, err);
    for (size_t i = 0; i < certs.count; i++) {
        if (!certs.items[i].self_signed || !ls_key_id_same(&certs.items[i].key, &ca->id)) {
            ls_ctl_buf_add(&chain, "%s", certs.items[i].pem);
        }
    }
    if (rc == LS_OK) {
        ls_ctl_buf_add(&chain, "%s", root);
        rc = keep_chain(ca, chain.text, err);
    }
    ls_x509_list_free(&certs);
    return rc;
}

/* The old CA's certificate for the new one, and the old chain as far as it is of use. */
static enum ls_rc add_former(struct ls_ctl_buf *out, const struct ls_setup_ca *old, const char *key,
                             const char *name, struct ls_error *err)
{
    struct ls_x509_list certs = ls_x509_split(old->chain);
    LS_AUTO char *public_key = NULL, *cert = NULL;
    enum ls_rc rc = ls_x509_public_key(key, &public_key, err);
    struct ls_x509_request request = {
        .name = name, .ca = old->chain, .ca_key = old->key, .ca_for = public_key};

    rc = rc != LS_OK ? rc : sign_ca(request, &cert, err);
    if (rc == LS_OK) {
        ls_ctl_buf_add(out, "%s", cert);
    }
    for (size_t i = 0; i < certs.count; i++) {
        if (ls_ctl_tls_days_until(certs.items[i].not_after_s) >= 0 &&
            (out->size < FORMER_MAX_BYTES || ls_key_id_same(&certs.items[i].key, &old->id))) {
            ls_ctl_buf_add(out, "%s", certs.items[i].pem);
        }
    }
    ls_x509_list_free(&certs);
    return rc;
}

enum ls_rc ls_setup_ca_prepare_next(const struct ls_setup_ca *old, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    LS_AUTO char *name = new_ca_name(), *key = NULL, *root = NULL;
    enum ls_rc rc = ls_x509_new_key(&key, err);

    rc = rc != LS_OK ? rc : sign_ca((struct ls_x509_request){.name = name, .key = key}, &root, err);
    if (rc == LS_OK) {
        ls_ctl_buf_add(&text, "%s", key);
        rc = old->key != NULL ? add_former(&text, old, key, name, err) : LS_OK;
        ls_ctl_buf_add(&text, "%s", root);
    }
    if (rc == LS_OK) {
        rc = ls_setup_put(LS_SETUP_CA_DIR, LS_SETUP_NEXT_CA, 0600, NULL, text.text, err);
    }
    return rc;
}

enum ls_rc ls_setup_ca_read_next(struct ls_setup_ca *out, struct ls_error *err)
{
    char *text = ls_ctl_tls_read(LS_SETUP_CA_DIR, LS_SETUP_NEXT_CA, err);
    char *chain = text != NULL ? strstr(text, CERTIFICATE_START) : NULL;

    *out = (struct ls_setup_ca){.key = text};
    if (text == NULL) {
        return err->code;
    }
    enum ls_rc rc = take_chain(out, chain != NULL ? chain : "", err);
    if (chain != NULL) {
        *chain = '\0';
    }
    rc = rc != LS_OK ? rc : ls_x509_check_key(out->chain, out->key, err);
    return rc == LS_OK ? rc : ls_error_wrap(err, rc, LS_SETUP_CA_DIR "/" LS_SETUP_NEXT_CA);
}

enum ls_rc ls_setup_ca_store(const struct ls_setup_ca *ca, struct ls_error *err)
{
    LS_TRY(ls_setup_put(LS_SETUP_CA_DIR, LS_TLS_CA_KEY, 0600, NULL, ca->key, err));
    return ls_setup_put(LS_SETUP_CA_DIR, LS_TLS_CA, 0644, NULL, ca->chain, err);
}

/* Takes the certificate. */
static char *with_chain(const struct ls_setup_ca *ca, char *cert)
{
    char *chain = cert != NULL ? ls_ctl_format("%s%s", cert, ca->chain) : NULL;

    free(cert);
    return chain;
}

enum ls_rc ls_setup_ca_sign(const struct ls_setup_ca *ca, const char *public_key, char **chain,
                            struct ls_error *err)
{
    char *cert = NULL;
    enum ls_rc rc =
        strlen(ca->chain) > CHAIN_MAX_BYTES
            ? ls_error_set(err, LS_E_TOOBIG,
                           "its chain of CAs is too long. Invite on a node that joined earlier")
            : sign_ca((struct ls_x509_request){.ca = ca->chain,
                                               .ca_key = ca->key,
                                               .ca_for = public_key},
                      &cert, err);

    *chain = with_chain(ca, cert);
    return rc;
}

enum ls_rc ls_setup_ca_issue(const struct ls_setup_ca *ca, const char *key, const char *name,
                             const char *hosts, char **chain, struct ls_error *err)
{
    struct ls_x509_request request = {.name = name,
                                      .hosts = hosts,
                                      .days = LS_SETUP_CERT_DAYS,
                                      .key = key,
                                      .ca = ca->chain,
                                      .ca_key = ca->key};
    char *cert;
    enum ls_rc rc = ls_x509_sign(&request, &cert, err);

    *chain = with_chain(ca, cert);
    return rc;
}

/* ---- the files of the server or arbitrator ---- */

enum ls_rc ls_setup_ca_file_read(const char *dir, char **text, struct ls_key_lines *lines,
                                 struct ls_error *err)
{
    *text = ls_ctl_tls_read(dir, LS_TLS_CA, err);
    unsigned invalid = ls_key_lines_parse(*text != NULL ? *text : "", lines);

    if (invalid != 0) {
        return ls_error_set(err, LS_E_INVAL, "line %u of %s/" LS_TLS_CA " names no key", invalid,
                            dir);
    }
    return *text != NULL ? LS_OK : err->code;
}

static void add_keys(struct ls_ctl_buf *out, const char *kind, const struct ls_key_id *keys,
                     uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        ls_ctl_buf_add(out, "%s %s\n", kind, ls_key_id_text(&keys[i]).text);
    }
}

void ls_setup_add_key_lines(struct ls_ctl_buf *out, const struct ls_key_lines *lines)
{
    add_keys(out, LS_KEY_LINE_TRUSTED, lines->trusted.keys, lines->trusted.count);
    add_keys(out, LS_KEY_LINE_REVOKED, lines->revoked.keys, lines->revoked.count);
    add_keys(out, LS_KEY_LINE_NEXT, &lines->next, !ls_key_id_is_zero(&lines->next));
}

static enum ls_rc put_ca_file(const struct ls_setup_ca *ca, const char *dir, const char *root,
                              struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    struct ls_key_lines lines;

    (void)ls_key_lines_parse(ca->text, &lines);
    ls_ctl_buf_add(&text, "%s", root);
    ls_setup_add_key_lines(&text, &lines);
    return ls_setup_put(dir, LS_TLS_CA, 0644, NULL, text.text, err);
}

static bool is_of_server(const char *dir)
{
    return strcmp(dir, LS_SETUP_NODE_TLS_DIR) == 0;
}

enum ls_rc ls_setup_tls_link_sql(const char *dir, struct ls_error *err)
{
    return is_of_server(dir) && !ls_file_exists(LS_SETUP_SQL_TLS_DIR)
               ? ls_host_put_link(LS_SETUP_SQL_TLS_DIR, ".", err)
               : LS_OK;
}

/* After an interruption the link leads to the copies already, and the originals may differ. */
static enum ls_rc link_sql_to_copies(const char *owner, const char *key, const char *cert,
                                     struct ls_error *err)
{
    const char *copies = LS_SETUP_NODE_TLS_DIR "/" FORMER;

    if (ls_file_is_same(LS_SETUP_SQL_TLS_DIR, copies)) {
        return LS_OK;
    }
    LS_TRY(ls_host_make_dir(copies, 0755, NULL, err));
    LS_TRY(ls_setup_put(copies, LS_TLS_KEY, 0400, owner, key, err));
    LS_TRY(ls_setup_put(copies, LS_TLS_CERT, 0644, NULL, cert, err));
    return ls_host_put_link(LS_SETUP_SQL_TLS_DIR, FORMER, err);
}

static enum ls_rc link_sql_to_originals(const char *dir, struct ls_error *err)
{
    if (!is_of_server(dir)) {
        return LS_OK;
    }
    LS_TRY(ls_host_put_link(LS_SETUP_SQL_TLS_DIR, ".", err));
    (void)ls_file_unlink(LS_SETUP_NODE_TLS_DIR "/" FORMER "/" LS_TLS_KEY, NULL);
    (void)ls_file_unlink(LS_SETUP_NODE_TLS_DIR "/" FORMER "/" LS_TLS_CERT, NULL);
    return LS_OK;
}

enum ls_rc ls_setup_tls_create(const struct ls_setup_ca *ca, const char *dir, const char *owner,
                               const char *name, const char *host, struct ls_error *err)
{
    LS_AUTO char *key = NULL, *cert = NULL;
    LS_AUTO char *root = NULL, *hosts = ls_ctl_format("%s,%s", name, host);
    uint8_t fingerprint[LS_X509_DIGEST_SIZE];

    LS_TRY(ls_x509_new_key(&key, err));
    LS_TRY(ls_setup_ca_issue(ca, key, name, hosts, &cert, err));
    LS_TRY(ls_x509_root(ca->chain, &root, fingerprint, err));
    LS_TRY(ls_host_make_dir(dir, 0755, NULL, err));
    LS_TRY(ls_setup_put(dir, LS_TLS_KEY, 0400, owner, key, err));
    LS_TRY(put_ca_file(ca, dir, root, err));
    LS_TRY(link_sql_to_originals(dir, err));
    return ls_setup_put(dir, LS_TLS_CERT, 0644, NULL, cert, err);
}

enum ls_rc ls_setup_tls_renew(const struct ls_setup_ca *ca, const char *dir,
                              struct ls_x509_info *renewed, struct ls_error *err)
{
    LS_AUTO char *key = ls_ctl_tls_read(dir, LS_TLS_KEY, err), *cert = NULL;
    LS_AUTO char *old = key != NULL ? ls_ctl_tls_read(dir, LS_TLS_CERT, err) : NULL;
    enum ls_rc rc = old != NULL ? ls_x509_describe(old, renewed, err) : err->code;

    rc = rc != LS_OK ? rc : ls_setup_ca_issue(ca, key, renewed->name, renewed->hosts, &cert, err);
    rc = rc != LS_OK ? rc : ls_x509_describe(cert, renewed, err);
    return rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_CERT, 0644, NULL, cert, err);
}

enum ls_rc ls_setup_tls_replace(const struct ls_setup_ca *ca, const char *dir, const char *owner,
                                struct ls_error *err)
{
    LS_AUTO char *old_key = ls_ctl_tls_read(dir, LS_TLS_KEY, err), *key = NULL, *cert = NULL;
    LS_AUTO char *old = old_key != NULL ? ls_ctl_tls_read(dir, LS_TLS_CERT, err) : NULL;
    struct ls_x509_info info = {};
    enum ls_rc rc = old != NULL ? ls_x509_describe(old, &info, err) : err->code;
    const char *name = info.name[0] != '\0' ? info.name : "node";

    rc = rc != LS_OK ? rc : ls_x509_new_key(&key, err);
    rc = rc != LS_OK ? rc : ls_setup_ca_issue(ca, key, name, info.hosts, &cert, err);
    if (rc == LS_OK && is_of_server(dir)) {
        rc = link_sql_to_copies(owner, old_key, old, err);
    }
    if (rc == LS_OK) {
        LS_AUTO char *both = ls_ctl_format("%s\n%s", old_key, key);

        rc = ls_setup_put(dir, LS_TLS_KEY, 0400, owner, both, err);
    }
    rc = rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_CERT, 0644, NULL, cert, err);
    rc = rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_KEY, 0400, owner, key, err);
    return rc != LS_OK ? rc : link_sql_to_originals(dir, err);
}
