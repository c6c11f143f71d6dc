/* Which of the server's errors a TOI statement can have on its origin alone. An error does not say
 * what the statement has changed before (plugin/records/step.h). */
#ifndef LS_PROVIDER_MARIADB_REFUSALS_H
#define LS_PROVIDER_MARIADB_REFUSALS_H

#include <stdbool.h>

enum ls_refusal {
    LS_REFUSAL_NONE,    /* success, or an error that all equal nodes get */
    LS_REFUSAL_SESSION, /* by the session's locks or account: no applier gets this error */
    LS_REFUSAL_METHOD,  /* of ALTER TABLE, by the session's setting or the statement's own clause */
};

enum ls_refusal ls_refusal_of(unsigned error);
/* Whether the error says that a table is missing, also one below a view. */
bool ls_refusal_misses_table(unsigned error);

#endif
