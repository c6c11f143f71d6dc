/* Applies the transactions of a log to a server that has no provider. */
#ifndef LS_CTL_ARCHIVE_REBUILD_REPLAY_H
#define LS_CTL_ARCHIVE_REBUILD_REPLAY_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"

/* From the history's position up to h->upto. Up to the seqno exact_from, the server may already
 * have the table of a CREATE TABLE ... SELECT. sequel is the log that continues h, or NULL. */
enum ls_rc ls_replay(struct ls_history *h, const struct ls_source *sequel, struct ls_ctl_node *n,
                     const struct ls_rulings *rulings, int64_t exact_from, struct ls_error *err);

#endif
