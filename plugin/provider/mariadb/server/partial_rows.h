/* Recognizes an update that appliers of MariaDB 11.8 get wrong.
 *
 * If it changes an indexed column, and its event lacks some columns (binlog_row_image), they
 * compute an indexed virtual column without these. That includes the hidden column of a key USING
 * HASH. The index is then corrupt on every node but the origin, and a vote discards later commits.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_PARTIAL_ROWS_H
#define LS_PROVIDER_MARIADB_SERVER_PARTIAL_ROWS_H

#include "certification/traits/traits.h"
#include "plugin/binlog/table_writes.h"

#define LS_PARTIAL_ROWS_REFUSAL                                                                    \
    "Rolled back, and no node has changed. With this binlog_row_image, an update could corrupt "   \
    "the table's index on a virtual column or USING HASH on the other nodes. "                     \
    "Repeat the transaction after SET SESSION binlog_row_image=FULL"

/* version: of this server, as 101119 for 10.11.19. */
bool ls_partial_rows_corrupt(unsigned version, const struct ls_table_traits *table,
                             const struct ls_row_event *e);

#endif
