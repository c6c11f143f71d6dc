/* Lets one commit go without InnoDB's sync at innodb_flush_log_at_trx_commit=1, and leaves that
 * variable alone. InnoDB omits the sync if its commit_ordered was called first, as the binary log
 * does. With log_bin the sync is that of the prepare, so the prepare is left out. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_UNSYNCED_COMMIT_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_UNSYNCED_COMMIT_H

#include "plugin/provider/mariadb/server/durability/innodb.h"

#include <stddef.h>
#include <stdint.h>

/* A function of a storage engine. It has three arguments in MariaDB 10.11, and lacks the first in
 * 11.8. */
typedef int ls_storage_call(uintptr_t a, uintptr_t b, uintptr_t c);

/* Finds commit_ordered in InnoDB's handlerton, and returns whether it has. Only in a known series.
 */
bool ls_unsynced_commit_find(ls_storage_call *const *innodb);
/* Before each call of InnoDB's commit, with its arguments. True: the transaction is committed, and
 * that call would sync it, as in MariaDB 12.3. Call InnoDB's rollback in its place, which finds
 * nothing to undo, and ends the session's transaction as the commit would. */
[[nodiscard]] bool ls_unsynced_commit_before(uintptr_t a, uintptr_t b, uintptr_t c);
/* Returns this thread's connection if these arguments of InnoDB's prepare end its certified
 * transaction, and else NULL. *all: false for a statement in autocommit mode. */
void *ls_unsynced_commit_certified(uintptr_t a, uintptr_t b, uintptr_t c, bool *all);
/* In place of each call of InnoDB's prepare. False: that must be called. */
bool ls_unsynced_commit_omits_prepare(uintptr_t a, uintptr_t b, uintptr_t c);

/* Whether this server, with its present settings, has such a sync and may do without it. */
bool ls_unsynced_commit_is_possible(const struct ls_innodb *innodb);
/* For this thread's transaction, from its entry into the commit order until it leaves. */
void ls_unsynced_commit_ask(bool on);
/* Whether this thread's certified transaction goes without InnoDB's prepare. */
typedef bool ls_omits_prepares(void *ctx);
/* Has that function decide for each certified transaction from now on. */
void ls_unsynced_commit_watch_prepares(ls_omits_prepares *omits, void *ctx);
/* Returns whether this thread's transaction has gone unprepared, so that no recovery can commit it,
 * and forgets that. Call it once, in the commit order. */
bool ls_unsynced_commit_take_unprepared(void);

#endif
