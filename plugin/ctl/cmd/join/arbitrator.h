/* `join` on an arbitrator's machine. */
#ifndef LS_CTL_CMD_JOIN_ARBITRATOR_H
#define LS_CTL_CMD_JOIN_ARBITRATOR_H

#include "plugin/ctl/host/arbitrator.h"

/* Sets the machine up, or finishes that; only then may the invitation be NULL. */
enum ls_ctl_exit ls_setup_join_arbitrator(const struct ls_invitation *in, struct ls_setup_ca *ca);

#endif
