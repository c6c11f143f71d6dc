/* See row_search.h. The server compares each row that it
 * gets with the one that it seeks, so the order of the rows does not matter, and neither does a
 * repetition. Equal rows are interchangeable.
 *
 * InnoDB keeps its cursor at the last hit until the statement ends. The next search goes from there
 * a little forward, a little back, and far forward, and ends with the server's own scan. Only that
 * scan can report the table's end, so no row is missed. The step back is for rows that parallel
 * appliers have inserted in another order than their origin.
 *
 * A hit that lay further back widens the reach of the statement's next searches. They then go to
 * and fro, each time four times as far, so each costs a multiple of its distance.
 *
 * The handler of a partitioned table scans its partitions in turn. Those before the last hit's
 * report their end at once, and if the row is not found after that, the whole scan is repeated. */
#include "plugin/provider/mariadb/hooks/row_search.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define NEAR_ROWS INT64_C(128)

static atomic_bool is_hooked;

static thread_local struct {
    const void *handler; /* whose cursor a search has placed; NULL: none */
    enum { NEAR_AHEAD, NEAR_BEHIND, FAR_AHEAD, FROM_START } leg;
    int64_t position, last_hit, furthest; /* in rows from the table's start */
    int64_t last_jump;                    /* to the last hit, from the one before */
    int64_t radius, reach;                /* of the near legs: now, and at most */
    bool has_turned;                      /* at this radius */
} search;

static thread_local enum { UNCHECKED, ALONE, BESIDE_STREAM } company;

static thread_local struct {
    const void *handler; /* of the partitioned table that is searched; NULL: none */
    bool is_calling;     /* it calls the handler of a partition */
    bool skips, has_skipped;
} partitions;

/* A trigger's statements scan tables on an applier too, and must get each row once. */
static bool is_row_search(void)
{
    void *connection = atomic_load(&is_hooked) ? ls_server_connection() : NULL;
    struct ls_server_stage stage = {};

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

    if (company == UNCHECKED) {
        ls_table_locks_each_as_client(note_writer, &w);
        company = w.has_own && !w.has_other ? ALONE : BESIDE_STREAM;
    }
    return company == ALONE;
}

static void begin_search(const void *handler)
{
    search = (typeof(search)){.handler = handler, .leg = FROM_START, .reach = NEAR_ROWS};
}

/* The rows of two sessions that alternated lie alternately ahead and behind. So the search begins
 * in the direction of the last jump but one, and far enough for it. */
static void resume_search(void)
{
    const int64_t jump = search.position - search.last_hit, earlier = search.last_jump;
    const int64_t radius = NEAR_ROWS + 2 * llabs(earlier);

    search.reach = -jump > search.reach ? -2 * jump : search.reach;
    search.radius = radius < search.reach ? radius : search.reach;
    search.leg = earlier < -NEAR_ROWS ? NEAR_BEHIND : NEAR_AHEAD;
    search.has_turned = false;
    search.last_jump = jump;
    search.last_hit = search.position;
    search.furthest = search.position > search.furthest ? search.position : search.furthest;
}

int ls_row_search_begin(void *handler, bool scans)
{
    if (partitions.is_calling) {
        return search.handler == handler ? 0 : ls_usual.init_scan(handler, scans);
    }
    const bool searches = scans && is_row_search();

    if (searches && search.handler == handler) {
        if (!writes_alone()) {
            return ls_usual.init_scan(handler, true);
        }
        resume_search();
        return 0;
    }
    const int rc = ls_usual.init_scan(handler, scans);

    if (!searches && search.handler != handler) {
        return rc; /* as for the rows that a trigger has changed in a table with a key */
    }
    begin_search(searches && rc == 0 ? handler : NULL);
    company = UNCHECKED;
    partitions.handler = NULL;
    return rc;
}

/* The far leg is as long as the statement has come. A row that lies behind therefore does not make
 * the applier read and lock the rest of a large table, and rows in order still take linear time. */
