/* Only the origin of a GRANT stores who has run it; an applier stores its own name. The restored
 * server also replaces the origin, so it gets the statement's invoker. */
#ifndef LS_CTL_ARCHIVE_REBUILD_GRANTORS_H
#define LS_CTL_ARCHIVE_REBUILD_GRANTORS_H

#include "plugin/binlog/events.h"
#include "plugin/ctl/cluster/node.h"

/* Around a series of such statements. Rows that had an applier's name before keep that. */
enum ls_rc ls_grantors_begin(struct ls_ctl_node *n, struct ls_error *err);
enum ls_rc ls_grantors_end(struct ls_ctl_node *n, struct ls_error *err);
/* After each of them. */
enum ls_rc ls_grantors_name(struct ls_ctl_node *n, const struct ls_query_session *invoker,
                            struct ls_error *err);

#endif
