/* Writes the position of a clean shutdown to grastate.dat when the process exits.
 *
 * The server unloads the provider before it shuts its storage engine down. The last second of
 * commits may then be in memory only (innodb_flush_log_at_trx_commit is not 1). A crash at that
 * point would leave a position that the tables do not have, and the next start would skip the
 * write-sets in between. By the end of exit() the storage engine has flushed everything. The shared
 * object stays loaded for this (nodelete). */
#ifndef LS_STATE_EXIT_POSITION_H
#define LS_STATE_EXIT_POSITION_H

#include "sst/state/grastate.h"

/* What dir/grastate.dat is to show once the process has exited. */
void ls_exit_position_set(const char *dir, const struct ls_grastate *state);
/* Leaves the file as it is at exit. */
void ls_exit_position_forget(void);

#endif
