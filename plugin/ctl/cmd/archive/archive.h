/* lockstepctl archive. */
#ifndef LS_CTL_CMD_ARCHIVE_ARCHIVE_H
#define LS_CTL_CMD_ARCHIVE_ARCHIVE_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_archive_command;

#endif
