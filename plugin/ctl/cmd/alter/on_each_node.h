/* The methods online and fenced: the server's own ALTER TABLE on every node at once, between two
 * records that the provider orders (rule 39). The provider decides which nodes keep their data, so
 * this command may be killed at any point. */
#ifndef LS_CTL_CMD_ALTER_ON_EACH_NODE_H
#define LS_CTL_CMD_ALTER_ON_EACH_NODE_H

#include "plugin/ctl/cmd/alter/plan.h"
#include "plugin/ctl/cmd/alter/related_tables.h"
#include "plugin/ctl/cmd/alter/worker.h"

struct ls_alter_local {
    struct ls_alter_run *run;
    struct ls_alter_related related;
    bool fenced;
    bool began;    /* this run has worked on an open change */
    bool open;     /* which has not ended, or may not have */
    bool changed;  /* it has ended with the change made */
    bool settles;  /* the cluster can end it by itself (settle.h) */
    bool released; /* and has to: some workers have released their locks */
    int64_t tended_us;

    struct ls_alter_worker *workers; /* sorted by UUID, the order in which runs take the locks */
    size_t count;
    int64_t seqno;
    /* The record's note: */
    uint64_t change, before, settings; /* hashes of the clauses, old definition and settings.h */
    int64_t timestamp;
    uint64_t asked; /* the hash of the change that the user has asked for; see steps.h */
};

#define LS_ALTER_EACH_WORKER(l, w)                                                                 \
    for (struct ls_alter_worker * (w) = (l)->workers; (w) < (l)->workers + (l)->count; (w)++)

/* Refuses a statement that does not fit the record. */
bool ls_alter_local_check_statement(struct ls_alter_run *r, bool fenced);
/* After ls_alter_related_find(); the first refuses tables whose names do not fit. */
bool ls_alter_local_check_fence(struct ls_alter_local *l, const struct ls_alter_plan *p);
bool ls_alter_local_make(struct ls_alter_local *l, const struct ls_alter_plan *p);
/* These two take over the change that is open on the run's table. If it settles, the first only
 * waits for its end, and may succeed with the change not made. */
bool ls_alter_local_resume(struct ls_alter_local *l);
bool ls_alter_local_cancel(struct ls_alter_local *l);
void ls_alter_local_free(struct ls_alter_local *l);

#endif
