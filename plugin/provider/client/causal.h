/* The connections that may still be reading after a causal wait. Nothing commits early while there
 * is one (rule 57). The server waits once for a whole command or transaction, takes its snapshots
 * and locks at any later time, and does not say when it has finished. So a thread asks it. */
#ifndef LS_PROVIDER_CLIENT_CAUSAL_H
#define LS_PROVIDER_CLIENT_CAUSAL_H

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>

struct ls_causal_reader;

struct ls_causal {
    _Atomic bool any;
    ls_mutex lock; /* guards the rest; never held during a call into the server */
    ls_cond changed;
    struct ls_causal_reader *readers; /* sorted by address */
    size_t count, capacity;
    ls_thread thread;
    bool started, stopping;
};

void ls_causal_init(struct ls_causal *c);
void ls_causal_destroy(struct ls_causal *c);
/* Adds this thread's connection, before its wait. */
void ls_causal_begin(struct ls_causal *c);

#endif
