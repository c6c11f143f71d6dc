/* Operations on the whole process. There are few, because the process is the server's. */
#ifndef LS_OS_PROCESS_H
#define LS_OS_PROCESS_H

#include <stddef.h>
#include <stdint.h>

/* Aborts with SIGABRT and without a core file: for states in which the server cannot continue and
 * there is no bug to investigate. */
[[noreturn]] void ls_process_abort(void);
/* Exits at once, without the handlers of atexit(). */
[[noreturn]] void ls_process_exit(int status);

int ls_process_id(void);

/* Whether a SIGTERM is pending. The server handles it only after its start is complete, so a long
 * wait during the start must check for it. */
bool ls_process_term_pending(void);

/* Raises the limit of open files to its maximum. For standalone programs. */
void ls_process_raise_files(void);

/* Whether the name of an ancestor of this process begins with `name`. False if /proc does not show
 * it. */
bool ls_process_started_by(const char *name);

/* Reads the arguments that this process was started with into a NULL-terminated array, for
 * ls_process_arguments_free(). Returns false if they cannot be read. */
bool ls_process_arguments(char ***args, size_t *count);
void ls_process_arguments_free(char **args);

/* Whether this process has a file of that name open, in any directory. */
bool ls_process_has_open(const char *name);

/* Writes the working directory to `out`, and returns that. Returns NULL if it is unknown. */
const char *ls_process_directory(char *out, size_t size);

/* Runs this process's program again with these arguments (NULL-terminated), with its output in a
 * file, and waits for it. The child starts in $PWD, where the shell started this process, and is
 * killed if this process exits. Once `has_result` finds the result in the output, the child has
 * `grace_ms` to exit, and is then killed. Returns its exit status, LS_PROCESS_KILLED or
 * LS_PROCESS_DENIED; -1 if it could not be run, or crashed. */
#define LS_PROCESS_KILLED (-2)
#define LS_PROCESS_DENIED (-3) /* the kernel refused the exec: permissions, AppArmor or SELinux */
int ls_process_run_self(const char *const argv[], const char *output,
                        bool (*has_result)(const char *output), int64_t grace_ms);
/* Does what ls_process_run_self() does, with the file `input` as the child's standard input. */
int ls_process_run_self_on(const char *const argv[], const char *input, const char *output,
                           bool (*has_result)(const char *output), int64_t grace_ms);

/* Whether this is the machine's host name. */
bool ls_process_host_is(const char *name);

#endif
