/* Finds InnoDB's variables through the server's exported list of built-in plugins. The plugin
 * layout of structs.h is used only if the server reports the same size and version and a
 * variable has the expected name and flags. */
#include "plugin/provider/mariadb/server/durability/innodb.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/server/constants.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ENGINE "InnoDB"
#define FLAGS_OF_TYPE (LS_PLUGIN_VAR_TYPEMASK | LS_PLUGIN_VAR_UNSIGNED | LS_PLUGIN_VAR_THDLOCAL)
#define FLAGS_UNSIGNED_INT (LS_PLUGIN_VAR_UNSIGNED | LS_PLUGIN_VAR_INT)
#define FLAGS_UNSIGNED_LONG (LS_PLUGIN_VAR_UNSIGNED | LS_PLUGIN_VAR_LONG)
#define FLAGS_OF_CONNECTION (LS_PLUGIN_VAR_THDLOCAL | FLAGS_UNSIGNED_INT)
#define FLAGS_OF_SWITCH (LS_PLUGIN_VAR_THDLOCAL | LS_PLUGIN_VAR_BOOL)
constexpr size_t PLUGINS_MAX = 100;
constexpr size_t VARIABLES_MAX = 1000;

#define ASSUMED_SECONDS 1 /* the default */

#define WRITTEN_ONLY 2 /* innodb_flush_log_at_trx_commit with a write and no sync */

#define LOOK_AGAIN_SECONDS 2

/* innodb_flush_log_at_trx_commit. */
static struct {
    ls_mutex lock; /* for changes */
    struct ls_server_global *variable;
    volatile unsigned long *used; /* by InnoDB */
    volatile unsigned long shown; /* to SQL */
    bool writing;                 /* InnoDB must not see 0 */
} flush = {.lock = LS_MUTEX_STATIC};

static const volatile unsigned *redo_block; /* innodb_log_write_ahead_size */
static const char *const volatile *redo_dir;

/* ---- the redo log without patches ---- */

/* Controls InnoDB's redo log by SQL, on a node that may not use its symbols (patches.h). The
 * storage engine must be up.
 *
 * The caller's connection is in the middle of a statement, so a thread asks. */

#define SETTING "innodb_flush_log_at_trx_commit"

struct job {
    unsigned (*run)(struct ls_own_session *s, struct job *job);
    unsigned before, error;
};

static void take_number(void *out, const struct ls_own_row *row)
{
    *(unsigned *)out = row->values[0] != NULL ? (unsigned)strtoul(row->values[0], NULL, 10) : 0;
}

static unsigned read_setting(struct ls_own_session *s, unsigned *out)
{
    return ls_own_session_query(s, "SELECT @@" SETTING, take_number, out);
}

static unsigned execute(struct ls_own_session *s, const char *text)
{
    return ls_own_session_query(s, text, NULL, NULL);
}

/* InnoDB can ignore FLUSH ENGINE LOGS at the value 0, so it gets 2 for the moment. If a user has
 * set 0 in between, that is done again. */
static unsigned write_log(struct ls_own_session *s, struct job *job)
{
    unsigned error = 0, after = 0;

    while (error == 0 && after == 0) {
        error = read_setting(s, &job->before);
        const bool raises = error == 0 && job->before == 0;
        if (raises) {
            error = execute(s, "SET GLOBAL " SETTING " = IF(@@" SETTING " = 0, 2, @@" SETTING ")");
        }
        error = error == 0 ? execute(s, "FLUSH LOCAL ENGINE LOGS") : error;
        error = error == 0 ? read_setting(s, &after) : error;
        if (raises && after == 2) {
            (void)execute(s, "SET GLOBAL " SETTING " = IF(@@" SETTING " = 2, 0, @@" SETTING ")");
        }
    }
    return error;
}

static bool syncs(unsigned value)
{
    return value == LS_FLUSH_AT_PREPARE || value == LS_FLUSH_AT_BOTH;
}

static unsigned require_syncs(struct ls_own_session *s, struct job *job)
{
    const unsigned error = read_setting(s, &job->before);

    return error != 0 || syncs(job->before) ? error : execute(s, "SET GLOBAL " SETTING " = 1");
}

