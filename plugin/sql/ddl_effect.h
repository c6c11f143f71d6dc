/* Decides whether a statement leaves a table's logged rows readable and valid. Only forms that are
 * recognised count as harmless. */
#ifndef LS_SQL_DDL_EFFECT_H
#define LS_SQL_DDL_EFFECT_H

#include "plugin/sql/search.h"

/* False only if it cannot have changed the table's columns, added a CHECK constraint, or replaced
 * or emptied the table. */
bool ls_ddl_may_change_columns(const struct ls_logged_sql *s, const char *db, const char *table);

#endif
