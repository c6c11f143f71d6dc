/* Gives a statement an error where the server would answer OK for what it has not done.
 *
 * The server rolls an aborted transaction back after a statement, but reports that only after the
 * last statement of the query. Those between run, and commit, without their transaction. To a bulk
 * statement it does not report that at all.
 *
 * A commit that the server has to replay fails at first, and so ends its statement. After the
 * replay the server answers OK, also if the commit was only the first step of DDL, of BEGIN or of
 * SET autocommit, or if the client is reading rows. It drops the text of its OK, from which some
 * drivers take the number of changed rows. In a stored program it forgets ROW_COUNT(). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_STATEMENT_END_H
#define LS_PROVIDER_MARIADB_HOOKS_STATEMENT_END_H

/* Remembers whether a replay is due that leaves this thread's statement unfinished. The hook calls
 * it before InnoDB rolls back, when the server still shows that statement and its transaction. */
void ls_statement_end_note_rollback(void);

/* Raises the error, if one is due. Call it when the server releases a transaction.
 * `has_created_table` says that this is the statement's own CREATE TABLE ... SELECT, which ends
 * with it. */
void ls_statement_end_answer(bool has_created_table);

/* Whether the commit on this thread is known to be the last step of a statement that the client has
 * sent as text, and to leave it without a transaction or LOCK TABLES. */
bool ls_statement_end_leaves_client_idle(void);

#endif
