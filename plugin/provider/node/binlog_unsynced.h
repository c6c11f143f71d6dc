/* Notices that a power cut has taken the end of a binary log without sync_binlog=1 (rule 46). What
 * InnoDB has lost too is logged again, so only the commits that the database has kept count. */
#ifndef LS_PROVIDER_NODE_BINLOG_UNSYNCED_H
#define LS_PROVIDER_NODE_BINLOG_UNSYNCED_H

#include <stdint.h>

/* Reports it if the binary log may lack a commit of the database, which is at `position`. Call it
 * first, at a start. logged: the last seqno that the files show, or 0. */
void ls_binlog_unsynced_check(const char *dir, int64_t logged, int64_t position);
/* Sets or clears the mark if sync_binlog has changed. In the commit order, before the commit is
 * written. All seqnos up to `position` are. */
void ls_binlog_unsynced_follow(int64_t position);
/* Syncs the binary log and moves the mark if the position has not changed since the last call. */
void ls_binlog_unsynced_watch(int64_t position);
/* Syncs the binary log and clears the mark. */
void ls_binlog_unsynced_close(void);

#endif
