/* Has the temporary server's appliers apply a log, and holds each statement to its outcome in the
 * cluster (docs/internals/restore.md). */
#ifndef LS_CTL_ARCHIVE_REBUILD_REPLAY_H
#define LS_CTL_ARCHIVE_REBUILD_REPLAY_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/archive/rebuild/scratch_server.h"

/* From the history's position up to h->upto. sequel is the log that continues h, or NULL. */
enum ls_rc ls_replay(struct ls_history *h, const struct ls_source *sequel,
                     struct ls_scratch *server, const struct ls_rulings *rulings,
                     struct ls_error *err);

#endif