static void *run_in_session(void *arg)
{
    struct job *job = arg;
    struct ls_own_session s;

    if (ls_own_session_open(&s)) {
        job->error = job->run(&s, job);
    }
    ls_own_session_close(&s);
    return NULL;
}

static unsigned run(struct job *job)
{
    static ls_mutex one_at_a_time = LS_MUTEX_STATIC;
    ls_thread thread;

    job->error = LS_ER_NOT_SUPPORTED_YET;
    ls_mutex_lock(&one_at_a_time);
    if (ls_own_session_known() && ls_thread_start(&thread, "ls-redo", run_in_session, job)) {
        ls_thread_join(thread);
    }
    ls_mutex_unlock(&one_at_a_time);
    return job->error;
}

/* Has InnoDB write all commits so far to its redo log, which the caller must then sync. Returns the
 * server's error number; 0: none. */
static unsigned redo_sql_write(void)
{
    return run(&(struct job){.run = write_log});
}

/* Sets innodb_flush_log_at_trx_commit to 1 unless it is 1 or 3. Returns whether that has changed it
 * from the value in *before. */
static bool redo_sql_require_syncs(unsigned long *before)
{
    struct job job = {.run = require_syncs};
    const unsigned error = run(&job);

    *before = job.before;
    return error == 0 && !syncs(job.before);
}

/* ---- InnoDB's settings ---- */

/* Checks the layout on the wsrep plugin, whose symbols every server with wsrep exports. */
static bool layout_is_known(void)
{
    const int *size = ls_symbols.plugin_size;
    const int *version = ls_symbols.plugin_version;

    return size != NULL && version != NULL && *size == (int)sizeof(struct ls_server_declaration) &&
           *version >> 8 == LS_PLUGIN_VERSION_MAJOR;
}

/* The server puts the engine's name in front when it has registered the variable. */
static bool is_it(const struct ls_server_variable *v, const char *name, int flags)
{
    const size_t len = strlen(name);
    size_t n = v->name != NULL ? strlen(v->name) : 0;

    return (v->flags & FLAGS_OF_TYPE) == flags && n >= len && strcmp(v->name + n - len, name) == 0;
}

static const void *find_variable(const struct ls_server_declaration *plugin, const char *name,
                                 int flags)
{
    for (size_t i = 0; plugin->variables != NULL && i < VARIABLES_MAX; i++) {
        const struct ls_server_variable *v = plugin->variables[i];
        if (v == NULL) {
            break;
        }
        if (is_it(v, name, flags)) {
            return v;
        }
    }
    return NULL;
}

static volatile void *find_global(const struct ls_server_declaration *plugin, const char *name,
                                  int flags)
{
    const struct ls_server_global *v = find_variable(plugin, name, flags);

    return v != NULL ? v->value : NULL;
}

/* Lists of libraries' plugins, each ended by one without a descriptor; NULL ends the list. */
static const struct ls_server_declaration *find_engine(const void *const *list)
{
    for (size_t i = 0; list != NULL && i < PLUGINS_MAX && list[i] != NULL; i++) {
        for (const struct ls_server_declaration *p = list[i]; p->info != NULL; p++) {
            if (p->name != NULL && strcmp(p->name, ENGINE) == 0) {
                return p;
            }
        }
    }
    return NULL;
}

static const struct ls_server_shown *find_shown(const struct ls_server_shown *list,
                                                const char *name, int type)
{
    for (size_t i = 0; list != NULL && i < VARIABLES_MAX && list[i].name != NULL; i++) {
        if (list[i].type == type && strcmp(list[i].name, name) == 0) {
            return &list[i];
        }
    }
    return NULL;
}

/* Does what SHOW GLOBAL STATUS does. InnoDB's function refreshes the values, and uses no
 * connection. */
static const struct ls_server_shown *read_status(const struct ls_innodb *innodb)
{
    uint64_t buffer[LS_SHOW_VAR_FUNC_BUFF_SIZE / sizeof(uint64_t)];
    struct ls_server_shown all = {};

    if (innodb->status == NULL ||
        innodb->status->function(NULL, &all, buffer, NULL, LS_SHOW_OPT_GLOBAL) != 0 ||
        all.type != LS_SHOW_ARRAY) {
        return NULL;
    }
    return all.list;
}

