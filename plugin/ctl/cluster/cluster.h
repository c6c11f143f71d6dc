/* Finds the nodes of a Lockstep or Galera cluster and connects to all of them at once. */
#ifndef LS_CTL_CLUSTER_CLUSTER_H
#define LS_CTL_CLUSTER_CLUSTER_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

/* Data nodes only: an arbitrator takes no SQL. nodes[0] is the server that the options name, or the
 * first --node. */
struct ls_ctl_cluster {
    struct ls_ctl_node **nodes;
    size_t count;
    bool listed; /* the nodes were named, not found */
    bool survey;
    bool without_replicas; /* but for nodes[0] */
};

/* A loop over all nodes, connected or not, like LS_EACH_JSON(). */
#define LS_EACH_NODE(n, c)                                                                         \
    for (size_t n##_index = 0, n##_once = 1; n##_once; n##_once = 0)                               \
        for (struct ls_ctl_node * (n);                                                             \
             n##_index < (c)->count && ((n) = (c)->nodes[n##_index], true); n##_index++)

/* Connects to the server that the options name, and to the other members at the addresses in its
 * wsrep_incoming_addresses, with the same account. With --node, connects to exactly those. A node
 * that fails stays in the list, with mysql NULL and its error. Prints nothing. False: no node is
 * connected. Close the cluster in either case. */
bool ls_ctl_cluster_open(struct ls_ctl_cluster *c);
/* The same, but it leaves the replicas out, so that none can hold the command up. */
bool ls_ctl_cluster_open_voters(struct ls_ctl_cluster *c);
/* As ls_ctl_cluster_open(), but it also finds the other nodes when the local server takes no SQL:
 * by its status socket, or else by wsrep_cluster_address in the option files. */
void ls_ctl_cluster_survey(struct ls_ctl_cluster *c);
/* Connects to exactly these nodes, which may be none. */
void ls_ctl_cluster_open_at(struct ls_ctl_cluster *c, const struct ls_ctl_list *addresses);
void ls_ctl_cluster_close(struct ls_ctl_cluster *c);
/* Refreshes every node, reconnects those that failed (except after a refused login), and follows
 * changes of membership, which may free nodes other than nodes[0]. */
void ls_ctl_cluster_refresh(struct ls_ctl_cluster *c);
/* Prints a line on stderr for each node that is not connected, and returns their number. */
size_t ls_ctl_cluster_warn(const struct ls_ctl_cluster *c);
/* That line, for free(). */
char *ls_ctl_failure_line(const struct ls_ctl_node *n);

/* Calls fn for every connected node, each on a thread of its own, and waits for all. fn must not
 * print. index is the node's place in c->nodes. */
void ls_ctl_cluster_each(struct ls_ctl_cluster *c,
                         void (*fn)(struct ls_ctl_node *n, size_t index, void *ctx), void *ctx);

/* The node that would be nodes[0], not connected yet. */
struct ls_ctl_node *ls_ctl_first_node(void);
/* The same, connected. NULL after printing why not: return LS_CTL_FAILED. */
struct ls_ctl_node *ls_ctl_open_first(void);

#endif
