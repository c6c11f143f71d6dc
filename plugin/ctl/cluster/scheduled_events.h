/* Finds the events that run on several nodes, or on none. Whether a node runs an event is its own
 * state, which an SST copies from the donor. */
#ifndef LS_CTL_CLUSTER_SCHEDULED_EVENTS_H
#define LS_CTL_CLUSTER_SCHEDULED_EVENTS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/problems/list.h"

/* An array for json_decref(), of {"warning", "text", "fix", "sql"}. "warning" is false if no node
 * has a scheduler. "sql" has a statement for each event, to be run on one node, or is empty. */
json_t *ls_doctor_event_findings(const struct ls_ctl_cluster *c);
/* Adds those findings to a list of problems, as `status` words them. */
void ls_scheduled_events_add_problems(struct ls_problems *p, const struct ls_ctl_cluster *c);
/* Warns that events do not follow the votes to another site, if the node knows any that runs. */
void ls_warn_of_scheduled_events(struct ls_ctl_node *n);

#endif
