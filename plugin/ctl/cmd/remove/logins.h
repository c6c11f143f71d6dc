/* Ends the logins that a removed node knows. */
#ifndef LS_CTL_CMD_REMOVE_LOGINS_H
#define LS_CTL_CMD_REMOVE_LOGINS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"

enum [[nodiscard]] ls_logins_result {
    LS_LOGINS_NONE, /* the cluster has no admin login */
    LS_LOGINS_ROTATED,
    LS_LOGINS_KEPT,   /* the account in use may not change it; a warning has said so */
    LS_LOGINS_FAILED, /* see agent->error */
};

/* Gives the admin login a new password, and closes its sessions from the node's host. `target` is
 * the node's row, which is no member any more. */
enum ls_logins_result ls_logins_end(const struct ls_ctl_cluster *c, struct ls_ctl_node *agent,
                                    const struct ls_ctl_member *target);
/* Warns if the account of wsrep_sst_auth, whose password every node has, works from other hosts. */
void ls_logins_check_sst_account(struct ls_ctl_node *agent);

#endif
