/* The events that precede a statement under binlog_format=STATEMENT: its auto-increment value,
 * random seeds and user variables. BINLOG refuses them, so they are replayed as SET statements. */
#ifndef LS_CTL_BACKUP_VARIABLES_H
#define LS_CTL_BACKUP_VARIABLES_H

#include "plugin/binlog/events.h"
#include "plugin/ctl/frame/text.h"

/* Adds statements, each ended by a NUL. They may change collation_connection. False: the event is
 * of another type, or corrupt. */
bool ls_variables_add(struct ls_ctl_buf *sql, const struct ls_binlog_event *e);

#endif
