/* Upgrades the system tables that an SST from an older series has brought. */
#ifndef LS_CTL_CMD_JOIN_SYSTEM_TABLES_H
#define LS_CTL_CMD_JOIN_SYSTEM_TABLES_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

/* Removes the record of the last upgrade from the data directory of the stopped server. An SST by
 * rsync would leave it there, and mariadb-upgrade would then do nothing. */
enum ls_rc ls_setup_upgrade_forget(struct ls_error *err);
/* An older series has written system tables of the local server, and no upgrade has finished. */
bool ls_setup_upgrade_is_due(const struct ls_ctl_node *n);
/* Waits until Debian's start script has ended, and with it any mariadb-upgrade that it runs. */
enum ls_rc ls_setup_upgrade_await(struct ls_error *err);
/* Runs mariadb-upgrade with n's account. It changes this node alone. */
enum ls_rc ls_setup_upgrade_run(struct ls_ctl_node *n, struct ls_error *err);

#endif
