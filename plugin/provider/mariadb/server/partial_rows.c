/* Reads the columns of the primary key only for an event that has all other signs. */
#include "plugin/provider/mariadb/server/partial_rows.h"

#include "plugin/provider/mariadb/server/frm_file.h"

#include "plugin/binlog/row_changes.h"

#define SAFE_SERIES 1011

static uint64_t primary_key_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;
    uint64_t set = 0;

    if (!ls_frm_read_named(e->schema, e->table, 0, &frm) || !frm.has_index) {
        return LS_SET_ALL;
    }
    for (size_t i = 0; i < frm.index.part_count; i++) {
        set |= ls_set_of_number(frm.index.parts[i].column - 1U);
    }
    return set;
}

bool ls_partial_rows_corrupt(unsigned version, const struct ls_table_traits *table,
                             const struct ls_row_event *e)
{
    return e->updates && version / 100 != SAFE_SERIES &&
           ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX) &&
           ls_table_has(table, LS_TRAIT_PRIMARY_KEY) && ls_update_lacks_columns(&e->event) &&
           ls_update_may_change(&e->map, &e->event, primary_key_columns(e));
}