unsigned ls_innodb_alter_percent(const struct ls_innodb *innodb)
{
    const struct ls_server_shown *hundredths =
        find_shown(read_status(innodb), "onlineddl_pct_progress", LS_SHOW_SIZE_T);

    return hundredths != NULL ? (unsigned)(*(const volatile size_t *)hundredths->value / 100) : 0;
}

bool ls_innodb_read_redo(const struct ls_innodb *innodb, struct ls_redo *out)
{
    const struct ls_server_shown *all = read_status(innodb);
    const struct ls_server_shown *current = find_shown(all, "lsn_current", LS_SHOW_ULONGLONG);
    const struct ls_server_shown *flushed = find_shown(all, "lsn_flushed", LS_SHOW_ULONGLONG);

    if (current == NULL || flushed == NULL) {
        return false;
    }
    *out = (struct ls_redo){*(const volatile unsigned long long *)current->value,
                            *(const volatile unsigned long long *)flushed->value};
    return out->current != 0;
}

/* Only once, because the hook redirects the variable. */
static volatile unsigned long *find_flush_setting(const struct ls_server_declaration *engine)
{
    if (flush.variable == NULL) {
        flush.variable = (struct ls_server_global *)find_variable(engine, "flush_log_at_trx_commit",
                                                                  FLAGS_UNSIGNED_LONG);
        flush.used = flush.variable != NULL ? flush.variable->value : NULL;
    }
    return flush.used;
}

static void set_flush(unsigned long value)
{
    ls_mutex_lock(&flush.lock);
    flush.shown = value;
    *flush.used = flush.writing && value == 0 ? WRITTEN_ONLY : value;
    ls_mutex_unlock(&flush.lock);
}

static void update_flush(void *connection, void *variable, void *storage, const void *value)
{
    ls_slot_note(LS_SLOT_FLUSH_SETTING);
    set_flush(*(const unsigned long *)value);
}

/* InnoDB has no update function of its own for it, and the server's only stores the value. */
bool ls_hook_flush_setting(void)
{
    if (flush.used == NULL) {
        return false;
    }
    ls_mutex_lock(&flush.lock);
    flush.variable->variable.update = update_flush;
    flush.shown = flush.writing ? flush.shown : *flush.used;
    flush.variable->value = &flush.shown;
    ls_mutex_unlock(&flush.lock);
    return true;
}

void ls_innodb_find(struct ls_innodb *innodb)
{
    const struct ls_server_declaration *engine = NULL;

    if (layout_is_known()) {
        engine = find_engine(ls_symbols.mandatory_plugins);
        if (engine == NULL) {
            engine = find_engine(ls_symbols.optional_plugins);
        }
    }
    if (engine != NULL) {
        innodb->flush_timeout = find_global(engine, "flush_log_at_timeout", FLAGS_UNSIGNED_INT);
        innodb->flush_at_commit = find_flush_setting(engine);
        innodb->log_dir = find_global(engine, "log_group_home_dir", LS_PLUGIN_VAR_STR);
        innodb->lock_wait_timeout = find_variable(engine, "lock_wait_timeout", FLAGS_OF_CONNECTION);
        innodb->status = find_shown(engine->status_variables, "Innodb", LS_SHOW_FUNC);
        innodb->strict_mode = find_variable(engine, "strict_mode", FLAGS_OF_SWITCH);
        if (ls_series() != NULL && ls_series()->reuses_redo_buffers) {
            redo_dir = innodb->log_dir;
            redo_block = find_global(engine, "log_write_ahead_size", FLAGS_UNSIGNED_INT);
        }
    }
}

size_t ls_innodb_redo_block(void)
{
    return redo_block != NULL && redo_dir != NULL ? *redo_block : 0;
}

/* The server's working directory is the data directory. */
static void redo_path(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/ib_logfile0", dir != NULL ? dir : ".");
}

bool ls_innodb_is_redo_file(int fd)
{
    char path[PATH_MAX];

    redo_path(*redo_dir, path);
    return ls_file_is_at(fd, path);
}

static bool has_binary_log(void)
{
    return ls_symbols.has_binlog != NULL && *ls_symbols.has_binlog;
}

