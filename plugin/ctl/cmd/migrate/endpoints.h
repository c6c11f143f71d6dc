/* The health endpoints of a cluster that goes to Galera, where lockstep-health must serve them. */
#ifndef LS_CTL_CMD_MIGRATE_ENDPOINTS_H
#define LS_CTL_CMD_MIGRATE_ENDPOINTS_H

#include "plugin/ctl/cluster/cluster.h"

#define LS_MIGRATE_HEALTH_USER "lockstep_health"

/* For each node that has an endpoint, in the order in which they become the writer: {"node",
 * "address", "command"}. The command sets the daemon up. Empty towards Lockstep. For json_decref().
 */
json_t *ls_migrate_endpoints(const struct ls_ctl_cluster *c, enum ls_ctl_provider target);

/* Whether `migrate health` takes a setting of this name. */
bool ls_migrate_is_health_setting(const char *name);

/* Why load balancers would not find the nodes and one writer, for free(). Otherwise NULL, and
 * *writer is the name of that node, if there are endpoints. */
char *ls_migrate_endpoints_obstacle(const json_t *endpoints, const char **writer);

#endif
