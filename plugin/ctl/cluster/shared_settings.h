/* Reads the settings that all nodes share (plugin/settings), and what each node has of them. It
 * also finds the lines of option files that they override. */
#ifndef LS_CTL_CLUSTER_SHARED_SETTINGS_H
#define LS_CTL_CLUSTER_SHARED_SETTINGS_H

#include "plugin/ctl/cluster/cluster.h"

#define LS_CTL_SHARED_RESTART "Run 'lockstepctl restart' on each of these nodes"

/* Why this cluster cannot be given a shared setting, and what to do; for free(). NULL: it can. */
char *ls_ctl_shared_obstacle(const struct ls_ctl_cluster *c);
/* The node's server takes settings only from its option files, as under the chart. */
bool ls_ctl_shared_is_ignored(const struct ls_ctl_node *n);

/* The rows of the table, for json_decref(); none if it is missing. NULL: see n->error. */
json_t *ls_ctl_shared_rows(struct ls_ctl_node *n);
/* The node's lockstep_settings, for json_decref(). NULL: it shows none. */
json_t *ls_ctl_shared_report(const struct ls_ctl_node *n);
/* As of its last refresh, the node has dealt with exactly these rows. */
bool ls_ctl_shared_has_followed(const struct ls_ctl_node *n, const json_t *rows);

/* A variable or provider option as of the node's last connect, for free(). NULL: it has none. */
char *ls_ctl_shared_value(const struct ls_ctl_node *n, const char *name);

/* ---- overridden lines ---- */

/* Returns the node that those files belong to, if it follows the shared settings; else NULL. */
const struct ls_ctl_node *ls_ctl_node_of_files(const struct ls_ctl_cluster *c);
/* rows: those of the table. Returns an array, for json_decref(), with an object for each line that
 * would give another value: the setting's "name", the "path" and "line", and the line's "text". */
json_t *ls_ctl_overridden_lines(const json_t *rows);

#endif
