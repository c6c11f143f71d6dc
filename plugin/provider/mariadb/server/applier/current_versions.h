/* Lets servers from before and after MariaDB 11.5 write one system-versioned table, although they
 * mark its current rows differently (plugin/binlog/version_ends.h).
 *
 * After an upgrade a table keeps the older mark until it is rebuilt. mariadb-upgrade does that
 * outside the cluster's order, and an applier that needs the table interrupts it. So the applier
 * rebuilds such a table itself, before its first write. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_CURRENT_VERSIONS_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_CURRENT_VERSIONS_H

#include "certification/traits/traits.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

/* Prepares the tables of these row events. Points *events to a copy with this server's mark, and
 * returns that for ls_spill_free(). NULL: the events can be applied as they are. */
[[nodiscard]] void *ls_current_versions_adapt(wsrep_buf_t *events);

/* Whether the table is versioned by time, and still has the older mark on a newer server. */
[[nodiscard]] bool ls_current_versions_are_outdated(const struct ls_table_traits *table,
                                                    const struct ls_piece names[2]);

#endif
