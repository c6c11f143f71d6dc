/* Reads the cluster's table of events, and changes it by TOI statements that appliers execute on
 * all nodes. rule.h defines *shared*, *occurrence* and *claim*. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_SHARE_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_SHARE_H

#include "plugin/provider/transparent/events/table.h"

struct ls_provider;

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
