/* Classifies TOI statements by their text, which may be any bytes. */
#ifndef LS_SQL_STATEMENT_H
#define LS_SQL_STATEMENT_H

#include "plugin/records/facts.h"
#include "plugin/sql/head.h"

#include <stddef.h>

/* What a session that holds LOCK TABLES must have locked WRITE to execute a statement. "By name"
 * means not under an alias. */
enum ls_statement_locks {
    LS_LOCKS_ANY,             /* the server checks before it orders, or no data depend on it */
    LS_LOCKS_FORBIDDEN,       /* nothing is enough */
    LS_LOCKS_CREATED_BY_NAME, /* CREATE TABLE */
    LS_LOCKS_ALTERED_BY_NAME, /* ALTER TABLE */
    LS_LOCKS_FIRST_BY_NAME,   /* an index, TRUNCATE */
    LS_LOCKS_FIRST,           /* a trigger */
    LS_LOCKS_NONE_FOR_READ,   /* DROP TABLE: the server finds those that are not locked at all */
    LS_LOCKS_SERVERS,         /* mysql.servers */
    LS_LOCKS_PLUGINS,         /* mysql.plugin */
};

enum ls_statement_locks ls_statement_locks(const char *text, size_t len);

/* Whether CREATE or ALTER TABLE may open other tables than its own: by LIKE, a sequence, a MERGE
 * union or EXCHANGE PARTITION. A foreign key's parent is not opened. It errs on the side of yes. */
bool ls_statement_opens_others(const char *text, size_t len);

/* Whether it is DROP TABLE or DROP SEQUENCE, which go on past a missing one. */
bool ls_statement_drops_tables(const char *text, size_t len);
/* Whether it is CREATE TABLE IF NOT EXISTS. */
bool ls_statement_creates_if_absent(const char *text, size_t len);

/* Whether it is ANALYZE, OPTIMIZE or REPAIR. */
bool ls_statement_maintains(const char *text, size_t len);
/* Whether it is the ALTER TABLE that does one of these to partitions. */
bool ls_statement_maintains_partitions(const char *text, size_t len);
/* Whether it is CREATE OR REPLACE. */
bool ls_statement_replaces(const char *text, size_t len);
/* Whether it can succeed although the server raises an error (apply_failure.h). */
bool ls_statement_tolerates_errors(const char *text, size_t len);

/* Whether it may use a sequence. It errs on the side of yes. */
bool ls_statement_names_sequence(const char *text, size_t len);

/* Whether it may define a foreign key. It errs on the side of yes. */
bool ls_statement_names_parent(const char *text, size_t len);

/* Whether ALTER TABLE may name another table whose privileges the server checks only after it has
 * replicated the statement: by RENAME TO, CONVERT PARTITION, CONVERT TABLE or REFERENCES. Those of
 * EXCHANGE PARTITION and UNION are checked before. It errs on the side of yes. */
bool ls_statement_checks_other_table(const char *text, size_t len);
/* Whether each such table is a foreign key's parent in the session's default database. It errs on
 * the side of no. */
bool ls_statement_checks_only_near_parents(const char *text, size_t len);

/* Whether it is CREATE OR REPLACE TABLE, of a table that is not temporary. */
bool ls_statement_replaces_table(const char *text, size_t len);
/* Whether it is CREATE OR REPLACE DATABASE. */
bool ls_statement_replaces_database(const char *text, size_t len);

#define LS_TABLE_NAME_SIZE 193 /* 64 characters of three bytes */

struct ls_table_name {
    char db[LS_TABLE_NAME_SIZE], table[LS_TABLE_NAME_SIZE];
};

/* The table of any such CREATE TABLE, without quotes; db is empty if the text has none. False for
 * any other text. */
bool ls_statement_created_name(const char *text, size_t len, struct ls_table_name *out);

/* Whether it makes a view or a trigger for a definer that it names. */
bool ls_statement_names_definer(const char *text, size_t len);

/* Whether it is ALTER TABLE ... EXCHANGE PARTITION. Without autocommit the server reads the table
 * with a lock, and then waits for that lock in another transaction of the same statement. Nothing
 * may interrupt it, because all other nodes execute the statement too. */
bool ls_statement_exchanges(const char *text, size_t len);

/* Whether this CREATE TABLE may take another table's definition. False is certain. */
bool ls_statement_may_be_like(const char *text, size_t len);

/* The length without an ending of LS_STATEMENT_OWN_ALGORITHM. */
size_t ls_statement_shared_length(const char *text, size_t len);

/* Whether it creates, changes or drops accounts, roles or privileges. */
bool ls_sql_is_on_accounts(const struct ls_sql_text *text);
/* Whether it is GRANT PROXY or REVOKE PROXY. */
bool ls_sql_is_on_proxies(const struct ls_sql_text *text);

/* Whether the schedule of an event reads a variable or calls a function whose value an
 * applier cannot have. */
bool ls_sql_needs_session(const struct ls_sql_text *text);

#endif
