/* The cluster's named locks on this node (rule 66): the mutex around order/lock_requests.h, its
 * link to the log, and the end of the connections whose locks are lost. */
#ifndef LS_PROVIDER_NODE_LOCKS_H
#define LS_PROVIDER_NODE_LOCKS_H

#include "plugin/provider/node/node.h"
#include "plugin/provider/order/lock_requests.h"

#define LS_LOCKS_CONDS 64

struct ls_locks {
    /* Guards all but the atomics. Only the replication engine's mutex is taken inside it. */
    ls_mutex lock;
    struct ls_lock_requests requests;
    ls_cond changed[LS_LOCKS_CONDS]; /* by connection */
    ls_cond progressed;              /* `delivered` has risen, or a pin has gone */
    _Atomic uint64_t delivered;      /* the index of the last entry */
    atomic_uint readers;             /* that wait for it */
    atomic_bool has_requests, has_unsent;
    ls_thread killer;
    bool killer_started, killer_runs, stopping;
};

void ls_locks_start(struct ls_provider *p);
void ls_locks_stop(struct ls_provider *p);

/* The delivery thread's. The first is for a configuration that is not past. */
void ls_locks_deliver_config(struct ls_provider *p, const struct ls_entry *e,
                             const struct ls_config *c);
void ls_locks_deliver(struct ls_provider *p, const struct ls_entry *e,
                      const struct ls_lock_record *r);
void ls_locks_delivered(struct ls_provider *p, uint64_t index); /* after each entry */
void ls_locks_connected(struct ls_provider *p, const struct ls_config *admission);
void ls_locks_leave(struct ls_provider *p); /* non-primary, or disconnected */

/* Submits the records that the replication engine did not accept at once. */
void ls_locks_tick(struct ls_provider *p);
/* Submits the records that are due, and releases the mutex. */
void ls_locks_unlock(struct ls_provider *p);

/* On any thread. */
enum ls_lock_standing ls_locks_standing(struct ls_provider *p, uint64_t connection);

#endif
