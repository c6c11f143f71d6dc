/* The settings beside wsrep_node_address that may hold a node's own IP address. */
#ifndef LS_CTL_HOST_ADDRESS_OPTIONS_H
#define LS_CTL_HOST_ADDRESS_OPTIONS_H

#include "plugin/ctl/cli/command.h"
#include "wsrep/os/address.h"

/* name is as in struct ls_ctl_setting. */
bool ls_setup_may_hold_address(const char *name);
/* The text with the host of `to` for the IP address of `from`, and with its port where that of
 * `from` follows. For free(). */
char *ls_setup_readdress(const char *text, const struct ls_address *from,
                         const struct ls_address *to);
/* Refuses if such a setting has the old address and is in force, and cannot be rewritten: it is in
 * another file than the node's, or the new address is of another kind. */
enum ls_ctl_exit ls_setup_readdress_check(const struct ls_address *from,
                                          const struct ls_address *to);

#endif
