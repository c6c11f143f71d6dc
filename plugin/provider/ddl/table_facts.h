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

/* Whether the session has any privilege on the table. Only where it can run a nested statement. */
bool ls_table_facts_is_visible(const struct ls_table_name *name);

/* Under LOCK TABLES only the session itself can read the rows, and only where it can run a nested
 * statement (nested_sql.h). Its lock keeps these answers true. All zero: nothing was read. */
struct ls_locked_readings {
    struct ls_locked_rows {
        bool is_read, has;
        bool lacks_lock; /* the session has locked other tables only, so its statement fails */
        unsigned error;
    } rows, gaps;
    bool has_copy;
    struct ls_survey_reading copy;
};

void ls_table_facts_read_locked(const struct ls_table_facts *t, const struct ls_needs *needs,
                                struct ls_locked_readings *out);
/* Returns the result of ls_existing_rows_question(), or an error if it was not read. */
const struct ls_survey_reading *ls_table_facts_locked_copy(const struct ls_locked_readings *locked);

/* gaps: as for ls_existing_rows_rows_query(). */
unsigned ls_table_facts_has_rows(const struct ls_table_facts *t, const char *gaps,
                                 const struct ls_locked_readings *locked, enum ls_patience patience,
                                 bool *has);

#endif
