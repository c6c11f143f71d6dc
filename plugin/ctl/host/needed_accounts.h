/* The accounts that Lockstep needs, and that a dump of the mysql schema replaces: the admin login,
 * and the one with which a donor makes its copy.
 *
 * The checks read mysql.global_priv. The server keeps the former accounts until it reloads its
 * privileges, so a trial would succeed until the next restart. */
#ifndef LS_CTL_HOST_NEEDED_ACCOUNTS_H
#define LS_CTL_HOST_NEEDED_ACCOUNTS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/list.h"
#include "wsrep/base/error.h"

/* Reports those that are lost, if n is this machine's node and this user can tell. */
void ls_needed_accounts_add_problems(struct ls_problems *p, struct ls_ctl_node *n);

/* Restores the donor's account if it is lost, and prepares for ls_ctl_admin_create(), which
 * restores the other. If one is lost, the accounts of the dump take effect on all nodes. */
enum ls_rc ls_needed_accounts_restore(struct ls_ctl_node *n, struct ls_error *err);

/* Creates or completes the donor's account, which data directories from before MariaDB 10.4 lack
 * too. */
enum ls_rc ls_needed_accounts_add_donor(struct ls_ctl_node *n, struct ls_error *err);

#endif
