/* The inviter's side of the enrolment. */
#ifndef LS_CTL_CMD_INVITE_LISTENER_H
#define LS_CTL_CMD_INVITE_LISTENER_H

#include "plugin/ctl/cli/command.h"

/* Answers joiners on all addresses, until every invitation has expired or is cancelled. A used one
 * counts, so that its joiner can repeat an interrupted request, and another one learns the reason.
 */
enum ls_ctl_exit ls_setup_listen(uint16_t port);

#endif
