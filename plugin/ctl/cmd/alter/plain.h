/* One replicated ALTER TABLE, instant or not, whose result is then read on the other nodes. */
#ifndef LS_CTL_CMD_ALTER_PLAIN_H
#define LS_CTL_CMD_ALTER_PLAIN_H

#include "plugin/ctl/cmd/alter/plan.h"

struct ls_alter_plain {
    bool began;           /* a statement that is not instant has been sent */
    bool changed;         /* the table has the new definition */
    bool in_doubt;        /* or may have, on some nodes or on all */
    bool unequal;         /* two nodes have different definitions */
    json_t *not_compared; /* names of nodes, for json_decref(); NULL unless the statement has run */
};

/* Clears the plan's algorithm if the statement could give each node other values, or if a node
 * would copy the table. */
bool ls_alter_instant_check(struct ls_alter_run *r, struct ls_alter_plan *p);

/* Runs the statement. Clears the plan's method and what it rested on, and changes nothing, if the
 * table does not allow what its empty copy did: it may have an older row format, or the hidden
 * column of a FULLTEXT index that was dropped. */
bool ls_alter_plain_make(struct ls_alter_run *r, struct ls_alter_plan *p,
                         struct ls_alter_plain *out);

#endif
