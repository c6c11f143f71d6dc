/* The job table: a replicated record of an unfinished copy, beside the table that is copied.
 *
 * Its first row names the run that owns the copy, and has a counter which that run raises twice a
 * second. Certification orders all changes of the row, so runs on different nodes exclude each
 * other; a run whose counter is stalled is replaced. The second row is the triggers': they record
 * there that a write did not fit the shadow table. */
#ifndef LS_CTL_CMD_ALTER_JOB_H
#define LS_CTL_CMD_ALTER_JOB_H

#include "plugin/ctl/cmd/alter/run.h"
#include "plugin/ctl/compare/latch.h"
#include "wsrep/os/thread.h"

#define LS_ALTER_FAULT_ROW "2"

enum ls_alter_phase {
    LS_ALTER_SETUP, /* the shadow table or triggers may be incomplete */
    LS_ALTER_COPY,
    LS_ALTER_SWAP, /* the rename may have been sent */
    LS_ALTER_UNDO, /* the objects are being removed */
    LS_ALTER_DONE, /* the same after the rename */
};

struct ls_alter_job {
    bool owned;
    bool inherited; /* from an earlier run, whose record the fields below show */
    enum ls_alter_phase phase;
    char *change;
    bool same_definition; /* the table is defined as it was when that copy began */

    struct ls_alter_run *run;
    int64_t owner;
    struct ls_latch stops;
    ls_thread thread;
    bool beating;
};

/* Tables or triggers of an earlier run exist. */
bool ls_alter_job_has_remains(struct ls_alter_run *r, bool *found);
/* Becomes the owner of the table's job, which it creates if need be. Refuses while another run is
 * alive. Sets the run's names. */
bool ls_alter_job_take_ownership(struct ls_alter_run *r, struct ls_alter_job *j);
/* Records a new copy in LS_ALTER_SETUP, under new names. */
bool ls_alter_job_renew(struct ls_alter_job *j, const char *definition);
bool ls_alter_job_enter(struct ls_alter_job *j, enum ls_alter_phase phase);
/* Fails if another run has taken over. */
bool ls_alter_job_is_ours(struct ls_alter_job *j);
/* The same, or if a trigger has recorded a write that did not fit. */
bool ls_alter_job_check(struct ls_alter_job *j);
/* Enters LS_ALTER_SWAP, unless the check fails. From then on a write that does not fit is refused
 * to its client, since no check can follow before the rename. Entering another phase ends that. */
bool ls_alter_job_seal(struct ls_alter_job *j);

/* Drops the triggers and tables of all copies. With `all`, the job table too. */
bool ls_alter_job_sweep(struct ls_alter_job *j, bool all);
/* Leaves the job to the next run, if it still exists, and frees it. Never fails. */
void ls_alter_job_release(struct ls_alter_job *j);

#endif
