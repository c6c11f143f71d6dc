/* An *ordered write* is DML on a MyISAM or Aria table that all nodes execute as a TOI statement.
 * Its table is in the mysql schema, or has a storage engine that wsrep_mode names. The server
 * begins the TOI if wsrep_mode covers the statement's first table, and this file in all other
 * cases. Both then take the way of DDL, on which this file judges them. */
#ifndef LS_PROVIDER_DDL_ORIGIN_WRITES_H
#define LS_PROVIDER_DDL_ORIGIN_WRITES_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_provider;

/* Orders the clients' writes from now on. It needs patches. NULL ends that. */
void ls_writes_watch(struct ls_provider *p);

/* Whether this node would order a client's write to this table. */
bool ls_writes_are_ordered(const struct ls_table_name *n);

/* Returns why a dump could drop the tables of the mysql schema but not fill them again on all
 * nodes, or NULL. */
const char *ls_writes_obstacle_to_reload(struct ls_provider *p, const struct ls_ddl_request *r);

/* Finds what keeps an ordered write from being repeated on the other nodes, and gives its events
 * the values of its user variables and the hashes of its passwords. It does nothing for other
 * statements. */
void ls_writes_examine(struct ls_provider *p, struct ls_ddl_request *r,
                       struct ls_ddl_objections *o);

/* Makes the rows of an ordered write durable that has just ended on its origin. */
void ls_writes_end(const struct ls_ddl_request *r);

#endif
