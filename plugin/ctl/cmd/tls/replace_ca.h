/* lockstepctl tls replace-ca. */
#ifndef LS_CTL_CMD_TLS_REPLACE_CA_H
#define LS_CTL_CMD_TLS_REPLACE_CA_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_tls_replace_ca_command;

#endif
