/* Finds out what the failure of a TOI statement is, and what it has left, for
 * apply/failure_rule.h. Call these on the statement's thread, when it has just ended. */
#ifndef LS_PROVIDER_DDL_FAILURE_H
#define LS_PROVIDER_DDL_FAILURE_H

#include "plugin/provider/apply/votes.h"

struct ls_ddl_run;
struct ls_provider;

/* Describes the failure. `text` is the error's message, or "". `report` is what the server has
 * passed to the provider; NULL: nothing. */
struct ls_failure ls_ddl_failure_of(const struct ls_provider *p, const struct ls_ddl_run *r,
                                    unsigned error, const char *text, const wsrep_buf_t *report);

/* Whether the error needs a vote even if wsrep_ignore_apply_errors has hidden it; 0: none. */
bool ls_ddl_is_incidental(unsigned error);

/* Whether this error leaves the node with the replicated definitions and rows that success would
 * have left. */
bool ls_ddl_failure_is_harmless(const struct ls_ddl_run *r, unsigned error);

/* Whether it has failed to alter a table whose rows are not replicated, because of those rows. That
 * is no reason for a vote: the loser's SST could erase their only copy. */
bool ls_ddl_has_failed_by_own_rows(const struct ls_ddl_run *r, unsigned error);

#endif
