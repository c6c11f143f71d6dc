/* Everything that is generated from the command table. For the frame only. */
#ifndef LS_CTL_CLI_MANUAL_H
#define LS_CTL_CLI_MANUAL_H

#include "plugin/ctl/cli/command.h"

/* --help: of the command, or else of the commands of a family, or else of the program. */
void ls_ctl_print_help(const struct ls_ctl_command *command, const char *family);

/* Prints "man" (the man page), "markdown" (docs/reference/lockstepctl.md) or "bash" (the
 * completion). False for any other format. */
bool ls_ctl_print_generated(const char *format);

#endif
