/* The settings that a node needs if its server runs without patches. */
#ifndef LS_CTL_HOST_UNPATCHED_SETTINGS_H
#define LS_CTL_HOST_UNPATCHED_SETTINGS_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/node.h"

/* Whether a server of this version or series may run without patches. `option` is its
 * server.patches, or NULL. What test-server admits does not count: an update of the server ends it.
 */
bool ls_unpatched_is_likely(const char *version, const char *option);

/* Adds those lines, with innodb_flush_log_at_trx_commit, if this machine's server needs them, and
 * returns whether it does. A binary log that the server has already stays as it is. */
bool ls_unpatched_add_settings(struct ls_ctl_buf *b);

/* Adds them to the file of `init` or `join` if the new node has found that the patches do not fit
 * its build, and restarts it. */
enum ls_rc ls_unpatched_settle(struct ls_ctl_node *n, struct ls_error *err);

#endif
