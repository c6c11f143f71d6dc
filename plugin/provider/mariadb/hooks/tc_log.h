/* Lets a transaction with a savepoint commit like any other, on a server without log_bin (rule 61).
 *
 * There a savepoint makes the binary log's cache count as a second writer. So the server commits in
 * two phases, and syncs both InnoDB's prepare and an entry in tc.log. Neither serves a certified
 * transaction that has changed InnoDB alone, so both are left out. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_TC_LOG_H
#define LS_PROVIDER_MARIADB_HOOKS_TC_LOG_H

#include <stdint.h>

/* For hooks.c, after the hook on InnoDB's prepare. With log_bin it only verifies the place. */
bool ls_hook_tc_log(void);
/* Call it in place of each call of InnoDB's prepare, with its arguments. False: that must be
 * called. */
bool ls_tc_log_omits_prepare(uintptr_t a, uintptr_t b, uintptr_t c);

#endif
