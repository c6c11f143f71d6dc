/* The timeline as lockstep_event_row_%, the values of lockstep_long_ddl and
 * lockstep_ddl_mismatches, the discarded commits, and the latest log lines. */
#ifndef LS_PROVIDER_STATS_EVENTS_H
#define LS_PROVIDER_STATS_EVENTS_H

#include "plugin/provider/stats/rows.h"

#include "wsrep/base/logger.h"

struct ls_provider;

void ls_event_rows_add(struct ls_provider *p, struct ls_status_rows *rows);
/* A new object; NULL while there is no long DDL. */
json_t *ls_event_long_ddl(struct ls_provider *p);
/* A new array. */
json_t *ls_event_ddl_mismatches(struct ls_provider *p);
/* The first ones, as many as a status variable holds. *count: all. */
json_t *ls_event_ddl_differences(struct ls_provider *p, size_t *count);
/* Returns the oldest commits that votes have discarded, as a new array, and sets *count to the
 * number of all. */
json_t *ls_event_discarded(struct ls_provider *p, size_t *count);

/* ---- the latest log lines ---- */

/* Keeps the provider's latest log lines, so that a bug report can have those of all nodes. */

/* Any thread may call these. */
void ls_recent_log_keep(enum ls_logger_level level, const char *text);
/* The oldest first. A line can contain row values. */
void ls_recent_log_add_rows(struct ls_status_rows *rows);

#endif
