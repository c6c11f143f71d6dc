/* lockstepctl tls init and tls issue. */
#ifndef LS_CTL_CMD_TLS_ISSUE_H
#define LS_CTL_CMD_TLS_ISSUE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_tls_init_command, ls_ctl_tls_issue_command;

#endif
