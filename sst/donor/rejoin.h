/* How a starting node that could catch up by IST rejoins (rule 45). Pure. */
#ifndef LS_DONOR_REJOIN_H
#define LS_DONOR_REJOIN_H

#include "gcomm/core/config.h"

#define LS_REJOIN_MARGIN 2         /* an SST that is so many times faster is advised */
#define LS_REJOIN_SETUP_SECONDS 30 /* of an SST of any size: scripts, prepare, a cold start */
#define LS_REJOIN_COPY_RATE_MAX ((double)(100 << 20)) /* unless the operator knows better */
#define LS_REJOIN_BYTES_PER_KEY 1024                  /* of data take as long to apply as a key */

struct ls_rejoin_facts {
    const struct ls_config *config; /* with the members' states */
    struct ls_uuid self;
    bool has_donor; /* wsrep_sst_donor allows a member that is free */
    bool mismatch;  /* DDL has failed on some nodes only (rule 33) */

    bool storage_open;  /* the server cannot take the files of an SST any more */
    bool irreplaceable; /* the database is a recovery source, or lockstepctl restore has made it */
    bool failed_before; /* the last start did not complete its SST by rejoin.method */
};

/* Why the node takes the IST even with rejoin.method=sst; NULL: it would receive the SST. */
const char *ls_rejoin_find_veto(const struct ls_rejoin_facts *f);

/* What the node has received of the write-sets that it lacks, and what the ways back cost. */
struct ls_rejoin_gap {
    int64_t seqnos;   /* that it lacks up to its admission */
    int64_t received; /* of those, or more */
    uint64_t keys, bytes;
    double seconds; /* that this took */

    double apply_rate;   /* rejoin.apply_rate: keys a second, above 0 */
    double copy_rate;    /* rejoin.copy_rate: bytes a second; 0: as the gap has arrived */
    uint64_t data_bytes; /* of the database; 0 until it is measured, which favours the SST */
};

struct ls_rejoin_estimate {
    bool sst_faster;     /* by LS_REJOIN_MARGIN */
    uint64_t disk_bytes; /* that the copy needs beside the present files */
    char figures[300];   /* for the log */
};

struct ls_rejoin_estimate ls_rejoin_estimate(const struct ls_rejoin_gap *g);

#endif
