/* Decides how a change is made, by trying it on an empty copy of the table, and relates the columns
 * and rows of the changed table to the original's. */
#ifndef LS_CTL_CMD_ALTER_PLAN_H
#define LS_CTL_CMD_ALTER_PLAN_H

#include "plugin/ctl/cmd/alter/exact_conversions.h"
#include "plugin/ctl/cmd/alter/table.h"
#include "plugin/ctl/schema/chunks.h"

#define LS_ALTER_ALTERNATIVE                                                                       \
    "A plain ALTER TABLE can do it, and may pause commits on all nodes while it runs"

enum ls_alter_method {
    LS_ALTER_UNDECIDED,
    LS_ALTER_BY_INSTANT,
    LS_ALTER_BY_ONLINE,
    LS_ALTER_BY_COPY,
    LS_ALTER_BY_FENCE,
};

/* Which writes wait for the change as a plain statement (ahead.h). */
struct ls_alter_ahead {
    const char *obstacle; /* why all writes of the cluster do; NULL: the table is built ahead */
    bool is_small;        /* the obstacle is the table's size, so that wait is short */
    bool locks_as_tried;  /* all nodes take the locks that the empty copy shows */
    bool in_place, copies_online; /* how the server makes it */
    json_t *locked; /* [database, table] of those whose writers the server stops; NULL: none */
};

struct ls_alter_plan {
    struct ls_alter_table original, changed;
    const char *algorithm; /* "INSTANT" or "NOCOPY"; NULL: the change reads the rows */
    bool without_lock;     /* the server accepts it with ALGORITHM=INPLACE, LOCK=NONE */
    bool super;            /* the account has that privilege */
    enum ls_alter_method method;
    bool in_steps;                 /* steps.h; the method is that of the slow ones */
    struct ls_ctl_buf passed_over; /* why the methods before it do not serve */

    struct ls_alter_ahead ahead;

    /* For a copy: */
    bool from_text; /* the shadow table is made from SHOW CREATE TABLE */
    struct ls_ctl_layout layout;
    const struct ls_alter_key *identity; /* the changed table's key that finds a row's copy */
};

/* Whether its slow work is done by ALTER TABLE. */
static inline bool ls_alter_plan_is_plain(const struct ls_alter_plan *p)
{
    return p->method == LS_ALTER_BY_ONLINE || p->method == LS_ALTER_BY_FENCE;
}

/* Fills in the tables and the algorithm. Free the plan in any case. */
bool ls_alter_plan_try(struct ls_alter_run *r, struct ls_alter_plan *p);
/* Drops the empty copies that killed runs have left on any node. Needs the SUPER privilege. */
bool ls_alter_plan_tidy(struct ls_alter_run *r);
/* Finds the source of each column of the changed table. */
bool ls_alter_plan_columns(struct ls_alter_run *r, struct ls_alter_plan *p);
/* Whether the server reads a default of the change in the session's time zone. After that. */
bool ls_alter_plan_reads_zone(const struct ls_alter_run *r, const struct ls_alter_plan *p);
/* This key of the changed table has all columns of a unique key of the original. `alike`: with
 * the same prefixes and collations, so that it cannot be stricter. */
bool ls_alter_key_covers(const struct ls_alter_plan *p, const struct ls_alter_key *key, bool alike);
/* Fills in what a copy needs, or refuses a change that a copy cannot make exactly. */
bool ls_alter_plan_copy(struct ls_alter_run *r, struct ls_alter_plan *p);
void ls_alter_plan_free(struct ls_alter_plan *p);

/* Pieces of SQL. `row` is what qualifies the original's columns: NEW, OLD, or a table. */

/* The shadow table's columns that are written, then `between`, then the values for them. */
void ls_alter_add_insert(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *between,
                         const char *row);
/* The condition that finds the copy of `row` in the table `shadow`. */
void ls_alter_add_match(struct ls_ctl_buf *sql, const struct ls_alter_plan *p, const char *shadow,
                        const char *row);

#endif
