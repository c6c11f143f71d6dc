/* Holds back local write-sets while a transaction is replayed, in place of the server.
 *
 * A transaction that waits for its replay has released its rows. A local write to those rows is
 * exempt from the conflict, so it must not be sent before the replay has BF-aborted it. The server
 * sees to that, but its wait does not end for a LOCK TABLES session that the replay waits for
 * (locked.h). */
#ifndef LS_PROVIDER_CLIENT_REPLAYS_H
#define LS_PROVIDER_CLIENT_REPLAYS_H

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_replays {
    ls_mutex lock;
    ls_cond ended;
    _Atomic uint32_t count;
};

void ls_replays_init(struct ls_replays *r);
void ls_replays_destroy(struct ls_replays *r);

/* Around all of replay_trx. */
void ls_replays_begin(struct ls_replays *r);
void ls_replays_end(struct ls_replays *r);

/* Waits for a few milliseconds at most. True: there is no replay. */
bool ls_replays_await(struct ls_replays *r);

#endif
