/* An empty, temporary mariadbd of this machine, on which `migrate check` tries definitions. So it
 * needs no write access to any other server, and gets the answers of the MariaDB that a node runs.
 */
#ifndef LS_CTL_CMD_MIGRATE_TRIAL_SERVER_H
#define LS_CTL_CMD_MIGRATE_TRIAL_SERVER_H

#include "plugin/ctl/host/service.h"

struct ls_trial_server {
    char *dir;
    struct ls_temp_server process;
    struct ls_ctl_node *node;
};

/* Returns when `node` is connected. */
enum ls_rc ls_trial_server_start(struct ls_trial_server *s, struct ls_error *err);
/* Kills it, and removes its files. It need not have been started. */
void ls_trial_server_close(struct ls_trial_server *s);

#endif
