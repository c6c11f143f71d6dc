/* Scheduled events. Only the node that has created or last altered one knows whether it is enabled:
 * on the other nodes, and in their backups, it is SLAVESIDE_DISABLED either way. */
#ifndef LS_CTL_ARCHIVE_REBUILD_EVENT_STATUS_H
#define LS_CTL_ARCHIVE_REBUILD_EVENT_STATUS_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

/* If n has such events, records as `events` what the other nodes know. */
enum ls_rc ls_scheduled_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err);
/* Before the replay: gives the events their recorded status. */
enum ls_rc ls_scheduled_apply(const json_t *record, struct ls_ctl_node *n, struct ls_error *err);
/* After it: makes n's server_id their origin, because a starting node disables those of another.
 * Warns of the events whose status is unknown. */
enum ls_rc ls_scheduled_adopt(struct ls_ctl_node *n, struct ls_error *err);

#endif
