# Written by scripts/update-chart-types.
allow_suspicious_udfs: {"type": "any"}
alter_algorithm: {"type": "choice", "of": ["DEFAULT", "COPY", "INPLACE", "NOCOPY", "INSTANT"]}
analyze_max_length: {"type": "integer"}
analyze_sample_percentage: {"type": "number"}
ansi: {"type": "flag"}
aria_block_size: {"type": "integer"}
aria_checkpoint_interval: {"type": "integer"}
aria_checkpoint_log_activity: {"type": "integer"}
aria_encrypt_tables: {"type": "any"}
aria_force_start_after_recovery_failures: {"type": "integer"}
aria_group_commit: {"type": "choice", "of": ["none", "hard", "soft"]}
aria_group_commit_interval: {"type": "integer"}
aria_log_dir_path: {"type": "text"}
aria_log_file_size: {"type": "integer"}
aria_log_purge_type: {"type": "choice", "of": ["immediate", "external", "at_flush"]}
aria_max_sort_file_size: {"type": "integer"}
aria_page_checksum: {"type": "any"}
aria_pagecache_age_threshold: {"type": "integer"}
aria_pagecache_buffer_size: {"type": "integer"}
aria_pagecache_division_limit: {"type": "integer"}
aria_pagecache_file_hash_size: {"type": "integer"}
aria_recover_options: {"type": "choices", "of": ["NORMAL", "BACKUP", "FORCE", "QUICK", "OFF"]}
aria_repair_threads: {"type": "integer"}
aria_sort_buffer_size: {"type": "integer"}
aria_stats_method: {"type": "choice", "of": ["nulls_unequal", "nulls_equal", "nulls_ignored"]}
aria_sync_log_dir: {"type": "choice", "of": ["NEVER", "NEWFILE", "ALWAYS"]}
aria_used_for_temp_tables: {"type": "none"}
auto_increment_increment: {"type": "integer"}
auto_increment_offset: {"type": "integer"}
autocommit: {"type": "any"}
automatic_sp_privileges: {"type": "any"}
back_log: {"type": "integer"}
basedir: {"type": "text"}
big_tables: {"type": "any"}
bind_address: {"type": "text"}
binlog_alter_two_phase: {"type": "any"}
binlog_annotate_row_events: {"type": "any"}
binlog_cache_size: {"type": "integer"}
binlog_checksum: {"type": "choice", "of": ["NONE", "CRC32"]}
binlog_commit_wait_count: {"type": "integer"}
binlog_commit_wait_usec: {"type": "integer"}
binlog_direct_non_transactional_updates: {"type": "any"}
binlog_do_db: {"type": "text"}
binlog_expire_logs_seconds: {"type": "integer"}
binlog_file_cache_size: {"type": "integer"}
binlog_format: {"type": "choice", "of": ["MIXED", "STATEMENT", "ROW"]}
binlog_gtid_index: {"type": "any"}
binlog_gtid_index_page_size: {"type": "integer"}
binlog_gtid_index_span_min: {"type": "integer"}
binlog_ignore_db: {"type": "text"}
binlog_large_commit_threshold: {"type": "integer"}
binlog_legacy_event_pos: {"type": "any"}
binlog_optimize_thread_scheduling: {"type": "any"}
binlog_row_event_max_size: {"type": "integer"}
binlog_row_image: {"type": "choice", "of": ["MINIMAL", "NOBLOB", "FULL", "FULL_NODUP"]}
binlog_row_metadata: {"type": "choice", "of": ["NO_LOG", "MINIMAL", "FULL"]}
binlog_space_limit: {"type": "integer"}
binlog_stmt_cache_size: {"type": "integer"}
block_encryption_mode: {"type": "choice", "of": ["aes-128-ecb", "aes-192-ecb", "aes-256-ecb", "aes-128-cbc", "aes-192-cbc", "aes-256-cbc", "aes-128-ctr", "aes-192-ctr", "aes-256-ctr"]}
bootstrap: {"type": "flag"}
bulk_insert_buffer_size: {"type": "integer"}
character_set_client: {"type": "any"}
character_set_collations: {"type": "text"}
character_set_connection: {"type": "none"}
character_set_database: {"type": "none"}
character_set_filesystem: {"type": "choice", "of": [""]}
character_set_results: {"type": "none"}
character_set_server: {"type": "choice", "of": [""]}
character_set_system: {"type": "none"}
character_sets_dir: {"type": "text"}
check_constraint_checks: {"type": "none"}
collation_connection: {"type": "none"}
collation_database: {"type": "none"}
collation_server: {"type": "choice", "of": [""]}
column_compression_threshold: {"type": "integer"}
column_compression_zlib_level: {"type": "integer"}
column_compression_zlib_strategy: {"type": "choice", "of": ["DEFAULT_STRATEGY", "FILTERED", "HUFFMAN_ONLY", "RLE", "FIXED"]}
column_compression_zlib_wrap: {"type": "any"}
completion_type: {"type": "choice", "of": ["NO_CHAIN", "CHAIN", "RELEASE"]}
concurrent_insert: {"type": "choice", "of": ["NEVER", "AUTO", "ALWAYS"]}
connect_timeout: {"type": "integer"}
core_file: {"type": "any"}
datadir: {"type": "text"}
date_format: {"type": "text"}
datetime_format: {"type": "text"}
deadlock_search_depth_long: {"type": "integer"}
deadlock_search_depth_short: {"type": "integer"}
deadlock_timeout_long: {"type": "integer"}
deadlock_timeout_short: {"type": "integer"}
debug_no_thread_alarm: {"type": "any"}
default_master_connection: {"type": "none"}
default_password_lifetime: {"type": "integer"}
default_regex_flags: {"type": "choices", "of": ["DOTALL", "DUPNAMES", "EXTENDED", "EXTENDED_MORE", "EXTRA", "MULTILINE", "UNGREEDY"]}
default_storage_engine: {"type": "text"}
default_tmp_storage_engine: {"type": "text"}
default_week_format: {"type": "integer"}
delay_key_write: {"type": "choice", "of": ["OFF", "ON", "ALL"]}
delayed_insert_limit: {"type": "integer"}
delayed_insert_timeout: {"type": "integer"}
delayed_queue_size: {"type": "integer"}
disconnect_on_expired_password: {"type": "any"}
div_precision_increment: {"type": "integer"}
encrypt_binlog: {"type": "any"}
encrypt_tmp_disk_tables: {"type": "any"}
encrypt_tmp_files: {"type": "any"}
enforce_storage_engine: {"type": "text"}
eq_range_index_dive_limit: {"type": "integer"}
error_count: {"type": "none"}
event_scheduler: {"type": "choice", "of": ["OFF", "ON", "DISABLED", "ORIGINAL"]}
expensive_subquery_limit: {"type": "integer"}
expire_logs_days: {"type": "number"}
explicit_defaults_for_timestamp: {"type": "any"}
external_user: {"type": "none"}
extra_max_connections: {"type": "integer"}
extra_port: {"type": "integer"}
flush: {"type": "any"}
flush_time: {"type": "integer"}
foreign_key_checks: {"type": "none"}
ft_boolean_syntax: {"type": "text"}
ft_max_word_len: {"type": "integer"}
ft_min_word_len: {"type": "integer"}
ft_query_expansion_limit: {"type": "integer"}
ft_stopword_file: {"type": "text"}
general_log: {"type": "any"}
general_log_file: {"type": "text"}
group_concat_max_len: {"type": "integer"}
gtid_binlog_pos: {"type": "none"}
gtid_binlog_state: {"type": "none"}
gtid_cleanup_batch_size: {"type": "integer"}
gtid_current_pos: {"type": "none"}
gtid_domain_id: {"type": "integer"}
gtid_ignore_duplicates: {"type": "any"}
gtid_pos_auto_engines: {"type": "text"}
gtid_seq_no: {"type": "none"}
gtid_slave_pos: {"type": "none"}
gtid_strict_mode: {"type": "any"}
have_compress: {"type": "none"}
have_crypt: {"type": "none"}
have_dynamic_loading: {"type": "none"}
have_geometry: {"type": "none"}
have_openssl: {"type": "none"}
have_profiling: {"type": "none"}
have_query_cache: {"type": "none"}
have_rtree_keys: {"type": "none"}
have_ssl: {"type": "none"}
have_symlink: {"type": "none"}
histogram_size: {"type": "integer"}
histogram_type: {"type": "choice", "of": ["SINGLE_PREC_HB", "DOUBLE_PREC_HB", "JSON_HB"]}
host_cache_size: {"type": "integer"}
hostname: {"type": "none"}
identity: {"type": "none"}
idle_readonly_transaction_timeout: {"type": "integer"}
idle_transaction_timeout: {"type": "integer"}
idle_write_transaction_timeout: {"type": "integer"}
ignore_builtin_innodb: {"type": "any"}
ignore_db_dirs: {"type": "text"}
in_predicate_conversion_threshold: {"type": "integer"}
in_transaction: {"type": "none"}
init_connect: {"type": "text"}
init_file: {"type": "text"}
init_slave: {"type": "text"}
innodb_adaptive_flushing: {"type": "any"}
innodb_adaptive_flushing_lwm: {"type": "number"}
innodb_adaptive_hash_index: {"type": "any"}
innodb_adaptive_hash_index_cells: {"type": "integer"}
innodb_adaptive_hash_index_parts: {"type": "integer"}
innodb_alter_copy_bulk: {"type": "any"}
innodb_autoextend_increment: {"type": "integer"}
innodb_autoinc_lock_mode: {"type": "integer"}
innodb_buf_dump_status_frequency: {"type": "integer"}
innodb_buffer_pool_chunk_size: {"type": "integer"}
innodb_buffer_pool_dump_at_shutdown: {"type": "any"}
innodb_buffer_pool_dump_now: {"type": "any"}
innodb_buffer_pool_dump_pct: {"type": "integer"}
innodb_buffer_pool_filename: {"type": "text"}
innodb_buffer_pool_in_core_dump: {"type": "any"}
innodb_buffer_pool_load_abort: {"type": "any"}
innodb_buffer_pool_load_at_startup: {"type": "any"}
innodb_buffer_pool_load_now: {"type": "any"}
innodb_buffer_pool_size: {"type": "integer"}
innodb_buffer_pool_size_auto_min: {"type": "integer"}
innodb_buffer_pool_size_max: {"type": "integer"}
innodb_change_buffer_max_size: {"type": "integer"}
innodb_change_buffering: {"type": "choice", "of": ["none", "inserts", "deletes", "changes", "purges", "all"]}
innodb_checksum_algorithm: {"type": "choice", "of": ["crc32", "strict_crc32", "full_crc32", "strict_full_crc32"]}
innodb_cmp_per_index_enabled: {"type": "any"}
innodb_compression_algorithm: {"type": "choice", "of": ["none", "zlib", "lz4", "lzo", "lzma", "bzip2", "snappy"]}
innodb_compression_default: {"type": "any"}
innodb_compression_failure_threshold_pct: {"type": "integer"}
innodb_compression_level: {"type": "integer"}
innodb_compression_pad_pct_max: {"type": "integer"}
innodb_data_file_buffering: {"type": "any"}
innodb_data_file_path: {"type": "text"}
innodb_data_file_write_through: {"type": "any"}
innodb_data_home_dir: {"type": "text"}
innodb_deadlock_detect: {"type": "any"}
innodb_deadlock_report: {"type": "choice", "of": ["off", "basic", "full"]}
innodb_default_encryption_key_id: {"type": "integer"}
innodb_default_row_format: {"type": "choice", "of": ["redundant", "compact", "dynamic"]}
innodb_defragment: {"type": "any"}
innodb_defragment_fill_factor: {"type": "number"}
innodb_defragment_fill_factor_n_recs: {"type": "integer"}
innodb_defragment_frequency: {"type": "integer"}
innodb_defragment_n_pages: {"type": "integer"}
innodb_defragment_stats_accuracy: {"type": "integer"}
innodb_disable_sort_file_cache: {"type": "any"}
innodb_doublewrite: {"type": "any"}
innodb_encrypt_log: {"type": "any"}
innodb_encrypt_tables: {"type": "choice", "of": ["OFF", "ON", "FORCE"]}
innodb_encrypt_temporary_tables: {"type": "any"}
innodb_encryption_rotate_key_age: {"type": "integer"}
innodb_encryption_rotation_iops: {"type": "integer"}
innodb_encryption_threads: {"type": "integer"}
innodb_fast_shutdown: {"type": "integer"}
innodb_fatal_semaphore_wait_threshold: {"type": "integer"}
innodb_file_per_table: {"type": "any"}
innodb_fill_factor: {"type": "integer"}
innodb_flush_log_at_timeout: {"type": "integer"}
innodb_flush_log_at_trx_commit: {"type": "integer"}
innodb_flush_method: {"type": "choice", "of": ["fsync", "O_DSYNC", "littlesync", "nosync", "O_DIRECT", "O_DIRECT_NO_FSYNC"]}
innodb_flush_neighbors: {"type": "integer"}
innodb_flush_sync: {"type": "any"}
innodb_flushing_avg_loops: {"type": "integer"}
innodb_force_primary_key: {"type": "any"}
innodb_force_recovery: {"type": "integer"}
innodb_ft_aux_table: {"type": "text"}
innodb_ft_cache_size: {"type": "integer"}
innodb_ft_enable_diag_print: {"type": "any"}
innodb_ft_enable_stopword: {"type": "any"}
innodb_ft_max_token_size: {"type": "integer"}
innodb_ft_min_token_size: {"type": "integer"}
innodb_ft_num_word_optimize: {"type": "integer"}
innodb_ft_result_cache_limit: {"type": "integer"}
innodb_ft_server_stopword_table: {"type": "text"}
innodb_ft_sort_pll_degree: {"type": "integer"}
innodb_ft_total_cache_size: {"type": "integer"}
innodb_ft_user_stopword_table: {"type": "text"}
innodb_immediate_scrub_data_uncompressed: {"type": "any"}
innodb_index_shrink: {"type": "any"}
innodb_instant_alter_column_allowed: {"type": "choice", "of": ["never", "add_last", "add_drop_reorder"]}
innodb_io_capacity: {"type": "integer"}
innodb_io_capacity_max: {"type": "integer"}
innodb_linux_aio: {"type": "choice", "of": ["auto", "io_uring", "aio"]}
innodb_lock_wait_timeout: {"type": "integer"}
innodb_log_buffer_size: {"type": "integer"}
innodb_log_checkpoint_now: {"type": "any"}
innodb_log_file_buffering: {"type": "any"}
innodb_log_file_mmap: {"type": "any"}
innodb_log_file_size: {"type": "integer"}
innodb_log_file_write_through: {"type": "any"}
innodb_log_group_home_dir: {"type": "text"}
innodb_log_spin_wait_delay: {"type": "integer"}
innodb_log_write_ahead_size: {"type": "integer"}
innodb_lru_flush_size: {"type": "any"}
innodb_lru_scan_depth: {"type": "integer"}
innodb_max_dirty_pages_pct: {"type": "number"}
innodb_max_dirty_pages_pct_lwm: {"type": "number"}
innodb_max_purge_lag: {"type": "integer"}
innodb_max_purge_lag_delay: {"type": "integer"}
innodb_max_purge_lag_wait: {"type": "integer"}
innodb_max_undo_log_size: {"type": "integer"}
innodb_monitor_disable: {"type": "text"}
innodb_monitor_enable: {"type": "text"}
innodb_monitor_reset: {"type": "text"}
innodb_monitor_reset_all: {"type": "text"}
innodb_numa_interleave: {"type": "any"}
innodb_old_blocks_pct: {"type": "integer"}
innodb_old_blocks_time: {"type": "integer"}
innodb_online_alter_log_max_size: {"type": "integer"}
innodb_open_files: {"type": "integer"}
innodb_optimize_fulltext_only: {"type": "any"}
innodb_page_size: {"type": "integer"}
innodb_prefix_index_cluster_optimization: {"type": "any"}
innodb_print_all_deadlocks: {"type": "any"}
innodb_purge_batch_size: {"type": "integer"}
innodb_purge_rseg_truncate_frequency: {"type": "any"}
innodb_purge_threads: {"type": "integer"}
innodb_random_read_ahead: {"type": "any"}
innodb_read_ahead_threshold: {"type": "integer"}
innodb_read_io_threads: {"type": "integer"}
innodb_read_only: {"type": "any"}
innodb_read_only_compressed: {"type": "any"}
innodb_rollback_on_timeout: {"type": "any"}
innodb_snapshot_isolation: {"type": "any"}
innodb_sort_buffer_size: {"type": "integer"}
innodb_spin_wait_delay: {"type": "integer"}
innodb_stats_auto_recalc: {"type": "any"}
innodb_stats_include_delete_marked: {"type": "any"}
innodb_stats_method: {"type": "choice", "of": ["nulls_equal", "nulls_unequal", "nulls_ignored"]}
innodb_stats_modified_counter: {"type": "integer"}
innodb_stats_on_metadata: {"type": "any"}
innodb_stats_persistent: {"type": "any"}
innodb_stats_persistent_sample_pages: {"type": "integer"}
innodb_stats_traditional: {"type": "any"}
innodb_stats_transient_sample_pages: {"type": "integer"}
innodb_status_output: {"type": "any"}
innodb_status_output_locks: {"type": "any"}
innodb_strict_mode: {"type": "any"}
innodb_sync_spin_loops: {"type": "integer"}
innodb_table_locks: {"type": "any"}
innodb_temp_data_file_path: {"type": "text"}
innodb_tmpdir: {"type": "text"}
innodb_truncate_temporary_tablespace_now: {"type": "any"}
innodb_undo_directory: {"type": "text"}
innodb_undo_log_truncate: {"type": "any"}
innodb_undo_tablespaces: {"type": "integer"}
innodb_use_atomic_writes: {"type": "any"}
innodb_use_native_aio: {"type": "any"}
innodb_write_io_threads: {"type": "integer"}
insert_id: {"type": "none"}
interactive_timeout: {"type": "integer"}
join_buffer_size: {"type": "integer"}
join_buffer_space_limit: {"type": "integer"}
join_cache_level: {"type": "integer"}
keep_files_on_create: {"type": "any"}
key_buffer_size: {"type": "integer"}
key_cache_age_threshold: {"type": "integer"}
key_cache_block_size: {"type": "integer"}
key_cache_division_limit: {"type": "integer"}
key_cache_file_hash_size: {"type": "integer"}
key_cache_segments: {"type": "integer"}
large_files_support: {"type": "none"}
large_page_size: {"type": "none"}
large_pages: {"type": "any"}
last_gtid: {"type": "none"}
last_insert_id: {"type": "none"}
lc_messages: {"type": "choice", "of": [""]}
lc_messages_dir: {"type": "text"}
lc_time_names: {"type": "choice", "of": [""]}
license: {"type": "none"}
local_infile: {"type": "any"}
lock_wait_timeout: {"type": "integer"}
locked_in_memory: {"type": "none"}
log_bin: {"type": "any"}
log_bin_basename: {"type": "none"}
log_bin_compress: {"type": "any"}
log_bin_compress_min_len: {"type": "integer"}
log_bin_index: {"type": "text"}
log_bin_trust_function_creators: {"type": "any"}
log_disabled_statements: {"type": "choices", "of": ["slave", "sp"]}
log_error: {"type": "text"}
log_output: {"type": "choices", "of": ["NONE", "FILE", "TABLE"]}
log_queries_not_using_indexes: {"type": "any"}
log_slave_updates: {"type": "any"}
log_slow_admin_statements: {"type": "any"}
log_slow_always_query_time: {"type": "number"}
log_slow_disabled_statements: {"type": "choices", "of": ["admin", "call", "slave", "sp"]}
log_slow_filter: {"type": "choices", "of": ["admin", "filesort", "filesort_on_disk", "filesort_priority_queue", "full_join", "full_scan", "not_using_index", "query_cache", "query_cache_miss", "tmp_table", "tmp_table_on_disk"]}
log_slow_max_warnings: {"type": "integer"}
log_slow_min_examined_row_limit: {"type": "integer"}
log_slow_query: {"type": "any"}
log_slow_query_file: {"type": "text"}
log_slow_query_time: {"type": "number"}
log_slow_rate_limit: {"type": "integer"}
log_slow_slave_statements: {"type": "any"}
log_slow_verbosity: {"type": "choices", "of": ["innodb", "query_plan", "explain", "engine", "warnings", "full"]}
log_tc_size: {"type": "integer"}
log_warnings: {"type": "integer"}
long_query_time: {"type": "number"}
low_priority_updates: {"type": "any"}
lower_case_file_system: {"type": "none"}
lower_case_table_names: {"type": "integer"}
master_verify_checksum: {"type": "any"}
max_allowed_packet: {"type": "integer"}
max_binlog_cache_size: {"type": "integer"}
max_binlog_size: {"type": "integer"}
max_binlog_stmt_cache_size: {"type": "integer"}
max_binlog_total_size: {"type": "integer"}
max_connect_errors: {"type": "integer"}
max_connections: {"type": "integer"}
max_delayed_threads: {"type": "integer"}
max_digest_length: {"type": "integer"}
max_error_count: {"type": "integer"}
max_heap_table_size: {"type": "integer"}
max_insert_delayed_threads: {"type": "none"}
max_join_size: {"type": "integer"}
max_length_for_sort_data: {"type": "integer"}
max_password_errors: {"type": "integer"}
max_prepared_stmt_count: {"type": "integer"}
max_recursive_iterations: {"type": "integer"}
max_relay_log_size: {"type": "integer"}
max_rowid_filter_size: {"type": "integer"}
max_seeks_for_key: {"type": "integer"}
max_session_mem_used: {"type": "integer"}
max_sort_length: {"type": "integer"}
max_sp_recursion_depth: {"type": "integer"}
max_statement_time: {"type": "number"}
max_tmp_session_space_usage: {"type": "integer"}
max_tmp_tables: {"type": "integer"}
max_tmp_total_space_usage: {"type": "integer"}
max_user_connections: {"type": "integer"}
max_write_lock_count: {"type": "integer"}
metadata_locks_cache_size: {"type": "integer"}
metadata_locks_hash_instances: {"type": "integer"}
mhnsw_default_distance: {"type": "choice", "of": ["euclidean", "cosine"]}
mhnsw_default_m: {"type": "integer"}
mhnsw_ef_search: {"type": "integer"}
mhnsw_max_cache_size: {"type": "integer"}
min_examined_row_limit: {"type": "integer"}
mrr_buffer_size: {"type": "integer"}
myisam_block_size: {"type": "integer"}
myisam_data_pointer_size: {"type": "integer"}
myisam_max_sort_file_size: {"type": "integer"}
myisam_mmap_size: {"type": "integer"}
myisam_recover_options: {"type": "choices", "of": ["DEFAULT", "BACKUP", "FORCE", "QUICK", "BACKUP_ALL", "OFF"]}
myisam_repair_threads: {"type": "integer"}
myisam_sort_buffer_size: {"type": "integer"}
myisam_stats_method: {"type": "choice", "of": ["NULLS_UNEQUAL", "NULLS_EQUAL", "NULLS_IGNORED"]}
myisam_use_mmap: {"type": "any"}
mysql56_temporal_format: {"type": "any"}
net_buffer_length: {"type": "integer"}
net_read_timeout: {"type": "integer"}
net_retry_count: {"type": "integer"}
net_write_timeout: {"type": "integer"}
new_mode: {"type": "choices", "of": ["FIX_DISK_TMPTABLE_COSTS", "FIX_INDEX_STATS_FOR_ALL_NULLS", "FIX_INDEX_LOOKUP_COST"]}
note_verbosity: {"type": "choices", "of": ["basic", "unusable_keys", "explain"]}
old: {"type": "any"}
old_alter_table: {"type": "choice", "of": ["DEFAULT", "COPY", "INPLACE", "NOCOPY", "INSTANT"]}
old_mode: {"type": "choices", "of": ["NO_DUP_KEY_WARNINGS_WITH_IGNORE", "NO_PROGRESS_INFO", "ZERO_DATE_TIME_CAST", "UTF8_IS_UTF8MB3", "IGNORE_INDEX_ONLY_FOR_JOIN", "COMPAT_5_1_CHECKSUM", "NO_NULL_COLLATION_IDS", "LOCK_ALTER_TABLE_COPY", "OLD_FLUSH_STATUS", "SESSION_USER_IS_USER", "X509_LENIENT_COMPARE"]}
old_passwords: {"type": "any"}
open_files_limit: {"type": "integer"}
optimizer_adjust_secondary_key_costs: {"type": "any"}
optimizer_disk_read_cost: {"type": "number"}
optimizer_disk_read_ratio: {"type": "number"}
optimizer_extra_pruning_depth: {"type": "integer"}
optimizer_index_block_copy_cost: {"type": "number"}
optimizer_join_limit_pref_ratio: {"type": "integer"}
optimizer_key_compare_cost: {"type": "number"}
optimizer_key_copy_cost: {"type": "number"}
optimizer_key_lookup_cost: {"type": "number"}
optimizer_key_next_find_cost: {"type": "number"}
optimizer_max_sel_arg_weight: {"type": "integer"}
optimizer_max_sel_args: {"type": "integer"}
optimizer_prune_level: {"type": "integer"}
optimizer_row_copy_cost: {"type": "number"}
optimizer_row_lookup_cost: {"type": "number"}
optimizer_row_next_find_cost: {"type": "number"}
optimizer_rowid_compare_cost: {"type": "number"}
optimizer_rowid_copy_cost: {"type": "number"}
optimizer_scan_setup_cost: {"type": "number"}
optimizer_search_depth: {"type": "integer"}
optimizer_selectivity_sampling_limit: {"type": "integer"}
optimizer_switch: {"type": "text"}
optimizer_trace: {"type": "text"}
optimizer_trace_max_mem_size: {"type": "integer"}
optimizer_use_condition_selectivity: {"type": "integer"}
optimizer_where_cost: {"type": "number"}
performance_schema: {"type": "any"}
performance_schema_accounts_size: {"type": "integer"}
performance_schema_digests_size: {"type": "integer"}
performance_schema_events_stages_history_long_size: {"type": "integer"}
performance_schema_events_stages_history_size: {"type": "integer"}
performance_schema_events_statements_history_long_size: {"type": "integer"}
performance_schema_events_statements_history_size: {"type": "integer"}
performance_schema_events_transactions_history_long_size: {"type": "integer"}
performance_schema_events_transactions_history_size: {"type": "integer"}
performance_schema_events_waits_history_long_size: {"type": "integer"}
performance_schema_events_waits_history_size: {"type": "integer"}
performance_schema_hosts_size: {"type": "integer"}
performance_schema_max_cond_classes: {"type": "integer"}
performance_schema_max_cond_instances: {"type": "integer"}
performance_schema_max_digest_length: {"type": "integer"}
performance_schema_max_file_classes: {"type": "integer"}
performance_schema_max_file_handles: {"type": "integer"}
performance_schema_max_file_instances: {"type": "integer"}
performance_schema_max_index_stat: {"type": "integer"}
performance_schema_max_memory_classes: {"type": "integer"}
performance_schema_max_metadata_locks: {"type": "integer"}
performance_schema_max_mutex_classes: {"type": "integer"}
performance_schema_max_mutex_instances: {"type": "integer"}
performance_schema_max_prepared_statements_instances: {"type": "integer"}
performance_schema_max_program_instances: {"type": "integer"}
performance_schema_max_rwlock_classes: {"type": "integer"}
performance_schema_max_rwlock_instances: {"type": "integer"}
performance_schema_max_socket_classes: {"type": "integer"}
performance_schema_max_socket_instances: {"type": "integer"}
performance_schema_max_sql_text_length: {"type": "integer"}
performance_schema_max_stage_classes: {"type": "integer"}
performance_schema_max_statement_classes: {"type": "integer"}
performance_schema_max_statement_stack: {"type": "integer"}
performance_schema_max_table_handles: {"type": "integer"}
performance_schema_max_table_instances: {"type": "integer"}
performance_schema_max_table_lock_stat: {"type": "integer"}
performance_schema_max_thread_classes: {"type": "integer"}
performance_schema_max_thread_instances: {"type": "integer"}
performance_schema_session_connect_attrs_size: {"type": "integer"}
performance_schema_setup_actors_size: {"type": "integer"}
performance_schema_setup_objects_size: {"type": "integer"}
performance_schema_users_size: {"type": "integer"}
pid_file: {"type": "text"}
plugin_dir: {"type": "text"}
plugin_maturity: {"type": "choice", "of": ["unknown", "experimental", "alpha", "beta", "gamma", "stable"]}
port: {"type": "integer"}
preload_buffer_size: {"type": "integer"}
profiling: {"type": "any"}
profiling_history_size: {"type": "integer"}
progress_report_time: {"type": "integer"}
protocol_version: {"type": "none"}
proxy_protocol_networks: {"type": "text"}
proxy_user: {"type": "none"}
pseudo_slave_mode: {"type": "none"}
pseudo_thread_id: {"type": "none"}
query_alloc_block_size: {"type": "integer"}
query_cache_limit: {"type": "integer"}
query_cache_min_res_unit: {"type": "integer"}
query_cache_size: {"type": "integer"}
query_cache_strip_comments: {"type": "any"}
query_cache_type: {"type": "choice", "of": ["OFF", "ON", "DEMAND"]}
query_cache_wlock_invalidate: {"type": "any"}
query_prealloc_size: {"type": "integer"}
rand_seed1: {"type": "none"}
rand_seed2: {"type": "none"}
range_alloc_block_size: {"type": "integer"}
read_binlog_speed_limit: {"type": "integer"}
read_buffer_size: {"type": "integer"}
read_only: {"type": "any"}
read_rnd_buffer_size: {"type": "integer"}
redirect_url: {"type": "text"}
relay_log: {"type": "text"}
relay_log_basename: {"type": "none"}
relay_log_index: {"type": "text"}
relay_log_info_file: {"type": "text"}
relay_log_purge: {"type": "any"}
relay_log_recovery: {"type": "any"}
relay_log_space_limit: {"type": "integer"}
replicate_annotate_row_events: {"type": "any"}
replicate_do_db: {"type": "text"}
replicate_do_table: {"type": "text"}
replicate_events_marked_for_skip: {"type": "choice", "of": ["REPLICATE", "FILTER_ON_SLAVE", "FILTER_ON_MASTER"]}
replicate_ignore_db: {"type": "text"}
replicate_ignore_table: {"type": "text"}
replicate_rewrite_db: {"type": "text"}
replicate_wild_do_table: {"type": "text"}
replicate_wild_ignore_table: {"type": "text"}
report_host: {"type": "text"}
report_password: {"type": "text"}
report_port: {"type": "integer"}
report_user: {"type": "text"}
require_secure_transport: {"type": "any"}
rowid_merge_buff_size: {"type": "integer"}
rpl_semi_sync_master_enabled: {"type": "any"}
rpl_semi_sync_master_timeout: {"type": "integer"}
rpl_semi_sync_master_trace_level: {"type": "integer"}
rpl_semi_sync_master_wait_no_slave: {"type": "any"}
rpl_semi_sync_master_wait_point: {"type": "choice", "of": ["AFTER_SYNC", "AFTER_COMMIT"]}
rpl_semi_sync_slave_delay_master: {"type": "any"}
rpl_semi_sync_slave_enabled: {"type": "any"}
rpl_semi_sync_slave_kill_conn_timeout: {"type": "integer"}
rpl_semi_sync_slave_trace_level: {"type": "integer"}
safe_mode: {"type": "flag"}
secure_auth: {"type": "any"}
secure_file_priv: {"type": "text"}
secure_timestamp: {"type": "choice", "of": ["NO", "SUPER", "REPLICATION", "YES"]}
server_id: {"type": "integer"}
server_uid: {"type": "none"}
session_track_schema: {"type": "any"}
session_track_state_change: {"type": "any"}
session_track_system_variables: {"type": "text"}
session_track_transaction_info: {"type": "choice", "of": ["OFF", "STATE", "CHARACTERISTICS"]}
skip_external_locking: {"type": "any"}
skip_grant_tables: {"type": "any"}
skip_host_cache: {"type": "flag"}
skip_name_resolve: {"type": "any"}
skip_networking: {"type": "any"}
skip_parallel_replication: {"type": "none"}
skip_replication: {"type": "none"}
skip_show_database: {"type": "any"}
slave_abort_blocking_timeout: {"type": "number"}
slave_compressed_protocol: {"type": "any"}
slave_connections_needed_for_purge: {"type": "integer"}
slave_ddl_exec_mode: {"type": "choice", "of": ["STRICT", "IDEMPOTENT"]}
slave_domain_parallel_threads: {"type": "integer"}
slave_exec_mode: {"type": "choice", "of": ["STRICT", "IDEMPOTENT"]}
slave_load_tmpdir: {"type": "text"}
slave_max_allowed_packet: {"type": "integer"}
slave_max_statement_time: {"type": "number"}
slave_net_timeout: {"type": "integer"}
slave_parallel_max_queued: {"type": "integer"}
slave_parallel_mode: {"type": "choice", "of": ["none", "minimal", "conservative", "optimistic", "aggressive"]}
slave_parallel_threads: {"type": "integer"}
slave_parallel_workers: {"type": "integer"}
slave_run_triggers_for_rbr: {"type": "choice", "of": ["NO", "YES", "LOGGING", "ENFORCE"]}
slave_skip_errors: {"type": "text"}
slave_sql_verify_checksum: {"type": "any"}
slave_transaction_retries: {"type": "integer"}
slave_transaction_retry_errors: {"type": "text"}
slave_transaction_retry_interval: {"type": "integer"}
slave_type_conversions: {"type": "choices", "of": ["ALL_LOSSY", "ALL_NON_LOSSY"]}
slow_launch_time: {"type": "integer"}
slow_query_log: {"type": "any"}
slow_query_log_file: {"type": "text"}
socket: {"type": "text"}
sort_buffer_size: {"type": "integer"}
sql_auto_is_null: {"type": "none"}
sql_big_selects: {"type": "none"}
sql_buffer_result: {"type": "none"}
sql_if_exists: {"type": "none"}
sql_log_bin: {"type": "none"}
sql_log_off: {"type": "none"}
sql_mode: {"type": "choices", "of": ["REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE", "IGNORE_BAD_TABLE_OPTIONS", "ONLY_FULL_GROUP_BY", "NO_UNSIGNED_SUBTRACTION", "NO_DIR_IN_CREATE", "POSTGRESQL", "ORACLE", "MSSQL", "DB2", "MAXDB", "NO_KEY_OPTIONS", "NO_TABLE_OPTIONS", "NO_FIELD_OPTIONS", "MYSQL323", "MYSQL40", "ANSI", "NO_AUTO_VALUE_ON_ZERO", "NO_BACKSLASH_ESCAPES", "STRICT_TRANS_TABLES", "STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ALLOW_INVALID_DATES", "ERROR_FOR_DIVISION_BY_ZERO", "TRADITIONAL", "NO_AUTO_CREATE_USER", "HIGH_NOT_PRECEDENCE", "NO_ENGINE_SUBSTITUTION", "PAD_CHAR_TO_FULL_LENGTH", "EMPTY_STRING_IS_NULL", "SIMULTANEOUS_ASSIGNMENT", "TIME_ROUND_FRACTIONAL"]}
sql_notes: {"type": "none"}
sql_quote_show_create: {"type": "none"}
sql_safe_updates: {"type": "any"}
sql_select_limit: {"type": "none"}
sql_slave_skip_counter: {"type": "none"}
sql_warnings: {"type": "none"}
ssl_ca: {"type": "text"}
ssl_capath: {"type": "text"}
ssl_cert: {"type": "text"}
ssl_cipher: {"type": "text"}
ssl_crl: {"type": "text"}
ssl_crlpath: {"type": "text"}
ssl_key: {"type": "text"}
standard_compliant_cte: {"type": "any"}
storage_engine: {"type": "none"}
stored_program_cache: {"type": "integer"}
strict_password_validation: {"type": "any"}
sync_binlog: {"type": "integer"}
sync_frm: {"type": "any"}
sync_master_info: {"type": "integer"}
sync_relay_log: {"type": "integer"}
sync_relay_log_info: {"type": "integer"}
system_time_zone: {"type": "none"}
system_versioning_alter_history: {"type": "choice", "of": ["ERROR", "KEEP"]}
system_versioning_asof: {"type": "none"}
system_versioning_insert_history: {"type": "any"}
table_definition_cache: {"type": "integer"}
table_open_cache: {"type": "integer"}
table_open_cache_instances: {"type": "integer"}
tcp_keepalive_interval: {"type": "integer"}
tcp_keepalive_probes: {"type": "integer"}
tcp_keepalive_time: {"type": "integer"}
tcp_nodelay: {"type": "any"}
thread_cache_size: {"type": "integer"}
thread_handling: {"type": "choice", "of": ["one-thread-per-connection", "no-threads", "pool-of-threads"]}
thread_pool_dedicated_listener: {"type": "any"}
thread_pool_exact_stats: {"type": "any"}
thread_pool_idle_timeout: {"type": "integer"}
thread_pool_max_threads: {"type": "integer"}
thread_pool_oversubscribe: {"type": "integer"}
thread_pool_prio_kickup_timer: {"type": "integer"}
thread_pool_priority: {"type": "choice", "of": ["high", "low", "auto"]}
thread_pool_size: {"type": "integer"}
thread_pool_stall_limit: {"type": "integer"}
thread_stack: {"type": "integer"}
time_format: {"type": "text"}
time_zone: {"type": "none"}
timestamp: {"type": "none"}
tls_version: {"type": "choices", "of": ["TLSv1.0", "TLSv1.1", "TLSv1.2", "TLSv1.3"]}
tmp_disk_table_size: {"type": "integer"}
tmp_memory_table_size: {"type": "integer"}
tmp_table_size: {"type": "integer"}
tmpdir: {"type": "text"}
transaction_alloc_block_size: {"type": "integer"}
transaction_isolation: {"type": "choice", "of": ["READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ", "SERIALIZABLE"]}
transaction_prealloc_size: {"type": "integer"}
transaction_read_only: {"type": "any"}
tx_isolation: {"type": "none"}
tx_read_only: {"type": "none"}
unique_checks: {"type": "none"}
updatable_views_with_limit: {"type": "choice", "of": ["NO", "YES"]}
use_stat_tables: {"type": "choice", "of": ["NEVER", "COMPLEMENTARY", "PREFERABLY", "COMPLEMENTARY_FOR_QUERIES", "PREFERABLY_FOR_QUERIES"]}
userstat: {"type": "any"}
version: {"type": "text"}
version_comment: {"type": "none"}
version_compile_machine: {"type": "none"}
version_compile_os: {"type": "none"}
version_malloc_library: {"type": "none"}
version_source_revision: {"type": "none"}
version_ssl_library: {"type": "none"}
wait_timeout: {"type": "integer"}
warning_count: {"type": "none"}
wsrep_allowlist: {"type": "text"}
wsrep_auto_increment_control: {"type": "any"}
wsrep_causal_reads: {"type": "any"}
wsrep_certification_rules: {"type": "choice", "of": ["strict", "optimized"]}
wsrep_certify_nonpk: {"type": "any"}
wsrep_cluster_address: {"type": "text"}
wsrep_cluster_name: {"type": "text"}
wsrep_convert_lock_to_trx: {"type": "any"}
wsrep_data_home_dir: {"type": "text"}
wsrep_dbug_option: {"type": "text"}
wsrep_debug: {"type": "choice", "of": ["NONE", "SERVER", "TRANSACTION", "STREAMING", "CLIENT"]}
wsrep_desync: {"type": "any"}
wsrep_dirty_reads: {"type": "any"}
wsrep_drupal_282555_workaround: {"type": "any"}
wsrep_forced_binlog_format: {"type": "choice", "of": ["MIXED", "STATEMENT", "ROW", "NONE"]}
wsrep_gtid_domain_id: {"type": "integer"}
wsrep_gtid_mode: {"type": "any"}
wsrep_gtid_seq_no: {"type": "none"}
wsrep_ignore_apply_errors: {"type": "integer"}
wsrep_load_data_splitting: {"type": "any"}
wsrep_log_conflicts: {"type": "any"}
wsrep_max_ws_rows: {"type": "integer"}
wsrep_max_ws_size: {"type": "integer"}
wsrep_mode: {"type": "choices", "of": ["STRICT_REPLICATION", "BINLOG_ROW_FORMAT_ONLY", "REQUIRED_PRIMARY_KEY", "REPLICATE_MYISAM", "REPLICATE_ARIA", "DISALLOW_LOCAL_GTID", "BF_ABORT_MARIABACKUP"]}
wsrep_mysql_replication_bundle: {"type": "integer"}
wsrep_node_address: {"type": "text"}
wsrep_node_incoming_address: {"type": "text"}
wsrep_node_name: {"type": "text"}
wsrep_notify_cmd: {"type": "text"}
wsrep_on: {"type": "any"}
wsrep_osu_method: {"type": "choice", "of": ["TOI", "RSU"]}
wsrep_patch_version: {"type": "none"}
wsrep_provider: {"type": "text"}
wsrep_provider_options: {"type": "text"}
wsrep_recover: {"type": "any"}
wsrep_reject_queries: {"type": "choice", "of": ["NONE", "ALL", "ALL_KILL"]}
wsrep_restart_slave: {"type": "any"}
wsrep_retry_autocommit: {"type": "integer"}
wsrep_slave_fk_checks: {"type": "any"}
wsrep_slave_threads: {"type": "integer"}
wsrep_slave_uk_checks: {"type": "any"}
wsrep_sr_store: {"type": "choice", "of": ["none", "table"]}
wsrep_sst_auth: {"type": "text"}
wsrep_sst_donor: {"type": "text"}
wsrep_sst_donor_rejects_queries: {"type": "any"}
wsrep_sst_method: {"type": "text"}
wsrep_sst_receive_address: {"type": "text"}
wsrep_start_position: {"type": "text"}
wsrep_status_file: {"type": "text"}
wsrep_sync_wait: {"type": "integer"}
wsrep_trx_fragment_size: {"type": "integer"}
wsrep_trx_fragment_unit: {"type": "choice", "of": ["bytes", "rows", "statements"]}
