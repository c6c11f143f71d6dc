/* Finds the lines of this machine's option files that a shared setting overrides. */
#ifndef LS_CTL_CLUSTER_OVERRIDDEN_LINES_H
#define LS_CTL_CLUSTER_OVERRIDDEN_LINES_H

#include "plugin/ctl/cluster/cluster.h"

/* Returns the node that those files belong to, if it follows the shared settings; else NULL. */
const struct ls_ctl_node *ls_ctl_node_of_files(const struct ls_ctl_cluster *c);
/* rows: those of the table. Returns an array, for json_decref(), with an object for each line that
 * would give another value: the setting's "name", the "path" and "line", and the line's "text". */
json_t *ls_ctl_overridden_lines(const json_t *rows);

#endif
