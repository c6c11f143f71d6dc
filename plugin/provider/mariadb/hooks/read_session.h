/* Makes each transaction of a client wait once, before it reads (rule 25), and gives a wsrep
 * transaction to each statement that takes a table of InnoDB.
 *
 * The server asks for a wait before BEGIN, and before a SELECT outside a transaction. Any other
 * transaction waits at its first call of InnoDB's external_lock(), when the statement has its
 * metadata locks and has read no row. server/session/wait_state.h decides in both places. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_READ_SESSION_H
#define LS_PROVIDER_MARIADB_HOOKS_READ_SESSION_H

#include <stdint.h>

/* Returns whether the server's call for a causal wait needs one. If so, call the second function
 * with its result. That returns whether the server must ask again for the next statement of the
 * same request, which it does if it gets no position. */
bool ls_read_session_begin_call(void);
bool ls_read_session_end_call(bool is_current);

/* Whether this is a client's session whose reads wait. False where that cannot be read. */
bool ls_read_session_waits(void);
/* Whether its LOCK TABLES has waited. It can read only those tables, and they do not change. */
bool ls_read_session_has_current_locks(void);
/* Whether the statement is a LOCK TABLES, or a FLUSH that keeps tables locked in the same way. */
bool ls_read_session_takes_locks(void);

enum ls_read_wait {
    LS_READ_CURRENT,
    LS_READ_FAILED,
    LS_READ_BLOCKS, /* a write-set that it needs waits for one of its locks */
};

struct ls_read_waiter {
    /* Waits for all that was committed before the call. */
    enum ls_read_wait (*wait)(void *ctx);
    /* Continues a wait that has ended with LS_READ_BLOCKS, once the locks are released. */
    enum ls_read_wait (*resume)(void *ctx);
    /* Whether the session holds a lock under which it needs no wait. */
    bool (*has_current_lock)(void *ctx);
    /* Whether a write may put its wait off at present. Sets the position that it will read. */
    bool (*may_put_off)(void *ctx, int64_t *applied);
    /* Makes that wait afterwards. LS_READ_BLOCKS: what was read at this position may be stale. */
    enum ls_read_wait (*confirm)(void *ctx, int64_t applied);
};

/* Names the functions that wait for a client's thread. NULL ends that. */
void ls_read_session_watch(const struct ls_read_waiter *waiter, void *ctx);

/* For the hook on external_lock(), when a statement takes a table with a lock of this type. Returns
 * 0, or a handler's error. Before a write waits, `puts_off` is asked whether it goes without. */
int ls_read_session_lock(void *connection, const void *handler, int type,
                         bool (*puts_off)(void *connection, const void *handler));
/* These two call the waiter's functions of the same names. */
bool ls_read_session_may_put_off(int64_t *applied);
enum ls_read_wait ls_read_session_confirm(int64_t applied);
/* Makes the wait that a running statement has put off. `applied` is NULL unless it has read or
 * written rows. Returns 0, or a handler's error. */
int ls_read_session_wait_late(void *connection, const int64_t *applied);
/* For the hook on start_stmt(), with its type, when a statement uses a table that is locked. */
void ls_read_session_use(void *connection, const void *handler, int type);
/* For the first hook, when the statement releases a table or has failed to take one. */
void ls_read_session_unlock(const void *handler);
/* Notes that those hooks are in place. Returns false if this server cannot use them. */
bool ls_read_session_sees_locks(void);
/* Call it when the server releases a transaction, which may have sent a write-set. */
void ls_read_session_release(bool has_sent);
/* Whether the statement is a SELECT that names no stored function, and only tables on which the
 * connection with this id has a lock. */
bool ls_read_session_selects_tables_of(unsigned long holder);

#endif
