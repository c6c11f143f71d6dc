/* What a system-versioned table needs to come back with its old versions. */
#ifndef LS_CTL_CMD_RESTORE_VERSIONS_H
#define LS_CTL_CMD_RESTORE_VERSIONS_H

#include "plugin/ctl/schema/chunks.h"
#include "wsrep/base/error.h"

/* As ls_ctl_layout_read(), but the layout has the versions that a restore copies. *kind, for
 * free(), is the storage engine, or "VIEW" or "SEQUENCE". A history in transaction ids is not
 * covered, and is of the kind LS_VERSIONS_BY_ID. */
bool ls_versions_layout(struct ls_ctl_node *n, const char *db, const char *name,
                        struct ls_ctl_layout *t, char **kind);
#define LS_VERSIONS_BY_ID "versioned by transaction ids"

/* LS_E_INVAL if n's session may not write old versions, or another node would not apply them. */
enum ls_rc ls_versions_check_cluster(struct ls_ctl_node *n, struct ls_error *err);

/* The end of a current version in UTC, which depends on the server's series. */
bool ls_versions_is_current_end(const char *time);
/* That of n; NULL: see n->error. */
const char *ls_versions_current_end(struct ls_ctl_node *n);

/* Counts the versions that the layout leaves out. -1: see n->error. */
int64_t ls_versions_count_empty(struct ls_ctl_node *n, const struct ls_ctl_layout *t);

/* These take what follows the name in CREATE TABLE. */

/* Blanks out the AUTO of PARTITION BY SYSTEM_TIME, which a cluster refuses. False: it has none. */
bool ls_versions_remove_auto(char *body);
/* Under PARTITION BY SYSTEM_TIME LIMIT, each node would choose the partition of an inserted version
 * by itself. So this takes all but the first history partition out of the body, and returns what
 * follows ADD PARTITION to add them later; for free(). NULL: there are none. */
char *ls_versions_defer_partitions(struct ls_ctl_buf *body);

#endif
