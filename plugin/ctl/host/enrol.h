/* The joiner's side of the enrolment. */
#ifndef LS_CTL_HOST_ENROL_H
#define LS_CTL_HOST_ENROL_H

#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/tls_identity.h"

enum ls_enrol_step {
    LS_ENROL_ASK,
    LS_ENROL_ASK_AND_PROBE, /* also listens at m's port, to see whether the inviter reaches it */
    LS_ENROL_REDEEM,
    LS_ENROL_ASK_FOR_BACKUPS, /* after that */
    LS_ENROL_ASK_FOR_TOKEN,
};

/* Sends one request, once the inviter has proved the invitation's CA. If m has no host, it gets
 * that of the connection. The error is a whole sentence; LS_E_INVAL: the inviter or the invitation
 * was refused. ca needs a key only to redeem. */
enum ls_rc ls_setup_enrol(const struct ls_invitation *in, enum ls_enrol_step step,
                          const struct ls_setup_ca *ca, struct ls_setup_member *m,
                          struct ls_enrol_answer *answer, struct ls_error *err);

/* Before any change: the invitation is good, and both machines reach each other's replication port.
 * Fills in m's host and cluster. Prints why not. */
enum ls_ctl_exit ls_setup_enrol_check(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                                      struct ls_setup_member *m, struct ls_enrol_answer *answer);
/* Uses the invitation up, and stores this machine's CA. Can be repeated. */
enum ls_rc ls_setup_enrol_redeem(const struct ls_invitation *in, struct ls_setup_ca *ca,
                                 struct ls_setup_member *m, struct ls_enrol_answer *answer,
                                 struct ls_error *err);

enum ls_enrol_status { LS_ENROL_STRANGER, LS_ENROL_KNOWN, LS_ENROL_REVOKED };

/* What a machine that is set up, with its certificate in dir, is to the invitation's cluster. */
enum ls_enrol_status ls_setup_enrol_status(const struct ls_invitation *in,
                                           const struct ls_setup_ca *ca, const char *dir,
                                           struct ls_setup_member *m);
/* Adds the keys in an inviter's answer to the ca.pem in dir, for a machine that has lost its log
 * and does not know the other nodes' CAs. Sets *changed if that is news; with --dry-run it only
 * does so. */
enum ls_rc ls_setup_enrol_learn_keys(const struct ls_enrol_answer *answer, const char *dir,
                                     bool *changed, struct ls_error *err);
/* Prints that the machine is set up, in that file, for another cluster. */
enum ls_ctl_exit ls_setup_enrol_refuse_stranger(const char *path);

#endif
