/* Foreign keys with CASCADE or SET NULL. The log lacks the rows that such a key has changed, and
 * the undo must not set one off itself. */
#ifndef LS_CTL_CMD_UNDO_CASCADES_H
#define LS_CTL_CMD_UNDO_CASCADES_H

#include "plugin/ctl/cmd/undo/plan.h"

/* Adds a refusal, or with --ignore-cascades a warning, for each cascade that can have run. Sets the
 * tables' guards. */
enum ls_rc ls_undo_check_cascades(struct ls_undo_plan *p, struct ls_schema *schema,
                                  struct ls_error *err);

#endif
