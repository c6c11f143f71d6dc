/* See routine_cache.h. */
#include "plugin/provider/mariadb/server/session/routine_cache.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

/* The cache for procedures is the first of four. Its function reads nothing of its own object. */
void ls_routine_cache_clear(void)
{
    void *connection = ls_server_connection();

    if (connection != NULL && ls_symbols.procedure_cache != NULL &&
        ls_symbols.clear_routines != NULL) {
        ls_symbols.clear_routines((char *)ls_symbols.procedure_cache(NULL, connection) -
                                  offsetof(struct ls_server_routine_caches, procedures));
    }
}
