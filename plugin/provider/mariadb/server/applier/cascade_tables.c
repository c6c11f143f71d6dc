/* The origin has mapped every table that it could cascade to. */
#include "plugin/provider/mariadb/server/applier/cascade_tables.h"

#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"

#include "plugin/binlog/first_event.h"
#include "plugin/binlog/row_changes.h"
#include "wsrep/writeset/writeset.h"

static bool has_virtual_index(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    (void)ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape);
    return ls_table_has(&traits, LS_TRAIT_VIRTUAL_INDEX | LS_TRAIT_HASH_KEY | LS_TRAIT_UNKNOWN);
}

static bool ends_versions(const struct ls_row_event *e)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;
    struct ls_frm frm;

    return ls_table_traits_get_index(e->schema, e->table, 0, &traits, &shape) &&
           ls_table_has(&traits, LS_TRAIT_VERSIONED) &&
           ls_frm_read_named(e->schema, e->table, 0, &frm) &&
           ls_update_may_change_column(&e->map, &e->event, frm.row_end);
}

void *ls_cascade_tables_rewrite(uint32_t flags, wsrep_buf_t *data)
{
    static const struct ls_first_event_rules rules = {has_virtual_index, ends_versions};
    size_t size = 0;

    if ((flags & (LS_WS_PA_UNSAFE | LS_WS_ISOLATION)) != LS_WS_PA_UNSAFE || data->len == 0) {
        return NULL;
    }
    void *copy = ls_first_events_add((struct ls_piece){data->ptr, data->len}, &rules, &size);
    if (copy != NULL) {
        *data = (wsrep_buf_t){copy, size};
    }
    return copy;
}
