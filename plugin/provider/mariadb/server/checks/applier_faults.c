/* Reads the table's indexed columns only for an event that has all other signs. */
#include "plugin/provider/mariadb/server/checks/applier_faults.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/applier/current_versions.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/version_ends.h"

#include <string.h>

#define SINGLE_COLUMNS 63 /* that have a bit of their own in a set */

/* The server does read what it needs for a virtual column that the update changes. */
static uint64_t harmful_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.virtual_indexes == 1 &&
                   (frm.traits & LS_TRAIT_PRIMARY_KEY) != 0
               ? frm.indexed
               : LS_SET_ALL;
}

/* MariaDB 12.3 leaves generated columns out of every row, and an applier computes them from the
 * rest.
 */
static bool lacks_plain_columns(const struct ls_row_event *e)
{
    struct ls_frm frm;

    return ls_new_rows_lack_columns(&e->event, NULL) &&
           (!ls_frm_read_named(e->schema, e->table, 0, &frm) ||
            ls_new_rows_lack_columns(&e->event, frm.generated));
}

/* If an update changes an indexed column, and its event lacks some columns (binlog_row_image), the
 * appliers of MariaDB 11.8 compute an indexed virtual column without these. That includes the
 * hidden column of a key USING HASH. */
static bool corrupts_index(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    return e->updates && (ls_series() == NULL || !ls_series()->completes_virtual_columns) &&
           ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VIRTUAL_INDEX) &&
           lacks_plain_columns(e) && ls_update_may_change(&e->map, &e->event, harmful_columns(e));
}

/* Without a primary key, an applier chooses an index by its node's statistics. It finds no row
 * through a SPATIAL one, which always looks the most selective. */
static bool misses_row(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    return !e->inserts && ls_table_has(table, LS_TRAIT_INNODB) &&
           ls_table_has(table, LS_TRAIT_SPATIAL) && !ls_table_has(table, LS_TRAIT_PRIMARY_KEY);
}

static void note_old_version(void *found, const struct ls_piece *end)
{
    *(bool *)found |= end != NULL && !ls_version_end_is_current(*end);
}

/* Under NOBLOB, the old version of an updated row is inserted without the blobs that have stayed.
 */
static bool drops_old_blobs(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;
    bool found = false;

    if (e->inserts && ls_table_has(table, LS_TRAIT_VERSIONED) && lacks_plain_columns(e) &&
        ls_frm_read_named(e->schema, e->table, 0, &frm)) {
        const uint16_t column = (uint16_t)frm.row_end;
        ls_row_values_each(&e->map, &e->event,
                           &(struct ls_column_values){&column, 1, true, note_old_version, &found});
    }
    return found;
}

/* An applier looks for an old version only in the partition that takes new ones. */
static bool misses_history(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;
    bool found = false;

    if (e->deletes && ls_table_has(table, LS_TRAIT_VERSIONED) &&
        ls_frm_read_named(e->schema, e->table, 0, &frm) && frm.has_history_by_size) {
        const uint16_t column = (uint16_t)frm.row_end;
        ls_row_values_each(&e->map, &e->event,
                           &(struct ls_column_values){&column, 1, false, note_old_version, &found});
    }
    return found;
}

struct stamp {
    uint8_t seconds[4]; /* the statement's, as a TIMESTAMP begins */
    bool differs;
};

static void note_other_time(void *ctx, const struct ls_piece *value)
{
    struct stamp *s = ctx;

    s->differs |= value != NULL && (value->len < sizeof(s->seconds) ||
                                    memcmp(value->data, s->seconds, sizeof(s->seconds)) != 0);
}

/* Under secure_timestamp=YES, an applier puts its own time into every TIMESTAMP that has
 * DEFAULT NOW() or ON UPDATE, and makes every version of a row a current one. */
static bool loses_time(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    const uint8_t *at = e->event.bytes;
    struct stamp stamp = {{at[3], at[2], at[1], at[0]}, false};
    struct ls_frm frm;

    if (e->deletes || !ls_session_distrusts_replicated_time()) {
        return false;
    }
    if (e->updates && ls_table_has(table, LS_TRAIT_VERSIONED)) {
        return true;
    }
    if (!ls_frm_read_named(e->schema, e->table, 0, &frm)) {
        return false;
    }
    for (uint16_t i = 0; i < SINGLE_COLUMNS; i++) {
        if ((frm.stamped >> i & 1) != 0) {
            const bool is_new = e->inserts || (frm.restamped >> i & 1) != 0;
            ls_row_values_each(&e->map, &e->event,
                               &(struct ls_column_values){&i, 1, is_new, note_other_time, &stamp});
        }
    }
    return stamp.differs;
}

const char *ls_applier_difference(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    if (drops_old_blobs(table, e)) {
        return "With this binlog_row_image, the other nodes would lack the BLOB and TEXT values in "
               "the old versions of a system-versioned row. Repeat the transaction after SET "
               "SESSION binlog_row_image=FULL";
    }
    if (misses_history(table, e)) {
        return "The other nodes cannot find the old versions in a table with PARTITION BY "
               "SYSTEM_TIME LIMIT. Partition the table by SYSTEM_TIME INTERVAL, and repeat the "
               "DELETE HISTORY";
    }
    if (loses_time(table, e)) {
        return "With secure_timestamp=YES, the other nodes would replace a TIMESTAMP of these rows "
               "by their own time. Restart all nodes with secure_timestamp=SUPER";
    }
    return NULL;
}

const char *ls_applier_fault(const struct ls_table_traits *table, const struct ls_row_event *e)
{
    if (misses_row(table, e)) {
        return "Rolled back, and no node has changed. The other nodes cannot find the rows of a "
               "table that has a SPATIAL index and no primary key. Add a primary key, and repeat "
               "the transaction";
    }
    if (ls_current_versions_are_outdated(table, (struct ls_piece[]){e->schema, e->table})) {
        return "Rolled back, and no node has changed. This server does not see the rows that a "
               "system-versioned table had before the upgrade of MariaDB. Run mariadb-upgrade on "
               "this node, and repeat the transaction";
    }
    if (corrupts_index(table, e)) {
        return "Rolled back, and no node has changed. With this binlog_row_image, an update could "
               "corrupt the table's index on a virtual column or USING HASH on the other nodes. "
               "Repeat the transaction after SET SESSION binlog_row_image=FULL";
    }
    return NULL;
}
