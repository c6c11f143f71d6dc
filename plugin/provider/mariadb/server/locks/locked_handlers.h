/* Tells whether a session holds LOCK TABLES on a table of InnoDB, without reading the server's
 * locks. The answer can miss a lock, so only speed may depend on it. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCKED_HANDLERS_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCKED_HANDLERS_H

/* Call these when this thread has locked one of InnoDB's handlers, and when it unlocks one. */
void ls_locked_handlers_add(const void *handler);
void ls_locked_handlers_remove(const void *handler);

bool ls_locked_handlers_exist(void);

#endif
