/* What a tool that runs as root does for a server: it runs a command, writes and edits files that
 * belong to another user, and acts as that user. */
#ifndef LS_CTL_OS_ADMIN_H
#define LS_CTL_OS_ADMIN_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* Runs the command with /bin/sh and waits for it. Its standard output goes to our standard error.
 * LS_E_IO, with its exit status in the text, unless that is 0. */
enum ls_rc ls_service_run_shell(const char *command, struct ls_error *err);

/* Between these calls, this thread opens and creates files as the owner of dir. So the server can
 * replace them later, and a link in its directory cannot lead root elsewhere. Fails for a user who
 * is neither root nor that owner. */
enum ls_rc ls_service_act_as_owner(const char *dir, struct ls_error *err);
void ls_service_act_as_self(void);

/* ---- users ---- */

/* The users of this machine: our own, and acting as another. */

/* $HOME, or without it our user's home directory, as for a service of systemd. For free(); NULL if
 * there is none. */
char *ls_user_home(void);

/* Calls fn with the user's name, on a thread that acts as the owner of this file: it opens only
 * that user's files, and a Unix socket's peer sees that user. Waits for it. False: fn was not
 * called, because we are another user and may not change. */
bool ls_user_call_as_owner(const char *path, void (*fn)(const char *user, void *ctx), void *ctx);

/* ---- files of other users ---- */

/* Replaces the content of a regular file atomically and durably, and keeps its owner, mode, ACL
 * and SELinux label.
 * follow: path may be a symbolic link; leave that off where a less privileged user can make one. */
enum ls_rc ls_service_edit_file(const char *path, bool follow, const void *data, size_t size,
                                struct ls_error *err);

/* Another process holds a record lock on the file, as a running server does on its data files. */
bool ls_service_is_locked(const char *path);

#endif
