/* Wraps four slots of the virtual table of InnoDB's handler. The server compares each row that it
 * gets with the one that it seeks, so the order of the rows does not matter, and neither does a
 * repetition. Equal rows are interchangeable.
 *
 * InnoDB keeps its cursor at the last hit until the statement ends. The next search goes from there
 * a little forward, a little back, and far forward, and ends with the server's own scan. Only that
 * scan can report the table's end, so no row is missed. The step back is for rows that parallel
 * appliers have inserted in another order than their origin. */
#include "plugin/provider/mariadb/hooks/row_search.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/constants.h"
#include "plugin/provider/mariadb/server/lock_holders.h"
#include "plugin/provider/mariadb/server/series.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/provider/mariadb/server/table_locks.h"

#include <stdint.h>
#include <string.h>

#define NEAR_ROWS INT64_C(128)

static struct {
    int (*init_index)(void *handler, unsigned index, bool sorted);
    int (*init_scan)(void *handler, bool scans);
    int (*next)(void *handler, void *row);
    int (*previous)(void *handler, void *row);
    int (*lock)(void *handler, void *connection, int type);
} usual;

static _Thread_local struct {
    const void *handler; /* whose cursor a search has placed; NULL: none */
    enum { NEAR_AHEAD, NEAR_BEHIND, FAR_AHEAD, FROM_START } leg;
    enum { UNCHECKED, ALONE, BESIDE_STREAM } company;
    int64_t position, last_hit, furthest; /* in rows from the table's start */
} search;

/* A trigger's statements scan tables on an applier too, and must get each row once. */
static bool is_row_search(void)
{
    void *connection = ls_server_connection();
    struct ls_server_stage stage = {0};

    if (connection == NULL || !ls_symbols.has_priority(connection, 0)) {
        return false;
    }
    ls_symbols.swap_stage(connection, NULL, &stage, NULL, NULL, 0);
    return stage.name != NULL && (strcmp(stage.name, "Update_rows_log_event::find_row()") == 0 ||
                                  strcmp(stage.name, "Delete_rows_log_event::find_row()") == 0);
}

struct writers {
    void *own;
    bool has_own, has_other;
};

static void note_writer(void *ctx, const struct ls_table_lock *lock)
{
    struct writers *w = ctx;

    if (!lock->granted || lock->type != LS_TABLE_LOCK_WRITE) {
        return;
    }
    w->has_own |= lock->connection == w->own;
    w->has_other |= lock->connection != w->own && ls_lock_holder_has_priority(lock->connection) &&
                    ls_symbols.owns_lock(ls_symbols.lock_context(w->own), LS_MDL_KEY_TABLE,
                                         lock->db, lock->table, LS_MDL_SHARED_WRITE);
}

/* InnoDB lets an applier pass the row locks of another node's stream, and change its uncommitted
 * row in place of an equal one. No stream begins meanwhile, because this write-set is applied
 * alone.
 */
static bool writes_alone(void)
{
    struct writers w = {.own = ls_server_connection()};

    if (search.company == UNCHECKED) {
        ls_table_locks_each_as_client(note_writer, &w);
        search.company = w.has_own && !w.has_other ? ALONE : BESIDE_STREAM;
    }
    return search.company == ALONE;
}

static int init_scan(void *handler, bool scans)
{
    const bool searches = scans && is_row_search();

    if (searches && search.handler == handler) {
        if (!writes_alone()) {
            return usual.init_scan(handler, true);
        }
        search.leg = NEAR_AHEAD;
        search.last_hit = search.position;
        search.furthest = search.position > search.furthest ? search.position : search.furthest;
        return 0;
    }
    const int rc = usual.init_scan(handler, scans);

    if (!searches && search.handler != handler) {
        return rc; /* as for the rows that a trigger has changed in a table with a key */
    }
    search =
        (__typeof__(search)){.handler = searches && rc == 0 ? handler : NULL, .leg = FROM_START};
    return rc;
}

/* The far leg is as long as the statement has come. A row that lies behind therefore does not make
 * the applier read and lock the rest of a large table, and rows in order still take linear time. */
static bool is_leg_over(void)
{
    const int64_t distance = search.position - search.last_hit;

    switch (search.leg) {
    case NEAR_AHEAD:
        return distance >= NEAR_ROWS;
    case NEAR_BEHIND:
        return distance <= -NEAR_ROWS;
    default:
        return distance >= NEAR_ROWS + search.furthest;
    }
}

static int restart(void *handler, void *row)
{
    const int rc = usual.init_scan(handler, true);

    search.leg = FROM_START;
    search.position = 1;
    return rc == 0 ? usual.next(handler, row) : rc;
}

static int step(void *handler, void *row)
{
    if (search.leg != FROM_START && is_leg_over()) {
        if (search.leg == FAR_AHEAD) {
            return restart(handler, row);
        }
        search.leg = search.leg == NEAR_AHEAD ? NEAR_BEHIND : FAR_AHEAD;
    }
    const bool back = search.leg == NEAR_BEHIND;
    const int rc = back ? usual.previous(handler, row) : usual.next(handler, row);

    search.position += back ? -1 : 1;
    return rc == LS_HA_ERR_END_OF_FILE && search.leg != FROM_START ? restart(handler, row) : rc;
}

static int next_row(void *handler, void *row)
{
    if (search.handler != handler) {
        return usual.next(handler, row);
    }
    const int rc = step(handler, row);
    search.handler = rc == 0 ? handler : NULL;
    return rc;
}

static int init_index(void *handler, unsigned index, bool sorted)
{
    search.handler = search.handler == handler ? NULL : search.handler;
    return usual.init_index(handler, index, sorted);
}

/* A statement begins or ends. */
static int lock(void *handler, void *connection, int type)
{
    search.handler = search.handler == handler ? NULL : search.handler;
    return usual.lock(handler, connection, type);
}

/* No exported function stands beside external_lock, so only the series says where it is. */
bool ls_hook_row_search(void)
{
    if (!ls_symbols_cover(LS_FOR_SEARCH) || !ls_lock_holders_known() || ls_series() == NULL) {
        return false;
    }
    ls_slot_function **scans = ls_handler_slot(ls_symbols.after_scans);
    ls_slot_function **writes = ls_handler_slot(ls_symbols.among_writes);

    if (scans == NULL || writes == NULL ||
        scans[LS_TO_INDEX_READ] !=
            (ls_symbols.read_index != NULL ? ls_symbols.read_index : ls_symbols.read_index_11) ||
        scans[LS_TO_RANGE] != ls_symbols.read_range) {
        return false;
    }
    usual.previous = (__typeof__(usual.previous))scans[LS_TO_PREVIOUS];
    /* The slot that begins a search comes last. */
    return LS_HANDLER_WRAP(writes + LS_TO_LOCK, usual.lock, lock) &&
           LS_HANDLER_WRAP(writes + LS_TO_INDEX_INIT, usual.init_index, init_index) &&
           LS_HANDLER_WRAP(scans + LS_TO_NEXT, usual.next, next_row) &&
           LS_HANDLER_WRAP(writes + LS_TO_SCAN_INIT, usual.init_scan, init_scan);
}
