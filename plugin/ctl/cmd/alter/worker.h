/* A session on one node that is not replicated, and runs ALTER TABLE there on a thread of its own.
 *
 * It holds a user lock. So one run at a time has a worker on a node; a run that gets the lock knows
 * that no earlier statement still runs there; and the provider guards the session's statements
 * for as long as it has the lock. The server ends the session if it is silent for some seconds, as
 * when this machine has vanished. */
#ifndef LS_CTL_CMD_ALTER_WORKER_H
#define LS_CTL_CMD_ALTER_WORKER_H

#include "plugin/ctl/cmd/alter/run.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

/* wsrep_schema_change. */
struct ls_alter_open {
    int64_t seqno; /* 0: no change is open */
    bool ours;     /* it is of the run's table */
    bool fenced, settles;
    bool member, started; /* this node takes part; a worker has begun its statement */
    int64_t members;      /* that are still in the cluster */
    int64_t last_record;  /* its seqno */
    char note[160];
};
struct ls_alter_open ls_alter_open_of(const struct ls_alter_run *r, const struct ls_ctl_node *n);

struct ls_alter_worker {
    const struct ls_alter_run *run;
    struct ls_ctl_node *node; /* not connected: the worker is lost */
    char uuid[40];
    bool locked; /* it has, or had, the lock */
    struct ls_alter_open open;
    uint64_t definition; /* its hash, as last read */

    const char *statement;
    ls_thread thread;
    bool threaded;
    int socket; /* a duplicate, while there is a thread */
    atomic_bool running;
    atomic_int lock_waits; /* attempts that have ended in one */
    bool succeeded;
    char *error; /* of a statement that the server has refused */
};

/* These return false if the worker is lost; its node then has the error. */

/* Connects, again if need be, to the node with the worker's address and UUID. */
bool ls_alter_worker_connect(struct ls_alter_worker *w);
/* Tries for a second at most. With `evict`, it first ends the session that has the lock. */
bool ls_alter_worker_lock(struct ls_alter_worker *w, bool evict, bool *got);
void ls_alter_worker_release(struct ls_alter_worker *w);
/* For a change that does not settle: keeps the session for as long as this process runs. */
void ls_alter_worker_stay(struct ls_alter_worker *w);
/* Reads `open`; the second one the definition too. */
bool ls_alter_worker_refresh(struct ls_alter_worker *w);
bool ls_alter_worker_inspect(struct ls_alter_worker *w);

/* Runs the statement until the server accepts or refuses it, or a signal arrives. timestamp: the
 * value of NOW() on all nodes. near: the related tables, as the provider reads them. */
void ls_alter_worker_start(struct ls_alter_worker *w, const char *statement, int64_t timestamp,
                           const char *near);
/* Stops waiting for the answer to the statement. */
void ls_alter_worker_abandon(struct ls_alter_worker *w);
void ls_alter_worker_join(struct ls_alter_worker *w);
void ls_alter_worker_free(struct ls_alter_worker *w);

/* Adds the statement with a worker's session, as the record of rule 39 has them. */
bool ls_alter_worker_describe(struct ls_alter_run *r, const char *statement, int64_t timestamp,
                              struct ls_ctl_buf *hex);

#endif
