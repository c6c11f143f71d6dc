/* Counts what may have changed a foreign key, and starts a reader when the list is older. */
#include "plugin/provider/mariadb/server/foreign_keys.h"

#include "plugin/provider/mariadb/server/frm_file.h"
#include "plugin/provider/mariadb/server/own_session.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

/* The reader may need a latch of the waiting thread. A wrong guess only costs the slow path. */
#define WAIT_US 1000000
#define RETRY_US 1000000
#define LOG_US 60000000

static _Atomic uint64_t changes;
static atomic_bool follows_syncs;

static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    ls_cond read;
    ls_thread reader;
    bool started, has_reader, is_reading;
    struct ls_foreign_key_list *list;
    uint64_t generation;        /* at which the reading of that list began */
    int64_t began_us, retry_us; /* of the last reading */
    int64_t log_us;
} state;

uint64_t ls_foreign_keys_generation(void)
{
    return atomic_load(&changes) +
           (atomic_load(&follows_syncs)
                ? 0
                : __atomic_load_n(ls_symbols.opened_files, __ATOMIC_ACQUIRE));
}

static void note_failure(unsigned error)
{
    const int64_t now_us = ls_clock_us();

    state.retry_us = now_us + RETRY_US;
    if (now_us >= state.log_us) {
        state.log_us = now_us + LOG_US;
        ls_warn("Cannot read information_schema.INNODB_SYS_FOREIGN (error %u). The other nodes "
                "apply this node's transactions one at a time, and this node syncs InnoDB after "
                "each update or delete. Check that the plugins "
                "innodb_sys_foreign and innodb_sys_foreign_cols are not turned off",
                error);
    }
}

static void *read_list(void *arg)
{
    const uint64_t generation = ls_foreign_keys_generation();
    unsigned error;
    struct ls_foreign_key_list *list = ls_foreign_key_list_read(&error), *old = NULL;

    ls_mutex_lock(&lock);
    if (list != NULL) {
        old = state.list;
        state.list = list;
        state.generation = generation;
    } else {
        note_failure(error);
    }
    state.is_reading = false;
    ls_cond_broadcast(&state.read);
    ls_mutex_unlock(&lock);
    ls_foreign_key_list_free(old);
    return NULL;
}

/* False: none is running, and none can be started now. */
static bool start_reader(void)
{
    if (state.is_reading) {
        return true;
    }
    if (!state.started || !ls_own_session_known() || ls_clock_us() < state.retry_us) {
        return false;
    }
    if (state.has_reader) {
        ls_thread_join(state.reader);
    }
    state.began_us = ls_clock_us();
    state.has_reader = ls_thread_start(&state.reader, "ls-foreign", read_list, NULL);
    state.is_reading = state.has_reader;
    return state.is_reading;
}

/* Returns with the lock, and whether the list is current. Later DDL cannot concern the rows that
 * this transaction has written, or it aborts it. */
static bool lock_list(void)
{
    const uint64_t needed = ls_foreign_keys_generation();

    ls_mutex_lock(&lock);
    while ((state.list == NULL || state.generation < needed) && start_reader() &&
           ls_cond_wait_until(&state.read, &lock, state.began_us + WAIT_US)) {
    }
    return state.list != NULL && state.generation >= needed;
}

struct ls_table_links ls_foreign_keys_of(uint64_t name)
{
    struct ls_table_links links = {.known = false};

    if (lock_list()) {
        links = ls_foreign_key_list_links(state.list, name);
    }
    ls_mutex_unlock(&lock);
    return links;
}

bool ls_foreign_keys_ends(uint64_t name, struct ls_fk_end **ends, size_t *count)
{
    const bool is_known = lock_list();

    if (is_known) {
        *ends = ls_foreign_key_list_ends(state.list, name, count);
    }
    ls_mutex_unlock(&lock);
    return is_known;
}

static bool find_relatives(uint64_t name, bool wants_parents, uint64_t **relatives, size_t *count)
{
    const bool is_known = lock_list();

    if (is_known) {
        *relatives = ls_foreign_key_list_relatives(state.list, name, wants_parents, count);
    }
    ls_mutex_unlock(&lock);
    return is_known;
}

bool ls_foreign_keys_children(uint64_t name, uint64_t **children, size_t *count)
{
    return find_relatives(name, false, children, count);
}

bool ls_foreign_keys_parents(uint64_t name, uint64_t **parents, size_t *count)
{
    return find_relatives(name, true, parents, count);
}

bool ls_foreign_keys_table(uint64_t name, struct ls_fk_table *out)
{
    const char *path = lock_list() ? ls_foreign_key_list_path(state.list, name) : NULL;
    const bool is_known = path != NULL && ls_frm_names(path, out->schema, out->table);

    ls_mutex_unlock(&lock);
    return is_known;
}

bool ls_foreign_keys_may_cascade(uint64_t from, uint64_t to)
{
    ls_mutex_lock(&lock);
    const bool may = state.list == NULL || state.generation < ls_foreign_keys_generation() ||
                     ls_foreign_key_list_cascades(state.list, from, to);
    ls_mutex_unlock(&lock);
    return may;
}

void ls_foreign_keys_forget(void)
{
    atomic_fetch_add(&changes, 1);
}

void ls_foreign_keys_follow_syncs(void)
{
    atomic_store(&follows_syncs, ls_symbols.counters != NULL && ls_symbols.command_kind != NULL &&
                                     ls_symbols.status != NULL);
}

/* Commits sync too, so the command decides. These are all that create, alter, rename or drop a
 * table. */
void ls_foreign_keys_note_sync(void)
{
    switch (ls_session_command()) {
    case LS_COMMAND_CREATE_TABLE:
    case LS_COMMAND_ALTER_TABLE:
    case LS_COMMAND_RENAME_TABLE:
    case LS_COMMAND_MAINTAIN:
    case LS_COMMAND_PLAIN:
        ls_foreign_keys_forget();
        break;
    default:
        break;
    }
}

void ls_foreign_keys_start(void)
{
    ls_mutex_lock(&lock);
    ls_cond_init(&state.read);
    state.started = true;
    ls_mutex_unlock(&lock);
}

void ls_foreign_keys_stop(void)
{
    ls_mutex_lock(&lock);
    const bool has_reader = state.has_reader;
    state.started = state.has_reader = false;
    ls_mutex_unlock(&lock);
    if (has_reader) {
        ls_thread_join(state.reader);
    }
    ls_mutex_lock(&lock);
    ls_foreign_key_list_free(state.list);
    state.list = NULL;
    ls_cond_destroy(&state.read);
    ls_mutex_unlock(&lock);
}
