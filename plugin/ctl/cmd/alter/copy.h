/* Fills the shadow table, and compares it with the original, in chunks of the primary key. It also
 * creates, swaps in and removes the shadow table. */
#ifndef LS_CTL_CMD_ALTER_COPY_H
#define LS_CTL_CMD_ALTER_COPY_H

#include "plugin/ctl/cmd/alter/job.h"
#include "plugin/ctl/cmd/alter/plan.h"
#include "plugin/ctl/cmd/alter/run.h"

#define LS_ALTER_PACE_CHUNKS 256

struct ls_alter_pace {
    int64_t seqnos[LS_ALTER_PACE_CHUNKS]; /* of the latest chunks, as a ring */
    size_t count;
    double rest; /* pause after a chunk, as a share of the chunk's time */
    int64_t reports_us;
    char slow[256]; /* the node that is waited for */
};

struct ls_alter_copy {
    struct ls_alter_run *run;
    const struct ls_alter_plan *plan;
    struct ls_alter_job *job;
    int64_t chunk_us;   /* the time that a chunk should take */
    int64_t chunk_rows; /* 0: as many as take that time */
    int64_t pause_us;   /* after each chunk that is copied */

    int64_t copied, compared; /* rows, by this run */
    int64_t watched_us;
    struct ls_alter_pace pace;
};

/* `resumed`: an earlier run has copied the start of the table. */
bool ls_alter_copy_rows(struct ls_alter_copy *c, bool resumed);
/* Every row of the original has an equal copy. */
bool ls_alter_compare_rows(struct ls_alter_copy *c);
/* The shadow table has no other rows. */
bool ls_alter_compare_counts(struct ls_alter_copy *c);

/* The table `name` is defined as the original was, and has our triggers and no others. */
bool ls_alter_is_unchanged(struct ls_alter_copy *c, const char *name);
/* That, and the shadow table is defined as planned, and the job is in order. */
bool ls_alter_check_copy(struct ls_alter_copy *c);

/* ---- the shadow table ---- */

/* Removes what earlier copies have left, and creates the shadow table and the triggers. */
bool ls_alter_shadow_create(struct ls_alter_copy *c);
/* Puts the complete shadow table in the original's place. The job's phase is LS_ALTER_DONE if and
 * only if that is known to have happened, also after a failure. */
bool ls_alter_shadow_swap(struct ls_alter_copy *c);

/* For a job in LS_ALTER_SWAP: enters LS_ALTER_DONE if the rename has happened. */
bool ls_alter_shadow_settle(struct ls_alter_job *j);
/* Removes the triggers and tables, and with `all` the job. The phase shows afterwards whether a
 * rename that was in flight has made the change after all. */
bool ls_alter_shadow_remove(struct ls_alter_job *j, bool all);

#endif
