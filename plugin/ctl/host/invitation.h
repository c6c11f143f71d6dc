/* The text of an invitation, and the messages with which a joiner redeems it. Pure functions; the
 * layouts are in invitation.c. Every name and address that a decoder returns can be written into an
 * option file or a shell script as it is. */
#ifndef LS_CTL_HOST_INVITATION_H
#define LS_CTL_HOST_INVITATION_H

#include "plugin/ctl/os/x509.h"
#include "wsrep/os/address.h"

#define LS_SETUP_NAME_SIZE 64
#define LS_SETUP_ADDRESS_SIZE (LS_HOST_SIZE + 8) /* "[host]:port" */
#define LS_SETUP_SECRET_SIZE 16
#define LS_SETUP_REQUEST_MAX 2048
#define LS_SETUP_ANSWER_MAX 98304

/* Letters, digits, '.', '_' and '-', with a letter or digit first. */
bool ls_setup_is_name(const char *text);
/* The same, but a cluster that came from Galera may also have blanks and "+:@()" within. */
bool ls_setup_is_cluster_name(const char *text);
/* A host name or IP address that other machines can be given. */
bool ls_setup_is_host(const char *text);

struct ls_invitation {
    bool arbitrator;
    int64_t expires_s;                        /* Unix time */
    struct ls_address inviter;                /* where it listens for joiners */
    uint8_t fingerprint[LS_X509_DIGEST_SIZE]; /* of the key of the inviter's CA */
    uint8_t secret[LS_SETUP_SECRET_SIZE];
};

/* One word for a shell, for free(). */
char *ls_invitation_encode(const struct ls_invitation *in);
/* Ignores white space and quotes, also within. The error is a whole sentence. */
enum ls_rc ls_invitation_decode(const char *text, struct ls_invitation *out, struct ls_error *err);

struct ls_enrol_request {
    bool redeem; /* false: only ask, which leaves the invitation open */
    bool probe;  /* the joiner listens at its address, to learn whether the inviter reaches it */
    uint8_t secret[LS_SETUP_SECRET_SIZE];
    /* Known only to the holder of the private key, so that no other host can repeat the request. */
    uint8_t claim[LS_X509_DIGEST_SIZE];
    char name[LS_SETUP_NAME_SIZE];
    struct ls_address address; /* for replication */
    char public_key[1024];     /* with redeem; otherwise "" or one of LS_ENROL_WANTS_* */
};

/* Asks for the set-up of the backups, in place of the answer's chain. Only the machine that has
 * redeemed the invitation gets it. */
#define LS_ENROL_WANTS_BACKUPS "backups"
/* The same for the token of the health endpoint. */
#define LS_ENROL_WANTS_TOKEN "token"

enum [[nodiscard]] ls_enrol_result {
    LS_ENROL_OK,
    LS_ENROL_UNKNOWN,
    LS_ENROL_EXPIRED,
    LS_ENROL_USED,
    LS_ENROL_REFUSED, /* see reason */
    LS_ENROL_RESULTS,
};

struct ls_enrol_answer {
    uint8_t result;   /* enum ls_enrol_result */
    char reason[512]; /* for USED, the node that has used it */
    /* The rest only with LS_ENROL_OK. */
    char cluster[LS_SETUP_NAME_SIZE];
    char needs[512];   /* see join_requirements.h */
    char series[16];   /* of MariaDB: "10.11" */
    uint8_t name_case; /* lower_case_table_names */
    bool reached;      /* the probe has succeeded */
    bool synced;       /* the joiner is a Synced member */
    uint16_t port;     /* the inviter's, for replication */
    char peers[17000]; /* "host:port,host:port" */
    char chain[65000]; /* after redeem the joiner's CA and its issuers; then the lines on keys */
};

/* Return the size; the buffers have LS_SETUP_REQUEST_MAX and LS_SETUP_ANSWER_MAX bytes. */
size_t ls_enrol_request_encode(const struct ls_enrol_request *in, uint8_t *out);
size_t ls_enrol_answer_encode(const struct ls_enrol_answer *in, uint8_t *out);
enum ls_rc ls_enrol_request_decode(const uint8_t *data, size_t size, struct ls_enrol_request *out,
                                   struct ls_error *err);
enum ls_rc ls_enrol_answer_decode(const uint8_t *data, size_t size, struct ls_enrol_answer *out,
                                  struct ls_error *err);

#endif
