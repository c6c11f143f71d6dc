/* See mirror.h. Only the thread changes a copy after the start. */
#include "plugin/provider/mariadb/server/abi/mirror.h"

#include "plugin/provider/mariadb/server/abi/mirror_facts.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/applier/skipping_mode.h"
#include "plugin/provider/mariadb/server/durability/async_replica.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/mariadb/server/startup/start_options.h"

#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t READ_US = 200'000;
#define READINGS_FOR_REPLICAS 5
constexpr size_t METHOD_SIZE = 256;
#define NO_DOMAIN (-1)

enum column {
    LOG_BIN,
    READ_ONLY,
    REJECT_QUERIES,
    DONOR_REJECTS,
    GTID_MODE,
    GTID_DOMAIN,
    SERVER_ID,
    PORT,
    REPLICATES,
    FLUSH_AT_COMMIT,
    FLUSH_TIMEOUT,
    SST_METHOD,
    BINLOG_INDEX,
    TRUSTS_FUNCTIONS,
    RETRIES,
    STREAMS,
    CHAINS,
    LIMITS_CACHES,
    CACHE_IN_MEMORY,
    LOGS_APPLIED,
    TMPDIR,
    TIME_LIMIT,
    INVALID_DATES,
    COLUMNS,
};

/* In the order of enum column. read_only is an enum since MariaDB 12. */
static const char settings[] =
    "SELECT @@log_bin, CONCAT(@@read_only) NOT IN ('0', 'OFF'), @@wsrep_reject_queries <> 'NONE', "
    "@@wsrep_sst_donor_rejects_queries, @@wsrep_gtid_mode, @@wsrep_gtid_domain_id, "
    "@@GLOBAL.server_id, @@port, @@GLOBAL.wsrep_on, @@innodb_flush_log_at_trx_commit, "
    "@@innodb_flush_log_at_timeout, @@wsrep_sst_method, @@log_bin_index, "
    "@@log_bin_trust_function_creators, @@GLOBAL.wsrep_retry_autocommit, "
    "@@GLOBAL.wsrep_trx_fragment_size > 0, @@GLOBAL.completion_type = 'CHAIN', "
    "LEAST(@@max_binlog_cache_size, @@max_binlog_stmt_cache_size) < 1 << 32, "
    "@@binlog_cache_size, @@log_slave_updates, @@tmpdir, @@GLOBAL.max_statement_time > 0, "
    "@@GLOBAL.sql_mode LIKE '%ALLOW_INVALID_DATES%'";

static const char modes[] =
    "SELECT @@wsrep_mode LIKE '%REPLICATE_MYISAM%', @@wsrep_mode LIKE '%REPLICATE_ARIA%', "
    "@@wsrep_mode LIKE '%" LS_SKIPPING_MODE "%'";
static const char end_skipping[] =
    "SET GLOBAL wsrep_mode = TRIM(BOTH ',' FROM REPLACE(CONCAT(',', @@wsrep_mode, ','), "
    "'," LS_SKIPPING_MODE ",', ','))";

static struct {
    volatile bool has_binlog, engines_up;
    volatile char read_only, donor_rejects_queries, gtid_mode, replicates, only_reads,
        skips_replica_start;
    volatile bool trusts_functions, streams, chains, limits_caches, logs_applied, had_time_limit,
        had_invalid_dates;
    volatile int started;
    volatile unsigned gtid_domain, port, flush_at_commit, flush_timeout, retries;
    volatile unsigned long reject_queries, server_id, cache_in_memory;
    volatile unsigned long long mode;
    const char *volatile sst_method;
    const char *defaults_file, *extra_file, *group_suffix, *socket, *binlog_index, *index_option;
    const char *tmpdir;
} copy;

/* What the copies of texts point to. A reader may still have the former SST method. */
static struct {
    char defaults_file[PATH_MAX], extra_file[PATH_MAX], group_suffix[PATH_MAX], socket[PATH_MAX];
    char plugin_dir[PATH_MAX], redo_dir[PATH_MAX], binlog_index[PATH_MAX], tmpdir[PATH_MAX];
    char sst_methods[2][METHOD_SIZE];
} texts;

