/* Asks all nodes at once what their sessions and commits are doing (plugin/records/activity.h). */
#ifndef LS_CTL_CMD_DIAGNOSE_GATHER_H
#define LS_CTL_CMD_DIAGNOSE_GATHER_H

#include "plugin/ctl/cluster/cluster.h"

/* Returns an array with an object for each node, as the activity socket gives it, for
 * json_decref(). One that is incomplete has an "error". The statements still have their literals.
 */
json_t *ls_diagnose_gather(struct ls_ctl_cluster *c, bool with_log);

/* The rows of one of the provider's lists, parsed, for json_decref(). NULL: see n->error. */
json_t *ls_diagnose_read_list(struct ls_ctl_node *n, const char *comment, const char *list);

/* The first row of this kind in an answer's "activity"; NULL if there is none. */
const json_t *ls_diagnose_row(const json_t *answer, const char *kind);

#endif
