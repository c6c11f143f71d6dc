/* See rules.h. The lists are patterns of fnmatch(), with a blank after each. */
#include "plugin/settings/rules.h"

#include "gcomm/options/option_table.h"
#include "gcomm/options/provider_options.h"
#include "gcomm/options/typed_value.h"
#include "wsrep/base/text.h"

#include <fnmatch.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t WORD_SIZE = 64;
#define VALUE_MAX 2048
#define KIB 1024.0
#define MIB (1024 * KIB)
#define GIB (1024 * MIB)
#define MEMORY_PERCENT 90
#define ELSEWHERE "the option file of each node"

static const char runs_code[] =
    "init_connect init_file init_slave wsrep_notify_cmd "
    "wsrep_sst_method wsrep_provider plugin_load* allow_suspicious_udfs ";

static const char of_machine[] =
    /* Its identity and addresses. */
    "hostname server_id server_uid bind_address port extra_port socket report_* wsrep_node_* "
    "wsrep_cluster_address wsrep_sst_receive_address wsrep_sst_donor wsrep_sst_auth "
    "wsrep_allowlist lockstep_health_* "
    /* Its files, and their sizes on its disks. */
    "*dir *_directory *_file *_filename *_filekey *_path *_basename log_error log_bin "
    "log_bin_index relay_log* secure_file_priv ignore_db_dirs ssl_ca ssl_capath ssl_cert ssl_crl* "
    "ssl_key innodb_log_file_size innodb_undo_tablespaces "
    /* Its hardware, system and build. */
    "have_* version* license protocol_version system_time_zone large_* locked_in_memory core_file "
    "open_files_limit lower_case_file_system innodb_flush_method innodb_linux_aio "
    "innodb_*_file_buffering innodb_*_write_through innodb_log_file_mmap innodb_numa_interleave "
    "innodb_log_write_ahead_size innodb_use_* innodb_buffer_pool_size_* "
    "innodb_buffer_pool_chunk_size wsrep_patch_version "
    /* Its state, and actions that look like variables. */
    "read_only wsrep_desync wsrep_reject_queries wsrep_start_position wsrep_recover "
    "wsrep_provider_* auto_increment_* wsrep_auto_increment_control *_now innodb_*_abort "
    "innodb_max_purge_lag_wait innodb_monitor_* innodb_ft_aux_table "
    /* Its place in asynchronous replication. */
    "gtid_*_pos gtid_binlog_state gtid_domain_id replicate_* rpl_semi_sync_* "
    "sql_slave_skip_counter "
    /* Provider options. */
    "base_* gcache.* gmcast.listen_addr gmcast.segment gcs.stateless ist.* pc.weight node.* "
    "log.key_file log.encrypt log.discard recovery.* rejoin.method socket.ssl* socket.dynamic "
    "socket.transition cluster.fence writer.disabled_file debug ";

static const char guarantees[] =
    "binlog_format binlog_row_* default_storage_engine storage_engine enforce_storage_engine "
    "innodb_autoinc_lock_mode innodb_doublewrite innodb_fast_shutdown innodb_flush_log_at_* "
    "innodb_force_recovery sync_binlog sync_frm sql_log_bin log_slave_updates foreign_key_checks "
    "unique_checks check_constraint_checks max_binlog_*cache_size lower_case_table_names "
    "innodb_page_size slave_exec_mode slave_skip_errors slave_type_conversions "
    "slave_run_triggers_for_rbr wsrep_on wsrep_osu_method wsrep_mode wsrep_certif* "
    "wsrep_dirty_reads wsrep_causal_reads wsrep_forced_binlog_format wsrep_gtid_* "
    "wsrep_ignore_apply_errors wsrep_retry_autocommit wsrep_slave_?k_checks wsrep_cluster_name "
    /* Appliers and open tables would go on computing generated columns with the former value. */
    "default_week_format default_regex_flags div_precision_increment "
    /* Provider options. */
    "log.sync pc.ignore_* ddl.unsafe cluster.guarantees cluster.managed cluster.wait_arbitrator "
    "gcs.vote_policy server.patches redo.hook ";

/* These are shared, but are right to differ between machines of different sizes. */
static const char by_size[] =
    "innodb_buffer_pool_size innodb_io_capacity* innodb_*_io_threads innodb_purge_threads "
    "thread_pool_size wsrep_slave_threads log.retention log.disk_share gcs.fc_limit rejoin.*_rate ";

