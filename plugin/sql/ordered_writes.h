/* Reads the text of an *ordered write*: DML on a MyISAM or Aria table that each node executes at
 * one place in the order. Pure functions; the text may be any bytes. */
#ifndef LS_SQL_ORDERED_WRITES_H
#define LS_SQL_ORDERED_WRITES_H

#include "plugin/sql/head.h"

constexpr size_t LS_USER_VARIABLE_SIZE = 257;

/* Whether it is INSERT, REPLACE, UPDATE or DELETE. */
bool ls_ordered_write_is_dml(const struct ls_statement *st);

/* Returns a static text for the first part that is not known to give every node the same result,
 * such as "UUID", or NULL. User variables count as sent. shares_time: so does the statement's time.
 */
const char *ls_ordered_write_find_unrepeatable(const struct ls_sql_text *text, bool shares_time);

/* Moves past the next user variable, and copies its name. The name is empty if it is not plain
 * ASCII. Returns false at the end of the text. */
bool ls_ordered_write_next_variable(struct ls_lexer *s, char name[LS_USER_VARIABLE_SIZE]);

/* Whether it is known to write only one of the tables that it names. */
bool ls_ordered_write_has_one_target(const struct ls_sql_text *text);

/* Whether the rows that it leaves may depend on the order in which its query finds them.
 * numbers_rows: its table has an AUTO_INCREMENT column. */
bool ls_ordered_write_depends_on_order(const struct ls_sql_text *text, bool numbers_rows);

/* Whether it may read or change what each node keeps for itself in mysql.event. */
bool ls_ordered_write_uses_event_state(const struct ls_sql_text *text);

/* Whether it may choose rows by the Grantor or Timestamp of this table of the mysql schema, which a
 * GRANT sets differently on each node. */
bool ls_ordered_write_reads_grantor(const struct ls_sql_text *text, const char *table);

/* Whether it has IS NULL, which sql_auto_is_null turns into a test for the session's last id. */
bool ls_ordered_write_tests_for_null(const struct ls_sql_text *text);

/* Whether this is a table of the SEQUENCE engine, such as seq_1_to_9. */
bool ls_ordered_write_is_counting(const char *table);

#endif
