/* Fault mixes: how often what goes wrong. Means are per simulated second of the whole world; 0:
 * never. */
#ifndef LS_SIM_PROFILE_H
#define LS_SIM_PROFILE_H

#include <stdbool.h>
#include <stdint.h>

struct ls_profile {
    const char *name;
    /* network */
    int64_t latency_min_us, latency_max_us;   /* one way, drawn per direction */
    double jitter;                            /* share of the latency added at random */
    double spike;                             /* chance of a message that takes 100 times as long */
    double breaks, cuts, one_way, slow_links; /* events a second */
    /* processes */
    double crashes, crash_all, pauses, leaves, wipes, desyncs;
    int64_t cut_max_us; /* longest partition, default 25 s */
    double spite; /* chance that a process dies just after one of the rare things (actions.c) */
    bool absence; /* in the end one node stays down (absence.h) */
    bool trio;    /* in the end three nodes fail in turn (trios.h) */
    /* disks */
    double outages;     /* all crash, one a moment after the other, and one disk is gone */
    double last_copies; /* a server crashes, and before it is back the other one's disk is gone */
    double power_cuts, power_all, slow_disks, disk_errors, full_disks;
    double lost_donors; /* a donor fails during its SST, and stays down (donors.h) */
    /* people (hands.c) */
    double evictions, reweighs, lost_databases, lost_majorities;
    double backups;          /* wiped nodes are seeded from the last one (backups.h) */
    double raises, upgrades; /* with mixed releases (releases.h) */
    double role_changes;     /* with replicas (replicas.h) */
    double switchovers;      /* between two sites (sites.h) */
    double plans;            /* switchovers, turns to restart, and cluster.transparent */
    bool archives;           /* long logs (archive.h) */
    double sync_majority;    /* chance that a run has log.sync=majority */
    double option_changes;   /* of one node, while it runs */
    bool odd_options;        /* every node begins with time-outs and limits of its own */
    /* network, clocks */
    double shapes;           /* partitions that are no two halves */
    double twins, overtakes; /* chance that a message comes twice, or before the one ahead of it */
    double clock_jumps;      /* events a second */
    double drift;            /* clocks run faster or slower by up to this share */
    int nodes_min;           /* fewest nodes of a run, default 1 */
    int nodes_max;           /* most nodes of a run, default 7 */
    /* workload */
    bool streams;         /* streaming transactions, under the faults of another profile */
    bool distant;         /* the same with three nodes, whose links are long enough for pledges */
    bool leases;          /* read leases, under the faults of another profile */
    bool background;      /* large entries are written in the background, likewise */
    bool slow_reads;      /* old entries take a while to read, likewise */
    bool beats;           /* the leader holds entries back, likewise */
    bool replicas;        /* some nodes are replicas, likewise */
    bool sites;           /* there is a standby site, likewise */
    bool write_abilities; /* see writers.h */
    bool defaults;        /* with syncing: the default options in every seed */
    bool syncing;         /* databases sync at any moment (power.h) */
    bool small_fetches;   /* a candidate adopts a log in many pieces */
    double submit_rate;   /* write-sets a second and node, on average */
    double big;           /* chance that one is big */
    double arbiter;       /* chance that one node of three or more is an arbitrator */
};

/* "all": seed chooses among the others and mixes. NULL when there is no such name. */
const struct ls_profile *ls_profile_find(const char *name);
/* For "all", "streams", "leases", "large", "reads", "beats" and "replicas": the profile of a seed.
 */
const struct ls_profile *ls_profile_of_seed(const struct ls_profile *p, uint64_t seed);
/* Names, one after another, NULL at the end. */
const char *ls_profile_name(int i);

#endif
