/* Changes that would give each node other values in one statement: a new column whose default is
 * random, and numbers for the rows of a table without a key.
 *
 * They are made in steps, each of which is an ordinary change that leaves the nodes equal and the
 * table usable. Invisible helper columns carry the work from one step to the next, and are all that
 * a later run needs to go on:
 *
 * 1. A table without a key gets one, numbered by the rows' content (schema/add_key.h).
 * 2. Each random column gets a helper with its default, which replicated UPDATEs fill.
 * 3. The change itself drops that key, and takes each random column's values from its helper.
 * 4. Those columns get their own defaults, and the helpers go. */
#ifndef LS_CTL_CMD_ALTER_STEPS_H
#define LS_CTL_CMD_ALTER_STEPS_H

#include "plugin/ctl/cmd/alter/plan.h"

#define LS_ALTER_BY_HAND "Add the column without its default, and fill it with UPDATE"

struct ls_alter_steps {
    struct ls_alter_run *run;
    bool (*make)(void *ctx); /* makes the run's change, which is one step then */
    void *ctx;
    bool remains; /* the table has helpers */
    bool began;   /* this run has started a step */
    bool changed; /* the change is made */
};

bool ls_alter_steps_needed(const struct ls_alter_plan *p);
/* Whether they begin with a key. */
bool ls_alter_steps_add_key(const struct ls_alter_plan *p);
/* Refuses a change that needs steps, if they cannot make it. */
bool ls_alter_steps_check(struct ls_alter_run *r, const struct ls_alter_plan *p);

/* Sets `remains`. */
bool ls_alter_steps_find(struct ls_alter_steps *s);
/* Makes the run's change, from wherever an earlier run has stopped. */
bool ls_alter_steps_make(struct ls_alter_steps *s);
/* Removes the helpers. */
bool ls_alter_steps_cancel(struct ls_alter_steps *s);

#endif
