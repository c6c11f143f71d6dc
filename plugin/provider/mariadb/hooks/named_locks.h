/* Lets the provider decide GET_LOCK(), IS_FREE_LOCK(), IS_USED_LOCK() and RELEASE_LOCK(), and tells
 * it when such a lock ends. A session takes the server's own lock after the cluster's, so the
 * server still counts recursion, checks the arguments, and releases the locks of a connection that
 * ends.
 *
 * Only the server's lock is used by appliers, replays, TOI statements, replication threads and
 * sessions with wsrep_on=OFF. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_NAMED_LOCKS_H
#define LS_PROVIDER_MARIADB_HOOKS_NAMED_LOCKS_H

#include <stdbool.h>
#include <stddef.h>

enum ls_named_result {
    LS_NAMED_GO_ON, /* to the server's lock */
    LS_NAMED_TIMED_OUT,
    LS_NAMED_FAILED, /* the session was killed, or has an error */
};

/* All are called on the session's thread. A `lock` is the provider's handle. */
struct ls_named_lock_calls {
    /* Whether the provider wants to know of locks with this name. */
    bool (*covers)(const char *name);
    bool (*is_on)(void *ctx);
    /* Lowers the time-out by its wait. It may leave *lock NULL, and does so if the session has
     * the lock already. */
    enum ls_named_result (*acquire)(void *ctx, const char *name, bool has_it, double *timeout_s,
                                    void **lock);
    /* The session has got the server's lock without a handle. */
    void *(*adopt)(void *ctx, const char *name);
    /* is_single: the session releases no other lock in the same call. */
    void (*release)(void *ctx, void *lock, bool is_single);
    /* *id is the holder's connection id, or 0. False: as LS_NAMED_FAILED. */
    bool (*find_holder)(void *ctx, const char *name, unsigned long *id);
    /* Copies the name of one of the cluster's locks that the session holds. False: it has none. */
    bool (*find_held)(void *ctx, char *name, size_t size);
};

/* For hooks.c, after ls_hook_read_lock(). */
bool ls_hook_named_locks(void);
/* NULL forgets the handles; no session may be in a call then. */
void ls_named_locks_intercept(const struct ls_named_lock_calls *calls, void *ctx);

/* For those calls. */
void ls_named_locks_fail(unsigned code, const char *text);
bool ls_named_locks_client_is_gone(void);

/* For this thread's session, outside the four functions: */

/* Whether it holds one of the cluster's locks. The functions below may be called only then. */
bool ls_named_locks_are_held(void);
/* False if its present statement has not evaluated RELEASE_LOCK(). */
bool ls_named_locks_statement_may_have_released(void);
/* Does what RELEASE_LOCK() does. */
void ls_named_locks_release(const char *name, size_t len);
/* Releases all of the cluster's locks that it holds, however often it has taken each. */
void ls_named_locks_release_all(void);

#endif