static const char live[] =
    /* Connections. */
    "max_connections extra_max_connections max_user_connections max_connect_errors "
    "max_password_errors max_prepared_stmt_count connect_timeout net_retry_count host_cache_size "
    "thread_cache_size thread_pool_* tcp_* slow_launch_time require_secure_transport local_infile "
    "strict_password_validation "
    /* What SQL does. */
    "sql_mode time_zone tx_isolation collation_server lc_messages lc_time_names "
    "group_concat_max_len explicit_defaults_for_timestamp max_recursive_iterations "
    "max_sp_recursion_depth max_error_count max_sort_length note_verbosity sql_notes "
    "event_scheduler log_bin_trust_function_creators automatic_sp_privileges "
    "system_versioning_alter_history lock_wait_timeout innodb_lock_wait_timeout "
    "innodb_snapshot_isolation innodb_strict_mode innodb_default_row_format "
    "innodb_online_alter_log_max_size "
    /* Plans, caches and buffers. */
    "optimizer_* analyze_* histogram_* use_stat_tables eq_range_index_dive_limit "
    "expensive_subquery_limit in_predicate_conversion_threshold join_* max_length_for_sort_data "
    "max_rowid_filter_size max_seeks_for_key sort_buffer_size read_buffer_size "
    "read_rnd_buffer_size mrr_buffer_size bulk_insert_buffer_size key_buffer_size "
    "aria_sort_buffer_size myisam_sort_buffer_size table_definition_cache table_open_cache "
    "stored_program_cache binlog_cache_size binlog_stmt_cache_size mhnsw_ef_search "
    "mhnsw_max_cache_size "
    /* InnoDB's background work. */
    "innodb_adaptive_flushing* innodb_adaptive_hash_index innodb_autoextend_increment "
    "innodb_buffer_pool_dump_at_shutdown innodb_buffer_pool_dump_pct innodb_flush_neighbors "
    "innodb_flush_sync innodb_flushing_avg_loops innodb_io_capacity* innodb_lru_* "
    "innodb_max_dirty_pages_pct* innodb_max_undo_log_size innodb_undo_log_truncate "
    "innodb_old_blocks_* innodb_purge_batch_size innodb_purge_threads innodb_*_io_threads "
    "innodb_random_read_ahead innodb_read_ahead_threshold innodb_stats_* innodb_ft_*cache_* "
    /* Logs. */
    "slow_query_log long_query_time min_examined_row_limit log_slow_* log_output log_warnings "
    "log_queries_not_using_indexes userstat innodb_print_all_deadlocks innodb_deadlock_report "
    "innodb_status_output* binlog_expire_logs_seconds max_binlog_size max_binlog_total_size "
    "wsrep_log_conflicts "
    /* Provider options. */
    "apply.groups log.retention log.disk_share ack.level commit.batching cert.log_conflicts "
    "cert.optimistic_pa "
    "ddl.build_* fc.* gcs.fc_limit gcs.fc_factor writer.stall_timeout sst.timeout ";

static const char texts[] = "time_zone ";
static const char in_seconds[] =
    "*_timeout max_statement_time *_query_time slow_launch_time binlog_expire_logs_seconds "
    "tcp_keepalive_time tcp_keepalive_interval ";
static const char in_milliseconds[] =
    "innodb_old_blocks_time thread_pool_stall_limit thread_pool_prio_kickup_timer ";
static const char of_memory[] = "*_buffer_size innodb_buffer_pool_size binlog_*cache_size ";

/* The bounds of a live setting keep a node able to commit, so that it can be taken back. Those of
 * one that needs a restart keep the server able to start. Periods are in seconds. */
