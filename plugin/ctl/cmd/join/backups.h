/* Gives a joiner the cluster's backups and archiver. Neither step fails the join: the cluster
 * reports a node that lacks them. */
#ifndef LS_CTL_CMD_JOIN_BACKUPS_H
#define LS_CTL_CMD_JOIN_BACKUPS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/enrol.h"

/* Right after the invitation is redeemed, since it may expire during the SST. */
void ls_join_backups_fetch(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                           struct ls_setup_member *m);
/* Whether they were fetched, and an interruption has kept them from being set up. */
bool ls_join_backups_are_pending(void);
/* n is the joiner, Synced. */
void ls_join_backups_set_up(struct ls_ctl_node *n);

#endif
