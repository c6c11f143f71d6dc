/* The keys and certificates of a node that `init` or `join` sets up.
 *
 * Every node has a CA of its own: the first one the root, and each joiner one that its inviter's CA
 * has signed. So any node can invite and renew its certificate, no private key leaves its machine,
 * and the loss of the first node costs nothing.
 *
 * The nodes trust each other's CAs by their keys (rule 52). A CA that is
 * renewed or replaced becomes its own root. Its chain keeps the former issuers before that root,
 * for a node that does not know the key yet. */
#ifndef LS_CTL_HOST_TLS_IDENTITY_H
#define LS_CTL_HOST_TLS_IDENTITY_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/os/x509.h"

/* ca-key.pem, and ca.pem with that CA and its issuers up to the root. For root alone. */
#define LS_SETUP_CA_DIR LS_SETUP_DIR "/ca"
#define LS_SETUP_NEXT_CA "next-ca.pem" /* there: key and chain of an unfinished replacement */

#define LS_SETUP_CERT_DAYS 825

struct ls_setup_ca {
    char *key, *chain;                        /* NULL: not there */
    uint8_t fingerprint[LS_X509_DIGEST_SIZE]; /* of the root, with chain */
    /* Also with chain: */
    uint8_t key_digest[LS_X509_DIGEST_SIZE];
    struct ls_key_id id;
    int64_t end_s;    /* until then it can sign */
    bool has_issuers; /* the chain has another CA too */
    char *text;       /* the chain's file, with the inviter's lines on keys */
};

/* The machine has a CA, and a certificate in one of the two directories. */
bool ls_setup_has_identity(void);

/* Missing files are no error. */
enum ls_rc ls_setup_ca_read(struct ls_setup_ca *out, struct ls_error *err);
/* The same, but the CA must be whole, and its certificates must be accepted with tls_dir's ca.pem.
 * LS_E_UNKNOWN: they are not. */
enum ls_rc ls_setup_ca_open(const char *tls_dir, struct ls_setup_ca *out, struct ls_error *err);
void ls_setup_ca_free(struct ls_setup_ca *ca);
/* The fingerprint is that of its root, or of the key of a CA in its chain. */
bool ls_setup_ca_has_root(const struct ls_setup_ca *ca,
                          const uint8_t fingerprint[LS_X509_DIGEST_SIZE]);
bool ls_setup_ca_has_issued(const struct ls_setup_ca *ca, const char *cert);

/* These three change the files and *ca. The first replaces the key and removes the chain. */
enum ls_rc ls_setup_ca_new_key(struct ls_setup_ca *ca, struct ls_error *err);
enum ls_rc ls_setup_ca_new_root(struct ls_setup_ca *ca, struct ls_error *err);
/* Takes an inviter's answer, if it certifies our key below the CA with this fingerprint. */
enum ls_rc ls_setup_ca_adopt(struct ls_setup_ca *ca, const char *chain,
                             const uint8_t fingerprint[LS_X509_DIGEST_SIZE], struct ls_error *err);
/* Makes it its own root, for another ten years. */
enum ls_rc ls_setup_ca_renew(struct ls_setup_ca *ca, struct ls_error *err);

/* Writes LS_SETUP_NEXT_CA: a new root, which `old` signs too if it has a key. */
enum ls_rc ls_setup_ca_prepare_next(const struct ls_setup_ca *old, struct ls_error *err);
enum ls_rc ls_setup_ca_read_next(struct ls_setup_ca *out, struct ls_error *err);
/* Makes it the machine's CA. */
enum ls_rc ls_setup_ca_store(const struct ls_setup_ca *ca, struct ls_error *err);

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
/* Replaces the key too. The files fit together at every moment. */
enum ls_rc ls_setup_tls_replace(const struct ls_setup_ca *ca, const char *dir, const char *owner,
                                struct ls_error *err);

/* Makes LS_SETUP_SQL_TLS_DIR if dir is a server's and lacks it. */
enum ls_rc ls_setup_tls_link_sql(const char *dir, struct ls_error *err);

/* The ca.pem in dir. Free *text in any case. */
enum ls_rc ls_setup_ca_file_read(const char *dir, char **text, struct ls_key_lines *lines,
                                 struct ls_error *err);
void ls_setup_add_key_lines(struct ls_ctl_buf *out, const struct ls_key_lines *lines);
/* As ls_host_put_file(). */
enum ls_rc ls_setup_put(const char *dir, const char *name, unsigned mode, const char *owner,
                        const char *text, struct ls_error *err);

#endif
