/* `join` on an arbitrator's machine. */
#ifndef LS_CTL_SETUP_ARBITRATOR_H
#define LS_CTL_SETUP_ARBITRATOR_H

#include "plugin/ctl/setup/identity.h"
#include "plugin/ctl/setup/machine.h"
#include "plugin/records/arbitrator_keys.h"

#define LS_SETUP_GARB_FILE "/etc/default/garb"

/* `join` has written that file. */
bool ls_setup_is_arbitrator(void);
/* Sets the machine up, or finishes that; only then may the invitation be NULL. */
enum ls_ctl_exit ls_setup_join_arbitrator(const struct ls_invitation *in, struct ls_setup_ca *ca);

/* False unless this machine's arbitrator runs, and is of a release that writes them. */
bool ls_setup_arbitrator_keys(struct ls_arbitrator_keys *out);
/* Has it read its certificate and key again, if it runs. */
enum ls_rc ls_setup_arbitrator_reload(bool *runs, struct ls_error *err);

#endif
