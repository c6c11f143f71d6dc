/* The options and checks that `init` and `join` share. A function that returns an exit code has
 * printed why it is not LS_CTL_OK. */
#ifndef LS_CTL_HOST_MACHINE_H
#define LS_CTL_HOST_MACHINE_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/host/invitation.h"

#include <jansson.h>

#define LS_SETUP_PORT 4567

struct ls_setup_options {
    const char *name, *address, *provider, *start_command, *stop_command;
    int64_t health_port;
    const char *other_engines; /* may be NULL */
    bool fix_schema, separate, transparent;
    const char *site;
    bool replica;
};
extern struct ls_setup_options ls_setup_options;
extern const struct ls_ctl_option ls_setup_option_table[];

/* Rows for the option table of a command that restarts its node. */
#define LS_SETUP_START_OPTION                                                                      \
    {"start-command", "COMMAND",                                                                   \
     "The shell command that starts the node. Default: `systemctl start`; without "                \
     "systemd, its program in the background.",                                                    \
     .text = &ls_setup_options.start_command}
#define LS_SETUP_STOP_OPTION                                                                       \
    {"stop-command", "COMMAND",                                                                    \
     "The shell command that stops the server. Default: `systemctl stop`; without "                \
     "systemd, SIGTERM.",                                                                          \
     .text = &ls_setup_options.stop_command}

/* A node or arbitrator of a cluster. */
struct ls_setup_member {
    char cluster[LS_SETUP_NAME_SIZE], name[LS_SETUP_NAME_SIZE];
    struct ls_address address; /* for replication */
    char sst_method[16];       /* "": mariabackup */
};
const char *ls_setup_sst_method(const struct ls_setup_member *m);

/* "host:port". Use as ls_setup_address(&a).text. */
struct ls_setup_address_text {
    char text[LS_SETUP_ADDRESS_SIZE];
};
struct ls_setup_address_text ls_setup_address(const struct ls_address *a);

/* Root of a machine, and not of a container. */
enum ls_ctl_exit ls_setup_need_root(void);
/* Needs root, and keeps a second `init` or `join` from running until this process exits. */
enum ls_ctl_exit ls_setup_begin(void);
/* The name and address from the options. Without --address the host is "". */
enum ls_ctl_exit ls_setup_choose(struct ls_setup_member *m);
/* Refuses --replica. `what` is the subject of the message. */
enum ls_ctl_exit ls_setup_need_voter(const char *what);
/* This machine has that IP address. */
bool ls_setup_is_own_host(const char *host);
/* Fills in the host if this machine has only one address. */
enum ls_ctl_exit ls_setup_find_host(struct ls_setup_member *m);
/* For a repeated command: refuses options that contradict what has been set up. */
enum ls_ctl_exit ls_setup_check_same(const struct ls_setup_member *m, const char *path);
/* Refuses a port that is in use. */
enum ls_ctl_exit ls_setup_check_port(uint16_t port, const char *advice);
/* Prints the error of a step, and that the command can be repeated. */
enum ls_ctl_exit ls_setup_failed(const struct ls_error *err);
/* For a change that loses nothing: as ls_ctl_confirm(), without the question. */
bool ls_setup_go_ahead(enum ls_ctl_exit *code);
/* With --dry-run, prints the text of a file. */
void ls_setup_show_file(const char *text);
/* Takes what the check of the schema has found, for the next function. */
void ls_setup_add_findings(json_t *findings);
/* For --json. */
void ls_setup_print_result(const struct ls_setup_member *m, const char *path, bool changed);

#endif
