/* lockstepctl migrate verify. */
#ifndef LS_CTL_MIGRATE_VERIFY_H
#define LS_CTL_MIGRATE_VERIFY_H

#include "plugin/ctl/frame/command.h"

extern const struct ls_ctl_command ls_ctl_migrate_verify_command;

#endif
