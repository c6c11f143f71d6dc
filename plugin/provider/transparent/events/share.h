/* Reads the cluster's table of events, and changes it by TOI statements that appliers execute on
 * all nodes. rule.h defines *shared*, *occurrence* and *claim*. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_SHARE_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_SHARE_H

#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/transparent/events/rule.h"

#include "wsrep/base/uuid.h"

struct ls_provider;

/* ---- the table's SQL ---- */

/* Builds the SQL for mysql.lockstep_events, the replicated table that has the status of each shared
 * event and its last claimed occurrence. A cluster uses only the rows with its own state UUID, so
 * rows from a dump or a restore enable nothing. Their claims count when the cluster shares an event
 * of that name. transparent/event_statements.c recognises each changing statement by its first
 * words.
 *
 * The caller frees each returned text. */

/* Whether the table may exist: false only if it is known to be missing. */
bool ls_event_table_may_exist(void);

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

/* Returns the statement that claims the occurrence e->due and stores the token. It changes nothing
 * if the occurrence is claimed or the event disabled. `seqno` is the last one that the node has
 * delivered. */
char *ls_event_table_claim(const struct ls_uuid *cluster, const struct ls_event_facts *e,
                           int64_t seqno, uint64_t token);
/* Returns a compound statement that executes this statement and commits it. */
char *ls_event_table_transaction(const char *statement);

/* ---- reading and changing the table ---- */

/* Returns the cluster state UUID, which selects this cluster's rows of the table. */
struct ls_uuid ls_events_cluster(struct ls_provider *p);
/* Whether this node is the writer, and can commit. */
bool ls_events_is_writer(struct ls_provider *p);
/* Waits until this node has applied that seqno. Returns false if the node stops accepting commits,
 * or the thread is killed. */
bool ls_events_await(struct ls_provider *p, int64_t seqno);

/* Reads the facts of one event as of `now`, on a thread of the server. Returns the server's error
 * number, or 0. out->local is none if the event does not exist. */
unsigned ls_events_read(struct ls_provider *p, const struct ls_table_name *name, int64_t now,
                        struct ls_event_facts *out);

/* Puts an event's status into the table, which it creates if necessary.
 *
 * This and the next function wait until this node has applied the change, so the thread must
 * hold no lock of the server. They return false if the change may not have been ordered. */
bool ls_events_share(struct ls_provider *p, const struct ls_event_entry *entry);
/* Deletes an event's row, unless that was changed or claimed after this seqno. */
bool ls_events_forget(struct ls_provider *p, const struct ls_table_name *name, int64_t seqno);

#endif
