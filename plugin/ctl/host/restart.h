/* Restarts the local node without an outage. */
#ifndef LS_CTL_HOST_RESTART_H
#define LS_CTL_HOST_RESTART_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

/* {0} gives the defaults. */
struct ls_restart {
    bool force;         /* go on although the cluster cannot spare the node, or clients are busy */
    int64_t timeout_us; /* for the turn, and for the cluster to spare the node */
    int64_t drain_us;   /* for clients to leave */
    /* Runs when the node has the turn and is drained, just before the stop. After an error the
     * server goes on running. With it, a repeated call restarts the server once more. */
    enum ls_rc (*before_stop)(void *ctx, struct ls_error *err);
    void *ctx;
};

/* n is the local server, connected or not; after LS_CTL_OK it is connected and Synced. Prints its
 * progress and any error, but no JSON. Heeds --dry-run. It stops and starts the server with
 * ls_local_server_stop() and ls_local_server_start(). */
enum ls_ctl_exit ls_restart_node(struct ls_ctl_node *n, const struct ls_restart *r);

/* The connected node still has the turn, or is still drained, after an interrupted restart. */
bool ls_restart_is_unfinished(const struct ls_ctl_node *n);

/* For a command that stops and starts the server: n is on this machine, is the server of the option
 * files, and can be started again. Anything but LS_CTL_OK has been printed. */
enum ls_ctl_exit ls_restart_check_control(const struct ls_ctl_node *n);

#endif
