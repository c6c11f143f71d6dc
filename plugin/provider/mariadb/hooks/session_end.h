/* Lets the provider act before the server rolls back the transaction of a session that ends. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SESSION_END_H
#define LS_PROVIDER_MARIADB_HOOKS_SESSION_END_H

#include "wsrep/base/hash.h"

/* Its functions are called on the session's thread. */
struct ls_session_end_watcher {
    void (*ends)(void); /* it may run statements */
    /* The session has inserted a row into the table with this schema and name, while its
     * unique_checks are off. The server may pass no key for it. */
    void (*has_inserted)(const struct ls_piece name[2]);
};

/* NULL ends that. */
void ls_session_end_watch(const struct ls_session_end_watcher *w);
/* For the hook on write_row(), after a row is written. */
void ls_session_end_note_insert(const void *handler);

/* For hooks.c. */
bool ls_hook_session_end(void);

#endif
