/* Has a server apply events, with the BINLOG statement. */
#ifndef LS_CTL_CLUSTER_BINLOG_STATEMENT_H
#define LS_CTL_CLUSTER_BINLOG_STATEMENT_H

#include "plugin/ctl/cluster/node.h"

/* Once for each connection, outside of a transaction. False: see n->error. */
bool ls_send_format(struct ls_ctl_node *n);
/* Whole statements in the form of archive/log/changes.h. Empties the buffer. */
bool ls_send_events(struct ls_ctl_node *n, struct ls_ctl_buf *events);

/* Connects, and begins a transaction for events that replicate. Its savepoint `whole` is gone if
 * the server has rolled it back. False: see n->error. */
bool ls_send_begin(struct ls_ctl_node *n);
/* Finds the next variable of the node that would change the effect of events, and the value that it
 * needs. *cursor is 0 at first. False: there is no more. */
bool ls_send_next_unfit(const struct ls_ctl_node *n, size_t *cursor, const char **name,
                        const char **needed);

#endif
