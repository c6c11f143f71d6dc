/* Scheduled events. Only the node that has created or last altered one knows whether it is enabled:
 * on the other nodes, and in their backups, it is SLAVESIDE_DISABLED either way. */
#ifndef LS_CTL_ARCHIVE_REBUILD_EVENT_STATUS_H
#define LS_CTL_ARCHIVE_REBUILD_EVENT_STATUS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/sql/head.h"
#include "wsrep/base/error.h"

/* If n has such events, records as `events` what the other nodes know. */
enum ls_rc ls_scheduled_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err);
/* These two make n's server_id the events' origin. Before the replay: gives them their recorded
 * status. */
enum ls_rc ls_scheduled_apply(const json_t *record, struct ls_ctl_node *n, struct ls_error *err);
/* After it: warns of those whose status is unknown. */
enum ls_rc ls_scheduled_adopt(struct ls_ctl_node *n, struct ls_error *err);

/* Disables and names the events whose schedule was over at that time of the log, so that none runs
 * twice. The end of an event's schedule is not replicated. */
enum ls_rc ls_scheduled_finish(int64_t time_s, struct ls_ctl_node *n, struct ls_error *err);

/* An applier stores each event that it creates or alters as SLAVESIDE_DISABLED too. The restored
 * server also replaces the origin, so it gets the status that the statement means. */
struct ls_event_change {
    int status;         /* its number in mysql.event; 0: it stays */
    int64_t status_sum; /* of all events, before the statement */
};

/* False: it is neither CREATE EVENT nor ALTER EVENT. */
bool ls_scheduled_read(const struct ls_statement *st, struct ls_event_change *out);
/* Around its execution on n's server. time_s is the statement's. */
enum ls_rc ls_scheduled_begin(struct ls_event_change *c, int64_t time_s, struct ls_ctl_node *n,
                              struct ls_error *err);
enum ls_rc ls_scheduled_end(const struct ls_event_change *c, int64_t time_s, struct ls_ctl_node *n,
                            struct ls_error *err);

#endif
