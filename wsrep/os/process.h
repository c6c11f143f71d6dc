/* The process as a whole: it is the server's, so there is little to do here. */
#ifndef LS_OS_PROCESS_H
#define LS_OS_PROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Ends the process by SIGABRT without leaving a core file: for states in which the server cannot go
 * on and no bug is to be looked for. */
_Noreturn void ls_process_abort(void);

/* SIGTERM was sent and waits: the server takes it only when its start is through, so that a long
 * wait during the start has to look by itself. */
bool ls_process_term_pending(void);

/* As many open files as this process may have at most, for a program of our own. */
void ls_process_raise_files(void);

/* This process was started, however indirectly, by one whose name begins so: its parent, the parent
 * of that, and so on. False where /proc does not tell. */
bool ls_process_started_by(const char *name);

/* The arguments that this process was started with; NULL-terminated, for
 * ls_process_arguments_free(). */
bool ls_process_arguments(char ***args, size_t *count);
void ls_process_arguments_free(char **args);

/* The working directory, in out; NULL if it is unknown. */
const char *ls_process_directory(char *out, size_t size);

/* Runs the program of this process once more with these arguments (NULL-terminated), its output in
 * a file, and waits for it. It starts in $PWD, where the shell started this process, and ends with
 * us. Once `told` finds in the output what is to be known, it has `grace_ms` to end by itself, and
 * is killed then. Its exit status, LS_PROCESS_KILLED or LS_PROCESS_DENIED; -1: it could not be run,
 * or died otherwise. */
#define LS_PROCESS_KILLED (-2)
#define LS_PROCESS_DENIED (-3) /* the kernel refused the exec: permissions, AppArmor or SELinux */
int ls_process_run_self(const char *const argv[], const char *output,
                        bool (*told)(const char *output), int64_t grace_ms);
/* The same with the file `input` as its standard input. */
int ls_process_run_self_on(const char *const argv[], const char *input, const char *output,
                           bool (*told)(const char *output), int64_t grace_ms);

/* The machine has this name. */
bool ls_process_host_is(const char *name);

#endif
