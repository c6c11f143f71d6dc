/* lockstepctl scrub. */
#ifndef LS_CTL_CMD_SCRUB_SCRUB_H
#define LS_CTL_CMD_SCRUB_SCRUB_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_scrub_command;

#endif
