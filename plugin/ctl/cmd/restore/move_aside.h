/* --move-aside: empties the server's data directory into another one. The directory itself stays,
 * because it may be a mount point. */
#ifndef LS_CTL_CMD_RESTORE_MOVE_ASIDE_H
#define LS_CTL_CMD_RESTORE_MOVE_ASIDE_H

#include "wsrep/base/error.h"

/* It is the datadir of the option files. */
bool ls_aside_is_possible(const char *datadir);
/* An error is a refusal. */
enum ls_rc ls_aside_check(const char *datadir, const char *aside, struct ls_error *err);
enum ls_rc ls_aside_move(const char *datadir, const char *aside, struct ls_error *err);

#endif
