/* Sees the error of a TOI statement on an applier, which the server clears under
 * wsrep_ignore_apply_errors before the provider hears of it. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_HIDDEN_ERROR_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_HIDDEN_ERROR_H

#include <stdatomic.h>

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
