/* See identity.h. */
#include "plugin/ctl/setup/identity.h"

#include "plugin/ctl/frame/text.h"
#include "plugin/ctl/tls/files.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/service/host.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CA_DAYS 3650
#define CHAIN_MAX_BYTES 60000 /* about 90 CAs; OpenSSL follows 100 */

static enum ls_rc read_if_there(const char *name, char **text, struct ls_error *err)
{
    *text = ls_ctl_tls_read(LS_SETUP_CA_DIR, name, err);
    return *text != NULL || err->code == LS_E_NOTFOUND ? LS_OK : err->code;
}

enum ls_rc ls_setup_ca_read(struct ls_setup_ca *out, struct ls_error *err)
{
    *out = (struct ls_setup_ca){0};
    enum ls_rc rc = read_if_there(LS_TLS_CA_KEY, &out->key, err);

    rc = rc != LS_OK ? rc : read_if_there(LS_TLS_CA, &out->chain, err);
    if (rc == LS_OK && out->chain != NULL &&
        (rc = ls_x509_root(out->chain, NULL, out->fingerprint, err)) != LS_OK) {
        return ls_error_wrap(err, rc, LS_SETUP_CA_DIR "/" LS_TLS_CA);
    }
    return rc;
}

enum ls_rc ls_setup_ca_open(const char *tls_dir, struct ls_setup_ca *out, struct ls_error *err)
{
    enum ls_rc rc = ls_setup_ca_read(out, err);
    int64_t end_s = INT64_MAX;

    if (rc != LS_OK) {
        return rc;
    }
    if (out->key == NULL || out->chain == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "this node has no CA in " LS_SETUP_CA_DIR);
    }
    char *trusted = ls_ctl_tls_read(tls_dir, LS_TLS_CA, err);
    if (trusted == NULL) {
        return err->code;
    }
    if (ls_x509_check_issuer(out->chain, trusted, &end_s, NULL) != LS_OK) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the CA in " LS_SETUP_CA_DIR " is not one that %s/" LS_TLS_CA " trusts",
                          tls_dir);
    }
    free(trusted);
    return rc;
}

void ls_setup_ca_free(struct ls_setup_ca *ca)
{
    free(ca->key);
    free(ca->chain);
    *ca = (struct ls_setup_ca){0};
}

bool ls_setup_ca_has_root(const struct ls_setup_ca *ca,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE])
{
    return ca->chain != NULL && memcmp(ca->fingerprint, fingerprint, LS_X509_DIGEST_SIZE) == 0;
}

static enum ls_rc put(const char *dir, const char *name, unsigned mode, const char *owner,
                      const char *text, struct ls_error *err)
{
    char *path = ls_ctl_format("%s/%s", dir, name);
    enum ls_rc rc = ls_host_put_file(path, mode, owner, text, err);

    free(path);
    return rc;
}

enum ls_rc ls_setup_ca_new_key(struct ls_setup_ca *ca, struct ls_error *err)
{
    enum ls_rc rc = ls_host_make_dir(LS_SETUP_CA_DIR, 0700, NULL, err);

    if (rc == LS_OK && ca->chain != NULL) {
        rc = ls_file_unlink(LS_SETUP_CA_DIR "/" LS_TLS_CA, err);
    }
    ls_setup_ca_free(ca);
    rc = rc != LS_OK ? rc : ls_x509_new_key(&ca->key, err);
    return rc != LS_OK ? rc : put(LS_SETUP_CA_DIR, LS_TLS_CA_KEY, 0600, NULL, ca->key, err);
}

/* Names must differ within a chain, or OpenSSL takes a certificate for its own issuer. */
static enum ls_rc sign_ca(struct ls_x509_request request, char **cert, struct ls_error *err)
{
    char *name = ls_ctl_format("Lockstep CA %016" PRIx64, ls_os_random());

    request.name = name;
    request.hosts = "";
    request.days = CA_DAYS;
    enum ls_rc rc = ls_x509_sign(&request, cert, err);
    free(name);
    return rc;
}

