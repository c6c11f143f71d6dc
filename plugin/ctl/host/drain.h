/* Takes the local node out of the load balancers' rotation, and puts it back. It also says what to
 * change in a proxy when a data node comes or goes. */
#ifndef LS_CTL_HOST_DRAIN_H
#define LS_CTL_HOST_DRAIN_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

/* The paths of the local node's disabled files, for json_decref(). n need not be connected. */
json_t *ls_drain_files(const struct ls_ctl_node *n);
void ls_drain_add_file(json_t *files, const char *path);
/* Creates those that are missing, with this text, and waits until the provider has seen that. */
enum ls_ctl_exit ls_drain_begin(struct ls_ctl_node *n, const json_t *files, const char *text);
/* Removes them, and waits likewise. */
enum ls_ctl_exit ls_drain_end(struct ls_ctl_node *n, const json_t *files);
/* Whether the file is there and drains the node: in a directory that is open to all users, root or
 * the server's user must own it. path may be NULL. */
bool ls_drain_file_counts(const struct ls_ctl_node *n, const char *path);
/* Warns, and returns false, if no health endpoint tells load balancers of a drain. */
bool ls_drain_is_heeded(const struct ls_ctl_node *n, const json_t *files);

/* ---- advice on a proxy ---- */

/* Prints how to add the new node n, which is connected and has this address, to each proxy. */
void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host);
/* Prints how to take the node with this name out of each proxy. */
void ls_proxy_advise_removal(const char *name);

#endif
