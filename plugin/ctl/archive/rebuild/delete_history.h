/* Replays DELETE HISTORY on a table that is partitioned by SYSTEM_TIME. With LIMIT, the server
 * looks for the rows of an event in only one partition. The statement removes all versions that
 * ended before some time, so it is executed again with the time that its rows show. */
#ifndef LS_CTL_ARCHIVE_REBUILD_DELETE_HISTORY_H
#define LS_CTL_ARCHIVE_REBUILD_DELETE_HISTORY_H

#include "plugin/binlog/values.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cluster/node.h"

struct ls_delete_history {
    bool active;        /* the events at hand are of such a statement, and are not to be sent */
    int64_t end_column; /* ROW END, from 1; 0: it is implicit */
    uint64_t rows;
    char newest[LS_VALUE_TEXT_SIZE];
};

/* The event is the annotation of a DELETE HISTORY. */
bool ls_delete_history_begins(const struct ls_change *c);
/* Takes the next event while x->active. It clears that at the statement's end, or at the table map
 * if the table has no such partitions. */
enum ls_rc ls_delete_history_take(struct ls_delete_history *x, const struct ls_change *c,
                                  struct ls_ctl_node *n, struct ls_error *err);

#endif