static bool moves_source_files;
static _Atomic int64_t wanted_domain = NO_DOMAIN;

static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    ls_cond changed;
    ls_thread thread;
    bool is_running, has_read;
    void (*follow)(void *ctx);
    void *ctx;
} reader;

/* ---- the options of the start ---- */

static unsigned number_option(const char *lines, const char *name, unsigned usual)
{
    char value[32];

    return ls_start_option_find(lines, name, value, sizeof(value))
               ? (unsigned)strtoul(value, NULL, 10)
               : usual;
}

static const char *text_option(const char *lines, const char *name, char out[PATH_MAX])
{
    return ls_start_option_find(lines, name, out, PATH_MAX) ? out : NULL;
}

/* The server has left the directory in which it was started. */
static const char *file_option(const char *lines, const char *name, char out[PATH_MAX])
{
    const char *start = getenv("PWD");
    char given[PATH_MAX];

    if (text_option(lines, name, given) == NULL) {
        return NULL;
    }
    const bool is_relative = given[0] != '/' && given[0] != '~' && start != NULL;
    return snprintf(out, PATH_MAX, "%s%s%s", is_relative ? start : "", is_relative ? "/" : "",
                    given) < PATH_MAX
               ? out
               : NULL;
}

/* Replaces a missing symbol by its copy. */
#define STAND_IN(field, place)                                                                     \
    (ls_symbols.field =                                                                            \
         ls_symbols.field != NULL ? ls_symbols.field : (typeof(ls_symbols.field))(place))

static void stand_in(void)
{
    STAND_IN(defaults_file, &copy.defaults_file);
    STAND_IN(extra_file, &copy.extra_file);
    STAND_IN(group_suffix, &copy.group_suffix);
    STAND_IN(socket_path, &copy.socket);
    STAND_IN(binlog_index, &copy.binlog_index);
    STAND_IN(binlog_index_option, &copy.index_option);
    STAND_IN(sst_method, &copy.sst_method);
    STAND_IN(has_binlog, &copy.has_binlog);
    STAND_IN(started, &copy.started);
    STAND_IN(skips_replica_start, &copy.skips_replica_start);
    STAND_IN(gtid_mode, &copy.gtid_mode);
    STAND_IN(gtid_domain, &copy.gtid_domain);
    STAND_IN(port, &copy.port);
    STAND_IN(server_id, &copy.server_id);
    STAND_IN(mode, &copy.mode);
    STAND_IN(reject_queries, &copy.reject_queries);
    STAND_IN(donor_rejects_queries, &copy.donor_rejects_queries);
    ls_symbols.read_only_size = ls_symbols.read_only != NULL ? ls_symbols.read_only_size : 1;
    STAND_IN(read_only, &copy.read_only);
}

static void take_options(const char *lines)
{
    char *method = texts.sst_methods[0], unused[PATH_MAX];

    if (!ls_start_option_find(lines, "wsrep-sst-method", method, METHOD_SIZE)) {
        ls_text_copy(method, METHOD_SIZE, "rsync");
    }
    copy.sst_method = method;
    copy.socket = text_option(lines, "socket", texts.socket);
    STAND_IN(plugin_dir, text_option(lines, "plugin-dir", texts.plugin_dir));
    if (text_option(lines, "innodb-log-group-home-dir", texts.redo_dir) == NULL) {
        ls_text_copy(texts.redo_dir, sizeof(texts.redo_dir), ".");
    }
    moves_source_files = text_option(lines, "master-info-file", unused) != NULL;
    copy.has_binlog = ls_start_option_is_on(lines, "log-bin");
    copy.read_only = (char)ls_start_option_is_on(lines, "read-only");
    copy.skips_replica_start = (char)ls_start_option_is_on(lines, "skip-slave-start");
    copy.gtid_mode = (char)ls_start_option_is_on(lines, "wsrep-gtid-mode");
    copy.gtid_domain = number_option(lines, "wsrep-gtid-domain-id", 0);
    copy.server_id = number_option(lines, "server-id", 1);
    copy.port = number_option(lines, "port", 0);
    copy.flush_at_commit = number_option(lines, "innodb-flush-log-at-trx-commit", 1);
    copy.flush_timeout = number_option(lines, "innodb-flush-log-at-timeout", 1);
    copy.trusts_functions = ls_start_option_is_on(lines, "log-bin-trust-function-creators");
    copy.retries = number_option(lines, "wsrep-retry-autocommit", 1);
    copy.replicates = 1;
}

