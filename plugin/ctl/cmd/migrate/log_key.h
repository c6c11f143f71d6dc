/* Gives a node that comes to Lockstep the key of its write-set log, without which a server that can
 * encrypt tables would not start. */
#ifndef LS_CTL_CMD_MIGRATE_LOG_KEY_H
#define LS_CTL_CMD_MIGRATE_LOG_KEY_H

#include "plugin/ctl/host/option_edits.h"

struct ls_migrate_log_key {
    char *path; /* beside the option file; NULL: no key is needed */
    char *line; /* the edits point to it */
};

/* Adds log.key_file to the other edits. */
struct ls_migrate_log_key ls_migrate_log_key_plan(struct ls_option_edits *edits);
/* Before the edits are applied. */
enum ls_rc ls_migrate_log_key_create(const struct ls_migrate_log_key *key, struct ls_error *err);
void ls_migrate_log_key_free(struct ls_migrate_log_key *key);

#endif
