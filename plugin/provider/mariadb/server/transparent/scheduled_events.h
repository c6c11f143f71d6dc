/* Changes the status of the scheduler's events on this server alone. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_SCHEDULED_EVENTS_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_SCHEDULED_EVENTS_H

#include "plugin/sql/event_clauses.h"
#include "plugin/sql/statement.h"

/* Makes each enabled event SLAVESIDE_DISABLED, on this server alone, and counts them. The storage
 * engines must be up. Returns the server's error number; 0: none. It can be repeated. */
unsigned ls_scheduled_events_disable(unsigned *count);

/* Gives an event this status, unless that is none, and schedules it as the server would have at
 * that time. Its originator becomes 0, so a server that starts in a cluster disables it. Only on a
 * thread without a connection (own_session.h). Returns the server's error number; 0: none. */
unsigned ls_scheduled_events_align(const struct ls_table_name *event, enum ls_event_status status,
                                   int64_t as_of);

#endif
