/* lockstepctl log and log show. */
#ifndef LS_CTL_CMD_LOG_LIST_H
#define LS_CTL_CMD_LOG_LIST_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_log_command, ls_ctl_log_show_command;

#endif
