/* The statements whose tables are being built ahead, as lockstep_ddl_builds lists them. */
#ifndef LS_CTL_CLUSTER_BUILDS_H
#define LS_CTL_CLUSTER_BUILDS_H

#include "plugin/ctl/cluster/node.h"

/* The array, for json_decref(). NULL if the node does not show it, or has no quorum. */
json_t *ls_ctl_builds(const struct ls_ctl_node *n);
/* Its entry for this table, for json_decref(); NULL if there is none. */
json_t *ls_ctl_build_of(const struct ls_ctl_node *n, const char *db, const char *table);
/* Such as "db1 ready, db2 40%", for free(). */
char *ls_ctl_build_progress(const json_t *build);

#endif