/* Without SQL the provider can neither have InnoDB write its redo log nor change this setting. */
static enum ls_rc check_without_sql(bool has_options, struct ls_error *err)
{
    if (!has_options) {
        return ls_error_set(err, LS_E_INVAL,
                            "this server has no SQL service for plugins, and my_print_defaults "
                            "cannot read its options. Install that program, or update MariaDB");
    }
    if (copy.flush_at_commit != 1) {
        return ls_error_set(err, LS_E_INVAL,
                            "this server has no SQL service for plugins, so without patches a "
                            "crash could lose commits at innodb_flush_log_at_trx_commit=%u. Set "
                            "innodb_flush_log_at_trx_commit=1 in its configuration",
                            copy.flush_at_commit);
    }
    return LS_OK;
}

static bool want_domain(uint32_t domain)
{
    if (!ls_own_session_known()) {
        return false;
    }
    copy.gtid_domain = domain;
    atomic_store(&wanted_domain, domain);
    return true;
}

enum ls_rc ls_mirror_open(struct ls_error *err)
{
    if (ls_patches_have(LS_FOR_SAFETY) || !ls_server_has_tables()) {
        return LS_OK;
    }
    char *command = ls_start_options_of_command(), *all = NULL;

    copy.defaults_file = file_option(command, "defaults-file", texts.defaults_file);
    copy.extra_file = file_option(command, "defaults-extra-file", texts.extra_file);
    copy.group_suffix = text_option(command, "defaults-group-suffix", texts.group_suffix);
    stand_in();
    char *files =
        ls_start_option_is_on(command, "no-defaults") ? strdup("") : ls_script_options_in_files();
    const bool has_options =
        files != NULL && command != NULL && asprintf(&all, "%s\n%s", files, command) >= 0;

    take_options(has_options ? all : command);
    free(has_options ? all : NULL);
    free(files);
    free(command);
    ls_mirror_facts.set_gtid_domain = want_domain;
    ls_mirror_facts.is_open = true;
    copy.started = ls_mirror_storage_is_open(); /* then it accepts clients before it has joined */
    return ls_own_session_known() ? LS_OK : check_without_sql(has_options, err);
}

bool ls_mirror_is_open(void)
{
    return ls_mirror_facts.is_open;
}

/* ---- the readings by SQL ---- */

static unsigned long number_in(const struct ls_own_row *row, size_t column)
{
    return row->values[column] != NULL ? strtoul(row->values[column], NULL, 10) : 0;
}

static void take_texts(const char *method, const char *index)
{
    char *spare = texts.sst_methods[copy.sst_method == texts.sst_methods[0]];

    if (method != NULL && strcmp(method, copy.sst_method) != 0) {
        ls_text_copy(spare, METHOD_SIZE, method);
        __atomic_store_n(&copy.sst_method, spare, __ATOMIC_RELEASE);
    }
    if (index != NULL && copy.binlog_index == NULL) {
        ls_text_copy(texts.binlog_index, sizeof(texts.binlog_index), index);
        __atomic_store_n(&copy.binlog_index, texts.binlog_index, __ATOMIC_RELEASE);
    }
}

