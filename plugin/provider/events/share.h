/* Changes the cluster's table of events, by TOI statements that appliers execute on all nodes. */
#ifndef LS_PROVIDER_EVENTS_SHARE_H
#define LS_PROVIDER_EVENTS_SHARE_H

#include "plugin/provider/events/table.h"

struct ls_provider;

struct ls_uuid ls_events_cluster(struct ls_provider *p);
/* Whether this node is the writer, and can commit. */
bool ls_events_is_writer(struct ls_provider *p);
/* Waits until this node has applied that seqno. False: it has left, or the thread is killed. */
bool ls_events_await(struct ls_provider *p, int64_t seqno);

/* For a thread of the server. Returns the server's error number; 0: none. out->local is none if the
 * event does not exist. */
unsigned ls_events_read(struct ls_provider *p, const struct ls_table_name *name, int64_t now,
                        struct ls_event_facts *out);

/* These wait until this node has applied the change, so the thread must hold no lock of the server.
 * False: it may not have been ordered. */
bool ls_events_share(struct ls_provider *p, const struct ls_event_entry *entry);
bool ls_events_forget(struct ls_provider *p, const struct ls_table_name *name, int64_t seqno);
/* It may find the occurrence claimed. */
bool ls_events_claim(struct ls_provider *p, const struct ls_event_facts *e, int64_t seqno,
                     uint64_t token);

#endif
