/* Makes the query event of a statement that the provider itself replicates. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_QUERY_EVENT_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_QUERY_EVENT_H

#include "plugin/sql/statement.h"

#include <stddef.h>

/* A query event with this text in UTF-8, for free(). It checks no foreign keys. */
void *ls_query_event_create(const char *text, size_t *size);
/* Returns such an event with a default database and the text's sql_mode, for free(). */
void *ls_query_event_create_in(const char *db, const struct ls_sql_text *text, size_t *size);
/* Returns a query event with DROP TABLE IF EXISTS, for free(). It checks no foreign keys. */
void *ls_query_event_drop_table(const struct ls_table_name *table, size_t *size);

#endif
