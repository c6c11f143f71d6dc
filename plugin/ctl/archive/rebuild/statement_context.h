/* The events that precede a statement under binlog_format=STATEMENT: its auto-increment value,
 * random seeds and user variables. BINLOG refuses them, so they are replayed as SET statements. */
#ifndef LS_CTL_ARCHIVE_REBUILD_STATEMENT_CONTEXT_H
#define LS_CTL_ARCHIVE_REBUILD_STATEMENT_CONTEXT_H

#include "plugin/binlog/events.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"

/* Adds statements, each ended by a NUL. They may change collation_connection. False: the event is
 * of another type, or corrupt. */
bool ls_variables_add(struct ls_ctl_buf *sql, const struct ls_binlog_event *e);

/* Without log_bin the server writes no event for a user variable, whose value is then lost. */

/* t's statements are not DDL, and the user has not accepted such a loss. */
bool ls_variables_are_due(const struct ls_transaction *t, const struct ls_rulings *rulings);
/* The SQL text may read a user variable. */
bool ls_variables_are_in(const char *text, size_t size);
/* reader is what may read one. */
enum ls_rc ls_variables_refuse(const struct ls_transaction *t, const char *reader,
                               struct ls_error *err);
/* Refuses a statement that can reach a trigger or routine on n's server that may read one. */
enum ls_rc ls_variables_check_programs(struct ls_ctl_node *n, const struct ls_transaction *t,
                                       const struct ls_logged_sql *sql, struct ls_error *err);

#endif
