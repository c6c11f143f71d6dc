/* Lets the server repeat an autocommit statement under wsrep_retry_autocommit only if its first
 * attempt is known to have left no trace. Any other gets error 1213.
 *
 * The server itself repeats everything but a SELECT, and restores nothing. A second attempt would
 * meet the variables, named locks and MyISAM rows of the first, append to its result, or ask the
 * client for its file again. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_AUTOCOMMIT_RETRY_H
#define LS_PROVIDER_MARIADB_HOOKS_AUTOCOMMIT_RETRY_H

/* Decides whether the server may repeat this thread's statement. If so, restores LAST_INSERT_ID()
 * for that. Call it when the server releases a transaction, before ls_statement_end_answer(). */
void ls_autocommit_retry_decide(void);

#endif
