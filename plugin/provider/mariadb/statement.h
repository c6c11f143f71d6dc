/* Recognises, by their text, TOI statements that the server would refuse or hang in only after
 * they were ordered. The other nodes would execute them, and this node would diverge. */
#ifndef LS_PROVIDER_MARIADB_STATEMENT_H
#define LS_PROVIDER_MARIADB_STATEMENT_H

#include <stdbool.h>
#include <stddef.h>

/* Whether no session that holds LOCK TABLES may execute it. False where that depends on the tables:
 * the server asks for those before. */
bool ls_statement_needs_no_locks(const char *text, size_t len);

/* Whether it makes a view or a trigger for a definer that it names. */
bool ls_statement_names_definer(const char *text, size_t len);

/* Whether it is ALTER TABLE ... EXCHANGE PARTITION. Without autocommit the server reads the table
 * with a lock, waits for that with another transaction of the same statement, and nobody may
 * interrupt what all others execute as well. */
bool ls_statement_exchanges(const char *text, size_t len);

#endif
