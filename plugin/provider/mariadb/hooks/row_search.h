/* Lets an applier search a table without a key from its last hit on. The server begins at the
 * table's first row for each row of an event, so a statement takes quadratic time. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ROW_SEARCH_H
#define LS_PROVIDER_MARIADB_HOOKS_ROW_SEARCH_H

/* Installs the hook, for hooks.c. Returns false if this server lacks something. */
bool ls_hook_row_search(void);

#endif
