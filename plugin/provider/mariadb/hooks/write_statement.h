/* Steers the server through the DML statement of this thread, so that it can be an ordered write
 * (ddl/origin/writes.h). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_WRITE_STATEMENT_H
#define LS_PROVIDER_MARIADB_HOOKS_WRITE_STATEMENT_H

#include <stdint.h>

/* Whether this server has all that the functions below need. */
bool ls_write_statement_can_be_ordered(void);

/* Whether the statement has a trigger or calls a stored function. */
bool ls_write_statement_runs_programs(void);
/* Whether it is one of a stored program. */
bool ls_write_statement_is_in_program(void);
/* Whether PREPARE or EXECUTE IMMEDIATE may be preparing it. */
bool ls_write_statement_may_be_prepared(void);
/* Whether the session's queries see rows that are not committed. */
bool ls_write_statement_reads_uncommitted(void);
/* Returns the id of the session's wsrep transaction. */
uint64_t ls_write_statement_transaction(void);

/* Makes it a TOI statement, whose keys are this table and then all that it uses. Its transaction
 * must have no keys. The server ends the TOI with the statement. */
void ls_write_statement_order(const char *db, const char *table);
/* Ends that TOI at once. */
void ls_write_statement_leave_order(void);

/* Commits the rows that it has written to Aria, which would otherwise wait for UNLOCK TABLES. A
 * crash would take them back although the node has passed their seqno. */
void ls_write_statement_commit_rows(void);
/* Takes those rows out of an open transaction. The server would refuse its COMMIT if it also wrote
 * to InnoDB. Does nothing with log_bin. */
void ls_write_statement_leave_transaction(void);

/* Makes the server put the values of parameters into the text of the statement that it has just
 * prepared, if that may become an ordered write. Call it whenever the server cleans up a prepared
 * statement. */
void ls_write_statement_show_parameters(bool was_prepared);

#endif
