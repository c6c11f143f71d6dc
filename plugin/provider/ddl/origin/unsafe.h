/* Recognises TOI statements that would succeed on all nodes, and leave them with different data.
 * The option ddl.unsafe says whether they are refused or reported.
 *
 * The answer can depend on the statement's table, which can change until the statement is ordered.
 * So such a one is held. Its table is read before, however long that takes, and at its turn the log
 * shows whether that still holds. */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNSAFE_H
#define LS_PROVIDER_DDL_ORIGIN_UNSAFE_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_provider;

/* Finds the hazards of a new statement. If its table could still give it one, this sets
 * may_become_unsafe in its facts; only then do the other two functions do anything. */
void ls_unsafe_examine(struct ls_provider *p, struct ls_ddl_request *r,
                       struct ls_ddl_objections *o);
/* Reads the table again if it is known to have changed. Call it each time before the statement is
 * ordered. */
void ls_unsafe_examine_again(struct ls_provider *p, struct ls_ddl_request *r,
                             struct ls_ddl_objections *o);
/* Searches the log for a write to the table since it was read. */
void ls_unsafe_examine_at_turn(struct ls_provider *p, struct ls_ddl_request *r, int64_t seqno,
                               struct ls_ddl_objections *o);

#endif
