/* lockstepctl switchover --site. */
#ifndef LS_CTL_SITE_SWITCHOVER_H
#define LS_CTL_SITE_SWITCHOVER_H

#include "plugin/ctl/frame/command.h"

/* Moves the votes to the site of this name. timeout_us limits each of its waits. */
enum ls_ctl_exit ls_ctl_switch_site(const char *name, int64_t timeout_us);

#endif
