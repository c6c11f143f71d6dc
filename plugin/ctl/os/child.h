/* Runs another program in the background, with its output in a file, and ends what it has started.
 */
#ifndef LS_CTL_OS_CHILD_H
#define LS_CTL_OS_CHILD_H

#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

struct ls_child_plan {
    const char *const *argv; /* ends with NULL; the first is looked up in PATH, then /usr/sbin */
    const char *output;      /* a file, which is appended to */
    const char *setting;     /* NULL, or "NAME=value" for its environment */
    const char *owner_of;    /* NULL, or a path as whose owner it runs if we are root */
};

/* It is killed if we exit. */
enum ls_rc ls_child_start(const struct ls_child_plan *plan, int *pid, struct ls_error *err);
/* The same, but its standard output goes into a pipe, which is for ls_file_close(). */
enum ls_rc ls_child_start_piped(const struct ls_child_plan *plan, int *pid, int *pipe_fd,
                                struct ls_error *err);
/* Starts it in dir, as a daemon that outlives us. */
enum ls_rc ls_child_start_daemon(const struct ls_child_plan *plan, const char *dir, int *pid,
                                 struct ls_error *err);
/* *got is 0 when the pipe has ended. LS_E_TIMEOUT: nothing has come in that time. */
enum ls_rc ls_child_read(int pipe_fd, void *out, size_t size, int timeout_ms, size_t *got,
                         struct ls_error *err);
/* Does not wait. *succeeded: it has exited with 0. Once true, the pid must not be used again. */
bool ls_child_has_ended(int pid, bool *succeeded);
/* Asks it to end. */
void ls_child_terminate(int pid);
/* Sends SIGHUP. */
void ls_child_hang_up(int pid);
/* Kills it, and waits. */
void ls_child_kill(int pid);

/* ---- a child's own children ---- */

/* A child together with what it has started, such as a server's SST scripts. */

/* Kills every process of the session that this child leads, and waits until none runs. It does not
 * reap the child. Call it before that or right after, while no other process can have the id. */
void ls_offspring_kill(int pid);
/* The child's resident memory; 0 if that is unknown. */
uint64_t ls_offspring_memory(int pid);

#endif
