/* Carries out the plan in batches (batch.h), between which applications read and write.
 *
 * A family of tables is one batch, so a node has all of its repair or none. Only a table whose rows
 * do not depend on each other is split if it is large, and never within a key. */
#ifndef LS_CTL_CMD_REPAIR_APPLY_H
#define LS_CTL_CMD_REPAIR_APPLY_H

#include "plugin/ctl/cmd/repair/batch.h"

/* Warns of what fails. The peers' sessions are as before afterwards. */
void ls_repair_apply(struct ls_repair *r, struct ls_repair_progress *progress);

#endif
