/* What a command of lockstepctl is: its name, help, options and function. The --help text, the man
 * page, the reference page and the shell completion are all generated from this. */
#ifndef LS_CTL_CLI_COMMAND_H
#define LS_CTL_CLI_COMMAND_H

#include <stddef.h>
#include <stdint.h>

enum [[nodiscard]] ls_ctl_exit {
    LS_CTL_OK = 0,
    LS_CTL_PROBLEM = 1,  /* the command ran and found a problem, or its wait timed out */
    LS_CTL_USAGE = 2,    /* invalid arguments or option files */
    LS_CTL_FAILED = 3,   /* the command could not run: no connection, no privilege, an SQL error */
    LS_CTL_REFUSED = 4,  /* unsafe or not confirmed; nothing was changed */
    LS_CTL_STOPPED = 130 /* Ctrl-C or SIGTERM */
};

struct ls_ctl_list {
    const char **items;
    size_t count;
};

/* Exactly one of the targets is set. It points to static storage, which holds the default. */
struct ls_ctl_option {
    const char *name;  /* without the dashes; NULL ends a table */
    const char *value; /* the name of its value in the help; NULL for a flag */
    const char *help;  /* a sentence or two, which name the default */
    bool *flag;        /* also takes --skip-NAME and --NAME=0 */
    const char **text;
    int64_t *number;          /* not negative; K, M and G multiply by 1024 */
    int64_t *duration_us;     /* seconds, or with ms, s, m, h or d */
    struct ls_ctl_list *list; /* may be repeated */
    char letter;              /* the short form, if any */
};

enum ls_ctl_command_flag {
    LS_CTL_CONNECTS = 1,   /* takes the connection options */
    LS_CTL_CHANGES = 2,    /* takes --dry-run and --yes */
    LS_CTL_UNATTENDED = 4, /* never asks for a password */
};

struct ls_ctl_command {
    const char *name;      /* one word, or two: "tls init" */
    const char *arguments; /* for the usage line: "DB.TABLE CHANGE"; NULL if it takes none */
    size_t min_arguments, max_arguments;
    const char *summary; /* one line, without a full stop */
    /* Paragraphs, separated by an empty line and wrapped on output. `Code` stands in backticks. A
     * line that begins with "- " is a list item; one that begins with four spaces is verbatim. */
    const char *description;
    const struct ls_ctl_option *options; /* may be NULL */
    unsigned flags;
    enum ls_ctl_exit (*run)(const struct ls_ctl_list *arguments);
};

/* The options that the frame parses for all commands. */
struct ls_ctl_common {
    bool json, dry_run, yes;
    bool only_reads;    /* the command lacks LS_CTL_CHANGES, and changes no table */
    int64_t timeout_us; /* for a connection attempt, and the default for each query */
};
extern struct ls_ctl_common ls_ctl_common;

/* The table in plugin/ctl/commands.c, in the order of the help; NULL ends it. */
extern const struct ls_ctl_command *const ls_ctl_commands[];

/* The commands for one job: those of that table from `first` up to the next group's. */
struct ls_ctl_command_group {
    const char *title; /* NULL ends the table */
    const struct ls_ctl_command *first;
};
extern const struct ls_ctl_command_group ls_ctl_command_groups[];

#endif
