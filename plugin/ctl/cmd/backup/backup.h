/* lockstepctl backup. */
#ifndef LS_CTL_CMD_BACKUP_BACKUP_H
#define LS_CTL_CMD_BACKUP_BACKUP_H

#include "plugin/ctl/cli/command.h"

#include <jansson.h>

struct ls_backup_choice {
    bool incremental, take_over, new_archive;
};

/* The same as the command. *result is its JSON, or NULL after a failure, which it has printed. */
enum ls_ctl_exit ls_backup_take(const char *store, struct ls_backup_choice choice, json_t **result);

#endif
