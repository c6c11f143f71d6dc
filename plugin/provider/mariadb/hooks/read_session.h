/* Says what wsrep_sync_wait asks of this thread's statement, and brings the wait to where the
 * server omits it: LOCK TABLES, a connection that a pool has reset (MDEV-41385), a subquery outside
 * a SELECT, CREATE TABLE ... SELECT, and a write that begins a transaction or is one by itself.
 *
 * The server makes no call before these. The first one is that of InnoDB's external_lock(), when
 * the statement has its metadata locks and has read no row. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_READ_SESSION_H
#define LS_PROVIDER_MARIADB_HOOKS_READ_SESSION_H

/* Whether the statement is a SELECT that names no stored function, and tables of
 * information_schema, performance_schema and sys at most. False if its session has asked for the
 * wait, by another value than the global one or by that for SHOW: programs use SELECT 1 to catch
 * up. */
bool ls_read_session_needs_no_wait(void);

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
};

/* Names the functions that wait for a client's thread. NULL ends that. */
void ls_read_session_watch(const struct ls_read_waiter *waiter, void *ctx);

/* For the hook on external_lock(), when a statement takes a table. Returns 0, or a handler's error.
 */
int ls_read_session_lock(void *connection, const void *handler);
/* For that hook, when the statement releases a table or has failed to take one. */
void ls_read_session_unlock(const void *handler);
/* That hook is in place. */
void ls_read_session_sees_locks(void);
/* Call it when the server releases a transaction, which may have sent a write-set. */
void ls_read_session_release(bool has_sent);

#endif