static void take_settings(void *ctx, const struct ls_own_row *row)
{
    if (row->count != COLUMNS) {
        return;
    }
    copy.has_binlog = number_in(row, LOG_BIN) != 0;
    copy.read_only = (char)number_in(row, READ_ONLY);
    copy.reject_queries = number_in(row, REJECT_QUERIES);
    copy.donor_rejects_queries = (char)number_in(row, DONOR_REJECTS);
    copy.gtid_mode = (char)number_in(row, GTID_MODE);
    copy.gtid_domain = (unsigned)number_in(row, GTID_DOMAIN);
    copy.server_id = number_in(row, SERVER_ID);
    copy.port = (unsigned)number_in(row, PORT);
    copy.replicates = (char)number_in(row, REPLICATES);
    copy.flush_at_commit = (unsigned)number_in(row, FLUSH_AT_COMMIT);
    copy.flush_timeout = (unsigned)number_in(row, FLUSH_TIMEOUT);
    copy.trusts_functions = number_in(row, TRUSTS_FUNCTIONS) != 0;
    copy.retries = (unsigned)number_in(row, RETRIES);
    copy.streams = number_in(row, STREAMS) != 0;
    copy.chains = number_in(row, CHAINS) != 0;
    copy.limits_caches = number_in(row, LIMITS_CACHES) != 0;
    copy.had_time_limit = copy.had_time_limit || number_in(row, TIME_LIMIT) != 0;
    copy.had_invalid_dates = copy.had_invalid_dates || number_in(row, INVALID_DATES) != 0;
    copy.cache_in_memory = number_in(row, CACHE_IN_MEMORY);
    copy.logs_applied = number_in(row, LOGS_APPLIED) != 0;
    take_texts(row->values[SST_METHOD], row->values[BINLOG_INDEX]);
    if (row->values[TMPDIR] != NULL && copy.tmpdir == NULL) {
        ls_text_copy(texts.tmpdir, sizeof(texts.tmpdir), row->values[TMPDIR]);
        __atomic_store_n(&copy.tmpdir, texts.tmpdir, __ATOMIC_RELEASE);
    }
}

static void take_mode(void *skips, const struct ls_own_row *row)
{
    *(bool *)skips = number_in(row, 2) != 0;
    copy.mode = (number_in(row, 0) != 0 ? LS_WSREP_MODE_REPLICATE_MYISAM : 0) |
                (number_in(row, 1) != 0 ? LS_WSREP_MODE_REPLICATE_ARIA : 0);
}

static void take_only_reads(void *ctx, const struct ls_own_row *row)
{
    copy.only_reads = (char)number_in(row, 0);
}

/* Not every series has the variables of the later queries. */
static unsigned read_settings(struct ls_own_session *s)
{
    const int64_t domain = atomic_exchange(&wanted_domain, NO_DOMAIN);

    if (domain != NO_DOMAIN) {
        ls_gtid_resume(s, (uint32_t)domain);
    }
    const unsigned error = ls_own_session_query(s, settings, take_settings, NULL);
    bool skips = false;

    (void)ls_own_session_query(s, modes, take_mode, &skips);
    if (skips && ls_own_session_query(s, end_skipping, NULL, NULL) == 0) {
        ls_skipping_mode_report();
    }
    if (ls_own_session_query(s, "SELECT @@GLOBAL.tx_read_only", take_only_reads, NULL) != 0) {
        (void)ls_own_session_query(s, "SELECT @@GLOBAL.transaction_read_only", take_only_reads,
                                   NULL);
    }
    ls_mirror_facts.write_obstacle = copy.replicates == 0   ? "wsrep_on"
                                     : copy.only_reads != 0 ? "tx_read_only"
                                                            : NULL;
    return error;
}

/* CHANGE MASTER writes such a file for each source. */
bool ls_mirror_may_have_source(void)
{
    struct ls_file_list files;

    if (moves_source_files || ls_file_list_dir(".", "master", ".info", &files, NULL) != LS_OK) {
        return true;
    }
    const bool found = files.count > 0;
    ls_file_list_free(&files);
    return found;
}

static void find_replicas(void)
{
    struct ls_source_connection *list = NULL;
    size_t count = 0;
    const unsigned error = ls_mirror_may_have_source() ? ls_async_replica_list(&list, &count) : 0;
    bool runs = false;

    for (size_t i = 0; i < count; i++) {
        runs |= list[i].applies;
    }
    free(list);
    ls_mirror_facts.replica_runs = runs;
    ls_mirror_facts.knows_replicas = error == 0;
}

