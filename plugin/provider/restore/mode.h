/* The provider in the temporary server of a restore (docs/internals/restore.md). It applies what
 * lockstepctl sends, and has no replication engine, no log, no state file and no network socket. */
#ifndef LS_PROVIDER_RESTORE_MODE_H
#define LS_PROVIDER_RESTORE_MODE_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"

bool ls_restore_is_asked(const char *options);
/* In init: replaces the functions of the table that need a cluster. It fails unless lockstepctl
 * waits for this server, so the option cannot harm a node's data. */
enum ls_rc ls_restore_open(wsrep_t *self, struct ls_error *err);

#endif
