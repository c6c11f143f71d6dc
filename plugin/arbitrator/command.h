/* The command line of the arbitrator, and its configuration file: garbd's. */
#ifndef LS_ARBITRATOR_COMMAND_H
#define LS_ARBITRATOR_COMMAND_H

#include "wsrep/base/error.h"

struct ls_arbitrator_command {
    char *address; /* gcomm://host:port,... */
    char *group;
    char *name;
    char *options;
    char *log;     /* NULL: stderr, or syslog as a daemon */
    char *workdir; /* as given; NULL: the default */
    char *cfg;
    char *sst; /* NULL: a permanent member; else request this SST, wait for it, and exit */
    char *donor;
    bool daemon;
};

/* Prints the help or the version and exits with 0 if asked to. An error in the command line is
 * printed and exits with 1, as in garbd. */
void ls_arbitrator_command_line(struct ls_arbitrator_command *c, int argc, char **argv);

/* Reads the format of wsrep/service/config.h; text is changed. What the command line gave stays. Of
 * a repeated option the first line counts, with a warning; all "options" lines count. */
enum ls_rc ls_arbitrator_config_text(struct ls_arbitrator_command *c, char *text,
                                     struct ls_error *err);
/* Reads c->cfg if there is one. */
enum ls_rc ls_arbitrator_config_file(struct ls_arbitrator_command *c, struct ls_error *err);

/* Fills in the defaults, and refuses what is missing or invalid. */
enum ls_rc ls_arbitrator_command_check(struct ls_arbitrator_command *c, struct ls_error *err);

void ls_arbitrator_command_free(struct ls_arbitrator_command *c);

#endif
