/* Words the statements on mysql.lockstep_events, the replicated table that has the status of each
 * shared event and its last claimed occurrence. A cluster uses only the rows with its own state
 * UUID, so those that a dump or a restore brings enable nothing. Their claims count when it shares
 * an event of that name. node/event_records.c knows how each change begins.
 *
 * The functions return a text for free(). */
#ifndef LS_PROVIDER_EVENTS_TABLE_H
#define LS_PROVIDER_EVENTS_TABLE_H

#include "plugin/provider/events/rule.h"
#include "plugin/provider/mariadb/server/own_session.h"

#include "wsrep/base/uuid.h"

/* False only if the table is known to be missing. */
bool ls_event_table_may_exist(void);
char *ls_event_table_create(void);

/* The facts of one event, or of all if name is NULL. */
char *ls_event_table_select(const struct ls_uuid *cluster, const struct ls_table_name *name,
                            int64_t now);
struct ls_event_facts ls_event_table_read(const struct ls_own_row *row);
/* The rows whose event is gone. Only the facts of the table are filled. */
char *ls_event_table_select_orphans(const struct ls_uuid *cluster);

struct ls_event_entry {
    struct ls_table_name name;
    enum ls_event_status status;
    int64_t seqno;   /* of the statement that has set it, which overrides earlier ones; 0: none */
    int64_t claimed; /* at least */
    bool is_new;     /* claims from before that statement were for another event */
};

/* Both can be repeated. */
char *ls_event_table_put(const struct ls_uuid *cluster, const struct ls_event_entry *entry);
/* Spares a row that was changed or claimed after that seqno. */
char *ls_event_table_delete(const struct ls_uuid *cluster, const struct ls_table_name *name,
                            int64_t seqno);

/* Stores the token unless the occurrence is claimed or the event disabled. seqno: the last one
 * that the node has delivered. */
char *ls_event_table_claim(const struct ls_uuid *cluster, const struct ls_event_facts *e,
                           int64_t seqno, uint64_t token);
/* Executes and commits that statement. */
char *ls_event_table_transaction(const char *statement);

#endif
