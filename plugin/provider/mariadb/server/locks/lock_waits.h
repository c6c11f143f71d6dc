/* Reads the server's graph of metadata lock waits, as its own deadlock detector does. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCK_WAITS_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCK_WAITS_H

#include <stddef.h>

/* Whether this server's graph can be read. If not, the calls below find no wait. */
bool ls_lock_waits_known(void);

/* These may be called on any thread, and take the locks of the graph. The connection `waiter` must
 * not end meanwhile. */

/* Whether `waiter` waits for a metadata lock of `holder`, directly or through other connections. */
bool ls_lock_waits_for(void *waiter, void *holder);
/* Whether `waiter` waits for a metadata lock. *holder_id is then the CONNECTION_ID() of one that
 * is in its way; 0 is a thread of the server itself. */
bool ls_lock_waits_holder(void *waiter, unsigned long *holder_id);
/* Gets the ids of up to `room` connections that are directly in its way, and returns their number.
 */
size_t ls_lock_waits_holders(void *waiter, unsigned long *ids, size_t room);

/* `blocker` is a client's connection that is in the way of the waiter. It waits for `holder`,
 * directly or through other connections. */
typedef bool ls_lock_must_yield(void *ctx, void *blocker, void *holder);
/* Makes the first blocker that must yield the victim of a deadlock. Returns whether there is one.
 */
bool ls_lock_waits_break(void *waiter, ls_lock_must_yield *must_yield, void *ctx,
                         unsigned long *blocker_id);
/* Makes `waiter` the victim of a deadlock if `holder` is directly in its way. Returns whether it
 * is. */
bool ls_lock_waits_yield(void *waiter, void *holder);

#endif
