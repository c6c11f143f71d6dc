/* The keys and certificates of a node that `init` or `join` sets up.
 *
 * Every node has a CA of its own: the first one the root, and each joiner one that its inviter's CA
 * has signed. All nodes trust the root alone. So any node can invite and renew its certificate, no
 * private key leaves its machine, and the loss of the first node costs nothing. */
#ifndef LS_CTL_SETUP_IDENTITY_H
#define LS_CTL_SETUP_IDENTITY_H

#include "wsrep/service/x509.h"

#define LS_SETUP_DIR "/etc/lockstep"
/* ca-key.pem, and ca.pem with that CA and its issuers up to the root. For root alone. */
#define LS_SETUP_CA_DIR LS_SETUP_DIR "/ca"
/* key.pem, cert.pem, and the root as ca.pem. AppArmor lets the server read /etc/mysql only. */
#define LS_SETUP_NODE_TLS_DIR "/etc/mysql/lockstep-tls"
#define LS_SETUP_GARB_TLS_DIR LS_SETUP_DIR "/tls"

#define LS_SETUP_CERT_DAYS 825

struct ls_setup_ca {
    char *key, *chain;                        /* NULL: not there */
    uint8_t fingerprint[LS_X509_DIGEST_SIZE]; /* of the root, with chain */
};

/* Missing files are no error. */
enum ls_rc ls_setup_ca_read(struct ls_setup_ca *out, struct ls_error *err);
/* The same, but the CA must be whole, and its certificates must be accepted with tls_dir's ca.pem.
 */
enum ls_rc ls_setup_ca_open(const char *tls_dir, struct ls_setup_ca *out, struct ls_error *err);
void ls_setup_ca_free(struct ls_setup_ca *ca);
bool ls_setup_ca_has_root(const struct ls_setup_ca *ca,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE]);

/* These three change the files and *ca. The first replaces the key and removes the chain. */
enum ls_rc ls_setup_ca_new_key(struct ls_setup_ca *ca, struct ls_error *err);
enum ls_rc ls_setup_ca_new_root(struct ls_setup_ca *ca, struct ls_error *err);
/* Takes an inviter's answer, if it certifies our key below the root with this fingerprint. */
enum ls_rc ls_setup_ca_adopt(struct ls_setup_ca *ca, const char *chain,
                             const uint8_t fingerprint[LS_X509_DIGEST_SIZE], struct ls_error *err);
/* The chain of a joiner's CA, for free(). */
enum ls_rc ls_setup_ca_sign(const struct ls_setup_ca *ca, const char *public_key, char **chain,
                            struct ls_error *err);
/* A certificate for the key, followed by the whole chain; for free(). */
enum ls_rc ls_setup_ca_issue(const struct ls_setup_ca *ca, const char *key, const char *name,
                             const char *hosts, char **chain, struct ls_error *err);

/* Writes a new key, its certificate and the root. owner: who may read the key; NULL is root. */
enum ls_rc ls_setup_tls_create(const struct ls_setup_ca *ca, const char *dir, const char *owner,
                               const char *name, const char *host, struct ls_error *err);
/* Replaces the certificate with one for the same key and names. */
enum ls_rc ls_setup_tls_renew(const struct ls_setup_ca *ca, const char *dir,
                              struct ls_x509_info *renewed, struct ls_error *err);

#endif
