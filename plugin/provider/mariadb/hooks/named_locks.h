/* Lets the provider decide GET_LOCK(), IS_FREE_LOCK(), IS_USED_LOCK() and RELEASE_LOCK(), and tells
 * it when such a lock ends. A session takes the server's own lock after the cluster's, so the
 * server still counts recursion, checks the arguments, and releases the locks of a connection that
 * ends.
 *
 * Only the server's lock is used by appliers, replays, TOI statements, replication threads and
 * sessions with wsrep_on=OFF. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_NAMED_LOCKS_H
#define LS_PROVIDER_MARIADB_HOOKS_NAMED_LOCKS_H

#include <stddef.h>

enum [[nodiscard]] ls_named_result {
    LS_NAMED_GO_ON, /* to the server's lock */
    LS_NAMED_TIMED_OUT,
    LS_NAMED_FAILED, /* the session was killed, or has an error */
};

/* All are called on the session's thread. A `lock` is the provider's handle. */
struct ls_named_lock_calls {
    /* Whether the provider handles locks with this name. */
    bool (*covers)(const char *name);
    bool (*is_on)(void *ctx);
    /* Takes the cluster's lock, and lowers *timeout_s by the time that it has waited. It may leave
     * *lock NULL, and does so if the session has the lock already. */
    enum ls_named_result (*acquire)(void *ctx, const char *name, bool has_it, double *timeout_s,
                                    void **lock);
    /* Returns a handle for a lock that the session has got from the server alone. */
    void *(*adopt)(void *ctx, const char *name);
    /* Releases the lock. `is_single` says that the session releases no other one in the same
     * call. */
    void (*release)(void *ctx, void *lock, bool is_single);
    /* Sets *id to the holder's connection id, or 0. Returns false after a kill or an error. */
    bool (*find_holder)(void *ctx, const char *name, unsigned long *id);
    /* Copies the name of one of the cluster's locks that the session holds. False: it has none. */
    bool (*find_held)(void *ctx, char *name, size_t size);
};

/* Installs the hook, for hooks.c, after ls_hook_read_lock(). Returns false if it cannot. */
bool ls_hook_named_locks(void);
/* Has the four functions make these calls from now on. NULL ends that and forgets the handles; no
 * session may be in a call then. */
void ls_named_locks_intercept(const struct ls_named_lock_calls *calls, void *ctx);

/* Gives this thread's statement an error, from within one of those calls. */
void ls_named_locks_fail(unsigned code, const char *text);

/* The rest concerns this thread's session, outside the four functions. */

/* ---- a release that the server refuses ---- */

/* Releases the named locks of a statement that the server refuses with error 1213.
 *
 * The server reports the abort of an idle transaction to the next statement, without running it. If
 * that is the RELEASE_LOCK() of an application's clean-up, or a pool's reset, the connection
 * would keep the cluster's lock for good. The client still gets the error, since its transaction is
 * lost. */

/* Carries out the releases if this error refuses such a statement. Call it for the first error of a
 * statement, before the server takes it. */
void ls_refused_release_note_error(unsigned code);

#endif
