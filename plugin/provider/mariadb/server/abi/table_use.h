/* Reads the fields of a TABLE_LIST. Their places move between the releases of one series. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_TABLE_USE_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_TABLE_USE_H

#include "plugin/provider/mariadb/server/abi/structs.h"

struct ls_table_use_names {
    struct ls_server_text db, name;
};

/* Returns NULL if this server does not show where they are. */
const struct ls_table_use_names *ls_table_use_names(const struct ls_server_table_use *t);

/* Whether a statement with this list of tables names the handler's table, and only to read it.
 * It needs the set of patches for cluster.transparent. */
bool ls_table_use_only_reads(const struct ls_server_table_use *list, const void *handler);

#endif
