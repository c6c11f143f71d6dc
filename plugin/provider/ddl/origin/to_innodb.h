/* Carries out cluster.other_engines for a new table that asks for MyISAM, Aria or MEMORY. To
 * convert it, the client's session executes a reworded statement in place of its own. So the other
 * nodes, the binary log and a restore get that text, and decide nothing. */
#ifndef LS_PROVIDER_DDL_ORIGIN_TO_INNODB_H
#define LS_PROVIDER_DDL_ORIGIN_TO_INNODB_H

#include "plugin/sql/statement.h"

/* Refuses a new MyISAM, Aria or MEMORY table, for cluster.other_engines=refuse. */

/* Gives this thread's statement the error, and returns false as its result. */
bool ls_engine_refusal_fail(const struct ls_table_name *t, const char *engine);

/* Returns which of the three engines this CREATE TABLE would give to the table t, or NULL. */
const char *ls_engine_refusal_of_create(const struct ls_sql_text *text,
                                        const struct ls_table_name *t);

/* Intercepts CREATE TABLE from now on. ls_statement_session_init() must have succeeded. */
void ls_to_innodb_start(void);

/* Applies cluster.other_engines to this thread's ALTER TABLE, before it begins. Returns true if it
 * has refused the statement or executed it in another form; *ok is then its result. catch_up() must
 * wait until this node has applied what it has received. */
bool ls_to_innodb_alter(void (*catch_up)(void), bool *ok);

/* Whether the table has the label of a converted one. It needs no hook. */
bool ls_to_innodb_has_converted(const struct ls_table_name *t);

#endif
