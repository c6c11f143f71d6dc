/* Lets a dump create a MyISAM, Aria or MEMORY table again that it has just dropped, on a node that
 * cannot reword the statement. A refusal would leave no table. All nodes create it as it is, and
 * the session converts the empty table to InnoDB before its next statement. If InnoDB cannot take
 * the definition, the table keeps its engine, and its rows are refused. */
#ifndef LS_PROVIDER_DDL_ORIGIN_LATE_CONVERSION_H
#define LS_PROVIDER_DDL_ORIGIN_LATE_CONVERSION_H

#include "plugin/sql/statement.h"

/* Returns whether this thread's CREATE TABLE of `n` is such a one, and then plans the conversion.
 */
bool ls_late_conversion_plan(const struct ls_statement *st, const struct ls_table_name *n);
/* Carries that plan out. Call it when a statement has ended. */
void ls_late_conversion_run(void);

#endif
