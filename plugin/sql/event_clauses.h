/* Reads what CREATE EVENT or ALTER EVENT says about its event's status and name. The text may be
 * any bytes. */
#ifndef LS_SQL_EVENT_CLAUSES_H
#define LS_SQL_EVENT_CLAUSES_H

#include "plugin/sql/head.h"

/* The numbers are those of the column mysql.event.status. */
enum ls_event_status {
    LS_EVENT_STATUS_NONE,
    LS_EVENT_ENABLED,
    LS_EVENT_DISABLED,
    LS_EVENT_SLAVESIDE_DISABLED,
};

struct ls_event_clauses {
    enum ls_event_status status; /* none: it stays */
    bool has_schedule;
    struct ls_sql_name new_name; /* of RENAME TO */
};

/* Reads those clauses into *out. Returns false for any other statement. */
bool ls_event_clauses_read(const struct ls_statement *st, struct ls_event_clauses *out);

#endif
