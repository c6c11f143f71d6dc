/* Syncs the files in the databases' directories that the server writes and leaves to the kernel:
 * a partitioned table's .par, db.opt, and the tables of MyISAM, Aria, CSV and the like. A power cut
 * would empty them, although the storage engine's position is past their statement (rule 22). */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_DATA_FILES_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_DATA_FILES_H

#include "wsrep/os/unsynced.h"

/* Once no SST replaces the files any more. It syncs what a crashed process or a restore has left
 * unsynced. The watch lasts as long as the process; before it, and
 * in a process that is no server, the other calls do nothing. */
void ls_data_files_watch(const char *data_dir);
/* Before DDL in this schema. */
void ls_data_files_expect(const char *schema);
/* At least a few times a second. */
void ls_data_files_collect(void);
/* At each sync of the server. Its DDL log orders the steps of a statement, and recovery takes a
 * file that an earlier step has closed for whole. */
void ls_data_files_before_server_sync(void);
/* It also returns an error that the last function has met. */
enum ls_rc ls_data_files_sync(enum ls_unsynced_scope scope, struct ls_error *err);

#endif
