/* Breaks the deadlock between LOCK TABLES and the order of write-sets.
 *
 * The server never BF-aborts a session that holds LOCK TABLES: an applier or a TOI statement waits
 * for it. If that session then writes, its seqno comes later, and each waits for the other forever.
 * The earlier seqno cannot yield, because the other nodes have committed it. So the session yields:
 * its connection is closed, which releases the locks in a way that its client cannot overlook.
 *
 * Without patches only its statement fails, and it keeps the locks. The keys of the next seqno then
 * stand for the lock graph. A certified transaction cannot yield so; see held_tables.h. */
#ifndef LS_PROVIDER_CLIENT_LOCKED_H
#define LS_PROVIDER_CLIENT_LOCKED_H

#include <stdint.h>

struct ls_provider;

constexpr int64_t LS_LOCKED_CHECK_US = 200'000; /* between two checks of a session that waits */
#define LS_LOCKED_UNORDERED INT64_MAX

/* Whether this thread's connection holds LOCK TABLES and is in such a deadlock with its write-set
 * `seqno`. *waiter is then the seqno that waits for it. */
bool ls_locked_is_deadlock(struct ls_provider *p, int64_t seqno, int64_t *waiter);

/* Logs the deadlock and closes this thread's connection, or fails its statement. fate: what becomes
 * of that statement. */
void ls_locked_yield(int64_t waiter, const char *fate);
/* Closes this thread's connection and returns it, if its session holds LOCK TABLES; else returns
 * NULL. Call it before a replay, which would wait for those locks. */
void *ls_locked_yield_to_replay(void);

#endif
