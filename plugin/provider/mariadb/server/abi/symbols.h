/* The table of all private symbols of mariadbd that the provider uses. Any of them may be missing,
 * as in other programs that load a provider: its field is NULL then. No other file looks up a
 * symbol of the server (test/unit/provider/check-symbols). See docs/internals/mariadb-adapter.md.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_SYMBOLS_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_SYMBOLS_H

#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/structs.h"

#include <stddef.h>
#include <stdint.h>

/* TC_LOG::log_and_order() */
typedef int ls_server_log_commit(void *log, void *thd, unsigned long long xid, bool all,
                                 bool prepare_ordered, bool commit_ordered);
/* A method that executes a statement. True: it has failed. */
typedef bool ls_server_execute(void *object, void *thd);
typedef unsigned ls_server_weigh(void *const *ticket);
typedef void ls_server_error_handler(unsigned code, const char *text, unsigned long flags);

/* FN(set, field, symbol, result, parameters...) and VAR(set, field, symbol, type).
 * A `void *thd` is a connection. The set is that of the patches which need the symbol; with 0 none
 * does. Of two fields that differ by the suffix _11 or _12, one is enough. */
#define LS_SYMBOLS(FN, VAR) LS_HOOK_SYMBOLS(FN, VAR) LS_CALL_SYMBOLS(FN, VAR)

/* The names of the methods that a storage engine inherits begin with this. */
#define LS_HANDLER_METHODS "_ZN7handler"
/* Those of Aria's own methods with this. */
#define LS_ARIA_METHODS "_ZN8ha_maria"
/* And those of all virtual tables with this. */
#define LS_VIRTUAL_TABLES "_ZTV"