/* Returns false when the thread is to end. */
static bool await_next_reading(void)
{
    const int64_t due_us = ls_clock_us() + READ_US;

    ls_mutex_lock(&lock);
    reader.has_read = true;
    ls_cond_broadcast(&reader.changed);
    while (reader.is_running && ls_cond_wait_until(&reader.changed, &lock, due_us)) {
    }
    const bool goes_on = reader.is_running;
    ls_mutex_unlock(&lock);
    return goes_on;
}

static void *run(void *arg)
{
    struct ls_own_session session;
    const bool is_usable = ls_own_session_open(&session);
    bool has_warned = false;
    uint64_t readings = 0;

    do {
        const unsigned error = is_usable ? read_settings(&session) : LS_ER_NOT_SUPPORTED_YET;
        if (error != 0 && !has_warned) {
            has_warned = true;
            ls_warn("Cannot read the server's settings by SQL (error %u), so this node does not "
                    "notice SET GLOBAL, as of read_only. Restart it after such a change",
                    error);
        }
        if (++readings % READINGS_FOR_REPLICAS == 0) {
            find_replicas();
        }
        reader.follow(reader.ctx);
    } while (await_next_reading());
    ls_own_session_close(&session);
    return NULL;
}

void ls_mirror_start(void (*follow)(void *ctx), void *ctx)
{
    ls_mutex_lock(&lock);
    if (ls_mirror_is_open() && !reader.is_running && ls_own_session_known()) {
        ls_cond_init(&reader.changed);
        reader.has_read = false;
        reader.follow = follow;
        reader.ctx = ctx;
        reader.is_running = ls_thread_start(&reader.thread, "ls-settings", run, NULL);
        while (reader.is_running && !reader.has_read) {
            ls_cond_wait(&reader.changed, &lock);
        }
    }
    ls_mutex_unlock(&lock);
    copy.engines_up = true;
    copy.started = 1;
}

void ls_mirror_stop(void)
{
    ls_mutex_lock(&lock);
    const bool was_running = reader.is_running;
    if (was_running) {
        reader.is_running = false;
        ls_cond_broadcast(&reader.changed);
    }
    ls_mutex_unlock(&lock);
    if (was_running) {
        ls_thread_join(reader.thread);
    }
}

/* ---- what has no field in ls_symbols ---- */

/* Every server has the storage engine Aria, which keeps this file open. */
bool ls_mirror_storage_is_open(void)
{
    if (!copy.engines_up && ls_process_has_open("aria_log_control")) {
        copy.engines_up = true;
    }
    return copy.engines_up;
}

bool ls_mirror_chains_commits(void)
{
    return copy.chains;
}

bool ls_mirror_had_invalid_dates(void)
{
    return copy.had_invalid_dates;
}

bool ls_mirror_had_time_limit(void)
{
    return copy.had_time_limit;
}

bool ls_mirror_limits_caches(void)
{
    return copy.limits_caches;
}

bool ls_mirror_caches_in_file(uint64_t size, bool is_replay)
{
    return copy.has_binlog && (copy.logs_applied || is_replay) && size > copy.cache_in_memory;
}

const char *ls_mirror_tmpdir(void)
{
    return __atomic_load_n(&copy.tmpdir, __ATOMIC_ACQUIRE);
}

bool ls_mirror_streams(void)
{
    return copy.streams;
}

unsigned ls_mirror_autocommit_retries(void)
{
    return copy.retries;
}

bool ls_mirror_trusts_functions(void)
{
    return copy.trusts_functions;
}

unsigned ls_mirror_flush_at_commit(void)
{
    return copy.flush_at_commit;
}

unsigned ls_mirror_flush_timeout(void)
{
    return copy.flush_timeout;
}

const char *ls_mirror_redo_dir(void)
{
    return texts.redo_dir;
}
