/* What the default of a new column depends on. It fills the rows that exist, so it decides which
 * methods give all nodes the values of a plain ALTER TABLE. Unless they say otherwise, all are
 * false for any other column. */
#ifndef LS_CTL_CMD_ALTER_DEFAULTS_H
#define LS_CTL_CMD_ALTER_DEFAULTS_H

#include "plugin/ctl/cmd/alter/table.h"

/* It may give each node another value, although all have the same time and settings. A function
 * that is not known counts as such. */
bool ls_alter_is_unrepeatable(const struct ls_table_column *c);
/* It reads the statement's time; and also the fraction of a second. */
bool ls_alter_takes_time(const struct ls_table_column *c);
bool ls_alter_takes_fraction(const struct ls_table_column *c);
/* It reads the session's time zone. So does the new literal of a TIMESTAMP that exists. */
bool ls_alter_takes_zone(const struct ls_table_column *c);
/* It reads that, or the session's account or other settings, which in a trigger are the writer's.
 */
bool ls_alter_takes_session(const struct ls_table_column *c);

/* These two are for any column. It is a TIMESTAMP whose default is printed and read in the
 * session's zone; it is a stored generated column whose values depend on the settings of their
 * writer. */
bool ls_alter_has_local_literal(const struct ls_table_column *c);
bool ls_alter_stores_session(const struct ls_table_column *c);

#endif
