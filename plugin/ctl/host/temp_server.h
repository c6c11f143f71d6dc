/* A mariadbd that reads none of the machine's option files, and ends with this process. service.h
 * starts the machine's own server. */
#ifndef LS_CTL_HOST_TEMP_SERVER_H
#define LS_CTL_HOST_TEMP_SERVER_H

#include "plugin/ctl/os/child.h"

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
