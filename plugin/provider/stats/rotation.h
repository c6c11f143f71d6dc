/* Gives the tools that read wsrep_* the verdicts of /writer and /replica. ProxySQL, MaxScale and
 * clustercheck use every node that is Synced, and MaxScale writes to the lowest wsrep_local_index.
 */
#ifndef LS_PROVIDER_STATS_ROTATION_H
#define LS_PROVIDER_STATS_ROTATION_H

#include "plugin/provider/stats/members.h"

/* Returns why this Synced member is neither the writer nor fit for reads, by the rule of
 * plugin/problems/serving.h; NULL if it is one of the two. */
const char *ls_rotation_obstacle(struct ls_provider *p, const struct ls_members *all);
/* Writes the members' places in the configuration: the writer's first, and the replicas' last. */
void ls_rotation_order(const struct ls_members *all, uint32_t places[LS_MAX_MEMBERS]);

/* Makes wsrep_local_index show this node's place in ls_rotation_order(), until the close. */
void ls_rotation_open(struct ls_provider *p);
void ls_rotation_close(struct ls_provider *p);

#endif
