/* Lets the server accept statements on sequences that it would refuse in a cluster. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_STATEMENTS_H
#define LS_PROVIDER_MARIADB_HOOKS_SEQUENCE_STATEMENTS_H

/* ---- CREATE SEQUENCE and ALTER SEQUENCE ---- */

/* Lets CREATE SEQUENCE and ALTER SEQUENCE have both a cache and an increment while
 * cluster.transparent is on. The server refuses that in any cluster, with error 1235. */

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_sequence_ddl(void);

/* ---- LOCK TABLES ---- */

/* Lets LOCK TABLES work with sequences as a default mariadb-dump and its load need it.
 *
 * The server refuses any lock on a sequence while wsrep_on is set. It checks that after it has
 * opened the tables and before it locks them in InnoDB, so the session's wsrep_on is off in
 * between.
 *
 * A dump locks sequences for reading. Its load locks one table at a time for writing, and the
 * server then refuses an INSERT if a default draws from a sequence, which it has not locked. So
 * such a statement takes those sequences as an INSERT does, which keeps no other session from
 * drawing. Any other lock for writing stays refused.
 *
 * MariaDB 11.8.10 adds a default's sequences inside open_tables(), before the first call that we
 * see, and has no function for it. There only a dump loads, whose lock client/dump_filter.h leaves
 * out. */

/* The statement can end in these two ways only. Both hooks must be in place. */
enum ls_sequence_lock_end { LS_SEQUENCE_LOCK_TAKEN = 1, LS_SEQUENCE_LOCK_FAILED = 2 };
void ls_sequence_locks_see(enum ls_sequence_lock_end end);

/* Call it when a statement has opened a table of InnoDB, with that handler. */
void ls_sequence_locks_open(const void *handler);
/* Turns wsrep_on on again, if this thread's statement has turned it off. */
void ls_sequence_locks_end(void);

#endif
