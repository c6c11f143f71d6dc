/* lockstepctl log export. */
#ifndef LS_CTL_CMD_LOG_EXPORT_H
#define LS_CTL_CMD_LOG_EXPORT_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_log_export_command;

#endif
