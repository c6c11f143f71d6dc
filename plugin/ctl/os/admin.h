/* What a tool that runs as root does for a server: run a command, and write the server's files. */
#ifndef LS_CTL_OS_ADMIN_H
#define LS_CTL_OS_ADMIN_H

#include "wsrep/base/error.h"

/* Runs the command with /bin/sh and waits for it. Its standard output goes to our standard error.
 * LS_E_IO, with its exit status in the text, unless that is 0. */
enum ls_rc ls_service_run_shell(const char *command, struct ls_error *err);

/* Between these calls, this thread opens and creates files as the owner of dir. So the server can
 * replace them later, and a link in its directory cannot lead root elsewhere. Fails for a user who
 * is neither root nor that owner. */
enum ls_rc ls_service_act_as_owner(const char *dir, struct ls_error *err);
void ls_service_act_as_self(void);

#endif
