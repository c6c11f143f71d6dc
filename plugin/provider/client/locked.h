/* Breaks the deadlock between LOCK TABLES and the order of write-sets.
 *
 * The server never BF-aborts a session that holds LOCK TABLES: an applier or a TOI statement waits
 * for it. If that session then writes, its seqno comes later, and each waits for the other forever.
 * The earlier seqno cannot yield, because the other nodes have committed it. So the session yields:
 * its connection is closed, which releases the locks in a way that its client cannot overlook.
 *
 * Without patches only its statement fails, and it keeps the locks. The keys of the next seqno then
 * stand for the lock graph. A certified transaction cannot yield so; see the next section. */
#ifndef LS_PROVIDER_CLIENT_LOCKED_H
#define LS_PROVIDER_CLIENT_LOCKED_H

#include <stdint.h>

struct ls_provider;
struct ls_trx;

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

/* ---- the tables of each connection ---- */

/* The tables that each connection holds by LOCK TABLES, as the audit interface reports them to a
 * node without patches (guard.h).
 *
 * Such a node can neither read the server's lock graph nor release a session's locks. So a holder's
 * certified write-set must never wait for a seqno that needs them. It carries an exclusive key for
 * each of these tables, and fails certification if this node has yet to apply a write to one. That
 * includes the tables that foreign keys connect with them, since the server locks across those.
 *
 * A CREATE TABLE ... SELECT has such keys for the tables that it reads. So it fails certification
 * where an earlier write would abort it, and need not be replayed.
 *
 * All functions but the last two are about this thread's connection. */

enum ls_holding { LS_HELD_BY_LOCK_TABLES, LS_HELD_BY_STATEMENT };

/* The statement with this query id has locked a table. That forgets those of an earlier one. */
void ls_held_tables_add(enum ls_holding how, unsigned long long query_id, const char *db,
                        const char *table);
/* Call it after each statement, also one of a stored program. */
void ls_held_tables_end_statement(unsigned long long query_id);

void ls_held_tables_add_keys(struct ls_trx *trx);

/* On any thread. fn must not call into this module. */
void ls_held_tables_each(void (*fn)(void *ctx, unsigned long holder, const char *db,
                                    const char *table),
                         void *ctx);
/* On any thread, when that connection has ended. */
void ls_held_tables_forget(unsigned long connection_id);
/* The locks of BACKUP LOCK and HANDLER outlast a BF abort too. */

/* Whether a seqno below `before` waits for any metadata lock of this thread's connection. */
bool ls_locked_blocks(struct ls_provider *p, int64_t before, int64_t *waiter);
/* The same for a wait that has sent nothing. If it returns true, the statement has an error that
 * says so. */
bool ls_locked_refuse_wait(struct ls_provider *p, int64_t before);
/* Waits until all seqnos before the transaction's are applied, for its replay. If one of them needs
 * such a lock, that is released; a BACKUP LOCK only with its connection. */
void ls_locked_await_replay(struct ls_provider *p, const struct ls_trx *trx);

#endif
