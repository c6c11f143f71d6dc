/* Loads the definitions of a dump's databases, tables and sequences into a trial server, with the
 * session's settings and without rows. Only such a server knows what all their statements add up
 * to: phpMyAdmin, for example, adds keys and counters at the end. */
#ifndef LS_CTL_CMD_MIGRATE_DUMP_H
#define LS_CTL_CMD_MIGRATE_DUMP_H

#include "plugin/ctl/cmd/migrate/trial_server.h"

/* Starts that server, and leaves it with a new session. What only the dump's text shows is appended
 * to `findings`, in the form of `doctor`. */
enum ls_rc ls_dump_replay(const char *path, struct ls_trial_server *server, json_t *findings,
                          struct ls_error *err);

#endif
