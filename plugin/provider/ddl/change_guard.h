/* Gets the ALTER TABLE of a schema change (change.h) its locks on this node within milliseconds.
 *
 * The statement is not replicated, so it cannot abort anything. At its start and its end it needs
 * an exclusive metadata lock on its table, and at the end InnoDB's locks on the child tables. A
 * writer that has a child and waits for the table, for another child or for the commit order forms
 * a deadlock that the server either cannot see, or ends by failing the statement. An applier that
 * meets the exclusive lock kills it. Each failure discards all its work. Hence:
 *
 * - Appliers of the *near* tables run one at a time, and wait for the table's lock before they hold
 *   any other. The statement begins only when all write-sets from before the guard are applied.
 * - The gate, a thread, holds the weakest lock on the table. When the statement waits only for that
 *   one, the gate stops appliers, locks the near tables against writes, and lets the statement go.
 * - The sweeper, another thread, BF-aborts the local transactions for which either of them waits.
 *
 * No data depend on it: without it, a wait ends by the statement's timeout. */
#ifndef LS_PROVIDER_DDL_CHANGE_GUARD_H
#define LS_PROVIDER_DDL_CHANGE_GUARD_H

#include "plugin/records/change_rule.h"

#include <stdatomic.h>

struct ls_guard;
struct ls_monitor;

/* open: the guard ends when this is false. delivered, applied: the node's positions. */
struct ls_guard *ls_guard_create(const atomic_bool *open, const _Atomic int64_t *delivered,
                                 const struct ls_monitor *applied);
void ls_guard_destroy(struct ls_guard *g);

/* Guards the statements of this thread's connection, for as long as that holds any lock. near: the
 * changed table first. It cannot wait for the threads: SET GLOBAL holds a mutex that they need. */
void ls_guard_start(struct ls_guard *g, const struct ls_change_record *near);
bool ls_guard_is_starting(struct ls_guard *g);

/* Whether a guard runs, and these row events open a near table. */
bool ls_guard_is_near(struct ls_guard *g, const void *events, size_t size);
/* Around applying or replaying such events, once all earlier seqnos are applied. Leaving does
 * nothing on a thread that has not entered. A fragment waits only for the gate, and not for the
 * table, which its transaction may hold already. */
void ls_guard_enter(struct ls_guard *g, bool fragment);
void ls_guard_leave(struct ls_guard *g);

#endif