static const struct bound {
    const char *names;
    enum ls_shared_kind kind;
    bool or_zero; /* which means no limit */
    double min, max;
    const char *choices; /* in place of the range */
} bounds[] = {
    {"max_allowed_packet ", LS_SHARED_LIVE, .min = MIB, .max = GIB},
    {"wait_timeout interactive_timeout net_*_timeout ", LS_SHARED_LIVE, .min = 10, .max = INFINITY},
    {"max_statement_time idle_*transaction_timeout ", LS_SHARED_LIVE, .or_zero = true, .min = 1,
     .max = INFINITY},
    {"tmp_table_size tmp_disk_table_size max_heap_table_size ", LS_SHARED_LIVE, .min = MIB,
     .max = INFINITY},
    {"innodb_buffer_pool_size ", LS_SHARED_LIVE, .min = 32 * MIB, .max = INFINITY},
    {"wsrep_slave_threads ", LS_SHARED_LIVE, .min = 1, .max = 512},
    {"wsrep_sync_wait ", LS_SHARED_LIVE, .choices = "1 3 5 7 9 11 13 15 "},
    {"wsrep_max_ws_rows ", LS_SHARED_LIVE, .or_zero = true, .min = 1000, .max = INFINITY},
    {"wsrep_max_ws_size repl.max_ws_size ", LS_SHARED_LIVE, .min = MIB, .max = 2 * GIB - 1},
    {"evs.suspect_timeout evs.inactive_timeout repl.causal_read_timeout ", LS_SHARED_LIVE, .min = 1,
     .max = 3600},
    {"evs.keepalive_period ", LS_SHARED_LIVE, .min = 0.01, .max = 3600},

    {"performance_schema innodb_buffer_pool_load_at_startup skip_show_database ",
     LS_SHARED_AT_START, .choices = "ON OFF "},
    {"thread_handling ", LS_SHARED_AT_START,
     .choices = "one-thread-per-connection pool-of-threads "},
    {"back_log ", LS_SHARED_AT_START, .min = 50, .max = 65535},
    {"thread_stack ", LS_SHARED_AT_START, .min = 292 * KIB, .max = 8 * MIB},
    {"max_digest_length ", LS_SHARED_AT_START, .min = 0, .max = 16 * KIB},
    {"aria_pagecache_buffer_size ", LS_SHARED_AT_START, .min = 8 * MIB, .max = GIB},
    {"innodb_log_buffer_size ", LS_SHARED_AT_START, .min = 2 * MIB, .max = 256 * MIB},
    {"innodb_sort_buffer_size ", LS_SHARED_AT_START, .min = 64 * KIB, .max = 64 * MIB},
    {"innodb_open_files ", LS_SHARED_AT_START, .min = 300, .max = 1000000},
    {"innodb_adaptive_hash_index_parts ", LS_SHARED_AT_START, .min = 1, .max = 512},
    {"read.mode ", LS_SHARED_AT_START, .choices = "auto quorum "},
    {"gmcast.peer_timeout ", LS_SHARED_AT_START, .min = 1, .max = 60},
    {"commit.early socket.compression gcs.fc_single_primary rejoin.*_rate ", LS_SHARED_AT_START,
     .min = 0, .max = INFINITY},
};

static const struct {
    const char *name, *stored;
} aliases[] = {
    {"character_set_server", "collation_server"},
    {"transaction_isolation", "tx_isolation"},
    {"default_time_zone", "time_zone"},
    {"expire_logs_days", "binlog_expire_logs_seconds"},
    {"binlog_space_limit", "max_binlog_total_size"},
    {"log_slow_query", "slow_query_log"},
    {"log_slow_query_time", "long_query_time"},
    {"log_slow_min_examined_row_limit", "min_examined_row_limit"},
    {"tmp_memory_table_size", "tmp_table_size"},
};

static bool is_listed(const char *list, const char *name)
{
    char pattern[WORD_SIZE];

    for (size_t len; (len = strcspn(list, " ")) > 0; list += len + 1) {
        snprintf(pattern, sizeof(pattern), "%.*s", (int)len, list);
        if (fnmatch(pattern, name, 0) == 0) {
            return true;
        }
    }
    return false;
}

static const struct bound *find_bound(const char *name)
{
    for (size_t i = 0; i < sizeof(bounds) / sizeof(bounds[0]); i++) {
        if (is_listed(bounds[i].names, name)) {
            return &bounds[i];
        }
    }
    return NULL;
}

const char *ls_shared_stored_name(const char *name)
{
    for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
        if (strcmp(aliases[i].name, name) == 0) {
            return aliases[i].stored;
        }
    }
    return name;
}

bool ls_shared_is_option(const char *name)
{
    return ls_provider_option_find(name) != NULL;
}

/* A pattern must not match what is no name, such as "optimizer_x=1, init_connect". */
static bool is_name(const char *name)
{
    const size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_");

    return ls_shared_is_option(name) || (name[size] == '\0' && size < WORD_SIZE);
}

enum ls_shared_kind ls_shared_kind_of(const char *name)
{
    const struct bound *bound = find_bound(name);

    return !is_name(name)                ? LS_SHARED_UNLISTED
           : is_listed(runs_code, name)  ? LS_SHARED_RUNS_CODE
           : is_listed(of_machine, name) ? LS_SHARED_OF_MACHINE
           : is_listed(guarantees, name) ? LS_SHARED_GUARANTEE
           : bound != NULL               ? bound->kind
           : is_listed(live, name)       ? LS_SHARED_LIVE
                                         : LS_SHARED_UNLISTED;
}

bool ls_shared_is_allowed(const char *name)
{
    const enum ls_shared_kind kind = ls_shared_kind_of(name);

    return kind == LS_SHARED_LIVE || kind == LS_SHARED_AT_START;
}

bool ls_shared_may_differ(const char *name)
{
    return is_listed(of_machine, name) || is_listed(by_size, name) ||
           strcmp(name, "wsrep_provider") == 0;
}

bool ls_shared_is_text(const char *name)
{
    return is_listed(texts, name);
}

double ls_shared_time_unit_us(const char *name)
{
    return strcmp(name, "expire_logs_days") == 0 ? 86400e6
           : is_listed(in_seconds, name)         ? 1e6
           : is_listed(in_milliseconds, name)    ? 1e3
                                                 : 0;
}

