/* lockstepctl backup test. */
#ifndef LS_CTL_CMD_BACKUP_TEST_H
#define LS_CTL_CMD_BACKUP_TEST_H

#include "plugin/ctl/cli/command.h"

#include <jansson.h>

/* The same as the command. *result is its JSON, or NULL after a failure, which it has printed. */
enum ls_ctl_exit ls_trial_run(const struct ls_ctl_list *arguments, json_t **result);

#endif
