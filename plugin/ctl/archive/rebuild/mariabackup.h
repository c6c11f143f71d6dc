/* The runs of mariabackup. Each appends what it prints to the file `output`. */
#ifndef LS_CTL_ARCHIVE_REBUILD_MARIABACKUP_H
#define LS_CTL_ARCHIVE_REBUILD_MARIABACKUP_H

#include "plugin/ctl/archive/store/pack.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cluster/node.h"

/* Copies the whole database of the local node n to dir/data, with the account of that connection.
 */
enum ls_rc ls_mariabackup_copy(const char *dir, const char *output, struct ls_ctl_node *n,
                               int64_t expected_bytes, struct ls_error *err);
/* The same into a bucket; dir is a temporary one. A slow store delays no commit, and fails no
 * backup: while mariabackup holds its locks, or has redo log to write, what the store does not take
 * at once goes into a temporary file. */
enum ls_rc ls_mariabackup_stream(const char *dir, const char *output, struct ls_ctl_node *n,
                                 int64_t expected_bytes, struct ls_pack *pack,
                                 struct ls_error *err);
/* Applies the redo log to the copy. It may exit with 0 and leave data out: see below. */
enum ls_rc ls_mariabackup_prepare(const char *copy, const char *output, struct ls_error *err);

/* The position that InnoDB has in the prepared copy, which must be of b's cluster. */
enum ls_rc ls_mariabackup_read_position(const char *output, const struct ls_backup *b,
                                        int64_t *seqno, struct ls_error *err);
/* That at the start of this text. The *_galera_info files have the one that the server reported. */
enum ls_rc ls_mariabackup_parse_position(const char *text, const struct ls_backup *b,
                                         int64_t *seqno, struct ls_error *err);

/* Finds what mariabackup has left out of a backup although it exited with 0: filtered tables, and
 * the redo log of a file that it could not open. Such a file is valid but lacks commits, so only
 * the output of the prepare step shows the loss. */

/* An error unless the copy is known to be whole. Release 0.2.0 has kept backups without this check,
 * and prepared them without the server's plugins. */
enum ls_rc ls_omissions_check(const struct ls_backup *b, struct ls_error *err);
/* The two halves of that, by mariabackup's info file, and by the output of its prepare step. */
enum ls_rc ls_omissions_check_info(const char *info, struct ls_error *err);
enum ls_rc ls_omissions_check_prepare(const char *output_path, struct ls_error *err);
/* The same as the first for a finished backup, with a warning. True: it may lack data. */
bool ls_omissions_warn(const struct ls_backup *b);

#endif
