/* Reads the table's indexed columns only for an event that has all other signs. */
#include "plugin/provider/mariadb/server/partial_rows.h"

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

bool ls_partial_rows_corrupt(unsigned version, const struct ls_table_traits *table,
                             const struct ls_row_event *e)
{
    return e->updates && version / 100 != SAFE_SERIES &&
           ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX) &&
           ls_update_lacks_columns(&e->event) &&
           ls_update_may_change(&e->map, &e->event, harmful_columns(e));
}
