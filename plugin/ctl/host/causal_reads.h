/* Takes wsrep_sync_wait out of the settings of a new node that lacks patches. */
#ifndef LS_CTL_HOST_CAUSAL_READS_H
#define LS_CTL_HOST_CAUSAL_READS_H

#include "plugin/ctl/cluster/node.h"

/* Turns the setting off in the node's file and on the running node `n`, and says so. Does nothing
 * if the server has all patches, or another file has the setting. Only the server knows its
 * patches, so this comes after its start. */
enum ls_rc ls_setup_causal_reads_settle(struct ls_ctl_node *n, struct ls_error *err);

#endif
