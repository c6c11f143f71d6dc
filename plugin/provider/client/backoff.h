/* How long a client waits before it gets the error for a lost conflict.
 *
 * Clients retry a deadlock error at once, and on hot rows they meet the next conflict. The wasted
 * work takes CPU and row locks from transactions that could commit. The more conflicts this node
 * has lost recently, the longer a loser waits; where conflicts are rare it does not wait. */
#ifndef LS_PROVIDER_CLIENT_BACKOFF_H
#define LS_PROVIDER_CLIENT_BACKOFF_H

#include "wsrep/os/thread.h"

#include <stdint.h>

constexpr int64_t LS_BACKOFF_MOST_US = 100'000;

struct ls_backoff {
    ls_mutex lock;
    int64_t decayed_us;
    /* Decaying counts, in thousandths of a transaction. */
    int64_t committed, lost;
};

void ls_backoff_init(struct ls_backoff *b);
void ls_backoff_destroy(struct ls_backoff *b);
/* Counts a local transaction that has committed, or lost a conflict. Any thread. Returns the
 * microseconds that a loser is to wait; 0 for a commit. */
int64_t ls_backoff_count(struct ls_backoff *b, bool lost, int64_t now_us);

#endif
