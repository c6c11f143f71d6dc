/* Makes sure that the other nodes learn the path which MariaDB 12 stores with a view, routine or
 * trigger. Both functions are about the statement of this thread's connection. */
#ifndef LS_PROVIDER_DDL_ORIGIN_STORED_PATH_H
#define LS_PROVIDER_DDL_ORIGIN_STORED_PATH_H

/* Returns true, with the client's error set, if no path would give them the same object. */
bool ls_stored_path_refuses(void);

/* Returns the path that a node without patches must add to its record, for free(); or NULL. */
char *ls_stored_path_to_send(void);

#endif
