/* Recognises DDL that has failed for a reason of this node, and can be executed again; see rule 26
 * (votes on errors). Such DDL has changed nothing, or only what it changes again. */
#ifndef LS_PROVIDER_DDL_LOCAL_FAILURE_H
#define LS_PROVIDER_DDL_LOCAL_FAILURE_H

#include <stdbool.h>

struct ls_ddl_run;
struct ls_provider;

/* Whether this thread's statement, which has just ended with this error, has failed in that way. */
bool ls_ddl_has_failed_locally(struct ls_provider *p, const struct ls_ddl_run *r, unsigned error);

#endif
