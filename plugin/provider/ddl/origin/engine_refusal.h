/* Refuses a new MyISAM, Aria or MEMORY table, for cluster.other_engines=refuse. */
#ifndef LS_PROVIDER_DDL_ORIGIN_ENGINE_REFUSAL_H
#define LS_PROVIDER_DDL_ORIGIN_ENGINE_REFUSAL_H

#include "plugin/sql/statement.h"

/* Gives this thread's statement the error, and returns false as its result. */
bool ls_engine_refusal_fail(const struct ls_table_name *t, const char *engine);

/* Returns which of the three engines this CREATE TABLE would give to the table t, or NULL. */
const char *ls_engine_refusal_of_create(const struct ls_sql_text *text,
                                        const struct ls_table_name *t);

#endif
