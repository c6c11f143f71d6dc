/* The server's options can put InnoDB's and Aria's own files outside of the data directory. A
 * backup has them all inside, where a server with those options would not look. */
#ifndef LS_CTL_CMD_RESTORE_EXTERNAL_DIRS_H
#define LS_CTL_CMD_RESTORE_EXTERNAL_DIRS_H

#include "plugin/ctl/cmd/restore/plan.h"

/* If f->path is the option files' datadir, notes the first file of the old database in such a
 * place. */
enum ls_rc ls_external_dirs_find_file(struct ls_restore_dir_facts *f, struct ls_error *err);
/* For another directory, warns that those options must not be used with it. */
enum ls_rc ls_external_dirs_warn(const char *datadir, struct ls_error *err);
/* Moves the files there, if this is the option files' datadir. An error leaves none of them there.
 */
enum ls_rc ls_external_dirs_fill(const char *datadir, struct ls_error *err);

#endif
