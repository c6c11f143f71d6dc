/* Keeps a script from emptying a table that it then cannot fill, because cluster.other_engines
 * refuses the table or its rows. For the statement of this thread's connection. */
#ifndef LS_PROVIDER_DDL_ORIGIN_EMPTYING_H
#define LS_PROVIDER_DDL_ORIGIN_EMPTYING_H

#include "plugin/provider/ddl/origin/request.h"

/* Objects to a TOI statement that would do so, or else notes what it drops. */
void ls_emptying_examine(const struct ls_ddl_request *r, struct ls_ddl_objections *o);

/* Whether the connection has dropped a table of this name, or its database. Its new table is then
 * converted, and a dump's keeps its AUTO partitions, because a refusal would leave none. */
bool ls_emptying_has_dropped(const struct ls_table_name *t);

/* Lets a dump create a MyISAM, Aria or MEMORY table again that it has just dropped, on a node that
 * cannot reword the statement. A refusal would leave no table. All nodes create it as it is, and
 * the session converts the empty table to InnoDB before its next statement. If InnoDB cannot take
 * the definition, the table keeps its engine, and its rows are refused.
 *
 * Returns whether the request is such a CREATE TABLE, and then plans the conversion. */
bool ls_late_conversion_plan(struct ls_ddl_request *r);
/* Carries that plan out. Call it when a statement has ended. */
void ls_late_conversion_run(void);

#endif
