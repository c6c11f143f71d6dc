/* Tells whether the server has failed to apply this thread's rows, when it asks for the commit
 * order. It passes the error only when it leaves that order, and has by then stored a position
 * past the write-set. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLY_FAILURE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLY_FAILURE_H

#include <stddef.h>

#define LS_RAISED_MESSAGE_SIZE 512 /* the server has none that is longer */

struct ls_raised_error {
    unsigned code;
    char message[LS_RAISED_MESSAGE_SIZE];
};

/* Before the server gets the write-set. */
void ls_apply_failure_reset(void);
/* Whether this error only says that the server could not copy a write-set to its file GRA_*.log,
 * because the kernel cannot read an encrypted one (wsrep/os/paged.h). It must not be raised. */
bool ls_apply_failure_is_of_copy(unsigned code, const char *message);
/* Records an error that the server has raised. `is_first` says that the connection had none before
 * it. */
void ls_apply_failure_note(unsigned code, const char *message, bool is_first);
/* The same for one that the audit interface reports, before the connection has it. */
void ls_apply_failure_note_audited(unsigned code, const char *message);
/* Returns this thread's errors since the reset, in their order; NULL behind the last. Those that
 * the server had cleared when it raised the next are left out. */
const struct ls_raised_error *ls_apply_failure_error(size_t index);
/* False also if it cannot be read from this server. */
bool ls_apply_failure_is_seen(bool fragment);

#endif
