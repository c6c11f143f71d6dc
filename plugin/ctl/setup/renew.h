/* lockstepctl tls renew. */
#ifndef LS_CTL_SETUP_RENEW_H
#define LS_CTL_SETUP_RENEW_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_tls_renew_command;

#endif
