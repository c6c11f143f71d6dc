/* The users of this machine: our own, and acting as another. */
#ifndef LS_CTL_OS_USER_H
#define LS_CTL_OS_USER_H

#include <stddef.h>

/* $HOME, or without it our user's home directory, as for a service of systemd. For free(); NULL if
 * there is none. */
char *ls_user_home(void);

/* Calls fn with the user's name, on a thread that acts as the owner of this file: it opens only
 * that user's files, and a Unix socket's peer sees that user. Waits for it. False: fn was not
 * called, because we are another user and may not change. */
bool ls_user_call_as_owner(const char *path, void (*fn)(const char *user, void *ctx), void *ctx);

#endif
