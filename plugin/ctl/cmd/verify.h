/* lockstepctl verify. */
#ifndef LS_CTL_CMD_VERIFY_H
#define LS_CTL_CMD_VERIFY_H

#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/targets.h"

extern const struct ls_ctl_command ls_ctl_verify_command;

/* Compares the definitions and the rows of the targets, or of everything if there are none. */
void ls_verify_compare(struct ls_verify *v, struct ls_verify_targets *targets);

#endif
