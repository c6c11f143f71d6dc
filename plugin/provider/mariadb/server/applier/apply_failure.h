/* Finds the failures of an applier that the server reports late, or not at all.
 *
 * These functions tell whether it has failed to apply this thread's rows, when it asks for the
 * commit order. The server passes the error only when it leaves that order, and has by then stored
 * a position past the write-set. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLY_FAILURE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_APPLY_FAILURE_H

#include <stdatomic.h>
#include <stddef.h>

constexpr size_t LS_RAISED_MESSAGE_SIZE = 512; /* the server has none that is longer */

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
/* Records an error that the audit interface reports, before the connection has it. */
void ls_apply_failure_note_audited(unsigned code, const char *message);
/* Returns this thread's errors since the reset, in their order; NULL behind the last. Those that
 * the server had cleared when it raised the next are left out. */
const struct ls_raised_error *ls_apply_failure_error(size_t index);
/* False also if it cannot be read from this server. */
bool ls_apply_failure_is_seen(bool fragment);

/* ---- the error of a TOI statement ---- */

/* Sees the error of a TOI statement on an applier, which the server clears under
 * wsrep_ignore_apply_errors before the provider hears of it. */

/* The server's Internal_error_handler, and what it has seen. */
struct ls_error_watch {
    const void *functions;
    void *outer;
    void *connection; /* NULL: this server cannot be watched */
    unsigned error;
    char text[512];   /* its message; the server has none that is longer */
    unsigned refusal; /* the last error that was one of the session's (error_classes.h); 0: none */
    const atomic_bool *swallows; /* may be set after the begin: whether the server sees no error */
};

/* Around the apply callback, on its thread. The end returns the statement's error; 0: none.
 * Two kinds may have one and succeed: OPTIMIZE and its kin, which report it as a row, and ALTER
 * TABLE IF EXISTS without a table. */
void ls_hidden_error_begin(struct ls_error_watch *w);
unsigned ls_hidden_error_end(struct ls_error_watch *w);

#endif
