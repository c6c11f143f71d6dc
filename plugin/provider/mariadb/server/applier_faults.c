/* Reads the table's indexed columns only for an event that has all other signs. */
#include "plugin/provider/mariadb/server/applier_faults.h"

#include "plugin/provider/mariadb/server/frm_file.h"

#include "plugin/binlog/row_changes.h"

#define SAFE_SERIES 1011

/* The server does read what it needs for a virtual column that the update changes. */
static uint64_t harmful_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.virtual_indexes == 1 &&
                   (frm.traits & LS_TRAIT_PRIMARY_KEY) != 0
               ? frm.indexed
               : LS_SET_ALL;
}

/* If an update changes an indexed column, and its event lacks some columns (binlog_row_image), the
 * appliers of MariaDB 11.8 compute an indexed virtual column without these. That includes the
 * hidden column of a key USING HASH. */
static bool corrupts_index(unsigned version, const struct ls_table_traits *table,
                           const struct ls_row_event *e)
{
    return e->updates && version / 100 != SAFE_SERIES &&
           ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX) &&
           ls_update_lacks_columns(&e->event) &&
           ls_update_may_change(&e->map, &e->event, harmful_columns(e));
}

/* Without a primary key, an applier chooses an index by its node's statistics. It finds no row
 * through a SPATIAL one, which always looks the most selective. */
static bool misses_row(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    return !e->inserts && ls_table_has(table, LS_TRAIT_INNODB) &&
           ls_table_has(table, LS_TRAIT_SPATIAL) && !ls_table_has(table, LS_TRAIT_PRIMARY_KEY);
}

const char *ls_applier_fault(unsigned version, const struct ls_table_traits *table,
                             const struct ls_row_event *e)
{
    if (misses_row(table, e)) {
        return "Rolled back, and no node has changed. The other nodes cannot find the rows of a "
               "table that has a SPATIAL index and no primary key. Add a primary key, and repeat "
               "the transaction";
    }
    if (corrupts_index(version, table, e)) {
        return "Rolled back, and no node has changed. With this binlog_row_image, an update could "
               "corrupt the table's index on a virtual column or USING HASH on the other nodes. "
               "Repeat the transaction after SET SESSION binlog_row_image=FULL";
    }
    return NULL;
}
