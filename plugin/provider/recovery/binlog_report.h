/* Reports that this node's binary log may differ from its tables, so that its asynchronous replicas
 * must be checked. The report lasts, also over a restart, until an operator removes its file. */
#ifndef LS_PROVIDER_RECOVERY_BINLOG_REPORT_H
#define LS_PROVIDER_RECOVERY_BINLOG_REPORT_H

#define LS_BINLOG_REPORT_SIZE 1024

/* Reads the report of an earlier process. dir: that of grastate.dat. */
void ls_binlog_report_open(const char *dir);
/* Logs this reason as a warning, and makes it the report, which is on disk when this returns. */
void ls_binlog_report(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Ends the report if its file is gone. */
void ls_binlog_report_watch(void);
/* Copies the reason and the advice, or "" if there is no report. It never waits for the disk. */
void ls_binlog_report_get(char out[LS_BINLOG_REPORT_SIZE]);

#endif
