/* What `init` does about the existing schema, before it stops the server. */
#ifndef LS_CTL_CMD_INIT_SCHEMA_H
#define LS_CTL_CMD_INIT_SCHEMA_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

/* Prints what `doctor` would find in a cluster of this server, and with --fix-schema runs the fixes
 * that are statements. If errors or warnings remain, it asks whether to go on, but only on a
 * terminal. Any code but LS_CTL_OK has been explained. */
enum ls_ctl_exit ls_setup_schema_check(struct ls_ctl_node *n);

#endif
