/* The release in a table's .frm file tells its mark, because the newer servers copy such a table
 * for any ALTER TABLE. */
#include "plugin/provider/mariadb/server/applier/current_versions.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/binlog/table_writes.h"
#include "plugin/binlog/version_ends.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <string.h>

#define REBUILD "SET STATEMENT system_versioning_alter_history=KEEP FOR ALTER TABLE "

static bool is_by_time(const struct ls_table_traits *table)
{
    return ls_table_has(table, LS_TRAIT_VERSIONED) && !ls_table_has(table, LS_TRAIT_BY_TRANSACTION);
}

static struct ls_table_traits traits_of(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    (void)ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape);
    return traits;
}

bool ls_current_versions_are_outdated(const struct ls_table_traits *table,
                                      const struct ls_piece names[2])
{
    struct ls_frm frm;

    return is_by_time(table) && ls_series_ends_versions_in_2106(ls_series_release()) &&
           ls_frm_read_named(names[0], names[1], 0, &frm) &&
           !ls_series_ends_versions_in_2106(frm.release);
}

/* If it fails, an insert is still right, and a change of an older row fails with an error. */
static void rebuild(const struct ls_piece names[2])
{
    char text[sizeof(REBUILD) + 4 * (size_t)LS_IDENTIFIER_SIZE + sizeof("``.`` FORCE")];
    char *name = stpcpy(text, REBUILD);
    char *end = stpcpy(ls_sql_quote(name, names[0].data, names[0].len), ".");

    end = ls_sql_quote(end, names[1].data, names[1].len);
    const int len = (int)(end - name);
    (void)stpcpy(end, " FORCE");
    ls_info("Rebuilding the system-versioned table %.*s for this series of MariaDB. This node "
            "applies nothing further until that has ended",
            len, name);
    const unsigned error = ls_local_sql_ask(text, LS_PATIENT, NULL, NULL);
    if (error != 0) {
        ls_error_log("Cannot rebuild the system-versioned table %.*s (error %u), so this server "
                     "does not see its older rows. Run mariadb-upgrade on this node",
                     len, name, error);
    }
}

/* The maps also name the tables that a cascade can reach. Returns whether any is versioned. */
static bool prepare_tables(struct ls_piece events)
{
    static ls_mutex lock = LS_MUTEX_STATIC; /* one applier rebuilds, and the others wait */
    struct ls_event_walk walk = ls_event_walk_begin(events);
    struct ls_row_event e;
    bool found = false;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (step != LS_WALK_MAP) {
            continue;
        }
        const struct ls_piece names[] = {e.schema, e.table};
        const struct ls_table_traits traits = traits_of(names);

        found |= is_by_time(&traits);
        if (ls_current_versions_are_outdated(&traits, names)) {
            ls_mutex_lock(&lock);
            if (ls_current_versions_are_outdated(&traits, names)) {
                rebuild(names);
            }
            ls_mutex_unlock(&lock);
        }
    }
    return found;
}

static int column_in_file(void *ctx, const struct ls_piece names[2])
{
    const struct ls_table_traits traits = traits_of(names);
    struct ls_frm frm;

    return is_by_time(&traits) && ls_frm_read_named(names[0], names[1], 0, &frm) ? (int)frm.row_end
                                                                                 : LS_NO_END_COLUMN;
}

/* The server refuses CREATE TABLE ... SELECT of a versioned table, so each table has its file. */
void *ls_current_versions_adapt(wsrep_buf_t *events)
{
    const struct ls_piece sent = {events->ptr, events->len};
    const bool is_newer = ls_series_ends_versions_in_2106(ls_series_release());
    size_t size = 0;

    if (!ls_server_has_tables() || sent.len == 0 || !prepare_tables(sent)) {
        return NULL;
    }
    void *copy = ls_version_ends_set(sent, is_newer ? LS_ENDS_IN_2106 : LS_ENDS_IN_2038,
                                     column_in_file, NULL, &size);
    if (copy != NULL) {
        *events = (wsrep_buf_t){copy, size};
    }
    return copy;
}
