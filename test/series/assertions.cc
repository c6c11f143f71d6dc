// Says what each number of the adapter is in the server's own terms. `run` compiles this file with the server's source,
// and compares the pairs of numbers that it leaves as comments in the assembly. Nothing is linked or executed.
// A constant LS_NAME that is not mentioned here is compared with NAME.
#include "sql_plugin.h" // first, or the server's own SHOW_ types are missing

#include "mariadb.h"

#include "sql_class.h"

#include "event_data_objects.h"
#include "ha_sequence.h"
#include "log_event.h"
#include "mysys_err.h"
#include "rpl_gtid.h"
#include "sp_head.h"
#include "sql_sequence.h"
#include "wsrep_mysqld.h"
#include <my_crypt.h>
#include <mysql/plugin_auth.h>
#include <mysql/plugin_password_validation.h>

#include "../storage/innobase/include/db0err.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/structs.h"

#define COMPARE(name, ours, relation, theirs) \
    asm volatile("# compare " name " %0 " relation " %1" ::"i"((long long)(ours)), "i"((long long)(theirs)))
#define IS(constant, theirs) COMPARE(#constant, constant, "==", theirs)
#define AT_LEAST(constant, theirs) COMPARE(#constant, constant, ">=", theirs)
#define AT_MOST(constant, theirs) COMPARE(#constant, constant, "<=", theirs)
#define ABOVE(constant, theirs) COMPARE(#constant, constant, ">", theirs)

#define AT(type, member) offsetof(type, member)
#define WORD(type, member) (offsetof(type, member) / sizeof(void *))
#define WORDS(type) ((sizeof(type) + sizeof(void *) - 1) / sizeof(void *))
#define SIZE(type, member) sizeof(((type *)0)->member)

