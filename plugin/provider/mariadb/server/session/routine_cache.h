/* Empties the cache of stored routines that each connection has. GRANT and REVOKE take a routine in
 * that cache for one that exists, even after its DROP. They would then fail on some nodes only. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_ROUTINE_CACHE_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_ROUTINE_CACHE_H

/* Call it only while this thread's connection uses no routine. */
void ls_routine_cache_clear(void);

#endif
