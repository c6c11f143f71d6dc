/* Checks that a restored server can read its tables. A server starts without the plugin or the key
 * that a table needs, and fails only when a client opens that table. */
#ifndef LS_CTL_ARCHIVE_REBUILD_TABLE_CHECK_H
#define LS_CTL_ARCHIVE_REBUILD_TABLE_CHECK_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

/* Warns of each table that cannot be read, and appends its name to the array. */
enum ls_rc ls_readable_check(struct ls_ctl_node *n, json_t *unreadable, struct ls_error *err);

#endif
