/* Finds which privileges a connection has. information_schema silently leaves out what an account
 * may not see, so a command that reads it must ask first. */
#ifndef LS_CTL_CLUSTER_PRIVILEGES_H
#define LS_CTL_CLUSTER_PRIVILEGES_H

#include "plugin/ctl/cluster/node.h"

/* SHOW GRANTS, which includes the default role, names the privilege ("SELECT", "SHOW VIEW") on *.*,
 * or on db unless that is NULL. Also false if the query fails. */
bool ls_ctl_has_privilege(struct ls_ctl_node *n, const char *privilege, const char *db);

#endif