/* The places that are patched, and the functions that were there. Only hooks/ may use these. */
#define LS_HOOK_SYMBOLS(FN, VAR)                                                                   \
    /* the symbols by which a slot or an object is recognised */                                   \
    FN(LS_FOR_SAFETY, execute_create, "_ZN25Sql_cmd_create_table_like7executeEP3THD", void, void)  \
    FN(LS_FOR_TRANSPARENT, execute_alter_sequence, "_ZN22Sql_cmd_alter_sequence7executeEP3THD",    \
       void, void)                                                                                 \
    FN(LS_FOR_TRANSPARENT, load_job, "_ZN14Event_job_data13load_from_rowEP3THDP5TABLE", void,      \
       void)                                                                                       \
    FN(LS_FOR_SAFETY, delete_ticket, "_ZN10MDL_ticketD0Ev", void, void)                            \
    FN(LS_FOR_SAFETY, read_index, "_ZN7handler18index_read_idx_mapEPhjPKhm16ha_rkey_function",     \
       void, void)                                                                                 \
    FN(LS_FOR_SAFETY, read_index_11, "_ZN7handler18index_read_idx_mapEPhjPKhj16ha_rkey_function",  \
       void, void)                                                                                 \
    FN(LS_FOR_SAFETY, read_range, "_ZN7handler16read_range_firstEPK12st_key_rangeS2_bb", void,     \
       void)                                                                                       \
    FN(LS_FOR_TRANSPARENT, next_value, "_ZN17Item_func_nextval7val_intEv", void, void)             \
    FN(LS_FOR_TRANSPARENT, set_value, "_ZN16Item_func_setval7val_intEv", void, void)               \
    FN(LS_FOR_TRANSPARENT, get_lock, "_ZN18Item_func_get_lock7val_intEv", void, void)              \
    FN(LS_FOR_TRANSPARENT, release_named_lock, "_ZN22Item_func_release_lock7val_intEv", void,      \
       void)                                                                                       \
    FN(LS_FOR_TRANSPARENT, is_free_lock, "_ZN22Item_func_is_free_lock7val_intEv", void, void)      \
    FN(LS_FOR_TRANSPARENT, is_used_lock, "_ZN22Item_func_is_used_lock7val_intEv", void, void)      \
    FN(LS_FOR_TRANSPARENT, number_as_text, "_ZN13Item_int_func7val_strEP6String", void, void)      \
    FN(LS_FOR_TRANSPARENT, number_as_real, "_ZN13Item_int_func8val_realEv", void, void)            \
    VAR(LS_FOR_TRANSPARENT, context_table, "_ZTV18Event_creation_ctx", void *const)                \
    /* the places */                                                                               \
    FN(LS_FOR_SAFETY, find_engine, "_Z25ha_resolve_by_legacy_typeP3THD14legacy_db_type", void *,   \
       void *thd, int type)                                                                        \
    VAR(LS_FOR_SAFETY, engines, "hton2plugin", const struct ls_server_plugin *const)               \
    VAR(0, roll_back, "_Z15binlog_rollbackP10handlertonP3THDb", const void)                        \
    VAR(0, roll_back_11, "_Z15binlog_rollbackP3THDb", const void)                                  \
    FN(LS_FOR_SAFETY, watch_syncs, "thr_set_sync_wait_callback", void, void (*before)(void),       \
       void (*after)(void))                                                                        \
    VAR(LS_FOR_SAFETY, error_handler, "error_handler_hook", ls_server_error_handler *)             \
    FN(LS_FOR_SAFETY, on_timeout, "thd_kill_timeout", void, void *thd)                             \
    VAR(LS_FOR_SAFETY, ticket_table, "_ZTV10MDL_ticket", ls_server_weigh *)                        \
    VAR(LS_FOR_SAFETY, weigh_lock, "_ZNK10MDL_ticket19get_deadlock_weightEv", ls_server_weigh)     \
    VAR(LS_FOR_SAFETY, alter_table, "_ZTV19Sql_cmd_alter_table", ls_server_execute *)              \
    VAR(LS_FOR_SAFETY, execute_alter, "_ZN19Sql_cmd_alter_table7executeEP3THD", ls_server_execute) \
    VAR(LS_FOR_SAFETY, statement_table, "_ZTV18Prepared_statement", const void)                    \
    FN(LS_FOR_SAFETY, clean_statement, "_ZN18Prepared_statement12cleanup_stmtEb", bool,            \
       void *statement, bool ends_settings)                                                        \
    VAR(0, instruments, "PSI_server", void **const)                                                \
    VAR(0, trigger_test_table, "_ZTV30Item_trigger_type_of_statement", const void)                 \
    FN(0, tests_event, "_ZN30Item_trigger_type_of_statement8val_boolEv", bool, void *item)         \
    VAR(LS_FOR_SAFETY, client_service_table, "_ZTV20Wsrep_client_service", const void)             \
    FN(LS_FOR_SAFETY, roll_back_client, "_ZN20Wsrep_client_service11bf_rollbackEv", int,           \
       void *service)                                                                              \
    FN(LS_FOR_SAFETY, take_up, "_ZN20Wsrep_client_service13store_globalsEv", void, void *service)  \
    VAR(LS_FOR_SAFETY, create_table, "_ZTV20Sql_cmd_create_table", const void)                     \
    VAR(LS_FOR_TRANSPARENT, event_job, "_ZTV14Event_job_data", const void)                         \
    FN(LS_FOR_TRANSPARENT, close_tables, "_ZN3THD41commit_whole_transaction_and_close_tablesEv",   \
       int, void *thd)                                                                             \
    FN(LS_FOR_SAFETY, new_handler, "_Z15get_new_handlerP11TABLE_SHAREP11st_mem_rootP10handlerton", \
       void *, void *share, void *memory, void *engine)                                            \
    FN(LS_FOR_SAFETY, before_extra, "_ZNK7handler28check_if_updates_are_ignoredEPKc", void, void)  \
    FN(LS_FOR_SAFETY, after_scans, "_ZN7handler14read_first_rowEPhj", void, void)                  \
    FN(LS_FOR_SAFETY, among_writes, "_ZN7handler16update_first_rowEPKh", void, void)               \
    VAR(LS_FOR_TRANSPARENT, get_lock_table, "_ZTV18Item_func_get_lock", void)                      \
    VAR(LS_FOR_TRANSPARENT, release_lock_table, "_ZTV22Item_func_release_lock", void)              \
    VAR(LS_FOR_TRANSPARENT, is_free_lock_table, "_ZTV22Item_func_is_free_lock", void)              \
    VAR(LS_FOR_TRANSPARENT, is_used_lock_table, "_ZTV22Item_func_is_used_lock", void)              \
    VAR(LS_FOR_SAFETY, binlog_object, "mysql_bin_log", ls_server_log_commit *const *)              \
    VAR(LS_FOR_TRANSPARENT, nextval_table, "_ZTV17Item_func_nextval", void)                        \
    VAR(LS_FOR_TRANSPARENT, setval_table, "_ZTV16Item_func_setval", void)                          \
    VAR(LS_FOR_TRANSPARENT, create_sequence_table, "_ZTV23Sql_cmd_create_sequence", void)          \
    VAR(LS_FOR_TRANSPARENT, alter_sequence_table, "_ZTV22Sql_cmd_alter_sequence", void)            \
    VAR(LS_FOR_SPEED, tc_log_table, "_ZTV11TC_LOG_MMAP", const void)                               \
    VAR(LS_FOR_SPEED, tc_log_commit, "_ZN11TC_LOG_MMAP13log_and_orderEP3THDybbb",                  \
        ls_server_log_commit)                                                                      \
    FN(LS_FOR_SPEED, tc_log_forget, "_ZN11TC_LOG_MMAP5unlogEmy", int, void *log,                   \
       unsigned long cookie, unsigned long long xid)                                               \
    FN(LS_FOR_SPEED, tc_log_forget_12, "_ZN11TC_LOG_MMAP5unlogEP3THDmy", int, void *log,           \
       void *thd, unsigned long cookie, unsigned long long xid)                                    \
    FN(LS_FOR_SPEED, count_recoverable, "_Z15ha_count_rw_2pcP3THDb", unsigned, void *thd,          \
       bool all)                                                                                   \
    VAR(LS_FOR_SAFETY, binlog_table, "_ZTV13MYSQL_BIN_LOG", ls_server_log_commit *const)           \
    VAR(LS_FOR_SAFETY, log_commit, "_ZN13MYSQL_BIN_LOG13log_and_orderEP3THDybbb",                  \
        ls_server_log_commit)

