/* What is wrong with a cluster, or worth a note. */
#ifndef LS_CTL_CMD_STATUS_PROBLEMS_H
#define LS_CTL_CMD_STATUS_PROBLEMS_H

#include "plugin/ctl/cluster/cluster.h"

/* An array of problems (plugin/problems/list.h) for json_decref(). rows are the overview's nodes,
 * and row_of[i] is that of c->nodes[i]. witness may be NULL. */
json_t *ls_ctl_problems(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness,
                        const json_t *rows, json_t *const *row_of);

#endif
