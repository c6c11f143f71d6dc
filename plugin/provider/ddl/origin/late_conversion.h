/* Converts a new MyISAM, Aria or MEMORY table on a node without patches, which cannot reword a
 * statement. All nodes create the table as it is, and its session converts the empty table to
 * InnoDB before its next statement. If InnoDB cannot take the definition, the table keeps its
 * engine, and its rows are refused. A second statement likewise takes the label from a table for
 * which a client asks InnoDB. For the statement of this thread's connection. */
#ifndef LS_PROVIDER_DDL_ORIGIN_LATE_CONVERSION_H
#define LS_PROVIDER_DDL_ORIGIN_LATE_CONVERSION_H

#include "plugin/provider/ddl/origin/request.h"

/* Plans the second statement if the request needs one. Objects if none would do. */
void ls_late_conversion_examine(struct ls_ddl_request *r, struct ls_ddl_objections *o);
/* Carries that plan out. Call it when a statement has ended. */
void ls_late_conversion_run(void);
/* Holds back a statement that may name a table which another connection has yet to convert. That
 * connection's client has its OK by then, and may use the table through this one. */
void ls_late_conversion_await(const char *text, size_t len);

#endif
