/* The two runs of mariabackup that make a backup. Both append to its mariabackup.txt. */
#ifndef LS_CTL_BACKUP_MARIABACKUP_H
#define LS_CTL_BACKUP_MARIABACKUP_H

#include "plugin/ctl/backup/store.h"
#include "plugin/ctl/frame/node.h"

/* Copies the whole database of the local node n, with the account of that connection. */
enum ls_rc ls_mariabackup_copy(const struct ls_backup *b, struct ls_ctl_node *n,
                               int64_t expected_bytes, struct ls_error *err);
/* Applies the redo log to the copy. LS_E_CORRUPT: mariabackup has exited with 0, but left data
 * out. */
enum ls_rc ls_mariabackup_prepare(const struct ls_backup *b, struct ls_error *err);

#endif
