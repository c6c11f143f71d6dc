/* A node's copy of the shared settings that it has taken or that wait for its restart: a line
 * NAME=VALUE for each, in the data directory. The provider writes it, and reads its own options
 * there. Whatever starts the server passes the variables on its command line.
 *
 * It is no option file, because root reads those, and the server's user writes this one. So each
 * reader skips every line that rules.h does not allow. */
#ifndef LS_SETTINGS_START_FILE_H
#define LS_SETTINGS_START_FILE_H

#include "wsrep/base/error.h"

#define LS_SHARED_ARGUMENTS_SIZE 2300

/* The name of the server's option for this variable, with "_" for "-". */
const char *ls_shared_argument_name(const char *name);
/* Writes the server's arguments for a valid line, each with a newline. There are none for an option
 * of the provider, and none for a value that could keep the server from starting. */
void ls_shared_arguments(const char *name, const char *value, char out[LS_SHARED_ARGUMENTS_SIZE]);

/* This process's environment says so; see LS_SHARED_VARIABLE. */
bool ls_shared_is_ignored(void);

/* Calls fn for each valid line, unless the settings are ignored. */
void ls_shared_file_each(const char *dir,
                         void (*fn)(void *ctx, const char *name, const char *value), void *ctx);
/* Makes these lines the file's, unless they are. Without any, it removes the file. */
enum ls_rc ls_shared_file_write(const char *dir, const char *lines, struct ls_error *err);

#endif
