/* See handler.h. Each wrapper calls the users of its slot in their order. */
#include "plugin/provider/mariadb/hooks/handler.h"

#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/mariadb/hooks/locking_reads.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/hooks/row_search.h"
#include "plugin/provider/mariadb/hooks/sequence_statements.h"
#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/hooks/session_end.h"
#include "plugin/provider/mariadb/hooks/table_build.h"
#include "plugin/provider/mariadb/hooks/unwaited_write.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/write_faults.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/formula_tables.h"
#include "plugin/provider/mariadb/server/session/first_attempt.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/server/constants.h"

static atomic_bool is_hooked;

#define RETURN_IF_FAILED(call)                                                                     \
    do {                                                                                           \
        const int failure = (call);                                                                \
        if (failure != 0) {                                                                        \
            return failure;                                                                        \
        }                                                                                          \
    } while (false)

/* ---- rows that change ---- */

static int write_row(void *handler, const uint8_t *row)
{
    ls_slot_note(LS_SLOT_WRITE);
    ls_first_attempt_note();
    RETURN_IF_FAILED(ls_unwaited_write_before_insert(handler, row));
    if (ls_outsiders_refuse_row(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    ls_failed_creation_note_row();
    if (!ls_table_build_admits_row(handler)) {
        return LS_HA_ERR_ABORTED_BY_USER;
    }
    const int error = ls_unwaited_write_after(ls_usual.write(handler, row));

    if (error == 0 && ls_row_faults_refuse_insert(handler, ls_generated_ids_are_in_row(handler))) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    if (error == 0) {
        ls_session_end_note_insert(handler);
    }
    return ls_generated_ids_check_insert(handler, row, error);
}

static int replace_row(void *handler, const uint8_t *before, const uint8_t *after)
{
    const int error = ls_usual.remove(handler, before);

    return error != 0 ? error : ls_row_faults_fail_replacement(ls_usual.write(handler, after));
}

static int update_row(void *handler, const uint8_t *before, const uint8_t *after)
{
    int error;

    ls_slot_note(LS_SLOT_UPDATE);
    RETURN_IF_FAILED(ls_unwaited_write_before_change(handler));
    if (ls_sequence_values_refuse_row(handler) || ls_outsiders_refuse_row(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    if (ls_row_faults_update_skips_parents(handler, before, after)) {
        error = replace_row(handler, before, after);
    } else {
        ls_failed_creation_note_row();
        error = ls_table_build_admits_row(handler) ? ls_usual.update(handler, before, after)
                                                   : LS_HA_ERR_ABORTED_BY_USER;
    }
    error = ls_generated_ids_check_update(handler, after, ls_unwaited_write_after(error));
    if (error == 0) {
        ls_locking_reads_note_write(handler, before);
    }
    return error;
}

static int delete_row(void *handler, const uint8_t *row)
{
    ls_slot_note(LS_SLOT_DELETE);
    RETURN_IF_FAILED(ls_unwaited_write_before_change(handler));
    if (ls_outsiders_refuse_row(handler) || ls_row_faults_refuse_delete(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    ls_failed_creation_note_row();
    if (!ls_table_build_admits_row(handler)) {
        return LS_HA_ERR_ABORTED_BY_USER;
    }
    const int error = ls_unwaited_write_after(ls_usual.remove(handler, row));

    if (error == 0) {
        ls_locking_reads_note_write(handler, row);
    }
    return error;
}

static void reserve_ids(void *handler, uint64_t offset, uint64_t step, uint64_t wanted,
                        uint64_t *first, uint64_t *reserved)
{
    ls_slot_note(LS_SLOT_RESERVE_IDS);
    ls_id_steps_reserve(handler, offset, step, wanted, first, reserved);
}

/* ---- statements ---- */

/* A statement takes or releases its table. */
static int lock(void *handler, void *connection, int type)
{
    ls_slot_note(LS_SLOT_LOCK);
    if (ls_formula_tables_refuse_lock(handler, type)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    ls_row_search_forget(handler);
    ls_sequence_locks_end();
    if (type == LS_F_UNLCK) {
        ls_locking_reads_note_lock(handler, type);
        ls_read_session_unlock(handler);
        ls_locked_handlers_remove(handler);
        return ls_usual.lock(handler, connection, type);
    }
    RETURN_IF_FAILED(ls_unwaited_write_before_other());
    int error = ls_read_session_lock(connection, handler, type, ls_unwaited_write_begin);
    if (error == 0 && (error = ls_usual.lock(handler, connection, type)) == 0) {
        ls_locking_reads_note_lock(handler, type);
        ls_locked_handlers_add(handler);
    } else {
        ls_read_session_unlock(handler);
    }
    return error;
}

/* A statement of a trigger or function, or under LOCK TABLES, uses a table that is locked already.
 */
static int begin_statement(void *handler, void *connection, int type)
{
    ls_slot_note(LS_SLOT_STATEMENT);
    if (ls_formula_tables_refuse_statement(handler, type)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    ls_read_session_use(connection, handler, type);
    ls_locking_reads_note_statement(handler, type);
    return ls_usual.begin_statement(handler, connection, type);
}

static int extra(void *handler, int what)
{
    ls_slot_note(LS_SLOT_EXTRA);
    if (what == LS_HA_EXTRA_ADD_CHILDREN_LIST) { /* a statement opens the table */
        if (ls_row_faults_refuse_open()) {
            return LS_HA_ERR_INTERNAL_ERROR;
        }
        ls_sequence_locks_open(handler);
    } else if (what == LS_HA_EXTRA_NO_READCHECK) {
        ls_formula_tables_note_open(handler);
    } else if (what == LS_HA_EXTRA_NO_IGNORE_DUP_KEY) {
        ls_failed_creation_note_last_row(handler);
    }
    return ls_table_build_extra(handler, what);
}

static bool alter_in_place(void *handler, void *table, void *change)
{
    ls_slot_note(LS_SLOT_ALTER_IN_PLACE);
    return ls_table_build_alter(ls_usual.alter, handler, table, change);
}

/* ---- rows that are read ---- */

/* Makes a call that returns a row, which a locking read then claims. */
#define RETURN_CLAIMED(handler, row, call)                                                         \
    const bool locks = ls_locking_reads_begin(handler);                                            \
    const int error = (call);                                                                      \
    return locks ? ls_locking_reads_end(handler, row, error) : error

/* The same for a call that no write makes without its causal wait. */
#define RETURN_READ(handler, row, call)                                                            \
    RETURN_IF_FAILED(ls_unwaited_write_before_other());                                            \
    RETURN_CLAIMED(handler, row, call)

static int init_scan(void *handler, bool scans)
{
    ls_slot_note(LS_SLOT_SCAN_INIT);
    return ls_row_search_begin(handler, scans);
}

static int next_of_scan(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_SCAN_NEXT);
    RETURN_READ(handler, row, ls_row_search_next(handler, row));
}

static int at_position(void *handler, uint8_t *row, void *position)
{
    ls_slot_note(LS_SLOT_AT_POSITION);
    RETURN_READ(handler, row, ls_usual.at_position(handler, row, position));
}

static int init_index(void *handler, unsigned index, bool sorted)
{
    ls_slot_note(LS_SLOT_INDEX_INIT);
    ls_row_search_forget(handler);
    ls_unwaited_write_note_index(index);
    return ls_usual.init_index(handler, index, sorted);
}

static int find(void *handler, uint8_t *row, const void *key, unsigned long parts, int how)
{
    ls_slot_note(LS_SLOT_INDEX_FIND);
    RETURN_IF_FAILED(ls_unwaited_write_before_find(handler, parts, how));
    RETURN_CLAIMED(handler, row,
                   ls_unwaited_write_after(ls_usual.find(handler, row, key, parts, how)));
}

static int find_last(void *handler, uint8_t *row, const void *key, unsigned long parts)
{
    ls_slot_note(LS_SLOT_INDEX_FIND_LAST);
    RETURN_READ(handler, row, ls_usual.find_last(handler, row, key, parts));
}

static int first(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_INDEX_FIRST);
    RETURN_READ(handler, row, ls_usual.first(handler, row));
}

static int last(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_INDEX_LAST);
    RETURN_READ(handler, row, ls_usual.last(handler, row));
}

static int next(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_INDEX_NEXT);
    RETURN_READ(handler, row, ls_usual.next(handler, row));
}

static int next_same(void *handler, uint8_t *row, const void *key, unsigned size)
{
    ls_slot_note(LS_SLOT_INDEX_NEXT_SAME);
    RETURN_READ(handler, row, ls_usual.next_same(handler, row, key, size));
}

static int previous(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_INDEX_PREVIOUS);
    RETURN_READ(handler, row, ls_usual.previous(handler, row));
}

static int next_of_text(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_TEXT_READ);
    RETURN_READ(handler, row, ls_usual.next_of_text(handler, row));
}

static void unlock_row(void *handler)
{
    ls_slot_note(LS_SLOT_UNLOCK_ROW);
    ls_locking_reads_reject(handler);
    ls_usual.unlock_row(handler);
}

/* ---- partitioned tables ---- */

static int init_partitions(void *handler, bool scans)
{
    ls_slot_note(LS_SLOT_PARTITIONS_SCAN_INIT);
    if (scans && !ls_row_faults_guard_copy(handler)) {
        return LS_HA_ERR_INTERNAL_ERROR;
    }
    return ls_row_search_begin_partitions(handler, scans);
}

static int next_of_partitions(void *handler, uint8_t *row)
{
    ls_slot_note(LS_SLOT_PARTITIONS_SCAN_NEXT);
    return ls_row_search_next_of_partitions(handler, row);
}

static void reserve_in_partitions(void *handler, uint64_t offset, uint64_t step, uint64_t wanted,
                                  uint64_t *first_id, uint64_t *reserved)
{
    ls_slot_note(LS_SLOT_PARTITIONS_RESERVE_IDS);
    ls_id_steps_reserve_in_partitions(handler, offset, step, wanted, first_id, reserved);
}

static bool alter_partitions_in_place(void *handler, void *table, void *change)
{
    ls_slot_note(LS_SLOT_PARTITIONS_ALTER_IN_PLACE);
    return ls_table_build_alter(ls_usual.alter_partitions, handler, table, change);
}

static uint64_t version_of_partitions(const void *handler)
{
    ls_slot_note(LS_SLOT_PARTITIONS_VERSION);
    return ls_table_build_version_of_partitions(handler);
}

/* ---- installation ---- */

/* The slots of four exported functions that InnoDB's handler inherits. All others lie at known
 * distances from these. */
struct anchors {
    ls_slot_function **early, **range, **scans, **writes;
};

static bool is_inherited(ls_slot_function *const *slot)
{
    return ls_symbols_is_named(*(void *const *)slot, LS_HANDLER_METHODS);
}

static bool find_anchors(struct anchors *at)
{
    const struct ls_symbols *s = &ls_symbols;

    *at = (struct anchors){ls_handler_slot(s->before_extra), ls_handler_slot(s->read_range),
                           ls_handler_slot(s->after_scans), ls_handler_slot(s->among_writes)};
    return at->early != NULL && at->range != NULL && at->scans != NULL && at->writes != NULL &&
           at->writes + LS_TO_ALTER > at->early + LS_TO_EXTRA &&
           is_inherited(at->writes + LS_TO_FIRST_INHERITED) &&
           is_inherited(at->writes + LS_TO_SECOND_INHERITED) &&
           !is_inherited(at->writes + LS_TO_ALTER) && !is_inherited(at->early + LS_TO_EXTRA) &&
           at->range[LS_RANGE_TO_INDEX_READ] ==
               (s->read_index != NULL ? s->read_index : s->read_index_11) &&
           at->scans + ls_series()->scans_to_range == at->range;
}

#define WRAP(slot, field, wrapper) LS_HANDLER_WRAP(slot, ls_usual.field, wrapper)

/* The slot that begins a search comes last. */
static bool wrap_reads(const struct anchors *at)
{
    ls_slot_function **scans = at->scans;

    ls_usual.position = (typeof(ls_usual.position))scans[LS_TO_POSITION];
    return WRAP(at->range + LS_RANGE_TO_INDEX_FIND, find, find) &&
           WRAP(at->range + LS_RANGE_TO_INDEX_NEXT, next, next) &&
           WRAP(at->range + LS_RANGE_TO_PREVIOUS, previous, previous) &&
           WRAP(at->range + LS_RANGE_TO_INDEX_FIRST, first, first) &&
           WRAP(at->range + LS_RANGE_TO_INDEX_LAST, last, last) &&
           WRAP(at->range + LS_RANGE_TO_NEXT_SAME, next_same, next_same) &&
           WRAP(at->range + LS_RANGE_TO_INDEX_FIND_LAST, find_last, find_last) &&
           WRAP(scans + LS_TO_TEXT_READ, next_of_text, next_of_text) &&
           WRAP(scans + LS_TO_NEXT, next_of_scan, next_of_scan) &&
           WRAP(scans + LS_TO_AT_POSITION, at_position, at_position) &&
           WRAP(scans + LS_TO_UNLOCK_ROW, unlock_row, unlock_row) &&
           WRAP(at->writes + LS_TO_INDEX_INIT, init_index, init_index) &&
           WRAP(at->writes + LS_TO_SCAN_INIT, init_scan, init_scan);
}

/* An update can call the functions for the other two changes. */
static bool wrap_writes(const struct anchors *at)
{
    return WRAP(at->writes + LS_TO_WRITE, write, write_row) &&
           WRAP(at->writes + LS_TO_DELETE, remove, delete_row) &&
           WRAP(at->writes + LS_TO_UPDATE, update, update_row) &&
           WRAP(at->scans + LS_TO_RESERVE_IDS, reserve, reserve_ids) &&
           WRAP(at->writes + LS_TO_ALTER, alter, alter_in_place) &&
           WRAP(at->early + LS_TO_EXTRA, extra, extra) &&
           WRAP(at->writes + LS_TO_LOCK, lock, lock) &&
           WRAP(at->scans + LS_TO_STATEMENT, begin_statement, begin_statement);
}

/* Both handlers derive from one class. A server without partitioning needs nothing. */
static bool wrap_partitions(const struct anchors *at)
{
    ls_slot_function **scans = ls_handler_partition_slot(at->scans, ls_symbols.after_scans);

    if (scans == NULL) {
        return true;
    }
    ls_slot_function **early = scans + (at->early - at->scans),
                     **writes = scans + (at->writes - at->scans);

    return WRAP(scans + LS_TO_NEXT, next_of_partitions, next_of_partitions) &&
           WRAP(writes + LS_TO_SCAN_INIT, init_partitions, init_partitions) &&
           WRAP(scans + LS_TO_RESERVE_IDS, reserve_in_partitions, reserve_in_partitions) &&
           WRAP(early + LS_TO_VERSION, version_of_partitions, version_of_partitions) &&
           WRAP(writes + LS_TO_ALTER, alter_partitions, alter_partitions_in_place);
}

/* No exported function stands beside some of the slots, so only the series says where they are. */
bool ls_hook_handler(void)
{
    struct anchors at;

    if (ls_series() == NULL || !ls_isolation_find() || !ls_lock_holders_known() ||
        !find_anchors(&at) || !ls_generated_ids_find() || !wrap_reads(&at) || !wrap_writes(&at) ||
        !wrap_partitions(&at) || !ls_read_session_sees_locks()) {
        return false;
    }
    ls_sequence_locks_see(LS_SEQUENCE_LOCK_TAKEN);
    atomic_store(&is_hooked, true);
    return true;
}

bool ls_handler_is_hooked(void)
{
    return atomic_load(&is_hooked);
}
