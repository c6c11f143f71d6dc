/* Reads a node's position from its files, and changes none of them. */
#ifndef LS_CTL_HOST_NODE_FILES_H
#define LS_CTL_HOST_NODE_FILES_H

#include "sst/state/recovery_marks.h"
#include "wsrep/base/error.h"

#include <jansson.h>

/* The server's datadir in the option files, or else the default; for free(). */
char *ls_ctl_default_datadir(void);
/* Where that node keeps grastate.dat; for free(). */
char *ls_ctl_state_dir(const char *datadir);
/* The same for the write-set log. */
char *ls_ctl_log_dir(const char *datadir);
/* Its log.key_file, or ""; for free(). */
char *ls_ctl_log_key_file(const char *datadir);

/* What `position --json` prints, for json_decref(). NULL: the files cannot be read. The option
 * files supply gcache.dir and log.key_file. */
json_t *ls_ctl_position_read(const char *datadir, struct ls_error *err);

/* The one change: sets a mark to the node's position. A server that waits in its start finds it.
 * Files that name no cluster get none. */
enum ls_rc ls_ctl_leave_mark(const char *datadir, enum ls_recovery_mark mark, struct ls_error *err);

#endif
