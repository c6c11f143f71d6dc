/* Whether a starting node that could catch up by IST takes an SST instead (rule 45). Pure. */
#ifndef LS_DONOR_REJOIN_H
#define LS_DONOR_REJOIN_H

#include "gcomm/core/config.h"

#define LS_REJOIN_MARGIN 2         /* the SST must be so many times faster */
#define LS_REJOIN_SETUP_SECONDS 30 /* of an SST of any size: scripts, prepare, a cold start */
#define LS_REJOIN_COPY_RATE_MAX ((double)(100 << 20)) /* unless the operator knows better */
#define LS_REJOIN_BYTES_PER_KEY 1024                  /* of data take as long to apply as a key */

/* What the node has received of the write-sets that it lacks. */
struct ls_rejoin_gap {
    int64_t seqnos;   /* that it lacks up to its admission */
    int64_t received; /* of those, or more */
    uint64_t keys, bytes;
    double seconds; /* that this took */
};

struct ls_rejoin_facts {
    bool ist_forced, sst_forced; /* rejoin.method */
    double apply_rate;           /* rejoin.apply_rate: keys a second, above 0 */
    double copy_rate;            /* rejoin.copy_rate: bytes a second; 0: as the gap has arrived */

    const struct ls_config *config; /* with the members' states */
    struct ls_uuid self;
    bool has_donor;   /* wsrep_sst_donor allows a member that is free */
    bool change_open; /* of lockstepctl alter */

    bool storage_open;  /* the server cannot take the files of an SST any more */
    bool irreplaceable; /* the database is a recovery source, or lockstepctl restore has made it */
    bool failed_before; /* the last start chose an SST, and did not complete it */
    bool without_log;   /* the database is from a backup or from another provider */
    bool blocks_donor;
    bool replicates;      /* it has a binary log, or is an asynchronous replica */
    const char *not_kept; /* why its files cannot be kept during an SST; NULL: none is known */
    char local_data[300]; /* why it may have data that no donor has; empty: none is known */

    struct ls_rejoin_gap gap;
    uint64_t data_bytes; /* of the database; 0 until it is measured, which favours the SST */
    uint64_t free_bytes; /* on its disk */
};

struct ls_rejoin_choice {
    bool sst;
    bool compared; /* the times have decided */
    bool fits;     /* the disk has space for the copy beside the present files */
    double ist_seconds, sst_seconds;
    char line[500]; /* for the log */
};

struct ls_rejoin_choice ls_rejoin_choose(const struct ls_rejoin_facts *f);

#endif
