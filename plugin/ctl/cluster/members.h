/* The members of a cluster as one node sees them, whatever its release or provider. */
#ifndef LS_CTL_CLUSTER_MEMBERS_H
#define LS_CTL_CLUSTER_MEMBERS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/problems/list.h"

/* Galera reports neither a role nor a state, and a missing node has none. */
enum ls_ctl_role { LS_CTL_NO_ROLE, LS_CTL_LEADER, LS_CTL_VOTER, LS_CTL_LEARNER, LS_CTL_REPLICA };
enum ls_ctl_state { LS_CTL_NOT_REPORTED, LS_CTL_SYNCED, LS_CTL_DONOR, LS_CTL_NOT_SYNCED };

/* What the node does not show is "" or false, and the weight is then 1. */
struct ls_ctl_member {
    const char *name, *uuid, *site, *version;
    const char *address, *group_address; /* for SQL; for replication */
    enum ls_ctl_role role;
    enum ls_ctl_state state;
    int64_t weight;
    bool self, missing, arbitrator;
    bool replica, stays_replica; /* it has no vote, as an arbitrator too; nor after a switchover */
    bool no_replica;             /* its server replicates from no other */
    bool reachable, stale, drained, preferred_writer;
    const json_t *row;
};

struct ls_ctl_members {
    struct ls_ctl_member *at; /* in the order of the view, and then the missing nodes */
    size_t count;
    json_t *rows; /* owns the strings */
};

struct ls_ctl_members ls_ctl_members_of(const struct ls_ctl_node *n);
/* Takes both references. missing may be NULL. */
struct ls_ctl_members ls_ctl_members_take(json_t *rows, json_t *missing);
void ls_ctl_members_free(struct ls_ctl_members *all);

#define LS_AUTO_MEMBERS LS_AUTO_BY(ls_ctl_members_free) struct ls_ctl_members
#define LS_EACH_MEMBER(m, all)                                                                     \
    for (const struct ls_ctl_member *(m) = (all)->at; (m) < (all)->at + (all)->count; (m)++)

/* For output and plugin/problems: an array with an object for each member, in the order of the
 * view; for json_decref(). The objects are the node's lockstep_member_row_NN.
 * Galera gives fewer fields, but always: "address" (for SQL; "" if there is none), "self" on the
 * node's own, and the "role" of an arbitrator. */
json_t *ls_ctl_members(const struct ls_ctl_node *n);

bool ls_ctl_member_is_arbitrator(const json_t *member);
/* Returns the name of the writer as this node knows it, or "" if there is none. */
const char *ls_ctl_writer_name(const struct ls_ctl_node *n);
bool ls_ctl_is_replica(const struct ls_ctl_node *n);
/* Whether the node lists itself as a member that does not vote yet. */
bool ls_ctl_is_learner(const struct ls_ctl_node *n);

#endif
