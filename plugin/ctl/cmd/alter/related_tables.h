/* The tables that foreign keys tie to the altered one. ALTER TABLE locks its parents and children,
 * and a write locks every table that its cascades can reach, so all of these belong to the fence.
 */
#ifndef LS_CTL_CMD_ALTER_RELATED_TABLES_H
#define LS_CTL_CMD_ALTER_RELATED_TABLES_H

#include "plugin/ctl/cmd/alter/run.h"

struct ls_alter_related {
    json_t *tables; /* an array of [database, table], the altered table first */
    size_t fenced;  /* so many of them belong to the fence */
    /* The fenced tables, then those whose writes can check or cascade into one of them. */
    json_t *affected;
};

/* The rest are the tables whose writers lock rows of a child. Those take writes throughout, but the
 * provider holds their writers back while the statement locks the children. */
bool ls_alter_related_find(struct ls_alter_run *r, struct ls_alter_related *out);

/* The tables that a build locks: the altered one, and for a copy its old and new parents. As
 * `tables` above, for json_decref(); NULL after a failure. */
json_t *ls_alter_related_locked(struct ls_alter_run *r, bool copies);

#endif
