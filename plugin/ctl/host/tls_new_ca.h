/* Gives this machine a new CA. A function that returns an exit code has printed why it is not
 * LS_CTL_OK. */
#ifndef LS_CTL_HOST_TLS_NEW_CA_H
#define LS_CTL_HOST_TLS_NEW_CA_H

#include "plugin/ctl/host/local_member.h"

/* Only as_command does it ask, and print JSON. The machine need not have a CA yet. */
enum ls_ctl_exit ls_setup_replace_ca(bool as_command);

/* A replacement was interrupted. */
bool ls_setup_is_replacing_ca(void);
enum ls_ctl_exit ls_setup_finish_replacing_ca(struct ls_setup_local *l);

#endif
