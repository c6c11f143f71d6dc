/* Tables whose rows are outside of the data directory, as on another server. The cluster replicates
 * their TRUNCATE, and a restore that repeated it would delete the rows that they have today. */
#ifndef LS_CTL_ARCHIVE_REBUILD_REMOTE_TABLES_H
#define LS_CTL_ARCHIVE_REBUILD_REMOTE_TABLES_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/sql/head.h"
#include "wsrep/base/error.h"

/* Whether the statement truncates such a table of n. db is its default database, and collation is
 * the number of its client's character set, or 0. */
enum ls_rc ls_remote_table_is_truncated(struct ls_ctl_node *n, const struct ls_statement *st,
                                        const char *db, int collation, bool *out,
                                        struct ls_error *err);

#endif
