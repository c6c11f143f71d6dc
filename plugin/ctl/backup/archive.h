/* lockstepctl archive. */
#ifndef LS_CTL_BACKUP_ARCHIVE_H
#define LS_CTL_BACKUP_ARCHIVE_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_archive_command;

#endif
