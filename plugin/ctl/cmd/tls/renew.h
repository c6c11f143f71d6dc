/* lockstepctl tls renew. */
#ifndef LS_CTL_CMD_TLS_RENEW_H
#define LS_CTL_CMD_TLS_RENEW_H

#include "plugin/ctl/cli/command.h"

extern const struct ls_ctl_command ls_ctl_tls_renew_command;

/* What the timer does. It prints only what it has renewed, and why it has failed. */
enum ls_ctl_exit ls_setup_upkeep(void);
/* For a machine that has just been set up: starts that timer, or says what to run in its place. */
void ls_setup_start_upkeep(void);

#endif
