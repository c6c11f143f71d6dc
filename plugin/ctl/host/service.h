/* Starts and stops the local server and the arbitrator, with or without a supervisor. What is
 * started goes on if this process is interrupted or killed. It also starts temporary servers. */
#ifndef LS_CTL_HOST_SERVICE_H
#define LS_CTL_HOST_SERVICE_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/os/child.h"

/* A start in progress. */
struct ls_setup_start {
    const char *unit;
    int pid; /* 0: that command has succeeded, or there was none */
    bool is_daemon;
};

/* Runs --start-command, or enables and starts the unit, or else runs argv, whose first word is
 * looked up, in dir. Does not wait. */
enum ls_rc ls_setup_start(struct ls_setup_start *s, const char *unit, const char **argv,
                          const char *dir, struct ls_error *err);
/* An error once the start has failed. */
enum ls_rc ls_setup_start_check(struct ls_setup_start *s, struct ls_error *err);
/* The file for the output of a unit's program that nothing supervises, for free(). */
char *ls_setup_log_file(const char *unit);
/* How to read the log of that unit's program, for free(). */
char *ls_setup_log_advice(const char *unit);

/* The command line of a process, as an array for json_decref(); empty if there is none. */
json_t *ls_setup_arguments_of(int pid);

/* The user as which the server runs, for free(). */
char *ls_local_server_user(void);
/* It runs on the data directory of the option files, if only to wait for a cluster or an SST. */
bool ls_local_server_runs(void);
/* The argument with which its supervisor has chosen its option files, such as --defaults-file, for
 * free(); NULL if there is none. */
char *ls_local_server_own_files(void);
/* Returns when it has exited. Also turns socket activation off, with which a node cannot start. */
enum ls_rc ls_local_server_stop(struct ls_error *err);
/* Starts it unless it runs, and returns when n is connected to it, Synced and a voter. */
enum ls_rc ls_local_server_start(struct ls_ctl_node *n, struct ls_error *err);
/* The same for a server that is no node: returns when n is connected. */
enum ls_rc ls_local_server_start_plain(struct ls_ctl_node *n, struct ls_error *err);

/* Enables and starts the scrub's unit, or says how to run it. A failure is only a warning. */
void ls_setup_start_scrub(void);

/* Makes the directories below /run for the server's socket and pid file, which a boot removes. */
enum ls_rc ls_local_server_make_run_dirs(const char *user, struct ls_error *err);

/* ---- the shared settings ---- */

/* The server's options for the shared settings (plugin/settings). */

/* datadir: NULL for that of the option files. */
void ls_start_settings_add(struct ls_argv *words, const char *datadir);

/* ---- a temporary server ---- */

/* A mariadbd that reads none of the machine's option files, and ends with this process. */

struct ls_temp_server {
    int pid;        /* 0: it does not run */
    bool succeeded; /* it has exited with 0 */
};

/* plan.argv ends with the server's program. NULL ends the options. It does not wait. */
enum ls_rc ls_temp_server_start(struct ls_temp_server *s, struct ls_child_plan plan,
                                const char *option_file, const char *const *options,
                                struct ls_error *err);
/* When the server ends, these two kill what it has started, such as SST scripts. */
bool ls_temp_server_runs(struct ls_temp_server *s);
void ls_temp_server_kill(struct ls_temp_server *s);

#endif
