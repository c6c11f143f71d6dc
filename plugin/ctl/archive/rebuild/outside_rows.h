/* Tables whose rows are not in the data directory, as with FEDERATED. A restore's server has empty
 * stand-ins for them, so an ALTER TABLE that moves one into a local engine would lose its rows. So
 * would one in the other direction, unless the cluster has sent the rows to another server. */
#ifndef LS_CTL_ARCHIVE_REBUILD_OUTSIDE_ROWS_H
#define LS_CTL_ARCHIVE_REBUILD_OUTSIDE_ROWS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/sql/head.h"
#include "wsrep/base/error.h"

/* Whether it is an ALTER TABLE that may change the table's engine. */
bool ls_outside_rows_may_move(const struct ls_statement *st);

struct ls_outside_tables {
    int64_t all;
    int64_t unplaced; /* their engine may keep the rows on this machine, as CONNECT can */
};

/* Counts such tables on n's server. */
enum ls_rc ls_outside_rows_count_tables(struct ls_ctl_node *n, struct ls_outside_tables *count,
                                        struct ls_error *err);

#endif
