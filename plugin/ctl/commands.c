/* The commands of lockstepctl, in the order of the help. */
#include "plugin/ctl/frame/command.h"
#include "plugin/ctl/restart/wait.h"

/* clang-format off */
const struct ls_ctl_command *const ls_ctl_commands[] = {
    &ls_ctl_wait_command,
    NULL,
};
/* clang-format on */
