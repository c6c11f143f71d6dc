/* Corrects what the server tells its clients about the cluster between two views. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLUSTER_STATUS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLUSTER_STATUS_H

#include "wsrep/os/thread.h"

/* ---- wsrep_ready ---- */

/* Refuses new statements with error 1047 on a node that has lost quorum, before its view turns
 * non-primary.
 *
 * That view is the interface's only way to refuse, and it ends all commits in flight with an
 * unknown outcome: too much for a network that is back in two seconds. So only wsrep_ready is
 * switched off. Commits in flight keep waiting, and new statements learn that nothing was done.
 * A node that runs an asynchronous replica refuses nothing, because that would stop the replica.
 *
 * The server sets wsrep_ready too: on when synced, off with a non-primary view. It is ours only
 * between the two, so it is never switched on against the server. */

struct ls_ready {
    ls_mutex lock;
    bool ours;
    bool refusing; /* the provider has turned wsrep_ready off */
};

void ls_ready_init(struct ls_ready *r);
void ls_ready_destroy(struct ls_ready *r);
/* After the server's synced callback. */
void ls_ready_take(struct ls_ready *r);
/* Before the server is shown a view that is not primary. */
void ls_ready_give_back(struct ls_ready *r);
/* With each report of the replication engine on whether this node has quorum. */
void ls_ready_follow(struct ls_ready *r, bool minority);

/* ---- wsrep_local_index ---- */

/* Lets the provider answer the status variable wsrep_local_index.
 *
 * The server takes that from its last view, but neither a move of the writer nor a change of roles
 * brings a view. The server's own number stays as it is, because auto_increment_offset follows it,
 * and must differ between nodes at every moment. */

/* Has wsrep_local_index show the result of index(), which any client's thread calls for as long as
 * the process lives. If that result or the server's own number is negative, the server's is
 * shown. */
void ls_local_index_show(long (*index)(void));

#endif
