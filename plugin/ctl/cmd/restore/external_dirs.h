/* The server's options can put InnoDB's and Aria's own files outside of the data directory. A
 * backup has them all inside, where a server with those options would not look. */
#ifndef LS_CTL_CMD_RESTORE_EXTERNAL_DIRS_H
#define LS_CTL_CMD_RESTORE_EXTERNAL_DIRS_H

#include "wsrep/base/error.h"

/* Before a restore. If this is the option files' datadir, LS_E_EXISTS if such a place has files of
 * the old database. For another directory it warns that those options must not be used with it. */
enum ls_rc ls_external_dirs_check(const char *datadir, struct ls_error *err);
/* Moves the files there, if this is the option files' datadir. An error leaves none of them there.
 */
enum ls_rc ls_external_dirs_fill(const char *datadir, struct ls_error *err);

#endif