// A field of structs.h has the offset and the size of the server's. Our structure begins `from` bytes into that.
#define FIELD_FROM(ours, field, theirs, member, from)                                 \
    COMPARE(#ours "." #field, AT(struct ours, field), "==", AT(theirs, member) - (from)); \
    COMPARE(#ours "." #field "(size)", SIZE(struct ours, field), "==", SIZE(theirs, member))
#define FIELD(ours, field, theirs, member) FIELD_FROM(ours, field, theirs, member, 0)
#define PLACE(ours, field, theirs) COMPARE(#ours "." #field, AT(struct ours, field), "==", theirs)
#define WHOLE(ours, relation, theirs) COMPARE(#ours "(size)", sizeof(struct ours), relation, sizeof(theirs))
#define VIRTUAL(ours, theirs) PLACE(ours, functions, std::is_polymorphic<theirs>::value ? 0 : -1)

#define ROW(field, theirs) COMPARE("ls_series." #field, ls_series_table[ROW_INDEX].field, "==", theirs)
#define INLINE static inline __attribute__((always_inline))

// In the Itanium C++ ABI, a pointer to a virtual method has its offset in the table. Some processors add 1.
template <typename Method> INLINE long slot(Method method)
{
    size_t words[2];

    __builtin_memcpy(words, &method, sizeof(words));
    return words[0] / sizeof(void *);
}
#define DISTANCE(from, to) (slot(&handler::to) - slot(&handler::from))

#define HAS_MEMBER(member)                                                                              \
    template <typename T> constexpr auto has_##member(int) -> decltype(sizeof(T::member), true) { return true; } \
    template <typename T> constexpr bool has_##member(long) { return false; }                           \
    template <typename T> constexpr auto at_##member(int) -> decltype(sizeof(T::member)) { return AT(T, member); } \
    template <typename T> constexpr size_t at_##member(long) { return 0; }
HAS_MEMBER(restart_from_parser)
HAS_MEMBER(value_type)
HAS_MEMBER(is_unsigned)
HAS_MEMBER(m_thd)
class Item_trigger_type_of_statement; // only MariaDB 12 defines it
#define AT_IF_ANY(type, member) at_##member<type>(0)

INLINE void check_row()
{
    ROW(number, MYSQL_VERSION_ID / 100);
    ROW(has_participants, (!std::is_same<decltype(handlerton::commit), int (*)(handlerton *, THD *, bool)>::value));
    ROW(slots.savepoint, WORD(handlerton, savepoint_set));
    ROW(slots.commit, WORD(handlerton, commit));
    ROW(slots.rollback, WORD(handlerton, rollback));
    ROW(slots.prepare, WORD(handlerton, prepare));
    ROW(slots.commit_ordered, WORD(handlerton, commit_ordered));
    ROW(slots.prepare_ordered, WORD(handlerton, prepare_ordered));
    ROW(slots.set_checkpoint, WORD(handlerton, set_checkpoint));
    ROW(engine_to_position, WORD(handler, ref) - WORD(handler, ht));
    ROW(engine_to_position, WORD(handler, dup_ref) - 1 - WORD(handler, ht));
    ROW(create_table_engine_at, AT(Sql_cmd_create_table, m_storage_engine_name));
    ROW(scans_to_range, DISTANCE(read_first_row, read_range_first));
    ROW(client_flag_to_retries, AT(THD, wsrep_retry_counter) - AT(THD, wsrep_client_thread));
    ROW(announce_slot, WORD(PSI_v1, get_thread_statement_locker));
    ROW(trigger_test_connection_at, AT_IF_ANY(Item_trigger_type_of_statement, m_thd));
#if MYSQL_VERSION_ID >= 120000
    ROW(read_only_for_all, READONLY_NO_LOCK_NO_ADMIN);
    ROW(read_only_for_all, READONLY_NO_LOCK + 1);
#else
    ROW(read_only_for_all, sizeof(opt_readonly) - sizeof(bool));
#endif
    ROW(sequence.increment, AT(SEQUENCE, increment));
    ROW(sequence.cache, AT(SEQUENCE, cache));
    ROW(sequence.round, AT(SEQUENCE, round));
    ROW(sequence.restart,
        has_restart_from_parser<SEQUENCE>(0) ? AT_IF_ANY(SEQUENCE, restart_from_parser) : AT(SEQUENCE, restart));
    ROW(sequence.cycles, AT(SEQUENCE, cycle));
    ROW(sequence.step, AT(SEQUENCE, real_increment));
    ROW(sequence.next, AT(SEQUENCE, next_free_value));
    ROW(sequence.state, AT(SEQUENCE, initialized));
    ROW(sequence.lock, AT(SEQUENCE, mutex.m_rwlock));
    ROW(sequence.type, AT_IF_ANY(SEQUENCE, value_type));
    ROW(sequence.is_unsigned, AT_IF_ANY(SEQUENCE, is_unsigned));
}

INLINE void check_connections()
{
    IS(LS_PLUGIN_VERSION_MAJOR, MARIA_PLUGIN_INTERFACE_VERSION >> 8);
    COMPARE("LS_ENGINE_VERSION_SHIFT", MYSQL_VERSION_ID << LS_ENGINE_VERSION_SHIFT, "==",
            MYSQL_HANDLERTON_INTERFACE_VERSION);
    IS(LS_MODES_THAT_OMIT, MODE_POSTGRESQL | MODE_ORACLE | MODE_MSSQL | MODE_DB2 | MODE_MAXDB | MODE_NO_KEY_OPTIONS |
                               MODE_NO_TABLE_OPTIONS | MODE_NO_FIELD_OPTIONS | MODE_MYSQL323 | MODE_MYSQL40 | MODE_ANSI);
    IS(LS_WSREP_MODE_APPLIER_SKIP_FK_CHECKS_IN_IST, WSREP_MODE_BF_MARIABACKUP << 1);
    IS(LS_STMT_QUERY_TYPE, THD::STMT_QUERY_TYPE);
    IS(LS_WARN_LEVEL_ERROR, Sql_condition::WARN_LEVEL_ERROR);
    IS(LS_TRX_READ_WRITE, Ha_trx_info::TRX_READ_WRITE);
    IS(LS_DA_EMPTY, Diagnostics_area::DA_EMPTY);
    IS(LS_DA_OK, Diagnostics_area::DA_OK);
    IS(LS_DA_ERROR, Diagnostics_area::DA_ERROR);
    IS(LS_PENDING_NONE, wsrep::e_success);
    IS(LS_PENDING_COMMIT_ERROR, wsrep::e_error_during_commit);
    IS(LS_PENDING_DEADLOCK, wsrep::e_deadlock_error);
#if __has_include("charset_collations.h")
    IS(LS_SESSION_COLLATIONS_MAX, SIZE(Charset_collation_map_st, m_element) / sizeof(Charset_collation_map_st::Elem_st));
#else
    AT_LEAST(LS_SESSION_COLLATIONS_MAX, 0);
#endif
    IS(LS_USER_TO_PRIV_USER, WORD(Security_context, priv_user) - WORD(Security_context, user));
    IS(LS_TRANSACTION_OWNER_WORD, WORD(wsrep::transaction, client_state_));
    IS(LS_TRANSACTION_ID_WORD, WORD(wsrep::transaction, id_));
    ABOVE(LS_TRANSACTION_WITHIN, AT(wsrep::client_state, transaction_));
    AT_MOST(LS_THD_BYTES_MIN, sizeof(THD));
    ABOVE(LS_THD_BYTES_MIN, AT(THD, LOCK_thd_data) + sizeof(mysql_mutex_t));
    ABOVE(LS_THD_BYTES_MIN, AT(THD, default_transaction) + sizeof(THD::st_transactions));
    AT_LEAST(LS_THD_WORDS_MAX, WORDS(THD));
    ABOVE(LS_THD_TIMER_WITHIN, WORD(THD, query_timer.func));
    IS(LS_THD_WSREP_XID_TO_RETRIES, AT(THD, wsrep_retry_counter) - AT(THD, wsrep_xid.formatID));
    AT_LEAST(LS_THD_LEX_WITHIN, WORD(THD, query_string) - WORD(THD, lex));
    AT_LEAST(LS_TIMER_WORDS_MAX, WORDS(thr_timer_t));
}

INLINE void check_locks()
{
    IS(LS_MDL_KEY_BACKUP, MDL_key::BACKUP);
    IS(LS_MDL_KEY_SCHEMA, MDL_key::SCHEMA);
    IS(LS_MDL_KEY_TABLE, MDL_key::TABLE);
    IS(LS_MDL_KEY_FUNCTION, MDL_key::FUNCTION);
    IS(LS_MDL_KEY_PROCEDURE, MDL_key::PROCEDURE);
    IS(LS_MDL_KEY_PACKAGE_BODY, MDL_key::PACKAGE_BODY);
    IS(LS_MDL_KEY_USER_LOCK, MDL_key::USER_LOCK);
    IS(LS_MDL_WAIT_VICTIM, MDL_wait::VICTIM);
    IS(LS_MDL_WAIT_TIMEOUT, MDL_wait::TIMEOUT);
    AT_LEAST(LS_VISITOR_WORDS_MAX, WORDS(MDL_wait_for_graph_visitor) - 1);
    AT_LEAST(LS_MDL_WAIT_INTS_MAX, sizeof(MDL_wait) / sizeof(int));
    AT_LEAST(LS_MDL_REQUEST_WORDS_MAX, WORDS(MDL_request));
    ABOVE(LS_TICKET_OWNER_WITHIN, WORD(MDL_ticket, m_ctx));
    AT_MOST(LS_TICKET_OWNER_WITHIN, WORDS(MDL_ticket));
    AT_LEAST(LS_MDL_KEY_NAME_WITHIN, AT(MDL_key, m_ptr));
}

INLINE void check_slots()
{
    IS(LS_VTABLE_HEAD, (sizeof(ptrdiff_t) + sizeof(std::type_info *)) / sizeof(void *));
    IS(LS_TO_EXTRA, DISTANCE(check_if_updates_are_ignored, extra));
    IS(LS_TO_VERSION, DISTANCE(check_if_updates_are_ignored, table_version));
    IS(LS_RANGE_TO_INDEX_READ, DISTANCE(read_range_first, index_read_idx_map));
    IS(LS_RANGE_TO_PREVIOUS, DISTANCE(read_range_first, index_prev));
    IS(LS_TO_NEXT, DISTANCE(read_first_row, rnd_next));
    IS(LS_RANGE_TO_INDEX_FIND, DISTANCE(read_range_first, index_read_map));
    IS(LS_RANGE_TO_INDEX_NEXT, DISTANCE(read_range_first, index_next));
    IS(LS_RANGE_TO_INDEX_FIRST, DISTANCE(read_range_first, index_first));
    IS(LS_RANGE_TO_INDEX_LAST, DISTANCE(read_range_first, index_last));
    IS(LS_RANGE_TO_NEXT_SAME, DISTANCE(read_range_first, index_next_same));
    IS(LS_RANGE_TO_INDEX_FIND_LAST, DISTANCE(read_range_first, index_read_last_map));
    IS(LS_TO_TEXT_READ, DISTANCE(read_first_row, ft_read));
    IS(LS_TO_AT_POSITION, DISTANCE(read_first_row, rnd_pos));
    IS(LS_TO_POSITION, DISTANCE(read_first_row, position));
    IS(LS_TO_UNLOCK_ROW, DISTANCE(read_first_row, unlock_row));
    IS(LS_TO_STATEMENT, DISTANCE(read_first_row, start_stmt));
    IS(LS_TO_RESERVE_IDS, DISTANCE(read_first_row, get_auto_increment));
    IS(LS_TO_FIRST_INHERITED, DISTANCE(update_first_row, use_hidden_primary_key));
    IS(LS_TO_SECOND_INHERITED, DISTANCE(update_first_row, engine_name));
    IS(LS_TO_ALTER, DISTANCE(update_first_row, inplace_alter_table));
    IS(LS_TO_INDEX_INIT, DISTANCE(update_first_row, index_init));
    IS(LS_TO_SCAN_INIT, DISTANCE(update_first_row, rnd_init));
    IS(LS_TO_WRITE, DISTANCE(update_first_row, write_row));
    IS(LS_TO_UPDATE, DISTANCE(update_first_row, update_row));
    IS(LS_TO_DELETE, DISTANCE(update_first_row, delete_row));
    IS(LS_TO_LOCK, DISTANCE(update_first_row, external_lock));
    IS(LS_TO_DELETE_ALL, DISTANCE(update_first_row, delete_all_rows));
    ABOVE(LS_VARIABLE_UPDATE_WITHIN, WORD(sys_var, on_update));
    ABOVE(LS_HANDLER_SLOTS_WITHIN, slot(&handler::update_first_row));
    IS(LS_TO_SAVEPOINT_RELEASE, WORD(handlerton, savepoint_release) - WORD(handlerton, savepoint_set));
    // Each class has its own first slot after those of its base.
    struct after_context : Stored_program_creation_ctx { virtual void next(); };
    struct after_item : Item_long_func { virtual void next(); };
    COMPARE("LS_CONTEXT_SLOTS", 0, "==", slot(&Object_creation_ctx::create_backup_ctx));
    IS(LS_CONTEXT_SLOTS, slot(&after_context::next));
    AT_LEAST(LS_ITEM_SLOTS_MAX, slot(&after_item::next));
}

INLINE void check_tables()
{
    IS(LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY, HA_EXTRA_BEGIN_ALTER_IGNORE_COPY);
    IS(LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY, HA_EXTRA_END_COPY - 1);
    IS(LS_HA_EXTRA_BEGIN_ALTER_IGNORE_COPY, HA_EXTRA_ABORT_COPY - 2);
    IS(LS_SEQUENCE_READY_TO_USE, SEQUENCE::SEQ_READY_TO_USE);
    IS(LS_SEQUENCE_CEILING_AT, AT(SEQUENCE, reserved_until));
    IS(LS_SEQUENCE_MIN_AT, AT(SEQUENCE, min_value));
    IS(LS_SEQUENCE_MAX_AT, AT(SEQUENCE, max_value));
    AT_LEAST(LS_SEQUENCE_FIELDS_WITHIN, AT(SEQUENCE, initialized));
    AT_MOST(LS_HANDLERTON_WORDS_MIN, WORDS(handlerton));
    AT_LEAST(LS_HANDLERTON_WORDS_MAX, WORDS(handlerton));
    ABOVE(LS_HANDLER_FIELDS_WITHIN, AT(handler, lookup_errkey));
    ABOVE(LS_HANDLER_SEQUENCE_WITHIN, WORD(ha_sequence, sequence));
    ABOVE(LS_TABLE_ALIAS_WITHIN, WORD(TABLE, alias));
    AT_MOST(LS_TABLE_ALIAS_WITHIN, WORDS(TABLE) - WORDS(String));
    ABOVE(LS_SHARE_NAMES_WITHIN, WORD(TABLE_SHARE, table_name.length));
    AT_MOST(LS_SHARE_NAMES_WITHIN, WORDS(TABLE_SHARE));
    ABOVE(LS_SHARE_SEQUENCE_WITHIN, WORD(TABLE_SHARE, sequence));
    ABOVE(LS_LIST_NAMES_WITHIN, WORD(TABLE_LIST, db));
    ABOVE(LS_LIST_TABLE_WITHIN, WORD(TABLE_LIST, table));
    AT_MOST(LS_LIST_TABLE_WITHIN, WORDS(TABLE_LIST));
    AT_LEAST(LS_LOCK_ITEM_WORDS_MAX, WORDS(Item_func_get_lock));
    AT_LEAST(LS_LOCK_ITEM_WORDS_MAX, WORDS(Item_func_release_lock));
    AT_LEAST(LS_LOCK_ITEM_WORDS_MAX, WORDS(Item_func_is_free_lock));
    AT_LEAST(LS_LOCK_ITEM_WORDS_MAX, WORDS(Item_func_is_used_lock));
    AT_LEAST(LS_SEQUENCE_ITEM_WORDS_MAX, WORDS(Item_func_setval));
    IS(LS_FIELD_NEXT_NUMBER, Field::NEXT_NUMBER);
    IS(LS_FIELD_TIMESTAMP_DN, Field::TIMESTAMP_DN_FIELD);
    IS(LS_FIELD_TIMESTAMP_UN, Field::TIMESTAMP_UN_FIELD);
    IS(LS_FIELD_TIMESTAMP_DNUN, Field::TIMESTAMP_DNUN_FIELD);
#ifndef FIELDFLAG_FRM_HEX_ENCODED_TYPELIB // older releases use the bit only for other columns
    IS(LS_FIELDFLAG_FRM_HEX_ENCODED_TYPELIB, FIELDFLAG_TREAT_BIT_AS_CHAR);
#endif
#ifdef HA_FULLTEXT_legacy
    IS(LS_HA_FULLTEXT, HA_FULLTEXT_legacy);
    IS(LS_HA_SPATIAL, HA_SPATIAL_legacy);
#endif
#ifdef ER_INDEX_CANNOT_HAVE_NULL
    IS(LS_ER_SPATIAL_CANT_HAVE_NULL, ER_INDEX_CANNOT_HAVE_NULL);
#endif
}

INLINE void check_binary_log()
{
    IS(LS_EVENT_HEADER, LOG_EVENT_HEADER_LEN);
    IS(LS_EVENT_TYPE_AT, EVENT_TYPE_OFFSET);
    IS(LS_EVENT_SERVER_AT, SERVER_ID_OFFSET);
    IS(LS_EVENT_SIZE_AT, EVENT_LEN_OFFSET);
    IS(LS_EVENT_END_AT, LOG_POS_OFFSET);
    IS(LS_EVENT_FLAGS_AT, FLAGS_OFFSET);
    IS(LS_EVENT_CHECKSUM_SIZE, BINLOG_CHECKSUM_LEN);
    IS(LS_EVENT_QUERY, QUERY_EVENT);
    IS(LS_EVENT_STOP, STOP_EVENT);
    IS(LS_EVENT_ROTATE, ROTATE_EVENT);
    IS(LS_EVENT_INTVAR, INTVAR_EVENT);
    IS(LS_EVENT_RAND, RAND_EVENT);
    IS(LS_EVENT_USER_VAR, USER_VAR_EVENT);
    IS(LS_EVENT_FORMAT, FORMAT_DESCRIPTION_EVENT);
    IS(LS_EVENT_XID, XID_EVENT);
    IS(LS_EVENT_EXECUTE_LOAD, EXECUTE_LOAD_QUERY_EVENT);
    IS(LS_EVENT_TABLE_MAP, TABLE_MAP_EVENT);
    IS(LS_EVENT_WRITE_ROWS, WRITE_ROWS_EVENT_V1);
    IS(LS_EVENT_WRITE_ROWS_V2, WRITE_ROWS_EVENT);
    IS(LS_EVENT_ANNOTATE, ANNOTATE_ROWS_EVENT);
    IS(LS_EVENT_GTID, GTID_EVENT);
    IS(LS_EVENT_START_ENCRYPTION, START_ENCRYPTION_EVENT);
    IS(LS_EVENT_QUERY_COMPRESSED, QUERY_COMPRESSED_EVENT);
    IS(LS_EVENT_WRITE_ROWS_COMPRESSED, WRITE_ROWS_COMPRESSED_EVENT_V1);
    IS(LS_EVENT_WRITE_ROWS_V2_COMPRESSED, WRITE_ROWS_COMPRESSED_EVENT);
#ifdef PARTIAL_ROWS_HEADER_LEN
    IS(LS_EVENT_ROWS_PART, PARTIAL_ROW_DATA_EVENT);
    IS(LS_PART_HAS_SIZE, Partial_rows_log_event::FL_ORIG_EVENT_SIZE);
#else
    AT_LEAST(LS_EVENT_ROWS_PART, ENUM_END_EVENT);
    ABOVE(LS_PART_HAS_SIZE, 0);
#endif
    IS(LS_QUERY_OPTIONS, Q_FLAGS2_CODE);
    IS(LS_QUERY_SQL_MODE, Q_SQL_MODE_CODE);
    IS(LS_QUERY_CHARSETS, Q_CHARSET_CODE);
    IS(LS_QUERY_TIME_ZONE, Q_TIME_ZONE_CODE);
    IS(LS_QUERY_CATALOG, Q_CATALOG_NZ_CODE);
    IS(LS_QUERY_INVOKER, Q_INVOKER);
    IS(LS_QUERY_MICROSECONDS, Q_HRNOW);
#ifdef Q_CHARACTER_SET_COLLATIONS
    IS(LS_QUERY_COLLATIONS, Q_CHARACTER_SET_COLLATIONS);
#else
    ABOVE(LS_QUERY_COLLATIONS, Q_GTID_FLAGS3);
#endif
    IS(LS_GTID_STANDALONE, Gtid_log_event::FL_STANDALONE);
    IS(LS_GTID_TRANSACTIONAL, Gtid_log_event::FL_TRANSACTIONAL);
    IS(LS_GTID_DDL, Gtid_log_event::FL_DDL);
    IS(LS_TABLE_ID_SIZE, RW_FLAGS_OFFSET - RW_MAPID_OFFSET);
    IS(LS_MAP_EXACT_BITS, Table_map_log_event::TM_BIT_LEN_EXACT_F);
    IS(LS_MAP_HAS_TRIGGERS, Table_map_log_event::TM_BIT_HAS_TRIGGERS_F);
    IS(LS_COLUMNS_MAX, MAX_FIELDS);
    IS(LS_ROWS_STATEMENT_END, Rows_log_event::STMT_END_F);
    IS(LS_ROWS_NO_FOREIGN_KEY_CHECKS, Rows_log_event::NO_FOREIGN_KEY_CHECKS_F);
    IS(LS_ROWS_NO_UNIQUE_CHECKS, Rows_log_event::RELAXED_UNIQUE_CHECKS_F);
}

INLINE void check_values()
{
    FIELD(ls_server_text, str, LEX_CSTRING, str);
    FIELD(ls_server_text, length, LEX_CSTRING, length);
    FIELD(ls_server_string, charset, String, m_charset);
    FIELD(ls_server_string, bytes, String, Ptr);
    FIELD(ls_server_string, length, String, str_length);
    FIELD(ls_server_string, capacity, String, Alloced_length);
    FIELD(ls_server_string, extra, String, extra_alloc);
    FIELD(ls_server_string, is_owned, String, alloced);
    FIELD(ls_server_string, is_of_thread, String, thread_specific);
    WHOLE(ls_server_string, "==", String);
    FIELD(ls_server_account, user, LEX_USER, user);
    FIELD(ls_server_account, host, LEX_USER, host);
    FIELD(ls_server_account, login, LEX_USER, auth);
    WHOLE(ls_server_account, "==", LEX_USER);
    FIELD(ls_server_socket, fd, MYSQL_SOCKET, fd);
    FIELD(ls_server_socket, is_unix, MYSQL_SOCKET, is_unix_domain_socket);
    FIELD(ls_server_socket, is_extra_port, MYSQL_SOCKET, is_extra_port);
    FIELD(ls_server_socket, family, MYSQL_SOCKET, address_family);
    FIELD(ls_server_socket, instrument, MYSQL_SOCKET, m_psi);
    WHOLE(ls_server_socket, "==", MYSQL_SOCKET);
    FIELD(ls_server_gtid, domain, rpl_gtid, domain_id);
    FIELD(ls_server_gtid, server, rpl_gtid, server_id);
    FIELD(ls_server_gtid, number, rpl_gtid, seq_no);
    WHOLE(ls_server_gtid, "==", rpl_gtid);
    FIELD(ls_server_stage, key, PSI_stage_info, m_key);
    FIELD(ls_server_stage, name, PSI_stage_info, m_name);
    FIELD(ls_server_stage, flags, PSI_stage_info, m_flags);
    WHOLE(ls_server_stage, "==", PSI_stage_info);
    FIELD(ls_server_xid, format, MYSQL_XID, formatID);
    FIELD(ls_server_xid, global_size, MYSQL_XID, gtrid_length);
    FIELD(ls_server_xid, branch_size, MYSQL_XID, bqual_length);
    FIELD(ls_server_xid, data, MYSQL_XID, data);
    WHOLE(ls_server_xid, "==", MYSQL_XID);
    FIELD(ls_uca, last_character, MY_UCA_INFO, level[0].maxchar);
    FIELD(ls_uca, lengths, MY_UCA_INFO, level[0].lengths);
    FIELD(ls_uca, pages, MY_UCA_INFO, level[0].weights);
}

// The plugin interface has these types only as macros.
extern DECLARE_MYSQL_SYSVAR_SIMPLE(global, ulong);
extern DECLARE_MYSQL_THDVAR_SIMPLE(setting, unsigned);
extern DECLARE_MYSQL_THDVAR_BASIC(boolean, char);
using global_variable = decltype(MYSQL_SYSVAR_NAME(global));
using session_number = decltype(MYSQL_SYSVAR_NAME(setting));
using session_boolean = decltype(MYSQL_SYSVAR_NAME(boolean));

INLINE void check_plugins()
{
    FIELD(ls_server_variable, flags, global_variable, flags);
    FIELD(ls_server_variable, name, global_variable, name);
    FIELD(ls_server_variable, update, global_variable, update);
    PLACE(ls_server_global, variable, AT(global_variable, flags));
    FIELD(ls_server_global, value, global_variable, value);
    PLACE(ls_server_setting, variable, AT(session_number, flags));
    FIELD(ls_server_setting, offset, session_number, offset);
    FIELD(ls_server_setting, of, session_number, resolve);
    PLACE(ls_server_switch, variable, AT(session_boolean, flags));
    FIELD(ls_server_switch, offset, session_boolean, offset);
    FIELD(ls_server_switch, of, session_boolean, resolve);
    FIELD(ls_server_shown, name, SHOW_VAR, name);
    FIELD(ls_server_shown, value, SHOW_VAR, value);
    FIELD(ls_server_shown, list, SHOW_VAR, value);
    FIELD(ls_server_shown, function, SHOW_VAR, value);
    FIELD(ls_server_shown, type, SHOW_VAR, type);
    WHOLE(ls_server_shown, "==", SHOW_VAR);
    FIELD(ls_server_status, name, SHOW_VAR, name);
    FIELD(ls_server_status, offset, SHOW_VAR, value);
    FIELD(ls_server_status, type, SHOW_VAR, type);
    FIELD(ls_server_declaration, type, st_maria_plugin, type);
    FIELD(ls_server_declaration, info, st_maria_plugin, info);
    FIELD(ls_server_declaration, name, st_maria_plugin, name);
    FIELD(ls_server_declaration, init, st_maria_plugin, init);
    FIELD(ls_server_declaration, deinit, st_maria_plugin, deinit);
    FIELD(ls_server_declaration, status_variables, st_maria_plugin, status_vars);
    FIELD(ls_server_declaration, variables, st_maria_plugin, system_vars);
    WHOLE(ls_server_declaration, "==", st_maria_plugin);
    IS(LS_VALIDATION_PLUGIN, MariaDB_PASSWORD_VALIDATION_PLUGIN);
    AT_MOST(LS_AUTHENTICATION_WITH_HASH, MYSQL_AUTHENTICATION_INTERFACE_VERSION);
    FIELD(ls_server_authentication, version, st_mysql_auth, interface_version);
    FIELD(ls_server_authentication, hash, st_mysql_auth, hash_password);
    FIELD(ls_server_validation, version, st_mariadb_password_validation, interface_version);
    FIELD(ls_server_validation, validate, st_mariadb_password_validation, validate_password);
    FIELD(ls_server_plugin, name, st_plugin_int, name);
    FIELD(ls_server_plugin, declaration, st_plugin_int, plugin);
    FIELD(ls_server_plugin, engine, st_plugin_int, data);
    FIELD(ls_server_encryption, latest_version, encryption_service_st, encryption_key_get_latest_version_func);
    FIELD(ls_server_encryption, get_key, encryption_service_st, encryption_key_get_func);
    FIELD(ls_server_encryption, context_size, encryption_service_st, encryption_ctx_size_func);
    FIELD(ls_server_encryption, init, encryption_service_st, encryption_ctx_init_func);
    FIELD(ls_server_encryption, update, encryption_service_st, encryption_ctx_update_func);
    FIELD(ls_server_encryption, finish, encryption_service_st, encryption_ctx_finish_func);
    FIELD(ls_sql_service, init, sql_service_st, mysql_init_func);
    FIELD(ls_sql_service, connect_local, sql_service_st, mysql_real_connect_local_func);
    FIELD(ls_sql_service, error_number, sql_service_st, mysql_errno_func);
    FIELD(ls_sql_service, error_text, sql_service_st, mysql_error_func);
    FIELD(ls_sql_service, query, sql_service_st, mysql_real_query_func);
    FIELD(ls_sql_service, store_result, sql_service_st, mysql_store_result_func);
    FIELD(ls_sql_service, free_result, sql_service_st, mysql_free_result_func);
    FIELD(ls_sql_service, fetch_row, sql_service_st, mysql_fetch_row_func);
    FIELD(ls_sql_service, close, sql_service_st, mysql_close_func);
    FIELD(ls_sql_service, fetch_lengths, sql_service_st, mysql_fetch_lengths_func);
    FIELD(ls_sql_service, column_count, sql_service_st, mysql_num_fields_func);
}

INLINE void check_objects()
{
    FIELD(ls_server_net, vio, NET, vio);
    FIELD(ls_server_net, buffer_end, NET, buff_end);
    FIELD(ls_server_net, packet, NET, read_pos);
    FIELD(ls_server_net, fd, NET, fd);
    FIELD(ls_server_net, server_status, NET, return_status);
    FIELD(ls_server_net, connection, NET, thd);
    FIELD_FROM(ls_server_statement, id, Statement, id, AT(Statement, id));
    FIELD_FROM(ls_server_statement, text, Statement, query_string.string, AT(Statement, id));
    // It begins at the first boundary of a word after the message.
    const size_t after_message = (AT(Diagnostics_area, m_message) + MYSQL_ERRMSG_SIZE + 7) / 8 * 8;
    const size_t bulk_flag = AT(Diagnostics_area, is_bulk_execution) - after_message;
    FIELD_FROM(ls_server_diagnostics, affected_rows, Diagnostics_area, m_affected_rows, after_message);
    FIELD_FROM(ls_server_diagnostics, status, Diagnostics_area, m_status, after_message);
    PLACE(ls_server_diagnostics, flags, bulk_flag == AT(ls_server_diagnostics, flags[1]) ? bulk_flag - 4 : bulk_flag);
    FIELD(ls_server_engine_part, engine, Ha_trx_info, m_ht);
    FIELD(ls_server_engine_part, flags, Ha_trx_info, m_flags);
    FIELD(ls_server_engine_part, next, Ha_trx_info, m_next);
    FIELD(ls_server_engine_data, own, Ha_data, ha_ptr);
    FIELD(ls_server_engine_data, parts, Ha_data, ha_info);
    FIELD(ls_server_hash, get_key, HASH, get_key);
    FIELD(ls_server_hash, free, HASH, free);
    FIELD(ls_server_user_variable, type, user_var_entry, m_type_handler);
    FIELD(ls_server_user_variable, collation, user_var_entry, m_charset);
    FIELD(ls_server_user_variable, name, user_var_entry, name);
    FIELD(ls_server_user_variable, value, user_var_entry, value);
    FIELD(ls_server_user_variable, size, user_var_entry, length);
    FIELD(ls_server_decimal, whole, decimal_t, intg);
    FIELD(ls_server_decimal, fraction, decimal_t, frac);
    VIRTUAL(ls_parsed, LEX);
    FIELD(ls_parsed, command, LEX, sql_command);
    FIELD(ls_parsed, table, LEX, query_tables);
    FIELD(ls_parsed, routine_count, LEX, sroutines.records);
    FIELD(ls_server_open_tables, observer, Open_tables_state, m_reprepare_observer);
    FIELD(ls_server_open_tables, table, Open_tables_state, open_tables);
    FIELD(ls_server_routine_caches, procedures, Sp_caches, sp_proc_cache);
    FIELD(ls_server_table_use, next, TABLE_LIST, next_global);
    FIELD(ls_server_time, year, MYSQL_TIME, year);
    FIELD(ls_server_time, month, MYSQL_TIME, month);
    FIELD(ls_server_time, day, MYSQL_TIME, day);
    FIELD(ls_server_time, hour, MYSQL_TIME, hour);
    FIELD(ls_server_time, minute, MYSQL_TIME, minute);
    FIELD(ls_server_time, second, MYSQL_TIME, second);
    FIELD(ls_server_time, microseconds, MYSQL_TIME, second_part);
    FIELD(ls_server_time, is_negative, MYSQL_TIME, neg);
    FIELD(ls_server_time, type, MYSQL_TIME, time_type);
    WHOLE(ls_server_time, "==", MYSQL_TIME);
    FIELD(ls_server_cache, position, IO_CACHE, pos_in_file);
    FIELD(ls_server_cache, limit, IO_CACHE, end_of_file);
    FIELD(ls_server_gtid_counter, drawn, Wsrep_gtid_server, m_seqno);
    FIELD(ls_server_gtid_counter, committed, Wsrep_gtid_server, m_committed_seqno);
    WHOLE(ls_server_gtid_counter, "==", Wsrep_gtid_server);
    FIELD(ls_server_table, share, TABLE, s);
    FIELD(ls_server_table, handler, TABLE, file);
    FIELD(ls_server_table, next, TABLE, next);
    VIRTUAL(ls_server_handler, handler);
    FIELD(ls_server_handler, share, handler, table_share);
    FIELD(ls_server_handler, table, handler, table);
    const size_t fields = AT(handler, lookup_errkey);
    PLACE(ls_server_handler_fields, duplicate, AT(handler, errkey) - sizeof(uint32_t) - fields);
    FIELD_FROM(ls_server_handler_fields, scanned, handler, key_used_on_scan, fields);
    FIELD_FROM(ls_server_handler_fields, active, handler, active_index, fields);
    FIELD_FROM(ls_server_handler_fields, read, handler, keyread, fields);
    FIELD_FROM(ls_server_handler_fields, position_size, handler, ref_length, fields);
    FIELD_FROM(ls_server_handler_fields, generated, handler, insert_id_for_cur_row, fields);
    FIELD(ls_server_block, next, USED_MEM, next);
    FIELD(ls_server_block, left, USED_MEM, left);
    FIELD(ls_server_block, size, USED_MEM, size);
    VIRTUAL(ls_server_context, Stored_program_creation_ctx);
    VIRTUAL(ls_server_job, Event_job_data);
    FIELD(ls_server_job, free_blocks, Event_job_data, mem_root.free);
    FIELD(ls_server_job, used_blocks, Event_job_data, mem_root.used);
    FIELD(ls_server_job, db, Event_job_data, dbname);
    FIELD(ls_server_job, name, Event_job_data, name);
    FIELD(ls_server_job, definer, Event_job_data, definer);
    FIELD(ls_server_job, user, Event_job_data, definer_user);
    FIELD(ls_server_job, host, Event_job_data, definer_host);
    FIELD(ls_server_job, context, Event_job_data, creation_ctx);
}

void check_all()
{
    check_row();
    check_connections();
    check_locks();
    check_slots();
    check_tables();
    check_binary_log();
    check_values();
    check_plugins();
    check_objects();
#include "by_name.inc" // written by `run`
}
