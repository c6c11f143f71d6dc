/* Decides how a change is made, by trying it on an empty copy of the table, and relates the columns
 * and rows of the changed table to the original's. */
#ifndef LS_CTL_ALTER_PLAN_H
#define LS_CTL_ALTER_PLAN_H

#include "plugin/ctl/alter/table.h"
#include "plugin/ctl/chunks/chunks.h"

#define LS_ALTER_ALTERNATIVE                                                                       \
    "A plain ALTER TABLE can do it, and pauses commits on all nodes while it runs"

struct ls_alter_plan {
    struct ls_alter_table original, changed;
    const char *algorithm; /* "INSTANT" or "NOCOPY"; NULL: the table must be copied */
    bool super;            /* the account has that privilege */

    /* For a copy: */
    struct ls_ctl_layout layout;
    const struct ls_alter_key *identity; /* the changed table's key that finds a row's copy */
    bool converts_time;                  /* a column changes to or from TIMESTAMP */
};

/* Fills in the tables and the algorithm. Free the plan in any case. */
bool ls_alter_plan_try(struct ls_alter_run *r, struct ls_alter_plan *p);
/* Fills in the rest, or refuses a table that cannot be copied safely. */
bool ls_alter_plan_copy(struct ls_alter_run *r, struct ls_alter_plan *p);
void ls_alter_plan_free(struct ls_alter_plan *p);

/* How a column's type differs from its source's. The first three keep every value that fits. */
enum ls_alter_conversion {
    LS_ALTER_SAME,
    LS_ALTER_NUMBER, /* between integer types */
    LS_ALTER_STRING, /* between text types or collations, or between VARBINARY and BLOB types */
    LS_ALTER_OTHER,
};
enum ls_alter_conversion ls_alter_conversion(const struct ls_alter_column *c);

/* Pieces of SQL. `row` is what qualifies the original's columns: NEW, OLD, or a table. */

/* The shadow table's columns that are written, and the values for them. */
void ls_alter_add_targets(struct ls_ctl_buf *sql, const struct ls_alter_plan *p);
void ls_alter_add_values(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *row);
/* The condition that finds the copy of `row` in the table `shadow`. */
void ls_alter_add_match(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *shadow,
                        const char *row);

#endif
