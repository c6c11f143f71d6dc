/* What `status` and `doctor` say about the archive that the option files name. */
#ifndef LS_CTL_ARCHIVE_HEALTH_HEALTH_H
#define LS_CTL_ARCHIVE_HEALTH_HEALTH_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/list.h"

/* It reads the archive back. An array of {"warning": boolean, "text"} for json_decref(); empty
 * without an archive. n is a node of the primary component. */
json_t *ls_archive_findings(const struct ls_ctl_node *n);
/* Adds those findings to a list of problems. Findings without a warning are reused for reuse_us. */
void ls_archive_add_problems(struct ls_problems *p, const struct ls_ctl_node *n, int64_t reuse_us);

#endif
