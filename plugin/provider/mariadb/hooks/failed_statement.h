/* Rolls back the whole transaction when the server cannot take a failed statement back alike on all
 * nodes. Its client gets error 1213. There are three such statements:
 *
 * - One whose rows were sent in a fragment. The server notices that only if no trigger or function
 *   has run since. ROLLBACK TO a savepoint from before the first row event is the same.
 * - One in which a trigger or function has set a savepoint after the first row. InnoDB then keeps
 *   the rows before that savepoint, and the row events keep others.
 * - One that follows other writes while unique_checks and foreign_key_checks are off. If InnoDB has
 *   filled an empty table without undo records, it takes those writes back too. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_FAILED_STATEMENT_H
#define LS_PROVIDER_MARIADB_HOOKS_FAILED_STATEMENT_H

#include <stdint.h>

/* Whether the transaction with this id, on this thread's connection, has sent rows that the server
 * has taken back. */
typedef bool ls_has_lost_rows(void *ctx, uint64_t trx_id);

/* Call it with NULL before ctx ends. */
void ls_failed_statement_ask(ls_has_lost_rows *has_lost_rows, void *ctx);

/* For hooks.c. */
bool ls_hook_binlog_rollback(void);
bool ls_hook_innodb_rollback(void);
bool ls_hook_innodb_commit(void);
bool ls_hook_innodb_prepare(void); /* after the commit's */
bool ls_hook_innodb_savepoint(void);
/* Whether InnoDB's commit is wrapped, so that ls_table_locks_note_write() is called. */
bool ls_failed_statement_sees_commits(void);
/* Whether InnoDB's rollback is wrapped. */
bool ls_failed_statement_sees_rollbacks(void);

/* For a transaction that fails while a trigger or function may be running. The server cannot roll
 * it back there, and would forget that it must: its rows would stay on this node only. Call it on
 * the thread that runs the connection, without the connection's locks. */
void ls_failed_statement_end_transaction(void *connection);

/* Rolls back InnoDB's part of this thread's failing statement now, ahead of the server. */
void ls_failed_statement_roll_back_early(void);

/* How many bytes of row events the server has for this connection's transaction. Call it on the
 * thread that runs the connection. False: this server does not show that. */
bool ls_failed_statement_cache_size(void *connection, uint64_t *size);

#endif
