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

#endif
