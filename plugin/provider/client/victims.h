/* Remembers the seqno that BF-aborted a transaction, until the server releases it. This is apart
 * from the transaction's context, because one that has only read or locked rows has none. */
#ifndef LS_PROVIDER_CLIENT_VICTIMS_H
#define LS_PROVIDER_CLIENT_VICTIMS_H

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

#define LS_VICTIMS_BUCKETS 512
#define LS_VICTIMS_WAYS 8 /* in a full bucket the oldest is forgotten */

struct ls_victim {
    int64_t winner_seqno;
    int64_t time_ms;
    int64_t earlier; /* the winner was a group, with so many seqnos before that one */
};

struct ls_victims {
    ls_mutex lock; /* for changes; no other lock is taken inside it */
    _Atomic uint64_t ids[LS_VICTIMS_BUCKETS][LS_VICTIMS_WAYS]; /* transaction id plus 1; 0: free */
    struct ls_victim victims[LS_VICTIMS_BUCKETS][LS_VICTIMS_WAYS];
};

/* v is all zero. */
void ls_victims_init(struct ls_victims *v);
void ls_victims_destroy(struct ls_victims *v);
void ls_victims_add(struct ls_victims *v, uint64_t trx_id, struct ls_victim victim);
/* Removes the transaction. False: it is not there, which is found without the lock. */
bool ls_victims_take(struct ls_victims *v, uint64_t trx_id, struct ls_victim *out);

#endif
