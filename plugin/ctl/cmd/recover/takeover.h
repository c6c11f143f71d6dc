/* What `recover` adds when its source takes over from a lost site (rule 50). */
#ifndef LS_CTL_CMD_RECOVER_TAKEOVER_H
#define LS_CTL_CMD_RECOVER_TAKEOVER_H

#include "plugin/ctl/cluster/cluster.h"

/* Prints up to which time the survivors have commits, and what the takeover means; adds that to the
 * plan. `local` is the node that the options name; datadir is its own if it is stopped, else NULL.
 */
void ls_ctl_takeover_explain(json_t *plan, const json_t *source, const struct ls_ctl_node *local,
                             const char *datadir);

/* Afterwards: waits a while until the running survivors of the site vote, and says what is next. */
void ls_ctl_takeover_conclude(const json_t *plan, const json_t *source,
                              struct ls_ctl_node *primary);
/* The source has quorum. Refuses if that is because the former voters are back. */
enum ls_ctl_exit ls_ctl_takeover_check(const json_t *source, const struct ls_ctl_node *primary);

#endif
