/* lockstepctl tls renew. */
#ifndef LS_CTL_CMD_TLS_RENEW_H
#define LS_CTL_CMD_TLS_RENEW_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_tls_renew_command;

#endif
