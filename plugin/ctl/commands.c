/* The commands of lockstepctl, in the order of the help. */
#include "plugin/ctl/frame/command.h"
#include "plugin/ctl/restart/wait.h"
#include "plugin/ctl/verify/verify.h"

/* clang-format off */
const struct ls_ctl_command *const ls_ctl_commands[] = {
    &ls_ctl_wait_command,
    &ls_ctl_verify_command,
    NULL,
};
/* clang-format on */
