/* lockstepctl alter: changes a table's definition while all nodes go on writing to it. */
#ifndef LS_CTL_CMD_ALTER_ALTER_H
#define LS_CTL_CMD_ALTER_ALTER_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_alter_command;

#endif
