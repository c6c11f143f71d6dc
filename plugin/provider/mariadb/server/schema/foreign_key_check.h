/* Compares two lists of foreign keys by the answers that they give for each table. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_CHECK_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_CHECK_H

#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"

/* Reads the columns that the list lacks from the children's definitions. */
void ls_fk_check_add_columns(struct ls_own_session *s, struct ls_foreign_key_list *list);
/* Returns the path of a table that the lists describe differently, which lives as long as they do;
 * or NULL. A table of which `kept` lacks columns is compared only by its relatives. */
const char *ls_fk_check_compare(struct ls_foreign_key_list *kept, struct ls_foreign_key_list *read);

#endif
