/* Parses the command line and the client groups of the option files. */
#ifndef LS_CTL_CLI_ARGUMENTS_H
#define LS_CTL_CLI_ARGUMENTS_H

#include "plugin/ctl/cli/command.h"
#include "wsrep/base/error.h"

extern const struct ls_ctl_option ls_ctl_general_options[], ls_ctl_change_options[];

struct ls_ctl_invocation {
    const struct ls_ctl_command *command; /* NULL only with help or version */
    const char *family;                   /* "tls" for "lockstepctl tls --help" */
    struct ls_ctl_list arguments;
    bool help, version;
};

/* Stores the options in their targets, and prints what is invalid. Overwrites a password in argv.
 */
enum ls_ctl_exit ls_ctl_parse(int argc, char **argv, struct ls_ctl_invocation *out);

/* Gives each of these options that is still NULL or -1 its value from the [lockstepctl] group. */
enum ls_rc ls_ctl_options_from_files(const struct ls_ctl_option *options, struct ls_error *err);

/* As an option with duration_us does. */
bool ls_ctl_parse_duration(const char *text, int64_t *us);

/* The tables of options that a command takes, ended by NULL. Without a command: the frame's. */
#define LS_CTL_MAX_TABLES 5
void ls_ctl_option_tables(const struct ls_ctl_command *command,
                          const struct ls_ctl_option *out[LS_CTL_MAX_TABLES]);

/* The command's name is this word followed by a second. */
bool ls_ctl_in_family(const struct ls_ctl_command *command, const char *word);

#endif
