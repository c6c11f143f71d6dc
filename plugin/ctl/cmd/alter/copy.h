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

/* ---- between copy.c and compare.c ---- */

struct ls_alter_walk {
    struct ls_ctl_bound after, end;
    int64_t rows, most; /* in a chunk */
    int64_t done;
};
void ls_alter_walk_begin(const struct ls_alter_copy *c, struct ls_alter_walk *w);
/* Finds the end of the next chunk, and checks the copy about once a second. */
bool ls_alter_walk_bound(struct ls_alter_copy *c, struct ls_alter_walk *w);
/* Moves behind the chunk, and sizes the next by the time of this one. False at the table's end. */
bool ls_alter_walk_next(const struct ls_alter_copy *c, struct ls_alter_walk *w, int64_t took_us,
                        const char *label);
void ls_alter_walk_end(struct ls_alter_walk *w);
/* Adds "FROM original WHERE in the chunk AND NOT EXISTS (its copy", which the caller closes. */
void ls_alter_add_uncopied(struct ls_ctl_buf *sql, const struct ls_alter_copy *c,
                           const struct ls_alter_walk *w);

#endif
