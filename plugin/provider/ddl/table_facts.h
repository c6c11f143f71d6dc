/* Reads what existing_rows.h needs to know of a table, for the statement of this thread's
 * connection. The functions return the server's error number; 0: none. */
#ifndef LS_PROVIDER_DDL_TABLE_FACTS_H
#define LS_PROVIDER_DDL_TABLE_FACTS_H

#include "plugin/provider/ddl/rules/existing_rows.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/records/survey.h"

/* No LOCK TABLES holds this up. Free out->columns, whatever the result. */
unsigned ls_table_facts_read(const struct ls_table_name *name, enum ls_patience patience,
                             struct ls_table_facts *out);

#define LS_ENGINE_NAME_SIZE 65

/* Writes the table's storage engine, or "" if the table does not exist or cannot be read. */
void ls_table_facts_engine(const struct ls_table_name *name, char out[LS_ENGINE_NAME_SIZE]);

/* Returns the table's indexes for ls_ignored_keys_rewrite(), in UTF-8 and for free(); or NULL. */
char *ls_table_facts_indexes(const struct ls_table_name *name);

/* gaps: as for ls_existing_rows_rows_query(). */
unsigned ls_table_facts_has_rows(const struct ls_table_facts *t, const char *gaps,
                                 enum ls_patience patience, bool *has);

/* Whether the session has any privilege on the table. Only where it can run a nested statement. */
bool ls_table_facts_is_visible(const struct ls_table_name *name);

/* Under LOCK TABLES only the session itself can read the rows, and only where it can run a nested
 * statement (nested_sql.h). This reads them for the function above and the two below, until they
 * are forgotten. The lock keeps the answers true. */
void ls_table_facts_read_locked(const struct ls_table_facts *t, const struct ls_needs *needs);
/* The result of ls_existing_rows_question(), or an error if it was not read. */
const struct ls_survey_reading *ls_table_facts_locked_copy(void);
/* The session has locked other tables only, so its statement fails by itself. */
bool ls_table_facts_lacks_lock(void);
void ls_table_facts_forget_locked(void);

#endif