/* Whether the redo log is reached by SQL, because its symbols may not be used. */
static bool is_by_sql(const struct ls_innodb *innodb)
{
    return ls_mirror_is_open() &&
           (innodb->flush_at_commit == NULL || ls_symbols.flush_logs == NULL);
}

bool ls_innodb_syncs_prepares(const struct ls_innodb *innodb)
{
    unsigned long now = is_by_sql(innodb)                 ? ls_mirror_flush_at_commit()
                        : innodb->flush_at_commit != NULL ? *innodb->flush_at_commit
                                                          : 0;

    return now == LS_FLUSH_AT_PREPARE || now == LS_FLUSH_AT_BOTH;
}

bool ls_innodb_surely_syncs(const struct ls_innodb *innodb)
{
    return !is_by_sql(innodb) && ls_innodb_syncs_prepares(innodb);
}

/* Sets the variable to 1. Returns whether that has changed it from the value in *before. */
static bool set_syncs(const struct ls_innodb *innodb, unsigned long *before)
{
    if (is_by_sql(innodb)) {
        return redo_sql_require_syncs(before);
    }
    if (innodb->flush_at_commit == NULL) {
        return false;
    }
    *before = *(volatile unsigned long *)flush.variable->value;
    set_flush(LS_FLUSH_AT_PREPARE);
    return true;
}

void ls_innodb_require_syncs(const struct ls_innodb *innodb, const char *why)
{
    unsigned long now;

    if (ls_innodb_syncs_prepares(innodb) || !set_syncs(innodb, &now)) {
        return;
    }
    ls_warn("innodb_flush_log_at_trx_commit was %lu and is 1 now, because %s. Set it to 1 in this "
            "node's configuration",
            now, why);
}

/* If each transaction is prepared on disk before it is in the binary log, recovery misses none. */
void ls_innodb_keep_order(const struct ls_innodb *innodb)
{
    if (has_binary_log()) {
        ls_innodb_require_syncs(
            innodb,
            is_by_sql(innodb)
                ? "log_bin is on and this node runs without patches (server.patches): a crash "
                  "would lose transactions on this node"
                : "log_bin is on and this server lacks internals that Lockstep relies on "
                  "(lockstep_server_missing): a crash would lose transactions on this node");
    }
}

/* Returns the value that InnoDB has had. */
static unsigned long set_writing(bool on)
{
    ls_mutex_lock(&flush.lock);
    unsigned long before = *flush.used;

    flush.writing = on;
    flush.shown = on ? before : flush.shown;
    *flush.used = on && before == 0 ? WRITTEN_ONLY : flush.shown;
    ls_mutex_unlock(&flush.lock);
    return before;
}

/* FLUSH ENGINE LOGS. InnoDB may ignore it with innodb_flush_log_at_trx_commit=0, so it sees 2 for
 * the moment. Returns whether the server has synced too, which some releases do at any setting. */
static bool write_redo(const struct ls_innodb *innodb)
{
    const unsigned long before = set_writing(true);
    struct ls_redo needed, now;
    const bool can_compare = before != LS_FLUSH_AT_PREPARE && ls_innodb_read_redo(innodb, &needed);

    (void)ls_symbols.flush_logs(); /* InnoDB aborts if it cannot write */
    if (set_writing(false) == LS_FLUSH_AT_PREPARE && before == LS_FLUSH_AT_PREPARE) {
        return true;
    }
    return can_compare && ls_innodb_read_redo(innodb, &now) && now.flushed >= needed.current;
}

/* One thread at a time. The file stays open, so that a server which has run out of descriptors
 * still commits. */
static enum ls_rc sync_redo(const struct ls_innodb *innodb, struct ls_error *err)
{
    static int fd = -1;
    char path[PATH_MAX];

    if (is_by_sql(innodb)) { /* a server without SQL writes each commit: see ls_mirror_open() */
        const unsigned error = ls_own_session_known() ? redo_sql_write() : 0;
        if (error != 0) {
            return ls_error_set(err, LS_E_IO, "FLUSH ENGINE LOGS has failed with error %u", error);
        }
    } else if ((ls_symbols.flush_logs != NULL && innodb->flush_at_commit != NULL &&
                write_redo(innodb)) ||
               innodb->log_dir == NULL) {
        return LS_OK;
    }
    redo_path(is_by_sql(innodb) ? ls_mirror_redo_dir() : *innodb->log_dir, path);
    if (fd >= 0 && !ls_file_is_at(fd, path)) { /* it was resized */
        ls_file_close(fd);
        fd = -1;
    }
    if (fd < 0) {
        LS_TRY(ls_file_open(path, LS_FILE_READ, &fd, err));
    }
    return ls_file_sync_data(fd, path, err);
}

