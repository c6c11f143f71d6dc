/* Fills the shadow table, and compares it with the original, in chunks of the primary key. */
#ifndef LS_CTL_CMD_ALTER_COPY_H
#define LS_CTL_CMD_ALTER_COPY_H

#include "plugin/ctl/cmd/alter/job.h"
#include "plugin/ctl/cmd/alter/pace.h"
#include "plugin/ctl/cmd/alter/plan.h"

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

#endif
