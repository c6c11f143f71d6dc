/* Remembers the converted tables that a session has created. Until that session runs a query or
 * shows a table, they are *unseen*: it has asked for another storage engine, and cannot know that
 * it has got InnoDB. Both functions are about this thread's client. */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNSEEN_TABLES_H
#define LS_PROVIDER_DDL_ORIGIN_UNSEEN_TABLES_H

struct ls_table_name;

/* Notes that the session has created and converted this table. */
void ls_unseen_tables_add(const struct ls_table_name *t);
/* Whether the table is known to be unseen. Only the node's latest conversions are kept. */
bool ls_unseen_tables_have(const struct ls_table_name *t);

#endif
