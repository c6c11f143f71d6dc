/* How long a client waits before it is told that its transaction has lost a conflict.
 *
 * Clients retry a deadlock error at once, and on hot rows they meet the next conflict. The wasted
 * work takes CPU and row locks from transactions that could commit. The more conflicts this node
 * has lost recently, the longer a loser waits; where conflicts are rare it does not wait. */
#ifndef LS_PROVIDER_CLIENT_BACKOFF_H
#define LS_PROVIDER_CLIENT_BACKOFF_H

#include "wsrep/os/thread.h"

#include <stdbool.h>
#include <stdint.h>

#define LS_BACKOFF_MOST_US 100000

struct ls_backoff {
    ls_mutex lock;
    int64_t forgot_us;
    /* of late, in thousandths of a transaction: older ones count less and less */
    int64_t committed, lost;
};

void ls_backoff_init(struct ls_backoff *b);
void ls_backoff_destroy(struct ls_backoff *b);
/* One more local transaction has come to its end, in one of these two ways. Any thread. Returns the
 * microseconds for which a lost one is to wait, 0 for the other. */
int64_t ls_backoff_count(struct ls_backoff *b, bool lost, int64_t now_us);

#endif
