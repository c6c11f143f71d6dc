/* Completes DELETE HISTORY on a table with PARTITION BY SYSTEM_TIME LIMIT. An applier looks for its
 * rows in only one partition, and keeps the others (docs/reference/server-faults.md). The
 * statement has removed all versions that ended before some time, which its rows show. */
#ifndef LS_CTL_ARCHIVE_REBUILD_DELETE_HISTORY_H
#define LS_CTL_ARCHIVE_REBUILD_DELETE_HISTORY_H

#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/cluster/node.h"

/* n's server has applied h->transaction, and nothing later. */
enum ls_rc ls_delete_history_complete(struct ls_history *h, struct ls_ctl_node *n,
                                      struct ls_error *err);

#endif
