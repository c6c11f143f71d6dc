/* Chooses the recovery source after all nodes crashed during DDL (rule 22). */
#ifndef LS_CORE_DDL_RECOVERY_H
#define LS_CORE_DDL_RECOVERY_H

#include "gcomm/core/internal.h"

void core_ddl_recovery_start(struct ls_core *c, bool interrupted_ddl);
void core_ddl_recovery_on_join(struct peer *p, const struct ls_msg *m);
void core_ddl_recovery_yield(struct ls_core *c);
bool core_ddl_recovery_is_eligible(const struct ls_core *c);
/* This node may differ, and a connected voter can become the recovery source. As the leader it
 * would have that voter take an SST, so it does not campaign. */
bool core_ddl_recovery_defers(const struct ls_core *c);
void core_ddl_recovery_tick(struct ls_core *c);

#endif
