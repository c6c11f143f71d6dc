/* The table of all slots. A *slot* is a place in the server that holds the address of a function,
 * and that the provider patches. Each has one wrapper, which begins with ls_slot_note().
 * scripts/check-hooks enforces that, and counts the slots. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_SLOT_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_SLOT_TABLE_H

#include <stdatomic.h>

/* X(name, the server's function). `handler` stands for the handlers of the other storage engines.
 */
#define LS_SLOTS(X)                                                                                \
    X(CREATE_TABLE, "Sql_cmd_create_table::execute")                                               \
    X(ALTER_TABLE, "Sql_cmd_alter_table::execute")                                                 \
    X(CREATE_SEQUENCE, "Sql_cmd_create_sequence::execute")                                         \
    X(ALTER_SEQUENCE, "Sql_cmd_alter_sequence::execute")                                           \
    X(PREPARED, "Prepared_statement::cleanup_stmt")                                                \
    X(TAKE_UP, "Wsrep_client_service::store_globals")                                              \
    X(SESSION_END, "Wsrep_client_service::bf_rollback")                                            \
    X(ANNOUNCE, "get_thread_statement_locker")                                                     \
    X(NEXT_VALUE, "Item_func_nextval::val_int")                                                    \
    X(SET_VALUE, "Item_func_setval::val_int")                                                      \
    X(GET_LOCK, "Item_func_get_lock::val_int")                                                     \
    X(RELEASE_LOCK, "Item_func_release_lock::val_int")                                             \
    X(IS_FREE_LOCK, "Item_func_is_free_lock::val_int")                                             \
    X(IS_USED_LOCK, "Item_func_is_used_lock::val_int")                                             \
    X(TRIGGER_EVENT, "Item_trigger_type_of_statement::val_bool")                                   \
    X(LOAD_JOB, "Event_job_data::load_from_row")                                                   \
    X(JOB_CONTEXT, "Event_creation_ctx::create_backup_ctx")                                        \
    X(LOCK_WEIGHT, "MDL_ticket::get_deadlock_weight")                                              \
    X(LOCK_END, "the destructor of MDL_ticket")                                                    \
    X(TIMER, "thd_kill_timeout")                                                                   \
    X(ERROR, "error_handler_hook")                                                                 \
    X(BEFORE_SYNC, "before_sync_wait")                                                             \
    X(AFTER_SYNC, "after_sync_wait")                                                               \
    X(REDO_WRITE, "pwrite64")                                                                      \
    X(OSU_METHOD, "the update of wsrep_OSU_method")                                                \
    X(FLUSH_SETTING, "the update of innodb_flush_log_at_trx_commit")                               \
    X(BINLOG_COMMIT, "MYSQL_BIN_LOG::log_and_order")                                               \
    X(BINLOG_PREPARE, "binlog_prepare")                                                            \
    X(BINLOG_ROLLBACK, "binlog_rollback")                                                          \
    X(TC_LOG_COMMIT, "TC_LOG_MMAP::log_and_order")                                                 \
    X(TC_LOG_FORGET, "TC_LOG_MMAP::unlog")                                                         \
    X(SAVEPOINT, "innobase_savepoint")                                                             \
    X(PREPARE, "innobase_xa_prepare")                                                              \
    X(COMMIT, "innobase_commit")                                                                   \
    X(ROLLBACK, "innobase_rollback")                                                               \
    X(STORE_POSITION, "innobase_wsrep_set_checkpoint")                                             \
    X(WRITE, "ha_innobase::write_row")                                                             \
    X(UPDATE, "ha_innobase::update_row")                                                           \
    X(DELETE, "ha_innobase::delete_row")                                                           \
    X(RESERVE_IDS, "ha_innobase::get_auto_increment")                                              \
    X(LOCK, "ha_innobase::external_lock")                                                          \
    X(STATEMENT, "ha_innobase::start_stmt")                                                        \
    X(EXTRA, "ha_innobase::extra")                                                                 \
    X(ALTER_IN_PLACE, "ha_innobase::inplace_alter_table")                                          \
    X(SCAN_INIT, "ha_innobase::rnd_init")                                                          \
    X(SCAN_NEXT, "ha_innobase::rnd_next")                                                          \
    X(AT_POSITION, "ha_innobase::rnd_pos")                                                         \
    X(INDEX_INIT, "ha_innobase::index_init")                                                       \
    X(INDEX_FIND, "ha_innobase::index_read")                                                       \
    X(INDEX_FIND_LAST, "ha_innobase::index_read_last")                                             \
    X(INDEX_FIRST, "ha_innobase::index_first")                                                     \
    X(INDEX_LAST, "ha_innobase::index_last")                                                       \
    X(INDEX_NEXT, "ha_innobase::index_next")                                                       \
    X(INDEX_NEXT_SAME, "ha_innobase::index_next_same")                                             \
    X(INDEX_PREVIOUS, "ha_innobase::index_prev")                                                   \
    X(TEXT_READ, "ha_innobase::ft_read")                                                           \
    X(UNLOCK_ROW, "ha_innobase::unlock_row")                                                       \
    X(PARTITIONS_SCAN_INIT, "ha_partition::rnd_init")                                              \
    X(PARTITIONS_SCAN_NEXT, "ha_partition::rnd_next")                                              \
    X(PARTITIONS_RESERVE_IDS, "ha_partition::get_auto_increment")                                  \
    X(PARTITIONS_ALTER_IN_PLACE, "ha_partition::inplace_alter_table")                              \
    X(PARTITIONS_VERSION, "ha_partition::table_version")                                           \
    X(OTHER_WRITE, "handler::write_row")                                                           \
    X(OTHER_UPDATE, "handler::update_row")                                                         \
    X(OTHER_DELETE, "handler::delete_row")                                                         \
    X(OTHER_DELETE_ALL, "handler::delete_all_rows")                                                \
    X(OTHER_STATEMENT, "handler::start_stmt")                                                      \
    X(OTHER_LOCK, "handler::external_lock")

#define LS_SLOT_ENUM(name, function) LS_SLOT_##name,
enum ls_slot { LS_NO_SLOT, LS_SLOTS(LS_SLOT_ENUM) LS_SLOT_COUNT };

/* Which slots the server has called. Only the self-check watches them (hooks/rehearsal.h). */
extern struct ls_slot_calls {
    atomic_bool are_watched, reached[LS_SLOT_COUNT];
} ls_slot_calls;

/* Notes that the server has called this slot. */
static inline void ls_slot_note(enum ls_slot slot)
{
    if (atomic_load_explicit(&ls_slot_calls.are_watched, memory_order_relaxed)) {
        atomic_store(&ls_slot_calls.reached[slot], true);
    }
}

/* Returns the name of the server's function in this slot. */
const char *ls_slot_name(enum ls_slot slot);

#endif