enum ls_rc ls_shared_check_name(const char *name, struct ls_error *err)
{
    static const char *const reasons[] = {
        [LS_SHARED_UNLISTED] = "is not known to be safe to change on all nodes at once",
        [LS_SHARED_OF_MACHINE] = "belongs to one machine",
        [LS_SHARED_GUARANTEE] = "can break a guarantee of the cluster",
        [LS_SHARED_RUNS_CODE] = "makes the server run statements or programs"};

    if (ls_shared_is_allowed(name)) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL, "%.64s %s. Set it in " ELSEWHERE " that needs it", name,
                        reasons[ls_shared_kind_of(name)]);
}

bool ls_shared_is_number(const char *value)
{
    static const char digits[] = "0123456789";
    const char *at = value + (*value == '-');
    const size_t whole = strspn(at, digits);
    const size_t part = at[whole] == '.' ? strspn(at + whole + 1, digits) : 0;

    return whole > 0 && at[whole + (part > 0 ? part + 1 : 0)] == '\0';
}

static bool read_number(const char *name, const char *value, double *out)
{
    char number[LS_OPTION_NUMBER_SIZE];
    const bool is_option = ls_shared_is_option(name);

    if (is_option ? !ls_provider_option_as_number(name, value, number)
                  : !ls_shared_is_number(value)) {
        return false;
    }
    return ls_option_parse_double(is_option ? number : value, out);
}

bool ls_shared_is_same(const char *name, const char *a, const char *b)
{
    double x, y;

    return strcasecmp(a, b) == 0 ||
           (read_number(name, a, &x) && read_number(name, b, &y) && !(x < y) && !(x > y));
}

static enum ls_rc check_bound(const struct bound *b, const char *name, const char *value,
                              struct ls_error *err)
{
    char most[WORD_SIZE] = "";
    double number;

    if (b->choices != NULL) {
        return is_listed(b->choices, value)
                   ? LS_OK
                   : ls_error_set(err, LS_E_INVAL,
                                  "%s must be one of: %.*s. Set any other value in " ELSEWHERE,
                                  name, (int)strlen(b->choices) - 1, b->choices);
    }
    /* The server takes no fraction for a whole number at its start. */
    const bool may_have_part = b->kind == LS_SHARED_LIVE || ls_shared_is_option(name);
    if (read_number(name, value, &number) && (may_have_part || strchr(value, '.') == NULL) &&
        ((number >= b->min && number <= b->max) ||
         (b->or_zero && ls_shared_is_same(name, value, "0")))) {
        return LS_OK;
    }
    if (isfinite(b->max)) {
        snprintf(most, sizeof(most), " and at most %.15g", b->max);
    }
    return ls_error_set(err, LS_E_INVAL,
                        "%s must be %sa number of at least %.15g%s. Set any other value "
                        "in " ELSEWHERE,
                        name, b->or_zero ? "0, or " : "", b->min, most);
}

static enum ls_rc check_option(const char *name, const char *value, struct ls_error *err)
{
    struct ls_options *known = ls_options_create(ls_provider_option_defs, ls_provider_option_count);
    const enum ls_rc rc = known != NULL ? ls_options_check(known, name, value, LS_OPT_START, err)
                                        : ls_error_set(err, LS_E_NOMEM, "out of memory");

    ls_options_destroy(known);
    return rc != LS_OK ? rc : ls_provider_options_check_value(name, value, err);
}

/* A value goes into SQL, a command line and a list of options as it is. */
static bool is_plain(const char *name, const char *value)
{
    const char *others = ls_shared_is_option(name) ? "." : "_,.=+-:/";
    size_t size = 0;

    while (value[size] != '\0' && ls_text_is_word(value[size], others)) {
        size++;
    }
    return value[size] == '\0' && size <= VALUE_MAX;
}

enum ls_rc ls_shared_check(const char *name, const char *value, struct ls_error *err)
{
    const struct bound *bound = find_bound(name);
    enum ls_rc rc = ls_shared_check_name(name, err);

    if (rc == LS_OK && ls_shared_is_option(name)) {
        rc = check_option(name, value, err);
    }
    if (rc == LS_OK && !is_plain(name, value)) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the value of %s must be a number, a word, or a list without blanks",
                          name);
    }
    return rc == LS_OK && bound != NULL ? check_bound(bound, name, value, err) : rc;
}

enum ls_rc ls_shared_check_memory(const char *name, const char *value, unsigned long long bytes,
                                  struct ls_error *err)
{
    double number;

    if (bytes == 0 || !is_listed(of_memory, name) || !read_number(name, value, &number) ||
        number <= (double)bytes * MEMORY_PERCENT / 100) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL, "%s is over %d%% of the machine's %llu MiB of memory",
                        name, MEMORY_PERCENT, bytes >> 20);
}
