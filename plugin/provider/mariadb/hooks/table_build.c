/* Wraps five slots of the virtual table of InnoDB's handler. A change in place is one call. A copy
 * runs from one call of extra() to another. MariaDB 11 lets writers in at its first row, and
 * afterwards applies their rows to the new table. The same slots serve row_faults.h and
 * outsiders.h. */
#include "plugin/provider/mariadb/hooks/table_build.h"

#include "plugin/provider/mariadb/hooks/failed_creation.h"
#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/hooks/own_time.h"
#include "plugin/provider/mariadb/hooks/sequence_locks.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/row_faults.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>

static struct {
    bool (*alter)(void *handler, void *table, void *change);
    int (*extra)(void *handler, int what);
    int (*write)(void *handler, const void *row);
    int (*update)(void *handler, const void *before, const void *after);
    int (*remove)(void *handler, const void *row);
} usual;

static atomic_bool hooked;

static thread_local struct {
    enum { UNWATCHED, WATCHED, BEGUN, WORKING, CATCHING_UP, REFUSED } phase;
    const struct ls_table_build_calls *calls;
    const char *db, *table;
    _Atomic uint64_t *rows;
    const void *copy; /* the handler of the new table */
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
    own.phase = WORKING;
    own.is_online = !has_lock(LS_MDL_SHARED_NO_WRITE);
    own.calls->leave(!own.is_online);
}

/* After a failed catch-up the server still waits for an exclusive lock, unless it is killed. */
static bool finish(bool built)
{
    const bool catches_up = own.phase == CATCHING_UP;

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

static bool alter_in_place(void *handler, void *table, void *change)
{
    if (own.phase == WATCHED) {
        begin(LS_BUILD_IN_PLACE);
    }
    if (own.phase != BEGUN) {
        return is_refused() || usual.alter(handler, table, change);
    }
    leave();
    return !finish(!usual.alter(handler, table, change) && is_sound());
}

/* The server makes no call between the rows that writers have left and its request for a stronger
 * lock. So the statement returns to the order at the last row that is certain to come. Should it
 * make that request first, it must not wait: appliers would queue behind it. */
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
static int extra(void *handler, int what)
{
    if (what == LS_HA_EXTRA_ADD_CHILDREN_LIST && ls_row_faults_refuse_open()) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    if (what == LS_HA_EXTRA_ADD_CHILDREN_LIST) {
        ls_sequence_locks_open(handler);
    }
    if (what == LS_HA_EXTRA_ADD_CHILDREN_LIST) {
        ls_own_time_note_open();
    } else if (what == LS_HA_EXTRA_NO_IGNORE_DUP_KEY) {
        ls_failed_creation_note_last_row(handler);
    }
    if (own.phase == UNWATCHED) {
        return usual.extra(handler, what);
    }
    const enum ls_copy_step step = ls_series_copy_step(what);
    const bool renames = what == LS_HA_EXTRA_PREPARE_FOR_RENAME, ends = step == LS_COPY_ENDS;
    if (own.phase == WATCHED && (step != LS_COPY_NO_STEP || renames)) {
        own.copy = handler;
        begin(step == LS_COPY_BEGINS ? LS_BUILD_COPY : LS_BUILD_EXCLUSIVE);
    }
    const int rc = usual.extra(handler, what);
    bool goes_on = !renames || !is_refused();
    if (handler == own.copy && (own.phase == BEGUN || own.phase == WORKING) &&
        (ends || what == LS_HA_EXTRA_NO_IGNORE_DUP_KEY)) {
        goes_on = end_copy(ends && rc == 0 && is_sound());
    } else if (handler == own.copy && own.phase == CATCHING_UP && (ends || renames)) {
        goes_on = finish(renames && is_sound());
    }
    return rc != 0 || goes_on ? rc : LS_HA_ERR_ABORTED_BY_USER;
}

static bool may_change_row(const void *handler)
{
    ls_failed_creation_note_row();
    if (own.phase == UNWATCHED || handler != own.copy) {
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

static int write_row(void *handler, const void *row)
{
    if (ls_outsiders_refuse_row(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    return may_change_row(handler) ? usual.write(handler, row) : LS_HA_ERR_ABORTED_BY_USER;
}

static int update_row(void *handler, const void *before, const void *after)
{
    if (ls_outsiders_refuse_row(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    if (ls_row_faults_update_skips_parents(handler, before, after)) {
        const int error = usual.remove(handler, before);

        return error != 0 ? error : ls_row_faults_fail_replacement(usual.write(handler, after));
    }
    return may_change_row(handler) ? usual.update(handler, before, after)
                                   : LS_HA_ERR_ABORTED_BY_USER;
}

static int delete_row(void *handler, const void *row)
{
    if (ls_outsiders_refuse_row(handler) || ls_row_faults_refuse_delete(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    return may_change_row(handler) ? usual.remove(handler, row) : LS_HA_ERR_ABORTED_BY_USER;
}

static bool is_inherited(ls_slot_function *const *slot)
{
    return ls_symbols_is_named(*(void *const *)slot, LS_HANDLER_METHODS);
}

bool ls_hook_table_build(void)
{
    ls_slot_function **early =
        ls_isolation_find() ? ls_handler_slot(ls_symbols.before_extra) : NULL;
    ls_slot_function **late = ls_handler_slot(ls_symbols.among_writes);

    if (early == NULL || late == NULL || late + LS_TO_ALTER <= early + LS_TO_EXTRA ||
        !is_inherited(late + LS_TO_FIRST_INHERITED) ||
        !is_inherited(late + LS_TO_SECOND_INHERITED) || is_inherited(late + LS_TO_ALTER) ||
        is_inherited(early + LS_TO_EXTRA)) {
        return false;
    }
    atomic_store(&hooked, LS_HANDLER_WRAP(late + LS_TO_ALTER, usual.alter, alter_in_place) &&
                              LS_HANDLER_WRAP(early + LS_TO_EXTRA, usual.extra, extra) &&
                              LS_HANDLER_WRAP(late + LS_TO_WRITE, usual.write, write_row) &&
                              LS_HANDLER_WRAP(late + LS_TO_UPDATE, usual.update, update_row) &&
                              LS_HANDLER_WRAP(late + LS_TO_DELETE, usual.remove, delete_row));
    return atomic_load(&hooked);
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
