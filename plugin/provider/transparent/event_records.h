/* Keeps the changes of mysql.lockstep_events out of the binary log; see rule 68 (scheduled events).
 * An asynchronous replica that was seeded from the application's databases lacks that table, and
 * would stop. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENT_RECORDS_H
#define LS_PROVIDER_TRANSPARENT_EVENT_RECORDS_H

#include "wsrep/writeset/writeset.h"

/* Whether a write-set with these flags and events changes that table, and nothing else. */
bool ls_event_records_are_only_change(uint32_t flags, struct ls_piece events);
/* Whether the database may have such changes. They take GTIDs, so its binary log can then end with
 * an earlier GTID than InnoDB has. */
bool ls_event_records_may_exist(void);

#endif
