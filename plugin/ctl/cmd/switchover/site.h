/* lockstepctl switchover --site. */
#ifndef LS_CTL_CMD_SWITCHOVER_SITE_H
#define LS_CTL_CMD_SWITCHOVER_SITE_H

#include "plugin/ctl/cli/command.h"

/* Moves the votes to the site of this name. timeout_us limits each of its waits. */
enum ls_ctl_exit ls_ctl_switch_site(const char *name, int64_t timeout_us);

#endif
