/* Keeps a joiner's name for it until it is a member, also against the other nodes' invitations. One
 * thread at a time. */
#ifndef LS_CTL_CMD_INVITE_RESERVE_H
#define LS_CTL_CMD_INVITE_RESERVE_H

#include "plugin/ctl/host/enrol.h"

/* LS_E_EXISTS: a machine at another address is joining under that name. */
enum ls_rc ls_setup_reserve_name(const struct ls_enrol_request *r, struct ls_error *err);
/* Releases the names of members, and of joiners that have not come. */
void ls_setup_reserve_sweep(void);

#endif
