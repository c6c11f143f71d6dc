/* See opened_tables.h. */
#include "plugin/provider/mariadb/server/applier/opened_tables.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/binlog/first_event.h"
#include "plugin/binlog/row_changes.h"
#include "wsrep/base/logger.h"
#include "wsrep/writeset/writeset.h"

/* ---- the tables of a cascade ---- */

/* The origin has mapped every table that it could cascade to. */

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

/* ---- the table of routines ---- */

/* The release in the table's .frm file tells whether an older server has written it last. */

void ls_routine_table_complete(void)
{
    struct ls_frm frm;

    if (!ls_series_routines_have_path(ls_series_release()) ||
        !ls_frm_read("mysql", "proc", 0, &frm) || ls_series_routines_have_path(frm.release)) {
        return;
    }
    const unsigned error =
        ls_local_sql_ask("ALTER TABLE mysql.proc ADD IF NOT EXISTS path TEXT NOT NULL DEFAULT "
                         "'CURRENT_SCHEMA' COLLATE utf8mb3_bin, FORCE",
                         LS_PATIENT, NULL, NULL);
    if (error != 0) {
        ls_warn("Cannot add the column path to mysql.proc (error %u), so DDL on a stored routine "
                "would make this node leave the cluster. Run mariadb-upgrade on this node",
                error);
    }
}
