/* Keeps the provider's latest log lines, so that a bug report can have those of all nodes. */
#ifndef LS_PROVIDER_STATS_RECENT_LOG_H
#define LS_PROVIDER_STATS_RECENT_LOG_H

#include "plugin/provider/stats/rows.h"
#include "wsrep/base/logger.h"

/* Any thread may call these. */
void ls_recent_log_keep(enum ls_logger_level level, const char *text);
/* The oldest first. A line can contain row values. */
void ls_recent_log_add_rows(struct ls_status_rows *rows);

#endif
