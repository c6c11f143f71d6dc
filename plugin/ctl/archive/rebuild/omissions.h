/* Finds what mariabackup has left out of a backup although it exited with 0: filtered tables, and
 * the redo log of a file that it could not open. Such a file is valid but lacks commits, so only
 * the output of the prepare step shows the loss. */
#ifndef LS_CTL_ARCHIVE_REBUILD_OMISSIONS_H
#define LS_CTL_ARCHIVE_REBUILD_OMISSIONS_H

#include "plugin/ctl/archive/store/store.h"

/* An error unless the copy is known to be whole. Release 0.2.0 has kept backups without this check,
 * and prepared them without the server's plugins. */
enum ls_rc ls_omissions_check(const struct ls_backup *b, struct ls_error *err);
/* The two halves of that, by mariabackup's info file, and by the output of its prepare step. */
enum ls_rc ls_omissions_check_info(const char *info, struct ls_error *err);
enum ls_rc ls_omissions_check_prepare(const char *output_path, struct ls_error *err);
/* The same as the first for a finished backup, with a warning. True: it may lack data. */
bool ls_omissions_warn(const struct ls_backup *b);

#endif