/* The threads that arrive during one sync share the next. */
enum ls_rc ls_innodb_sync(const struct ls_innodb *innodb, struct ls_error *err)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    static ls_cond changed = LS_COND_STATIC;
    static uint64_t begun, ended, failed; /* numbers of syncs */
    static struct ls_error failure;

    ls_mutex_lock(&lock);
    const uint64_t needed = begun + 1;
    /* NOLINTNEXTLINE(bugprone-infinite-loop): another thread ends its sync */
    while (ended < needed && begun > ended) {
        ls_cond_wait(&changed, &lock);
    }
    if (ended < needed) {
        struct ls_error own = {};

        begun = needed;
        ls_mutex_unlock(&lock);
        bool synced = sync_redo(innodb, &own) == LS_OK;
        ls_mutex_lock(&lock);
        ended = needed;
        if (!synced) {
            failed = needed;
            failure = own;
        }
        ls_cond_broadcast(&changed);
    }
    enum ls_rc rc = failed < needed ? LS_OK : ls_error_set(err, failure.code, "%s", failure.text);
    ls_mutex_unlock(&lock);
    return rc;
}

unsigned *ls_innodb_lock_wait(const struct ls_innodb *innodb)
{
    const struct ls_server_setting *timeout = innodb->lock_wait_timeout;
    void *connection = ls_server_connection();

    return timeout != NULL && timeout->of != NULL && connection != NULL
               ? timeout->of(connection, timeout->offset)
               : NULL;
}

void ls_innodb_recheck(const struct ls_innodb *innodb)
{
    unsigned *seconds = ls_innodb_lock_wait(innodb);

    if (seconds != NULL) {
        *seconds = LOOK_AGAIN_SECONDS;
    }
}

static char *strict_mode(const struct ls_innodb *innodb)
{
    const struct ls_server_switch *s = innodb->strict_mode;
    void *connection = ls_server_connection();

    return s != NULL && s->of != NULL && connection != NULL ? s->of(connection, s->offset) : NULL;
}

bool ls_innodb_get_strict(const struct ls_innodb *innodb, bool *on)
{
    const char *value = strict_mode(innodb);
    const char *text = ls_public_session_value("innodb_strict_mode");

    *on = value != NULL ? *value != 0 : text != NULL && strcmp(text, "ON") == 0;
    return value != NULL || text != NULL;
}

bool ls_innodb_set_strict(const struct ls_innodb *innodb, bool on)
{
    char *value = strict_mode(innodb);
    bool changes = value != NULL && (*value != 0) != on;

    if (changes) {
        *value = (char)on;
    }
    return changes;
}

unsigned ls_innodb_flush_timeout(const struct ls_innodb *innodb)
{
    return innodb->flush_timeout != NULL ? *innodb->flush_timeout
           : ls_mirror_is_open()         ? ls_mirror_flush_timeout()
                                         : ASSUMED_SECONDS;
}

/* ---- the timer of flushes ---- */

/* Changes InnoDB's setting in place. */

#define SHORT_SECONDS 1

static atomic_uint configured; /* 0: it is not shortened */

void ls_flush_timer_shorten(const struct ls_innodb *innodb)
{
    volatile unsigned *timeout = (volatile unsigned *)innodb->flush_timeout;
    unsigned seconds = ls_innodb_flush_timeout(innodb);

    if (timeout != NULL && seconds > SHORT_SECONDS && ls_server_has_binlog() &&
        __sync_bool_compare_and_swap(timeout, seconds, SHORT_SECONDS)) {
        atomic_store(&configured, seconds);
    }
}

void ls_flush_timer_restore(const struct ls_innodb *innodb)
{
    unsigned seconds = atomic_exchange(&configured, 0);

    if (seconds != 0) {
        __sync_bool_compare_and_swap((volatile unsigned *)innodb->flush_timeout, SHORT_SECONDS,
                                     seconds);
    }
}
