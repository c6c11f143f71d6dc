/* Reads a row of SHOW PROCESSLIST. */
#ifndef LS_CTL_CLUSTER_SESSIONS_H
#define LS_CTL_CLUSTER_SESSIONS_H

#include "plugin/ctl/cli/text.h"

/* Returns "user@host", without the client's port, for free(). */
char *ls_ctl_session_account(const json_t *session);

#endif
