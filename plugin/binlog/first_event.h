/* Puts a row event without rows in front of a statement's own, so that an applier takes the
 * statement for that kind. The event is for a table that is not mapped, and changes nothing. */
#ifndef LS_BINLOG_FIRST_EVENT_H
#define LS_BINLOG_FIRST_EVENT_H

#include "plugin/binlog/table_writes.h"

struct ls_first_event_rules {
    bool (*matters)(const struct ls_piece names[2]);        /* for a mapped table */
    bool (*is_deletion)(const struct ls_row_event *update); /* as in a versioned table */
};

/* Adds such an event to each statement that maps several tables, of which one matters, and that
 * deletes or updates rows but begins with another kind of event. A statement that both deletes and
 * updates is first cut into statements that do only one of these. Returns a copy for
 * ls_spill_free(). NULL: there is no such statement, or memory is short. */
void *ls_first_events_add(struct ls_piece events, const struct ls_first_event_rules *rules,
                          size_t *size);

#endif