#define LS_CALL_SYMBOLS(FN, VAR)                                                                   \
    /* shared by several subjects */                                                               \
    VAR(0, version, "server_version", const char)                                                  \
    FN(LS_FOR_SAFETY, current, "_current_thd", void *, void)                                       \
    FN(LS_FOR_SAFETY, test_options, "thd_test_options", long long, const void *thd,                \
       long long options)                                                                          \
    FN(LS_FOR_SAFETY, report_error, "my_printf_error", void, unsigned code, const char *format,    \
       unsigned long flags, ...)                                                                   \
    FN(LS_FOR_SAFETY, thread_id, "thd_get_thread_id", unsigned long, const void *thd)              \
    FN(LS_FOR_SAFETY, reset_killed, "_ZN3THD12reset_killedEv", void, void *thd)                    \
    VAR(LS_FOR_SAFETY, shutting_down, "abort_loop", const volatile char)                           \
    /* rolled-back rows leave the write-set */                                                     \
    VAR(LS_FOR_SAFETY, emulates_binlog, "wsrep_emulate_bin_log", const volatile char)              \
    FN(LS_FOR_SAFETY, begin_events, "_ZN3THD27binlog_start_trans_and_stmtEv", void, void *thd)     \
    VAR(LS_FOR_SAFETY, binlog, "binlog_hton", void *const volatile)                                \
    VAR(LS_FOR_SAFETY, binlog_11, "binlog_tp", char)                                               \
    FN(LS_FOR_SAFETY, join, "_Z17trans_register_haP3THDbP10handlertony", void, void *thd,          \
       bool all, void *engine, unsigned long long id)                                              \
    FN(LS_FOR_SAFETY, join_11, "_Z17trans_register_haP3THDbP23transaction_participanty", void,     \
       void *thd, bool all, void *engine, unsigned long long id)                                   \
    FN(LS_FOR_SAFETY, row_cache, "_Z15wsrep_get_cacheP3THDb", void *, void *thd, bool of_trx)      \
    FN(LS_FOR_SAFETY, empty_statement_cache, "_Z30wsrep_thd_binlog_stmt_rollbackP3THD", void,      \
       void *thd)                                                                                  \
    FN(LS_FOR_SAFETY, cache_size, "my_b_safe_tell", unsigned long long, void *cache)               \
    FN(LS_FOR_SAFETY, has_rows, "_Z28stmt_has_updated_trans_tablePK3THD", bool, const void *thd)   \
    FN(LS_FOR_SAFETY, abort_self, "wsrep_thd_self_abort", void, void *thd)                         \
    FN(LS_FOR_SAFETY, interrupt, "_ZN3THD14awake_no_mutexE12killed_state", void, void *thd,        \
       int how, int error, const char *text) /* only MariaDB 12 reads the last two */              \
    FN(LS_FOR_SAFETY, interrupt_12, "_ZN3THD14awake_no_mutexE12killed_stateiPKc", void, void *thd, \
       int how, int error, const char *text)                                                       \
    FN(LS_FOR_SAFETY, request_rollback, "_ZN3THD28mark_transaction_to_rollbackEb", void,           \
       void *thd, bool all)                                                                        \
    /* a client gets OK only for what was done */                                                  \
    VAR(LS_FOR_SAFETY, client_state_table, "_ZTV18Wsrep_client_state", const void *const)          \
    FN(LS_FOR_SAFETY, override_error,                                                              \
       "_ZN5wsrep12client_state14override_errorENS_12client_errorENS_8provider6statusE", void,     \
       void *client_state, int error, int status)                                                  \
    FN(LS_FOR_SAFETY, retries, "wsrep_thd_retry_counter", unsigned, const void *thd)               \
    FN(LS_FOR_SAFETY, isolation, "thd_tx_isolation", int, const void *thd)                         \
    FN(LS_FOR_SAFETY, set_current, "_Z15set_current_thdP3THD", void, void *thd)                    \
    FN(LS_FOR_SAFETY, count_received, "thd_increment_bytes_received", void, void *thd,             \
       size_t size)                                                                                \
    FN(LS_FOR_SAFETY, row_count, "_ZN19Item_func_row_count7val_intEv", long long, void *item)      \
    FN(LS_FOR_SAFETY, error_text, "thd_get_error_message", char *, const void *thd)                \
    FN(LS_FOR_SAFETY, raise_error, "my_error", void, unsigned code, unsigned long flags, ...)      \
    FN(0, prepare_again, "_ZN18Reprepare_observer12report_errorEP3THD", bool, void *observer,      \
       void *thd)                                                                                  \
    /* DDL that this server refuses changes no node */                                             \
    FN(LS_FOR_SAFETY, status, "thd_current_status", int, void *thd)                                \
    FN(LS_FOR_SAFETY, command_kind, "thd_sql_command", int, const void *thd)                       \
    FN(LS_FOR_SAFETY, changed_rows, "thd_non_transactional_update", int, const void *thd)          \
    VAR(LS_FOR_SAFETY, counters, "com_status_vars", const struct ls_server_status)                 \
    FN(LS_FOR_SAFETY, find_variable, "_Z19intern_find_sys_varPKcm", const void *,                  \
       const char *name, size_t len)                                                               \
    FN(LS_FOR_SAFETY, variable_value,                                                              \
       "_ZNK7sys_var9value_ptrEP3THD13enum_var_typePK25st_mysql_const_lex_string", const char *,   \
       const void *variable, void *thd, int scope, const struct ls_server_text *base)              \
    FN(LS_FOR_SAFETY, session_slot,                                                                \
       "_ZNK7sys_var17session_value_ptrEP3THDPK25st_mysql_const_lex_string", const void *const *,  \
       const void *variable, void *thd, const struct ls_server_text *base)                         \
    FN(LS_FOR_SAFETY, global_slot,                                                                 \
       "_ZNK7sys_var16global_value_ptrEP3THDPK25st_mysql_const_lex_string", const void *const *,   \
       const void *variable, void *thd, const struct ls_server_text *base)                         \
    FN(LS_FOR_SAFETY, push_handler, "_ZN3THD21push_internal_handlerEP22Internal_error_handler",    \
       void, void *thd, void *handler)                                                             \
    FN(LS_FOR_SAFETY, pop_handler, "_ZN3THD20pop_internal_handlerEv", void *, void *thd)           \
    FN(LS_FOR_SAFETY, query, "thd_query_string", const struct ls_server_text *, void *thd)         \
    FN(LS_FOR_SAFETY, refuses_definer, "_Z18sp_process_definerP3THD", bool, void *thd)             \
    FN(LS_FOR_SAFETY, find_write_locked, "_Z26find_table_for_mdl_upgradeP3THDPKcS2_Pi", void *,    \
       void *thd, const char *db, const char *table, int *error)                                   \
    FN(LS_FOR_SAFETY, find_locked, "_Z17find_locked_tableP5TABLEPKcS2_", void *, void *list,       \
       const char *db, const char *table)                                                          \
    VAR(LS_FOR_SAFETY, alias_charset, "table_alias_charset", const void *const)                    \
    /* CREATE OR REPLACE TABLE ... SELECT is noticed before it drops the old table */              \
    FN(LS_FOR_SAFETY, current_db, "thd_current_db", const struct ls_server_text *, void *thd)      \
    FN(LS_FOR_SAFETY, client_charset, "thd_charset", const void *, void *thd)                      \
    VAR(LS_FOR_SAFETY, utf8mb3, "my_charset_utf8mb3_general_ci", const void)                       \
    FN(LS_FOR_SAFETY, convert, "my_convert", unsigned, char *to, unsigned room,                    \
       const void *to_charset, const char *from, unsigned len, const void *from_charset,           \
       unsigned *errors)                                                                           \
    VAR(LS_FOR_SAFETY, lower_case_names, "lower_case_table_names", const unsigned)                 \
    FN(LS_FOR_SAFETY, owns_lock,                                                                   \
       "_ZN11MDL_context13is_lock_ownerEN7MDL_key18enum_mdl_namespaceEPKcS3_13enum_mdl_type",      \
       bool, void *context, int space, const char *db, const char *name, int type)                 \
    FN(LS_FOR_SAFETY, replicates, "wsrep_on", bool, const void *thd)                               \
    FN(LS_FOR_SAFETY, is_local, "wsrep_thd_is_local", bool, const void *thd)                       \
    FN(LS_FOR_SAFETY, transaction_id, "wsrep_thd_transaction_id", unsigned long long,              \
       const void *thd)                                                                            \
    FN(LS_FOR_SAFETY, begin_transaction,                                                           \
       "_ZN5wsrep11transaction17start_transactionERKNS_14transaction_idE", int, void *transaction, \
       const uint64_t *id)                                                                         \
    FN(LS_FOR_SAFETY, end_transaction, "_ZN5wsrep11transaction15after_statementEv", int,           \
       void *transaction)                                                                          \
    FN(0, client_ip, "thd_client_ip", const char *, void *thd)                                     \
    VAR(0, status_variables, "status_vars", const struct ls_server_shown)                          \
    FN(0, describe, "thd_get_error_context_description", char *, void *thd, char *buffer,          \
       unsigned size, unsigned query_size)                                                         \
    VAR(0, server_id, "server_id", const volatile unsigned long)                                   \
    /* DDL gives all nodes the same result, or is refused */                                       \
    FN(LS_FOR_SAFETY, charset_number, "get_charset_number", unsigned, const char *name,            \
       unsigned state, unsigned long flags)                                                        \
    FN(LS_FOR_SAFETY, collation_number, "get_collation_number", unsigned, const char *name,        \
       unsigned long flags)                                                                        \
    FN(LS_FOR_SAFETY, collation_name, "get_charset_name", const char *, unsigned number)           \
    FN(LS_FOR_SAFETY, append_key, "wsrep_thd_append_key", int, void *thd, const void *keys,        \
       int count, int type)                                                                        \
    FN(LS_FOR_SAFETY, own_account, "_Z19get_default_definerP3THDP8LEX_USERb", void, void *thd,     \
       struct ls_server_account *out, bool role)                                                   \
    VAR(LS_FOR_SAFETY, applier_user, "wsrep_user", const char *const)                              \
    FN(LS_FOR_SAFETY, end_timer, "thr_timer_end", void, void *timer)                               \
    FN(LS_FOR_SAFETY, find_temporary, "_ZN3THD31find_tmp_table_share_w_base_keyEPKcj", void *,     \
       void *thd, const char *key, unsigned len)                                                   \
    FN(LS_FOR_SAFETY, begin_runnable, "_ZN21Execute_sql_statementC1E19st_mysql_lex_string", void,  \
       void *runnable, struct ls_server_text text)                                                 \
    FN(LS_FOR_SAFETY, begin_statement, "_ZN18Prepared_statementC1EP3THD", void, void *statement,   \
       void *thd)                                                                                  \
    FN(LS_FOR_SAFETY, run_statement,                                                               \
       "_ZN18Prepared_statement23execute_server_runnableEP15Server_runnable", bool,                \
       void *statement, void *runnable)                                                            \
    FN(LS_FOR_SAFETY, end_statement, "_ZN18Prepared_statementD1Ev", void, void *statement)         \
    FN(LS_FOR_SAFETY, show_variable,                                                               \
       "_Z16get_one_variableP3THDPK17st_mysql_show_var13enum_var_type20enum_mysql_show_"           \
       "typeP17system_"                                                                            \
       "status_varPPK15charset_info_stPcPm",                                                       \
       const char *, void *thd, const struct ls_server_shown *variable, int scope, int type,       \
       void *status, const void **charset, char *buffer, size_t *len)                              \
    FN(LS_FOR_SAFETY, end_settings, "_ZN3LEX25restore_set_statement_varEv", bool, void *parsed)    \
    FN(LS_FOR_SAFETY, begin_settings, "_Z30run_set_statement_if_requestedP3THDP3LEX", bool,        \
       void *thd, void *parsed)                                                                    \
    /* a write outside InnoDB is ordered */                                                        \
    FN(0, begin_toi,                                                                               \
       "_Z24wsrep_to_isolation_beginP3THDPKcS2_PK10TABLE_LISTPK10Alter_"                           \
       "infoPKSt6vectorIN5wsrep3key"                                                               \
       "ESaISB_EEPK14HA_CREATE_INFO",                                                              \
       int, void *thd, const char *db, const char *table, const void *tables, const void *change,  \
       const void *parents, const void *definition)                                                \
    FN(0, end_toi, "_Z22wsrep_to_isolation_endP3THD", void, void *thd)                             \
    FN(0, end_empty_transaction, "_Z18wsrep_commit_emptyP3THDb", void, void *thd, bool all)        \
    FN(0, commit_aria, "_ZN8ha_maria15implicit_commitEP3THDb", int, void *thd, bool begins_next)   \
    FN(0, engine_data, "thd_get_ha_data", void *, const void *thd, const void *engine)             \
    VAR(0, program_parse_table, "_ZTV12sp_lex_local", const void *const)                           \
    /* with its user variables */                                                                  \
    VAR(0, variable_key, "get_var_key", const void)                                                \
    VAR(0, free_variable, "free_user_var", const void)                                             \
    FN(0, search_hash, "my_hash_search", const void *, const void *hash, const char *key,          \
       size_t len)                                                                                 \
    VAR(0, text_type, "type_handler_long_blob", const void)                                        \
    VAR(0, real_type, "type_handler_double", const void)                                           \
    VAR(0, signed_type, "type_handler_slonglong", const void)                                      \
    VAR(0, unsigned_type, "type_handler_ulonglong", const void)                                    \
    VAR(0, decimal_type, "type_handler_newdecimal", const void)                                    \
    FN(0, pack_decimal, "decimal2bin", int, const void *decimal, uint8_t *out, uint16_t digits,    \
       uint16_t scale)                                                                             \
    FN(0, packed_decimal_size, "decimal_bin_size", unsigned, uint16_t digits, uint16_t scale)      \
    /* a connection outside replication cannot write */                                            \
    FN(LS_FOR_SAFETY, client_state, "wsrep_thd_client_state_str", const char *, const void *thd)   \
    /* each statement of a query has its own time */                                               \
    FN(LS_FOR_SAFETY, set_time, "_ZN17Sys_var_timestamp14session_updateEP3THDP7set_var", bool,     \
       const void *variable, void *thd, const void *assignment)                                    \
    FN(LS_FOR_SAFETY, follows_clock, "_ZN17Sys_var_timestamp18session_is_defaultEP3THD", bool,     \
       const void *variable, void *thd)                                                            \
    /* a transaction waits once */                                                                 \
    FN(LS_FOR_SAFETY, create_key, "thd_key_create", int, int *key)                                 \
    FN(LS_FOR_SAFETY, get_by_key, "thd_getspecific", void *, void *thd, int key)                   \
    FN(LS_FOR_SAFETY, set_by_key, "thd_setspecific", int, void *thd, int key, void *value)         \
    /* a write's locking reads */                                                                  \
    FN(LS_FOR_TRANSPARENT, passes_filter, "_ZN10Rpl_filter9tables_okEPKcP10TABLE_LIST", bool,      \
       const void *filter, const char *db, const void *tables)                                     \
    /* KILL and shutdown */                                                                        \
    FN(0, kill_error, "_ZN3THD12killed_errnoEv", int, void *thd)                                   \
    FN(LS_FOR_SAFETY, kill_level, "thd_kill_level", int, const void *thd)                          \
    /* deadlocks between LOCK TABLES and the commit order */                                       \
    FN(LS_FOR_SAFETY, lock_context, "thd_mdl_context", void *, void *thd)                          \
    FN(LS_FOR_SAFETY, visit_waits,                                                                 \
       "_ZN11MDL_context14visit_subgraphEP26MDL_wait_for_graph_visitor", bool, void *context,      \
       void *visitor)                                                                              \
    VAR(LS_FOR_SAFETY, visitor_table, "_ZTV26Deadlock_detection_visitor", const void *const)       \
    VAR(LS_FOR_SAFETY, visitor_enter,                                                              \
        "_ZN26Deadlock_detection_visitor10enter_nodeEP11MDL_context", const void)                  \
    VAR(LS_FOR_SAFETY, visitor_leave,                                                              \
        "_ZN26Deadlock_detection_visitor10leave_nodeEP11MDL_context", const void)                  \
    VAR(LS_FOR_SAFETY, visitor_edge,                                                               \
        "_ZN26Deadlock_detection_visitor12inspect_edgeEP11MDL_context", const void)                \
    FN(LS_FOR_SAFETY, end_wait, "_ZN8MDL_wait10set_statusENS_16enum_wait_statusE", bool,           \
       void *wait, int status)                                                                     \
    FN(LS_FOR_SAFETY, release_locks, "_ZN11MDL_context27release_transactional_locksEP3THD", void,  \
       void *context, void *thd)                                                                   \
    FN(LS_FOR_SAFETY, close_connection, "_Z16close_connectionP3THDj", void, void *thd,             \
       unsigned error)                                                                             \
    FN(0, backup_unlock, "_Z13backup_unlockP3THD", void, void *thd)                                \
    FN(0, close_handlers, "_Z24mysql_ha_cleanup_no_freeP3THD", void, void *thd)                    \
    VAR(LS_FOR_SAFETY, replayers, "wsrep_replaying", int)                                          \
    VAR(LS_FOR_SAFETY, replayers_lock, "LOCK_wsrep_replaying", void)                               \
    /* DDL waits for a donor's backup */                                                           \
    VAR(LS_FOR_SAFETY, sst_method, "wsrep_sst_method", const char *const volatile)                 \
    FN(LS_FOR_SAFETY, init_request,                                                                \
       "_ZN11MDL_request16init_with_sourceEN7MDL_key18enum_mdl_namespaceEPKcS3_13enum_mdl_"        \
       "type17enum_"                                                                               \
       "mdl_durationS3_j",                                                                         \
       void, void *request, int space, const char *db, const char *name, int type, int duration,   \
       const char *file, unsigned line)                                                            \
    FN(LS_FOR_SAFETY, try_lock, "_ZN11MDL_context16try_acquire_lockEP11MDL_request", bool,         \
       void *context, void *request)                                                               \
    FN(LS_FOR_SAFETY, find_lock,                                                                   \
       "_ZN11MDL_context11find_ticketEP11MDL_requestP17enum_mdl_duration", void *, void *context,  \
       void *request, int *duration)                                                               \
    FN(LS_FOR_SAFETY, release_lock, "_ZN11MDL_context12release_lockEP10MDL_ticket", void,          \
       void *context, void *lock)                                                                  \
    FN(LS_FOR_SAFETY, each_lock, "_Z11mdl_iteratePFiP10MDL_ticketPvbES1_", int,                    \
       int (*fn)(void *lock, void *ctx, bool granted), void *ctx)                                  \
    FN(LS_FOR_SAFETY, lock_name, "_ZNK10MDL_ticket13get_type_nameEv",                              \
       const struct ls_server_text *, const void *lock)                                            \
    /* locks of the provider, and aborts */                                                        \
    FN(LS_FOR_SAFETY, create_connection, "_Z21create_background_thdv", void *, void)               \
    FN(LS_FOR_SAFETY, destroy_connection, "_Z22destroy_background_thdP3THD", void, void *thd)      \
    FN(LS_FOR_SAFETY, attach_connection, "_Z14thd_attach_thdP3THD", void *, void *thd)             \
    FN(LS_FOR_SAFETY, detach_connection, "_Z14thd_detach_thdPv", void, void *saved)                \
    FN(LS_FOR_SAFETY, take_lock, "_ZN11MDL_context12acquire_lockEP11MDL_requestd", bool,           \
       void *context, void *request, double seconds)                                               \
    FN(LS_FOR_SAFETY, lock_key, "_ZNK10MDL_ticket7get_keyEv", const void *, const void *lock)      \
    FN(LS_FOR_SAFETY, lock_kill, "wsrep_thd_kill_LOCK", void, const void *thd)                     \
    FN(LS_FOR_SAFETY, unlock_kill, "wsrep_thd_kill_UNLOCK", void, const void *thd)                 \
    FN(LS_FOR_SAFETY, has_priority, "wsrep_thd_is_BF", char, const void *thd, char lock)           \
    FN(LS_FOR_SAFETY, streams, "wsrep_thd_is_SR", char, const void *thd)                           \
    FN(LS_FOR_SAFETY, abort_transaction, "_Z15wsrep_abort_thdP3THDS0_c", void, void *aborter,      \
       void *victim, char signal)                                                                  \
    /* DDL on triggers under writers */                                                            \
    VAR(LS_FOR_SAFETY, table_cache_size, "tc_size", volatile unsigned long)                        \
    FN(LS_FOR_SAFETY, purge_table_cache, "_Z8tc_purgev", void, void)                               \
    FN(LS_FOR_SAFETY, lock_share, "_Z14tdc_lock_shareP3THDPKcS2_", void *, void *thd,              \
       const char *db, const char *table)                                                          \
    FN(LS_FOR_SAFETY, unlock_share, "_Z16tdc_unlock_shareP11TDC_element", void, void *share)       \
    FN(LS_FOR_SAFETY, close_unused, "_ZN11TDC_element12flush_unusedEb", void, void *share,         \
       bool outdates)                                                                              \
    /* a table keeps the settings under which it was opened */                                     \
    FN(LS_FOR_SAFETY, outdate_table, "_ZN5TABLE21mark_table_for_reopenEv", void,                   \
       const void *table)                                                                          \
    /* the server's SQL service for plugins */                                                     \
    VAR(LS_FOR_SAFETY, sql, "sql_service_handler", const struct ls_sql_service)                    \
    FN(0, error_number, "thd_get_error_number", int, void *thd) /* for `status` */                 \
    FN(0, local_time, "thd_gmt_sec_to_TIME", void, void *thd, struct ls_server_time *, long)       \
    FN(0, begin_thread, "my_thread_init", char, void)                                              \
    FN(0, end_thread, "my_thread_end", void, void)                                                 \
    FN(LS_FOR_SAFETY, charset, "get_charset", const void *, unsigned collation,                    \
       unsigned long flags)                                                                        \
    /* InnoDB's settings */                                                                        \
    VAR(LS_FOR_SAFETY, plugin_size, "builtin_maria_wsrep_sizeof_struct_st_plugin", const int)      \
    VAR(LS_FOR_SAFETY, plugin_version, "builtin_maria_wsrep_plugin_interface_version", const int)  \
    VAR(LS_FOR_SAFETY, mandatory_plugins, "mysql_mandatory_plugins", const void *const)            \
    VAR(LS_FOR_SAFETY, optional_plugins, "mysql_optional_plugins", const void *const)              \
    VAR(LS_FOR_SAFETY, has_binlog, "opt_bin_log", const bool)                                      \
    FN(LS_FOR_SAFETY, flush_logs, "_Z13ha_flush_logsv", bool, void)                                \
    /* LOAD DATA that would not be replicated */                                                   \
    FN(LS_FOR_SAFETY, binlog_format, "thd_binlog_format", int, const void *thd)                    \
    /* tables without a key */                                                                     \
    FN(LS_FOR_SAFETY, swap_stage, "set_thd_stage_info", void, void *thd,                           \
       const struct ls_server_stage *stage, struct ls_server_stage *old, const char *function,     \
       const char *file, unsigned line)                                                            \
    /* log_bin without a sync of InnoDB */                                                         \
    FN(LS_FOR_SPEED, get_xid, "thd_get_xid", void, const void *thd, struct ls_server_xid *out)     \
    FN(LS_FOR_SAFETY, last_gtid, "_ZN13MYSQL_BIN_LOG29lookup_domain_in_binlog_stateEjP8rpl_gtid",  \
       bool, void *log, unsigned domain, struct ls_server_gtid *out)                               \
    VAR(LS_FOR_SAFETY, binlog_index, "log_bin_index", const char *const)                           \
    VAR(LS_FOR_SAFETY, binlog_index_option, "opt_binlog_index_name", const char *const)            \
    VAR(LS_FOR_SAFETY, encryption, "encryption_handler", const struct ls_server_encryption)        \
    /* a table is built outside the order */                                                       \
    FN(LS_FOR_SPEED, leave_order, "_Z22wsrep_to_isolation_endP3THD", void, void *thd)              \
    FN(LS_FOR_SAFETY, enter_order,                                                                 \
       "_Z24wsrep_to_isolation_beginP3THDPKcS2_PK10TABLE_LISTPK10Alter_"                           \
       "infoPKSt6vectorIN5wsrep3keyE"                                                              \
       "SaISB_EEPK14HA_CREATE_INFO",                                                               \
       int, void *thd, const char *db, const char *table, const void *tables, const void *change,  \
       const void *parents, const void *definition)                                                \
    FN(LS_FOR_SPEED, start_appliers, "_Z21wsrep_create_applierslb", bool, long count, bool locked) \
    /* a new foreign key is not held */                                                            \
    FN(0, lacks_access, "_Z12check_accessP3THD11privilege_tPKcPS1_P22st_grant_internal_infobb",    \
       bool, void *thd, unsigned long long privileges, const char *db, void *granted, void *cache, \
       bool ignores_tables, bool is_quiet)                                                         \
    /* a GRANT finds no routine that was dropped */                                                \
    FN(0, procedure_cache, "_ZNK20Sp_handler_procedure9get_cacheEP3THD", void *, const void *kind, \
       void *thd)                                                                                  \
    FN(0, clear_routines, "_ZN9Sp_caches15sp_caches_clearEv", void, void *caches)                  \
    /* RSU needs a privilege */                                                                    \
    FN(LS_FOR_SAFETY, lacks_privilege, "_Z19check_global_accessP3THD11privilege_tb", bool,         \
       void *thd, unsigned long long privileges, bool is_quiet)                                    \
    /* the load of a dump locks the sequences of a table's defaults */                             \
    FN(0, find_table_use,                                                                          \
       "_Z18find_table_in_listP10TABLE_LISTMS_S0_PK25st_mysql_const_lex_stringS4_", void *,        \
       void *list, size_t link, const void *db, const void *name)                                  \
    FN(0, mark_inserting, "_ZN3LEX29mark_first_table_as_insertingEv", void, void *parsed)          \
    FN(0, add_used_tables,                                                                         \
       "_ZN23DML_prelocking_strategy12handle_tableEP3THDP17Query_tables_listP10TABLE_LISTPb",      \
       bool, void *strategy, void *thd, void *list, const void *table, bool *has_routines)         \
    /* generated ids */                                                                            \
    FN(LS_FOR_TRANSPARENT, duplicate_index, "_ZN7handler11get_dup_keyEi", unsigned, void *handler, \
       int error)                                                                                  \
    /* the position after a crash */                                                               \
    VAR(LS_FOR_SAFETY, engines_up, "plugins_are_initialized", const volatile bool)                 \
    VAR(LS_FOR_SAFETY, started, "mysqld_server_started", const volatile int)                       \
    VAR(LS_FOR_SAFETY, defaults_file, "my_defaults_file", const char *const)                       \
    VAR(LS_FOR_SAFETY, extra_file, "my_defaults_extra_file", const char *const)                    \
    VAR(LS_FOR_SAFETY, base_dir, "mysql_home", const char)                                         \
    VAR(LS_FOR_SAFETY, plugin_dir, "opt_plugin_dir", const char)                                   \
    /* the position of an asynchronous replica */                                                  \
    VAR(LS_FOR_SAFETY, skips_replica_start, "opt_skip_slave_start", volatile char)                 \
    VAR(LS_FOR_SAFETY, replica_state, "rpl_global_gtid_slave_state", void *const)                  \
    FN(LS_FOR_SAFETY, read_replica_state, "_Z25rpl_load_gtid_slave_stateP3THD", int, void *thd)    \
    FN(LS_FOR_SAFETY, add_replica_gtids, "_ZN15rpl_slave_state4loadEP3THDPKcmbb", int,             \
       void *state, void *thd, const char *text, size_t len, bool replaces, bool in_statement)     \
    FN(LS_FOR_SAFETY, replica_gtid, "_ZN15rpl_slave_state14domain_to_gtidEjP8rpl_gtid", bool,      \
       void *state, unsigned domain, struct ls_server_gtid *out)                                   \
    FN(LS_FOR_SAFETY, await_prior_commit, "_ZN3THD42wsrep_parallel_slave_wait_for_prior_commitEv", \
       bool, void *thd)                                                                            \
    FN(LS_FOR_SAFETY, log_query, "_ZN3THD12binlog_queryENS_22enum_binlog_query_typeEPKcmbbbi",     \
       int, void *thd, int type, const char *text, unsigned long len, bool in_transaction,         \
       bool direct, bool omits_use, int error)                                                     \
    /* InnoDB's purge */                                                                           \
    FN(LS_FOR_SAFETY, command, "thd_current_command", int, void *thd)                              \
    /* error 1047 as soon as quorum is lost; the lock of wsrep_ready is the server's innermost */  \
    FN(LS_FOR_SAFETY, is_ready, "_Z15wsrep_ready_getv", bool, void)                                \
    FN(LS_FOR_SAFETY, set_ready, "_Z15wsrep_ready_setb", void, bool ready)                         \
    VAR(LS_FOR_SAFETY, restart_slave, "wsrep_restart_slave", const volatile char)                  \
    FN(LS_FOR_SAFETY, running_replicas, "_Z21any_slave_sql_runningb", unsigned, bool locked)       \
    VAR(LS_FOR_SAFETY, replicas_lock, "LOCK_active_mi", void)                                      \
    VAR(LS_FOR_SAFETY, mode, "wsrep_mode", const volatile unsigned long long)                      \
    /* settings that the provider follows */                                                       \
    VAR(LS_FOR_SAFETY, gtid_domain, "wsrep_gtid_domain_id", volatile unsigned)                     \
    FN(LS_FOR_SAFETY, gtid_domain_changed,                                                         \
       "_Z27wsrep_gtid_domain_id_updateP7sys_varP3THD13enum_var_type", bool, void *variable,       \
       void *thd, int scope)                                                                       \
    VAR(LS_FOR_SAFETY, gtid_counter, "wsrep_gtid_server", void)                                    \
    VAR(LS_FOR_SAFETY, gtid_mode, "wsrep_gtid_mode", const volatile char)                          \
    VAR(LS_FOR_SAFETY, read_only, "read_only", const volatile char)                                \
    VAR(0, enforced_read_only, "opt_readonly", const volatile char)                                \
    /* the writer has the lowest wsrep_local_index */                                              \
    VAR(0, local_index, "wsrep_local_index", const volatile long)                                  \
    FN(0, add_status, "_Z15add_status_varsP17st_mysql_show_var", int, void *list)                  \
    FN(0, remove_status, "_Z18remove_status_varsP17st_mysql_show_var", void, void *list)           \
    /* a waiting client does not hold up other connections */                                      \
    FN(LS_FOR_SAFETY, wait_begin, "thd_wait_begin", void, void *thd, int what)                     \
    FN(LS_FOR_SAFETY, wait_end, "thd_wait_end", void, void *thd)                                   \
    FN(LS_FOR_SAFETY, transaction_state, "wsrep_thd_transaction_state_str", const char *,          \
       const void *thd)                                                                            \
    FN(LS_FOR_SAFETY, lock, "wsrep_thd_LOCK", void, const void *thd)                               \
    FN(LS_FOR_SAFETY, unlock, "wsrep_thd_UNLOCK", void, const void *thd)                           \
    /* a stream of another node is not taken for a local transaction */                            \
    VAR(LS_FOR_SAFETY, next_query_id, "global_query_id", _Atomic unsigned long long)               \
    /* early commits resume after a causal read */                                                 \
    FN(LS_FOR_SAFETY, find_connection, "_Z17find_thread_by_idxb", void *, long long id,            \
       bool of_query)                                                                              \
    /* a commit does without InnoDB's sync */                                                      \
    VAR(LS_FOR_SPEED, binlog_filter, "binlog_filter", void *const)                                 \
    FN(LS_FOR_SPEED, filters_no_db, "_ZN10Rpl_filter11is_db_emptyEv", bool, void *filter)          \
    /* shown to the other members */                                                               \
    VAR(0, port, "mysqld_port", const volatile unsigned)                                           \
    VAR(0, reject_queries, "wsrep_reject_queries", const volatile unsigned long)                   \
    VAR(0, donor_rejects_queries, "wsrep_sst_donor_rejects_queries", const volatile char)          \
    /* the definitions of indexes */                                                               \
    VAR(LS_FOR_SAFETY, file_charset, "my_charset_filename", const void)                            \
    VAR(LS_FOR_SAFETY, opened_files, "my_file_total_opened", const unsigned long)                  \
    /* the texts of keys in conflict reports */                                                    \
    VAR(0, uca_400, "my_uca_v400", const void)                                                     \
    VAR(0, uca_520, "my_uca_v520", const void)                                                     \
    VAR(0, uca_1400, "my_uca_v1400", const void)                                                   \
    /* TLS for clients */                                                                          \
    VAR(0, uses_tls, "opt_use_ssl", char)                                                          \
    VAR(0, tls_key, "opt_ssl_key", char *)                                                         \
    VAR(0, tls_cert, "opt_ssl_cert", char *)                                                       \
    VAR(0, tls_ca, "opt_ssl_ca", char *)                                                           \
    FN(0, new_acceptor, "new_VioSSLAcceptorFd", void *, const char *key, const char *cert,         \
       const char *ca, const char *ca_dir, const char *ciphers, int *error, const char *crl,       \
       const char *crl_dir, unsigned long long versions)                                           \
    FN(0, free_acceptor, "free_vio_ssl_acceptor_fd", void, void *acceptor)                         \
    /* no binary log expires before the node has the shared settings */                            \
    VAR(0, binlog_expiry, "binlog_expire_logs_seconds", volatile unsigned long)                    \
    /* an init_file that writes runs in a client's connection */                                   \
    VAR(0, init_file, "opt_init_file", char *)                                                     \
    FN(0, take_connection, "_Z22handle_accepted_socket15st_mysql_socketS_", void,                  \
       struct ls_server_socket accepted, struct ls_server_socket listener)                         \
    /* DDL runs no query for the list of plugins */                                                \
    VAR(0, plugin_changes, "global_plugin_version", const volatile int)                            \
    /* the options of the SST scripts */                                                           \
    VAR(0, group_suffix, "my_defaults_group_suffix", const char *const)                            \
    /* the status socket is named after the server's */                                            \
    VAR(0, socket_path, "mysqld_unix_port", const char *const)                                     \
    /* libsystemd, if the server was built with it */                                              \
    FN(0, sd_notify, "sd_notify", int, int unset_environment, const char *state)

/* NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and field names */
#define LS_SYMBOL_FN(set, field, symbol, result, ...) result (*field)(__VA_ARGS__);
#define LS_SYMBOL_VAR(set, field, symbol, type) type *field;
/* NOLINTEND(bugprone-macro-parentheses) */

struct ls_symbols {
    LS_SYMBOLS(LS_SYMBOL_FN, LS_SYMBOL_VAR)
    const char *data_dir;  /* the working directory of a server, with a final slash */
    size_t read_only_size; /* a bool up to MariaDB 11, an enum of a long's size since 12 */
    size_t replicas_lock_size, replayers_lock_size;
    size_t binlog_table_size, alter_table_size, ticket_table_size;
};

/* Constant after ls_symbols_load(), except that layouts.h takes out what is unsafe to use. */
extern struct ls_symbols ls_symbols;

/* Looks up the public symbols in this process, and the private ones if `is_patched`. It does
 * nothing if the last call was the same. Call it before any other thread uses them. */
void ls_symbols_load(bool is_patched);

/* Looks up the three private symbols that an init_file needs if it writes, also without patches.
 * Call it at init. */
void ls_symbols_load_for_init_file(void);

/* Loads a library of the plugin directory for good, without the server's knowledge. Returns the
 * declaration of its first plugin, or NULL. */
void *ls_symbols_load_plugin(const char *file);

/* Calls fn for each symbol that is needed and was not found. */
void ls_symbols_each_missing(ls_missing_fn *fn, void *ctx);

/* Whether the server exports this address under a name that begins so. */
bool ls_symbols_is_named(const void *address, const char *prefix);

/* Returns the size of the object that the server exports at this address, or 0 if there is none. */
size_t ls_symbols_size(const void *address);

#endif
