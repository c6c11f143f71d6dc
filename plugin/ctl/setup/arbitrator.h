/* `join` on an arbitrator's machine. */
#ifndef LS_CTL_SETUP_ARBITRATOR_H
#define LS_CTL_SETUP_ARBITRATOR_H

#include "plugin/ctl/setup/identity.h"
#include "plugin/ctl/setup/machine.h"

#define LS_SETUP_GARB_FILE "/etc/default/garb"

/* `join` has written that file. */
bool ls_setup_is_arbitrator(void);
/* Sets the machine up, or finishes that; only then may the invitation be NULL. */
enum ls_ctl_exit ls_setup_join_arbitrator(const struct ls_invitation *in, struct ls_setup_ca *ca);

#endif
