/* Starts a program. Every program that we run is started here. */
#ifndef LS_OS_SPAWN_H
#define LS_OS_SPAWN_H

#include "wsrep/base/error.h"

#define LS_SPAWN_NOTHING (-1) /* as a descriptor: /dev/null */

struct ls_spawn_user {
    unsigned uid, gid;
};

/* The program begins with no signal blocked and with SIGPIPE's default, whatever we have chosen for
 * ourselves. Otherwise a server that it starts could not be stopped. */
struct ls_spawn_plan {
    const char *const *argv;   /* ends with NULL */
    const char *program;       /* NULL: argv[0]. A name without a slash is looked up in PATH */
    int input, output, errors; /* our descriptors that become its standard ones */
    const char *setting;       /* NULL, "NAME=value" to add, or "NAME" to remove a variable */
    const char *dir;           /* NULL, or its working directory */
    const struct ls_spawn_user *user; /* NULL: ours */
    bool own_session;                 /* Ctrl-C then reaches only us */
    bool dies_with_us;                /* it is killed when the calling thread ends */
    bool detached;                    /* it inherits no other descriptor, and no ignored signal */
};

/* Returns 0 once the program runs, or else the errno of the step that has failed. */
int ls_spawn(const struct ls_spawn_plan *plan, int *pid);
/* Waits for its end, and returns the status as waitpid() gives it; -1 if that fails. */
int ls_spawn_wait(int pid);

/* ---- a program's output ---- */

/* Runs a small program and returns what it prints. */

/* argv ends with NULL; its first word is looked up in PATH, and no shell is involved. *out is the
 * standard output with a NUL, for free(). It is an error unless the program exits with 0. */
enum ls_rc ls_capture(const char *const argv[], char **out, struct ls_error *err);

#endif
