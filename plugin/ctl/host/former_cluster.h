/* After the loss of a cluster, a machine often has that cluster's option files, but not its data.
 * `init` and `join` then take those settings out, and go on as on a new machine. */
#ifndef LS_CTL_HOST_FORMER_CLUSTER_H
#define LS_CTL_HOST_FORMER_CLUSTER_H

#include "plugin/ctl/cli/command.h"

/* The data directory is as `restore` has left it: no node has run on it. */
bool ls_former_data_is_restored(void);
/* Shows the changes, asks if the files make the server a node, and makes them. The server is
 * stopped, and its data are no member's. False: return *code. */
bool ls_former_retire(const char *command, enum ls_ctl_exit *code);

#endif
