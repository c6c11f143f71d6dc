/* Sets a write-set log and its identity file aside under other names (*.held), so that a node can
 * join as a new member and delete the old log only once the cluster is known to have its commits.
 *
 * The caller holds the lock of the identity file and has closed the log. A crash at any point
 * leaves files that ls_aside_restore() repairs. */
#ifndef LS_LOG_ASIDE_H
#define LS_LOG_ASIDE_H

#include "wsrep/base/error.h"

/* Afterwards dir has neither a log nor an identity file. */
enum ls_rc ls_aside_put(const char *dir, struct ls_error *err);
bool ls_aside_exists(const char *dir);
/* Puts them back in place of the log and identity made since. LS_OK also if there are none. */
enum ls_rc ls_aside_restore(const char *dir, struct ls_error *err);
/* Deletes them. The log in use may be open. */
enum ls_rc ls_aside_remove(const char *dir, struct ls_error *err);

#endif
