/* Gathers what the nodes list in their status: builds, discarded commits, and DDL that has ended
 * differently. */
#ifndef LS_CTL_CLUSTER_REPORTS_H
#define LS_CTL_CLUSTER_REPORTS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/node.h"

/* ---- tables that are being built ---- */

/* The statements whose tables are being built ahead, as lockstep_ddl_builds lists them. */

/* The array, for json_decref(). NULL if the node does not show it, or has no quorum. */
json_t *ls_ctl_builds(const struct ls_ctl_node *n);
/* Its entry for this table, for json_decref(); NULL if there is none. */
json_t *ls_ctl_build_of(const struct ls_ctl_node *n, const char *db, const char *table);
/* Such as "db1 ready, db2 40%", for free(). */
char *ls_ctl_build_progress(const json_t *build);

/* ---- discarded commits ---- */

/* The commits that votes have discarded, as all nodes together report them. */

/* Returns a new array of {seqno, node, what, time, files: [{node, path}]}, sorted by seqno. Sets
 * *unlisted, unless that is NULL, to the most commits that a node counts beyond its list. */
json_t *ls_ctl_discarded(const struct ls_ctl_cluster *c, int64_t *unlisted);

/* ---- DDL that failed on some nodes ---- */

/* DDL that failed on some nodes only, hidden by wsrep_ignore_apply_errors. */

/* What any node shows in lockstep_ddl_mismatches, each once. A new array. */
json_t *ls_ctl_mismatches(const struct ls_ctl_cluster *c);
/* The same for lockstep_ddl_differences. */
json_t *ls_ctl_differences(const struct ls_ctl_cluster *c);
/* What happened, and what to do; for free(). */
char *ls_ctl_mismatch_text(const json_t *mismatch);
char *ls_ctl_mismatch_fix(const json_t *mismatch);

/* Whether this node reports a mismatch or a difference. */
bool ls_ctl_doubts_definitions(const struct ls_ctl_node *n);

#endif
