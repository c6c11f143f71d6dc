/* Builds the SQL for mysql.lockstep_events, the replicated table that has the status of each shared
 * event and its last claimed occurrence (rule.h defines these words). A cluster uses only the rows
 * with its own state UUID, so rows from a dump or a restore enable nothing. Their claims count when
 * the cluster shares an event of that name. transparent/event_records.c recognises each changing
 * statement by its first words.
 *
 * The caller frees each returned text. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_TABLE_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_TABLE_H

#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/transparent/events/rule.h"

#include "wsrep/base/uuid.h"

/* Whether the table may exist: false only if it is known to be missing. */
bool ls_event_table_may_exist(void);
/* Returns the statement that creates the table unless it exists. */
char *ls_event_table_create(void);

/* Returns the query for the facts of one event as of `now`, or of all events if name is NULL. */
char *ls_event_table_select(const struct ls_uuid *cluster, const struct ls_table_name *name,
                            int64_t now);
/* Converts a result row of either query to facts. */
struct ls_event_facts ls_event_table_read(const struct ls_own_row *row);
/* Returns the query for the rows whose event is gone. It yields only the facts of the table. */
char *ls_event_table_select_orphans(const struct ls_uuid *cluster);

struct ls_event_entry {
    struct ls_table_name name;
    enum ls_event_status status;
    int64_t seqno;   /* of the statement that has set it, which overrides earlier ones; 0: none */
    int64_t claimed; /* at least */
    bool is_new;     /* claims from before that statement were for another event */
};

/* Returns the statement that inserts or updates an event's row. It is safe to repeat. */
char *ls_event_table_put(const struct ls_uuid *cluster, const struct ls_event_entry *entry);
/* Returns the statement that deletes an event's row, unless that was changed or claimed after this
 * seqno. It is safe to repeat. */
char *ls_event_table_delete(const struct ls_uuid *cluster, const struct ls_table_name *name,
                            int64_t seqno);

/* Returns the statement that claims the occurrence e->due and stores the token. It changes nothing
 * if the occurrence is claimed or the event disabled. `seqno` is the last one that the node has
 * delivered. */
char *ls_event_table_claim(const struct ls_uuid *cluster, const struct ls_event_facts *e,
                           int64_t seqno, uint64_t token);
/* Returns a compound statement that executes this statement and commits it. */
char *ls_event_table_transaction(const char *statement);

#endif
