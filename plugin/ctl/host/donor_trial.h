/* Tries what this machine's node would do as a donor by mariabackup: it logs in as the server's
 * user, with the account that the SST script takes from the option files. */
#ifndef LS_CTL_HOST_DONOR_TRIAL_H
#define LS_CTL_HOST_DONOR_TRIAL_H

#include "plugin/ctl/cluster/node.h"

/* Returns why the node could not serve an SST, for free(). NULL if it could, and also if that
 * cannot be tried from here. n is connected, and its variables are current.
 *
 * The result is kept until the account or the option files change, or for some minutes. A wrong
 * password is not repeated if the server would block the account for it. `is_service` is false in
 * a process that would forget that, and which then tries no password on such a server. For one
 * thread. */
char *ls_donor_trial(struct ls_ctl_node *n, bool is_service);

/* Whether a donor logs in as `init` sets it up: as mysql, without a password. */
bool ls_donor_logs_in_by_socket(const struct ls_ctl_node *n);

#endif
