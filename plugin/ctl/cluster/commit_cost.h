/* What a commit and a causal read wait for under Lockstep: from a node's settings, and from the
 * measured times of a sync and a round trip. A negative time is unknown. */
#ifndef LS_CTL_CLUSTER_COMMIT_COST_H
#define LS_CTL_CLUSTER_COMMIT_COST_H

#include "plugin/ctl/cluster/cluster.h"

struct ls_cost {
    double sync_ms;
    double round_trip_ms; /* to the nearest members that make a quorum with the node */
    bool log_syncs, innodb_syncs, binlog_syncs; /* one after the other, in each commit */
    bool lease;
};

/* For a Lockstep node, from its own measurements. If it does not sync its log and is local, its
 * disk is probed. */
struct ls_cost ls_cost_of_lockstep(const struct ls_ctl_node *n);
/* For a Galera node, once it runs Lockstep with the default options. The times are not set. */
struct ls_cost ls_cost_after_switch(const struct ls_ctl_node *n);
/* Measures the times from this machine, if the first node is on it. */
void ls_cost_probe(const struct ls_ctl_cluster *c, double *sync_ms, double *round_trip_ms);

unsigned ls_cost_syncs(const struct ls_cost *cost);
double ls_cost_commit_ms(const struct ls_cost *cost);
double ls_cost_read_ms(const struct ls_cost *cost);

#endif
