/* Whether empty nodes bootstrap a cluster by themselves: cluster.bootstrap_expect (rule 41).
 *
 * Pure functions, which the replication engine and the simulator share.
 *
 * A node's *roster* is the process that it finds at each place of wsrep_cluster_address. An empty
 * node sends its peers a hash of its roster, its *statement*. The node at the first place
 * bootstraps once every other place has sent the statement that it makes itself. An empty node has
 * a new member id at each start, so each statement was made after all these processes had started,
 * and a process that has stopped being empty never makes one again. There was therefore a moment at
 * which all listed nodes were empty together. A process keeps the place of its first statement, so
 * that two of them never both take themselves for the first. */
#ifndef LS_CORE_FORMING_H
#define LS_CORE_FORMING_H

#include "gcomm/core/start.h"

#define LS_FORMING_SILENT UINT64_C(0)     /* the statement of a node that takes no part */
#define LS_FORMING_INCOMPLETE UINT64_C(1) /* of an empty node without a whole roster */

/* What the data directory shows, apart from the provider's own files. */
struct ls_forming_disk {
    bool system_tables;
    bool databases; /* other than those that mariadb-install-db creates */
    bool used;      /* by a cluster or an SST */
    bool chosen;    /* it had no system tables when this node was chosen to bootstrap */
};

enum ls_forming_kind {
    LS_FORMING_USED = 0, /* starts as without the option */
    LS_FORMING_BLANK,    /* empty, and without system tables */
    LS_FORMING_EMPTY,
    LS_FORMING_SEEDED,     /* its databases were made for the new cluster; it joins no other */
    LS_FORMING_STANDALONE, /* databases that no cluster has: it does not start */
};

enum ls_forming_kind ls_forming_classify(const struct ls_start_evidence *ev,
                                         const struct ls_start_plan *plan,
                                         const struct ls_forming_disk *disk);

/* One process. Zero but for the first three fields at its start. */
struct ls_forming {
    struct ls_uuid self;
    uint32_t expect; /* cluster.bootstrap_expect */
    uint8_t kind;    /* enum ls_forming_kind */
    bool listed;     /* it has found itself in the list */
    bool over;       /* a cluster exists */
    bool placed;     /* it has made a statement, at: */
    uint32_t place;
    struct ls_uuid first; /* the first place of its last roster */
};

/* One entry of wsrep_cluster_address. */
struct ls_forming_place {
    struct ls_uuid id;  /* of the one node there: this one, or a connected one; zero: none */
    uint64_t statement; /* its last one on that connection */
};

enum ls_forming_decision {
    LS_FORMING_BOOTSTRAP = 1,
    LS_FORMING_INSTALL,      /* it would bootstrap, but needs system tables first */
    LS_FORMING_OVER,         /* all other decisions say why the node waits */
    LS_FORMING_UNLISTED,     /* it has not found itself in the list, and joins no cluster either */
    LS_FORMING_COUNT,        /* the list is not of the expected length */
    LS_FORMING_UNREACHED,    /* at the step's place: no node, */
    LS_FORMING_TWICE,        /* a node that an earlier place has too, */
    LS_FORMING_MISPLACED,    /* this node, which cannot take that place, */
    LS_FORMING_NOT_EMPTY,    /* a node that makes no statement, */
    LS_FORMING_OTHER_ROSTER, /* or one that makes another */
    LS_FORMING_NOT_FIRST,
};

struct ls_forming_step {
    uint8_t decision; /* enum ls_forming_decision */
    uint32_t place;
    uint64_t statement; /* for all peers */
};

struct ls_forming_step ls_forming_decide(struct ls_forming *f,
                                         const struct ls_forming_place *places, uint32_t count);

/* A peer has announced a cluster, or has admitted this node to one. */
void ls_forming_on_cluster(struct ls_forming *f, const struct ls_uuid *peer, bool admitted);

/* Whether the node may ask a cluster for admission. */
bool ls_forming_may_join(const struct ls_forming *f);

#endif
