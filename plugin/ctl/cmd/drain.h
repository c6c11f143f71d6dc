/* lockstepctl drain and undrain, and their steps for other commands. */
#ifndef LS_CTL_CMD_DRAIN_H
#define LS_CTL_CMD_DRAIN_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

extern const struct ls_ctl_command ls_ctl_drain_command;
extern const struct ls_ctl_command ls_ctl_undrain_command;

/* The paths of the local node's disabled files, for json_decref(). n need not be connected. */
json_t *ls_drain_files(const struct ls_ctl_node *n);
/* Creates those that are missing, with this text, and waits until the provider has seen that. */
enum ls_ctl_exit ls_drain_begin(struct ls_ctl_node *n, const json_t *files, const char *text);
/* Removes them, and waits likewise. */
enum ls_ctl_exit ls_drain_end(struct ls_ctl_node *n, const json_t *files);
/* Warns, and returns false, if no health endpoint tells load balancers of a drain. */
bool ls_drain_is_heeded(const struct ls_ctl_node *n, const json_t *files);

#endif
