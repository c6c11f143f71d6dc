/* Gives a joiner the cluster's backups and archiver. Neither step fails the join: the cluster
 * reports a node that lacks them. */
#ifndef LS_CTL_CMD_JOIN_BACKUPS_H
#define LS_CTL_CMD_JOIN_BACKUPS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/enrol.h"

/* Asks the inviter for the set-up of its backups, and keeps that in a file. Call it right after the
 * invitation is redeemed, since that may expire during the SST. */
void ls_join_backups_fetch(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                           struct ls_setup_member *m);
/* Whether a set-up was fetched, and an interruption has kept it from being carried out. */
bool ls_join_backups_are_pending(void);
/* Runs `backup setup` on the joiner n, which is Synced, if the cluster has backups. */
void ls_join_backups_set_up(struct ls_ctl_node *n);

#endif
