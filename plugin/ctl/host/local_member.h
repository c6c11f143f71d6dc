/* The server or arbitrator of this machine, for the commands that change its certificates. A
 * function that returns an exit code has printed why it is not LS_CTL_OK. */
#ifndef LS_CTL_HOST_LOCAL_MEMBER_H
#define LS_CTL_HOST_LOCAL_MEMBER_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/host/tls_trust.h"

struct ls_setup_local {
    const char *dir;            /* of its key.pem, cert.pem and ca.pem */
    char *owner;                /* of key.pem; NULL is root */
    struct ls_ctl_node *server; /* NULL: it is an arbitrator */
    struct ls_tls_trust trust;
    int lock;
};

/* Needs root, waits for another such command, and reads the trust. Close it in any case. */
enum ls_ctl_exit ls_setup_local_open(struct ls_setup_local *l);
void ls_setup_local_close(struct ls_setup_local *l);
void ls_setup_local_refresh(struct ls_setup_local *l);

/* Call it before a change of the files: a reload is then due until one has succeeded. */
enum ls_rc ls_setup_local_will_change(struct ls_error *err);
/* If one is due and the process runs. *loaded may be NULL. */
enum ls_ctl_exit ls_setup_local_reload(struct ls_setup_local *l, bool *loaded);

/* Merges the cluster's record and `more`, which may be NULL, into ca.pem, and adds the root of the
 * machine's CA if it has one. */
enum ls_rc ls_setup_local_update_ca_file(struct ls_setup_local *l, const struct ls_setup_ca *ca,
                                         const struct ls_key_lines *more, struct ls_error *err);

#endif
