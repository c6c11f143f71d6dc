/* lockstepctl init. */
#ifndef LS_CTL_SETUP_INIT_H
#define LS_CTL_SETUP_INIT_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_init_command;

#endif
