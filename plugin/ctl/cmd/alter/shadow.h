/* The life of a shadow table: its creation, the rename, and its removal. */
#ifndef LS_CTL_CMD_ALTER_SHADOW_H
#define LS_CTL_CMD_ALTER_SHADOW_H

#include "plugin/ctl/cmd/alter/copy.h"

/* Removes what earlier copies have left, and creates the shadow table and the triggers. */
bool ls_alter_shadow_create(struct ls_alter_copy *c);
/* Puts the complete shadow table in the original's place. The job's phase is LS_ALTER_DONE if and
 * only if that is known to have happened, also after a failure. */
bool ls_alter_shadow_swap(struct ls_alter_copy *c);

/* For a job in LS_ALTER_SWAP: enters LS_ALTER_DONE if the rename has happened. */
bool ls_alter_shadow_settle(struct ls_alter_job *j);
/* Removes the triggers and tables, and with `all` the job. The phase shows afterwards whether a
 * rename that was in flight has made the change after all. */
bool ls_alter_shadow_remove(struct ls_alter_job *j, bool all);

#endif
