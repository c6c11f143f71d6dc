/* Finds statements that the server replicates as another text than it has executed, or whose text
 * has another effect on another node. The text may be any bytes. */
#ifndef LS_SQL_MISREAD_H
#define LS_SQL_MISREAD_H

#include "plugin/sql/lexer.h"

/* Whether SET STATEMENT sets sql_mode for a statement that has a double quote, a backslash in a
 * string, or ||. Its own server reads these in the session's mode, and appliers in the new one. */
bool ls_sql_changes_own_quoting(const struct ls_sql_text *text);

/* Whether it creates a trigger, routine or event in which only the marks of an executable comment
 * separate two words. The server stores and replicates the text without those marks. */
bool ls_sql_joins_words(const struct ls_sql_text *text);

/* Whether it is CREATE TABLE ... SELECT of a permanent table. */
bool ls_sql_creates_from_query(const struct ls_sql_text *text);
/* Whether such a statement may give its table, a column or an index an option which SHOW CREATE
 * TABLE omits in some sql_modes. */
bool ls_sql_gives_options(const struct ls_sql_text *text, bool defaults_to_innodb);

/* Whether it is ALTER TABLE ... DISCARD TABLESPACE or IMPORT TABLESPACE. */
bool ls_sql_swaps_tablespace(const struct ls_sql_text *text);

/* Whether it is ALTER USER, and gives CURRENT_USER a password or another way to log in. The server
 * ignores that, unless the account is named. */
bool ls_sql_identifies_current_user(const struct ls_sql_text *text);

/* Whether it gives a table PARTITION BY SYSTEM_TIME ... AUTO. */
bool ls_sql_adds_partitions_itself(const struct ls_sql_text *text);
#define LS_SQL_AUTOMATIC_PARTITIONS                                                                \
    "With AUTO, a write that is rolled back would add a partition on its own node only. Leave "    \
    "AUTO out, and add partitions with ALTER TABLE"

/* Whether it is an ALTER TABLE that takes the rows of some named partitions out of its table. */
bool ls_sql_removes_partition_rows(const struct ls_sql_text *text);

/* What the events before a logged statement tell an applier. */
struct ls_sql_context {
    bool user_variables, last_insert_id, seeds;
    bool time; /* appliers take the statement's own */
};

/* Returns what gives this DML another result on an applier, as a static text such as "UUID" or "a
 * variable". NULL: nothing in its text does. Stored functions are not recognised. */
const char *ls_sql_find_unrepeatable(const struct ls_sql_text *text,
                                     const struct ls_sql_context *given);

/* Whether it is an INSERT of given values, whose effect depends on no row that it does not write.
 */
bool ls_sql_inserts_values(const struct ls_sql_text *text);
/* Whether it is an UPDATE of a join. */
bool ls_sql_updates_join(const struct ls_sql_text *text);

#endif