static bool is_leg_over(void)
{
    const int64_t distance = search.position - search.last_hit;

    switch (search.leg) {
    case NEAR_AHEAD:
        return distance >= search.radius;
    case NEAR_BEHIND:
        return distance <= -search.radius;
    default:
        return distance >= search.reach + search.furthest;
    }
}

static void end_near_leg(void)
{
    if (search.has_turned && search.radius == search.reach) {
        search.leg = FAR_AHEAD;
        return;
    }
    if (search.has_turned) {
        search.radius = 4 * search.radius < search.reach ? 4 * search.radius : search.reach;
    }
    search.has_turned = !search.has_turned;
    search.leg = search.leg == NEAR_AHEAD ? NEAR_BEHIND : NEAR_AHEAD;
}

static int restart(void *handler, uint8_t *row)
{
    const int rc = ls_usual.init_scan(handler, true);

    search.leg = FROM_START;
    search.position = 1;
    return rc == 0 ? ls_usual.next_of_scan(handler, row) : rc;
}

static int step(void *handler, uint8_t *row)
{
    if (search.leg != FROM_START && is_leg_over()) {
        if (search.leg == FAR_AHEAD) {
            return restart(handler, row);
        }
        end_near_leg();
    }
    const bool back = search.leg == NEAR_BEHIND;
    const int rc = back ? ls_usual.previous(handler, row) : ls_usual.next_of_scan(handler, row);

    search.position += back ? -1 : 1;
    return rc == LS_HA_ERR_END_OF_FILE && search.leg != FROM_START ? restart(handler, row) : rc;
}

int ls_row_search_next(void *handler, uint8_t *row)
{
    if (partitions.is_calling) {
        partitions.skips &= search.handler != handler;
        if (partitions.skips) {
            partitions.has_skipped = true;
            return LS_HA_ERR_END_OF_FILE;
        }
        if (search.handler != handler) {
            begin_search(handler);
        }
    }
    if (search.handler != handler) {
        return ls_usual.next_of_scan(handler, row);
    }
    const int rc = step(handler, row);
    search.handler = rc == 0 ? handler : NULL;
    return rc;
}

static int open_partitions(void *handler, bool resumes)
{
    if (resumes) {
        resume_search();
    } else {
        search.handler = NULL;
    }
    partitions = (typeof(partitions)){.handler = handler, .is_calling = true, .skips = resumes};
    const int rc = ls_usual.init_partitions(handler, true);
    partitions.is_calling = false;
    return rc;
}

int ls_row_search_begin_partitions(void *handler, bool scans)
{
    if (!scans || !is_row_search()) {
        partitions.handler = partitions.handler == handler ? NULL : partitions.handler;
        return ls_usual.init_partitions(handler, scans);
    }
    if (partitions.handler != handler || search.handler == NULL) {
        company = UNCHECKED;
        return open_partitions(handler, false);
    }
    return open_partitions(handler, writes_alone());
}

static int step_in_partitions(void *handler, uint8_t *row)
{
    partitions.is_calling = true;
    const int rc = ls_usual.next_of_partitions(handler, row);
    partitions.is_calling = false;
    return rc;
}

int ls_row_search_next_of_partitions(void *handler, uint8_t *row)
{
    if (partitions.handler != handler) {
        return ls_usual.next_of_partitions(handler, row);
    }
    int rc = step_in_partitions(handler, row);

    if (rc == LS_HA_ERR_END_OF_FILE && partitions.has_skipped) {
        rc = open_partitions(handler, false);
        rc = rc == 0 ? step_in_partitions(handler, row) : rc;
    }
    return rc;
}

void ls_row_search_forget(const void *handler)
{
    search.handler = search.handler == handler ? NULL : search.handler;
}

bool ls_hook_row_search(void)
{
    atomic_store(&is_hooked, true);
    return true;
}
