/* Examines a CREATE TABLE ... SELECT, whose table the other nodes might get only in part, or not at
 * all. It is a transaction, and with OR REPLACE drops the old table long before its commit. */
#ifndef LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H
#define LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H

#include "plugin/provider/ddl/origin/request.h"

/* Finds what speaks against such a statement of a client, before it begins. */
void ls_create_select_examine(struct ls_ddl_hooked *s, struct ls_ddl_objections *o);

#endif
