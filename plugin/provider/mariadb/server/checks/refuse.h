/* Refuses TOI statements that the server would refuse, or hang in, only after they were ordered.
 * The other nodes would execute them, and this node would diverge. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_REFUSE_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_REFUSE_H

#include "plugin/sql/statement.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

/* For the statement of this thread's connection, whose keys and events these are. True: it must
 * not be ordered, and the client's error is set. held: the other nodes will wait for its clearance,
 * so LOCK TABLES is left to the server. DEFINER never is: a privilege must not depend on whether a
 * refusal is ordered in time. */
bool ls_refuse_statement(const wsrep_key_t *keys, size_t count, wsrep_buf_t events, bool held);

/* The names in such a key. False for that of a whole database, whose table is empty. */
bool ls_refuse_name_of(const wsrep_key_t *key, struct ls_table_name *out);

/* Whether that statement is EXCHANGE PARTITION; whether its text may name a sequence; whether it
 * defines a view or grants privileges on columns. All err on the side of yes. */
bool ls_refuse_exchanges(void);
bool ls_refuse_names_sequence(void);
bool ls_refuse_reads_definitions(void);
/* Whether that CREATE TABLE may have LIKE. */
bool ls_refuse_may_be_like(void);
/* Whether the server may yet deny that ALTER TABLE the other table that it names. */
bool ls_refuse_checks_other_table(void);
/* Whether it is a CREATE TABLE that may define a foreign key. */
bool ls_refuse_creates_child(void);

#endif
