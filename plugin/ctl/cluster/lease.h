/* Makes what a session holds, such as a lock or a snapshot, end soon after lockstepctl does.
 *
 * A power cut, a frozen process or a cut link closes no connection, and the server would keep the
 * session for hours. So the server is told to end it after LS_CTL_LEASE_S of silence, and a thread
 * pings it for as long as this process runs. */
#ifndef LS_CTL_CLUSTER_LEASE_H
#define LS_CTL_CLUSTER_LEASE_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

constexpr int LS_CTL_LEASE_S = 30;

/* Lasts until the node is disconnected. Meanwhile n->mysql must not be used directly, and
 * wait_timeout must stay. False: see n->error. */
bool ls_ctl_lease(struct ls_ctl_node *n);

/* A lock of the whole cluster: GET_LOCK() on each node, by leased sessions of its own. */
struct ls_ctl_lock;

/* Takes it on the servers to which these nodes are connected, without waiting. Of two that try at
 * once, one gets it. LS_E_BUSY: another process holds it. */
enum ls_rc ls_ctl_lock_take(const char *name, struct ls_ctl_node *const *nodes, size_t count,
                            struct ls_ctl_lock **lock, struct ls_error *err);
/* Sends nothing, so ask before each step. It turns false before the lock can lapse, and within
 * seconds if a session is killed or a node stops. It never turns true again. */
bool ls_ctl_lock_is_held(struct ls_ctl_lock *lock);
/* lock may be NULL. */
void ls_ctl_lock_release(struct ls_ctl_lock *lock);

/* ---- for node.c; each does nothing without a lease ---- */

/* Around each use of the connection. */
void ls_ctl_lease_enter(struct ls_ctl_node *n);
void ls_ctl_lease_leave(struct ls_ctl_node *n);
void ls_ctl_lease_end(struct ls_ctl_node *n);

#endif
