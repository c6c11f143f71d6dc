/* Decides which TOI statements may be executed again after a failure, for rule 26 (votes on
 * errors). */
#ifndef LS_PROVIDER_DDL_RULES_ATOMIC_H
#define LS_PROVIDER_DDL_RULES_ATOMIC_H

#include "wsrep/api/wsrep_api.h"

/* Whether the statement is of a kind that changes either a definition file or nothing. */
bool ls_ddl_is_atomic(wsrep_buf_t events);

#endif
