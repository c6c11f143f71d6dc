/* The world of ls-forming: machines with a disk, a process and connections. See ../README.md. */
#ifndef LS_SIM_FORMING_MODEL_H
#define LS_SIM_FORMING_MODEL_H

#include "gcomm/core/forming.h"
#include "wsrep/base/prng.h"

#define MACHINES 5
#define QUEUE_SIZE 16

enum plant {
    PLANT_NONE,
    PLANT_COUNT_ANY,        /* any connected empty nodes fill the list */
    PLANT_TRUST_STALE,      /* any statement counts as agreement */
    PLANT_JOIN_UNLISTED,    /* a node that the list lacks joins */
    PLANT_IGNORE_DATABASES, /* the data directory is not read */
};

struct disk {
    bool system_tables;
    bool standalone; /* has a stand-alone server's databases */
    bool seeded;     /* has databases that were made for the new cluster */
    bool chosen;
    bool started;       /* lockstep-empty.log */
    bool log, grastate; /* a member's */
    unsigned cluster;   /* whose data it has; 0: none */
};

struct message {
    bool epoch; /* else a statement */
    uint64_t statement;
};

/* One end of a connection. It outlives the peer until it is noticed. */
struct link {
    struct ls_uuid peer; /* zero: down */
    unsigned serial;     /* the same at both ends */
    uint64_t statement, sent;
    bool announced, heard; /* a cluster: by this end, by the other */
    struct message queue[QUEUE_SIZE];
    unsigned queued;
};

struct machine {
    struct disk disk;
    bool running;
    struct ls_forming rule;
    unsigned cluster;            /* that the process is in */
    unsigned listed;             /* its list has the machines 0 to listed - 1, */
    unsigned resolves[MACHINES]; /* whose names lead here */
    struct link links[MACHINES];
};

struct world {
    struct ls_prng rng;
    enum plant plant;
    bool verbose;
    struct machine machines[MACHINES];
    unsigned listed, expect; /* for the processes that start from now on */
    unsigned clusters, connections;
    const char *finding; /* the first oracle that has failed */
};

void machine_start(struct world *w, unsigned i);
void machine_stop(struct world *w, unsigned i);
void machine_connect(struct world *w, unsigned i, unsigned j);
/* i notices that its connection to j is dead, if it is. */
void machine_notice(struct world *w, unsigned i, unsigned j);
void machine_receive(struct world *w, unsigned i, unsigned j);
void machine_tick(struct world *w, unsigned i);
void machine_join(struct world *w, unsigned i, unsigned j);

#endif
