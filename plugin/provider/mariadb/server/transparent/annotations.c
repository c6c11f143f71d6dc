/* See annotations.h. */
#include "plugin/provider/mariadb/server/transparent/annotations.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"

void ls_annotations_discard(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_transparent_is_on() ? ls_server_connection() : NULL;

    if (connection == NULL || s->empty_statement_cache == NULL || s->row_cache == NULL ||
        s->cache_size == NULL || ls_server_has_binlog()) {
        return;
    }
    void *cache = s->row_cache(connection, false);
    if (cache != NULL && s->cache_size(cache) > 0) {
        s->empty_statement_cache(connection);
    }
}
