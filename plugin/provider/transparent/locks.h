/* Runs rule 66 (named locks) on this node: guards transparent/rules/lock_requests.h with a mutex,
 * connects it to the log, and closes the connections whose locks are lost. */
#ifndef LS_PROVIDER_TRANSPARENT_LOCKS_H
#define LS_PROVIDER_TRANSPARENT_LOCKS_H

#include "plugin/provider/node/node.h"
#include "plugin/provider/transparent/rules/lock_requests.h"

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

/* Creates p->locks. */
void ls_locks_start(struct ls_provider *p);
/* Waits for the thread that closes connections, and frees p->locks. */
void ls_locks_stop(struct ls_provider *p);

/* Applies a configuration that is not past to the lock table. Only the delivery thread calls this
 * and the next four functions. */
void ls_locks_deliver_config(struct ls_provider *p, const struct ls_entry *e,
                             const struct ls_config *c);
/* Applies a delivered record to the lock table, and wakes the sessions that it concerns. */
void ls_locks_deliver(struct ls_provider *p, const struct ls_entry *e,
                      const struct ls_lock_record *r);
/* Publishes the index of the last delivered entry to the sessions that wait for it. Call it after
 * each entry. */
void ls_locks_delivered(struct ls_provider *p, uint64_t index);
/* Takes cluster.transparent from this node's admission, before that is delivered. */
void ls_locks_connected(struct ls_provider *p, const struct ls_config *admission);
/* Gives up all locks of the cluster, and closes the connections that held them. Call it when the
 * node becomes non-primary or disconnects. */
void ls_locks_leave(struct ls_provider *p);

/* Submits the records that the replication engine did not accept at once. */
void ls_locks_tick(struct ls_provider *p);
/* Submits the records that are due, and releases the mutex. */
void ls_locks_unlock(struct ls_provider *p);

/* Returns whether the connection holds a lock of the cluster, has lost one, or neither. Any thread
 * may call it. */
enum ls_lock_ownership ls_locks_ownership(struct ls_provider *p, uint64_t connection);

#endif
