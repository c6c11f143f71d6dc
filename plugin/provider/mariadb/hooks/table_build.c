/* See table_build.h. A change in place is one call of the table's handler; that of a partitioned
 * table calls InnoDB's for each partition meanwhile. A copy runs from one call of extra() to
 * another, and the partitions of the new table get each such call in turn. MariaDB 11 lets writers
 * in at its first row, and afterwards applies their rows to the new table. */
#include "plugin/provider/mariadb/hooks/table_build.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include "wsrep/base/assert.h"

#include <stdatomic.h>

static atomic_bool hooked;

static thread_local struct {
    enum { UNWATCHED, WATCHED, BEGUN, WORKING, CATCHING_UP, REFUSED } phase;
    const struct ls_table_build_calls *calls;
    const char *db, *table;
    _Atomic uint64_t *rows;
    const void *copy;      /* the handler of the new table */
    const void *last_part; /* the same, or that of its last partition */
    int end_error;         /* of the first partition that has failed to end the copy */
    bool is_online;
    uint64_t backlog;
    unsigned long lock_wait_s;
} own;

static bool has_lock(int at_least)
{
    return ls_symbols.owns_lock(ls_symbols.lock_context(ls_server_connection()), LS_MDL_KEY_TABLE,
                                own.db, own.table, at_least);
}

/* InnoDB reads wsrep_on once, when the transaction of a copy starts at its first read. */
static void begin(enum ls_build_way way)
{
    const bool has_readers =
        has_lock(LS_MDL_SHARED_UPGRADABLE) && !has_lock(LS_MDL_SHARED_NO_READ_WRITE);

    own.rows = own.calls->begin(has_readers ? way : LS_BUILD_EXCLUSIVE);
    if (own.rows != NULL) {
        *ls_session_replicates() = 0;
        own.phase = BEGUN;
    } else {
        own.phase = own.calls->only_ahead ? REFUSED : UNWATCHED;
    }
}

static void leave(void)
{
    LS_ASSERT(own.phase == BEGUN);
    own.phase = WORKING;
    own.is_online = !has_lock(LS_MDL_SHARED_NO_WRITE);
    own.calls->leave(!own.is_online);
}

/* After a failed catch-up the server still waits for an exclusive lock, unless it is killed. */
static bool finish(bool built)
{
    const bool catches_up = own.phase == CATCHING_UP;

    LS_ASSERT(catches_up || own.phase == WORKING); /* only what has left the order returns to it */
    if (catches_up) {
        ls_isolation_swap_lock_wait(own.lock_wait_s);
    }
    own.phase = UNWATCHED;
    if (own.calls->finish(built)) {
        return true;
    }
    if (catches_up) {
        ls_server_interrupt(ls_server_connection());
    }
    own.phase = REFUSED;
    return false;
}

/* Nothing tells this file when a client's failed statement has ended, but its error ends with it.
 */
static bool is_refused(void)
{
    if (own.phase == REFUSED && !own.calls->only_ahead && ls_session_error() == 0) {
        own.phase = UNWATCHED;
    }
    return own.phase == REFUSED;
}

static bool is_sound(void)
{
    return ls_session_error() == 0 && !ls_server_is_killed();
}

bool ls_table_build_alter(ls_handler_alter *usual, void *handler, void *table, void *change)
{
    if (own.phase == WATCHED) {
        begin(LS_BUILD_IN_PLACE);
    }
    if (own.phase != BEGUN) {
        return is_refused() || usual(handler, table, change);
    }
    leave();
    return !finish(!usual(handler, table, change) && is_sound());
}

/* After a crash, the server asks InnoDB with this number whether a change in place was committed. A
 * partitioned table has 0, to which InnoDB says yes, and the old rows would get the new definition.
 * To any other number it says no, because it has no table of that name. That is wrong only from its
 * commit to the server's next entry in the DDL log, and then the node has the mark (rule 22). */
uint64_t ls_table_build_version_of_partitions(const void *handler)
{
    const uint64_t version = ls_usual.version_of_partitions(handler);
    struct ls_piece name[2];
    struct ls_frm frm;
    const bool is_of_other_engine = ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
                                    ls_frm_read_named(name[0], name[1], 0, &frm) &&
                                    !frm.has_innodb_partitions;

    return version != 0 || is_of_other_engine ? version : UINT64_MAX;
}

/* The server makes no call between the rows that writers have left and its request for a stronger
 * lock. So the statement returns to the order at the last row that is certain to come, or sooner if
 * rows move between partitions. Should it make that request first, it must not wait: appliers would
 * queue behind it. */
static bool end_copy(bool built)
{
    if (own.phase == BEGUN) {
        leave();
    }
    own.backlog = built && own.is_online ? own.calls->backlog() : 0;
    if (own.backlog == 0) {
        return finish(built);
    }
    own.phase = CATCHING_UP;
    own.lock_wait_s = ls_isolation_swap_lock_wait(0);
    return true;
}

/* Whichever way an ALTER TABLE takes, it announces the rename, and heeds an error there. */
int ls_table_build_extra(void *handler, int what)
{
    if (own.phase == UNWATCHED) {
        return ls_usual.extra(handler, what);
    }
    const enum ls_copy_step step = ls_series_copy_step(what);
    const bool renames = what == LS_HA_EXTRA_PREPARE_FOR_RENAME, ends = step == LS_COPY_ENDS;
    if (own.phase == WATCHED && (step != LS_COPY_NO_STEP || renames)) {
        own.copy = ls_open_table_handler(handler);
        begin(step == LS_COPY_BEGINS ? LS_BUILD_COPY : LS_BUILD_EXCLUSIVE);
    }
    if (own.phase == BEGUN && step == LS_COPY_BEGINS) {
        own.last_part = handler;
    }
    int rc = ls_usual.extra(handler, what);
    const bool copies = own.phase == BEGUN || own.phase == WORKING;
    if (copies && ends) { /* the server keeps only the last partition's error */
        own.end_error = own.end_error != 0 ? own.end_error : rc;
        rc = own.end_error;
    }
    bool goes_on = !renames || !is_refused();
    if (handler == own.last_part && copies && (ends || what == LS_HA_EXTRA_NO_IGNORE_DUP_KEY)) {
        goes_on = end_copy(ends && rc == 0 && is_sound());
    } else if (handler == own.last_part && own.phase == CATCHING_UP && (ends || renames)) {
        goes_on = finish(renames && is_sound());
    }
    return rc != 0 || goes_on ? rc : LS_HA_ERR_ABORTED_BY_USER;
}

bool ls_table_build_admits_row(const void *handler)
{
    if (own.phase == UNWATCHED || ls_open_table_handler(handler) != own.copy) {
        return true;
    }
    if (own.phase == BEGUN) {
        leave();
    }
    if (own.phase == WORKING) {
        atomic_fetch_add_explicit(own.rows, 1, memory_order_relaxed);
    } else if (own.phase == CATCHING_UP && (--own.backlog == 0 || ls_server_is_killed())) {
        return finish(is_sound());
    }
    return !is_refused();
}

bool ls_hook_table_build(void)
{
    atomic_store(&hooked, true);
    return true;
}

bool ls_table_build_is_hooked(void)
{
    return atomic_load(&hooked);
}

void ls_table_build_watch(const struct ls_table_build_calls *calls, const char *db,
                          const char *table)
{
    own = (typeof(own)){.phase = WATCHED, .calls = calls, .db = db, .table = table};
}

void ls_table_build_unwatch(void)
{
    own.phase = UNWATCHED;
}
