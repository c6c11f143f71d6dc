/* Carries out cluster.other_engines for a new table that asks for MyISAM, Aria or MEMORY. To
 * convert it, the client's session executes a reworded statement in place of its own. So the other
 * nodes, the binary log and a restore get that text, and decide nothing. */
#ifndef LS_PROVIDER_DDL_ORIGIN_TO_INNODB_H
#define LS_PROVIDER_DDL_ORIGIN_TO_INNODB_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_parsed_create;

/* Executes this thread's CREATE TABLE as that option says. Returns whether it has succeeded. */
bool ls_to_innodb_create(struct ls_parsed_create *statement, struct ls_ddl_hooked *s);

/* Applies the option to this thread's ALTER TABLE, before it begins. Returns true if it has refused
 * the statement or executed it in another form; *ok is then its result. catch_up() must wait until
 * this node has applied what it has received. */
bool ls_to_innodb_alter(struct ls_ddl_hooked *s, void (*catch_up)(void), bool *ok);

/* Whether the table has the label of a converted one. It needs no hook. */
bool ls_to_innodb_has_converted(const struct ls_table_name *t);

#endif