static enum ls_rc keep_chain(struct ls_setup_ca *ca, const char *chain, struct ls_error *err)
{
    free(ca->chain);
    ca->chain = ls_ctl_format("%s", chain);
    enum ls_rc rc = ls_x509_root(chain, NULL, ca->fingerprint, err);
    return rc != LS_OK ? rc : put(LS_SETUP_CA_DIR, LS_TLS_CA, 0644, NULL, chain, err);
}

enum ls_rc ls_setup_ca_new_root(struct ls_setup_ca *ca, struct ls_error *err)
{
    char *root = NULL;
    enum ls_rc rc = ls_setup_ca_new_key(ca, err);

    rc = rc != LS_OK ? rc : sign_ca((struct ls_x509_request){.key = ca->key}, &root, err);
    rc = rc != LS_OK ? rc : keep_chain(ca, root, err);
    free(root);
    return rc;
}

enum ls_rc ls_setup_ca_adopt(struct ls_setup_ca *ca, const char *chain,
                             const uint8_t fingerprint[LS_X509_DIGEST_SIZE], struct ls_error *err)
{
    uint8_t found[LS_X509_DIGEST_SIZE];
    int64_t end_s = INT64_MAX;
    char *root = NULL;
    enum ls_rc rc = ls_x509_root(chain, &root, found, err);

    if (rc == LS_OK && memcmp(found, fingerprint, sizeof(found)) != 0) {
        rc = ls_error_set(err, LS_E_INVAL, "its CA is not that of the invitation");
    }
    rc = rc != LS_OK ? rc : ls_x509_check_issuer(chain, root, &end_s, err);
    rc = rc != LS_OK ? rc : ls_x509_check_key(chain, ca->key, err);
    free(root);
    return rc != LS_OK ? ls_error_wrap(err, rc, "the inviter has sent an invalid certificate")
                       : keep_chain(ca, chain, err);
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

enum ls_rc ls_setup_tls_create(const struct ls_setup_ca *ca, const char *dir, const char *owner,
                               const char *name, const char *host, struct ls_error *err)
{
    char *key = NULL, *cert = NULL, *root = NULL, *hosts = ls_ctl_format("%s,%s", name, host);
    uint8_t fingerprint[LS_X509_DIGEST_SIZE];
    enum ls_rc rc = ls_x509_new_key(&key, err);

    rc = rc != LS_OK ? rc : ls_setup_ca_issue(ca, key, name, hosts, &cert, err);
    rc = rc != LS_OK ? rc : ls_x509_root(ca->chain, &root, fingerprint, err);
    rc = rc != LS_OK ? rc : ls_host_make_dir(dir, 0755, NULL, err);
    rc = rc != LS_OK ? rc : put(dir, LS_TLS_KEY, 0400, owner, key, err);
    rc = rc != LS_OK ? rc : put(dir, LS_TLS_CERT, 0644, NULL, cert, err);
    rc = rc != LS_OK ? rc : put(dir, LS_TLS_CA, 0644, NULL, root, err);
    free(key);
    free(cert);
    free(root);
    free(hosts);
    return rc;
}

enum ls_rc ls_setup_tls_renew(const struct ls_setup_ca *ca, const char *dir,
                              struct ls_x509_info *renewed, struct ls_error *err)
{
    char *key = ls_ctl_tls_read(dir, LS_TLS_KEY, err), *cert = NULL;
    char *old = key != NULL ? ls_ctl_tls_read(dir, LS_TLS_CERT, err) : NULL;
    enum ls_rc rc = old != NULL ? ls_x509_describe(old, renewed, err) : err->code;

    rc = rc != LS_OK ? rc : ls_setup_ca_issue(ca, key, renewed->name, renewed->hosts, &cert, err);
    rc = rc != LS_OK ? rc : ls_x509_describe(cert, renewed, err);
    rc = rc != LS_OK ? rc : put(dir, LS_TLS_CERT, 0644, NULL, cert, err);
    free(key);
    free(old);
    free(cert);
    return rc;
}
