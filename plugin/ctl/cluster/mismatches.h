/* DDL that failed on some nodes only, hidden by wsrep_ignore_apply_errors. */
#ifndef LS_CTL_CLUSTER_MISMATCHES_H
#define LS_CTL_CLUSTER_MISMATCHES_H

#include "plugin/ctl/cluster/cluster.h"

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
