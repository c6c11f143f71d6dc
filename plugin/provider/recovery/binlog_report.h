/* Reports that this node's binary log may differ from its tables, so that its asynchronous replicas
 * must be checked. The report lasts, also over a restart, until an operator removes its file. */
#ifndef LS_PROVIDER_RECOVERY_BINLOG_REPORT_H
#define LS_PROVIDER_RECOVERY_BINLOG_REPORT_H

#include <stddef.h>
#include <stdint.h>

constexpr size_t LS_BINLOG_REPORT_SIZE = 1024;

/* Reads the report of an earlier process. dir: that of grastate.dat. */
void ls_binlog_report_open(const char *dir);
/* Logs this reason as a warning, and makes it the report, which is on disk when this returns. */
void ls_binlog_report(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Ends the report if its file is gone. */
void ls_binlog_report_watch(void);
/* Copies the reason and the advice, or "" if there is no report. It never waits for the disk. */
void ls_binlog_report_get(char out[LS_BINLOG_REPORT_SIZE]);

/* ---- a binary log that is not synced ---- */

/* Notices that a power cut has taken the end of a binary log without sync_binlog=1; see rule 46
 * (the binary log at a recovery). What InnoDB has lost too is logged again, so only the commits
 * that the database has kept count.
 *
 * The *recovery mark* is a file that exists while sync_binlog is not 1. It has a seqno up to which
 * the binary log is on disk. */

/* Makes the report if the binary log may lack a commit of the database, which is at `position`.
 * Call it first, at a start. `logged` is the last seqno that the files show, or 0. */
void ls_binlog_unsynced_check(const char *dir, int64_t logged, int64_t position);
/* Writes or removes the recovery mark if sync_binlog has changed. Call it in the commit order,
 * before the commit is logged. All seqnos up to `position` must be in the binary log. */
void ls_binlog_unsynced_follow(int64_t position);
/* Syncs the binary log and advances the recovery mark if the position has not changed since the
 * last call. */
void ls_binlog_unsynced_watch(int64_t position);
/* Syncs the binary log and removes the recovery mark. */
void ls_binlog_unsynced_close(void);

#endif
