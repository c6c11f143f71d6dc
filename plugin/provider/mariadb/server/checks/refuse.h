/* Recognises TOI statements that the server would refuse, or hang in, only after they were ordered.
 * The other nodes would execute them, and this node would diverge. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_REFUSE_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_REFUSE_H

#include "plugin/sql/statement.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

constexpr size_t LS_REFUSE_REASON_SIZE = 512;

/* Whether the statement of this thread's connection, whose keys these are, conflicts with its LOCK
 * TABLES. Writes the client's error if so. held: the other nodes will wait for its clearance, so
 * the check is mostly left to the server. */
bool ls_refuse_lacks_lock(const wsrep_key_t *keys, size_t count, bool held,
                          char reason[LS_REFUSE_REASON_SIZE]);
/* Has the server check the DEFINER of that statement. True: it has set the client's error. A held
 * statement is checked too: a privilege must not depend on whether a refusal is ordered in time. */
bool ls_refuse_definer(void);

/* Whether the session is known to hold LOCK TABLES ... WRITE on this table, without an alias. */
bool ls_refuse_has_write_lock(const struct ls_table_name *n);
/* Whether it is known to have the privilege ALTER on all tables of this database. */
bool ls_refuse_may_alter(const char *db);
/* Whether the server uses its grant tables, and the session has the global privileges for which
 * plugin/sql/late_refusals.h holds. It keeps its own copy of those, which no REVOKE changes. */
bool ls_refuse_spares_session(void);

/* The names in such a key. False for that of a whole database, whose table is empty. */
bool ls_refuse_name_of(const wsrep_key_t *key, struct ls_table_name *out);

/* Whether that statement is EXCHANGE PARTITION; whether its text may name a sequence. Both err on
 * the side of yes. */
bool ls_refuse_exchanges(void);
bool ls_refuse_names_sequence(void);
/* Whether that CREATE TABLE may have LIKE. */
bool ls_refuse_may_be_like(void);
/* Whether the server may yet deny that ALTER TABLE the other table that it names. */
bool ls_refuse_checks_other_table(void);

#endif
