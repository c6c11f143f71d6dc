/* Lets an applier search a table without a key from its last hit on. The server begins at the
 * table's first row for each row of an event, so a statement takes quadratic time. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ROW_SEARCH_H
#define LS_PROVIDER_MARIADB_HOOKS_ROW_SEARCH_H

#include <stdint.h>

/* Begins to shorten the searches, for hooks.c. */
bool ls_hook_row_search(void);

/* For handler.c. They call rnd_init() and rnd_next() of InnoDB's handler, or of a partitioned
 * table's. */
int ls_row_search_begin(void *handler, bool scans);
int ls_row_search_next(void *handler, uint8_t *row);
int ls_row_search_begin_partitions(void *handler, bool scans);
int ls_row_search_next_of_partitions(void *handler, uint8_t *row);
/* Notes that the handler's cursor has left the last hit, or that its statement begins or ends. */
void ls_row_search_forget(const void *handler);

#endif
