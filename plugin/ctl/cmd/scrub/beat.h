/* The service's sign of life: the job "scrub_beat", which a thread posts while the service is able
 * to work. `status` warns when it gets old. It is a job of its own because any service posts it,
 * and only the holder of the lock may post the state of the scrub. The service that posts it also
 * surveys the cluster, on another thread, since that may take long. */
#ifndef LS_CTL_CMD_SCRUB_BEAT_H
#define LS_CTL_CMD_SCRUB_BEAT_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

/* {0} is one that has not started. Only `able` is the caller's. */
struct ls_scrub_beat {
    atomic_bool able;
    atomic_bool posts; /* the last beat was this service's */
    struct ls_ctl_node *node;
    ls_thread threads[3];
    bool started[3];
    ls_mutex lock;
    json_t *findings; /* of the last survey; NULL: there is none. Guarded by the lock */
};

/* Starts these threads and that of trials.h, for the node at this address. */
void ls_scrub_beat_start(struct ls_scrub_beat *b, const char *address);
/* Waits for the threads, which end when the command is interrupted, and frees what `b` has. */
void ls_scrub_beat_join(struct ls_scrub_beat *b);

#endif
