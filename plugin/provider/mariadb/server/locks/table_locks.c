/* Uses the server's TABLE namespace of metadata locks. Where a lock keeps its owner and its name is
 * found by looking at one of our own. */
#include "plugin/provider/mariadb/server/locks/table_locks.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <string.h>

#define SAMPLE "#lockstep"

static const struct {
    int number;
    const char *name;
} types[] = {[LS_TABLE_LOCK_OTHER] = {-1, ""},
             [LS_TABLE_LOCK_WRITE] = {LS_MDL_SHARED_WRITE, "MDL_SHARED_WRITE"},
             [LS_TABLE_LOCK_READ_ONLY] = {LS_MDL_SHARED_READ_ONLY, "MDL_SHARED_READ_ONLY"},
             [LS_TABLE_LOCK_NO_WRITE] = {LS_MDL_SHARED_NO_WRITE, "MDL_SHARED_NO_WRITE"},
             [LS_TABLE_LOCK_EXCLUSIVE] = {LS_MDL_EXCLUSIVE, "MDL_EXCLUSIVE"}};

static thread_local struct {
    size_t context_word;      /* in a ticket */
    size_t name_offset;       /* in its key: the namespace, then both names, each with a NUL */
    ptrdiff_t context_offset; /* in a connection */
} layout;

/* A copy for threads that cannot take a lock of their own. The offset is 0 until both are known. */
static _Atomic size_t owner_word;
static _Atomic ptrdiff_t owner_offset;

bool ls_table_locks_known(void)
{
    return ls_patches_have(LS_FOR_SAFETY) && ls_session_replicates() != NULL;
}

static void *own_context(void)
{
    return ls_symbols.lock_context(ls_symbols.current());
}

static void *describe_for(struct ls_server_request *r, const char *db, const char *table,
                          enum ls_table_lock_type type, int duration)
{
    memset(r, 0, sizeof(*r));
    ls_symbols.init_request(r, LS_MDL_KEY_TABLE, db, table, types[type].number, duration, __FILE__,
                            __LINE__);
    return r;
}

static void *describe(struct ls_server_request *r, const char *db, const char *table,
                      enum ls_table_lock_type type)
{
    return describe_for(r, db, table, type, LS_MDL_EXPLICIT);
}

/* A rollback on an applier has released the lock already. */
static void *find(const char *db, const char *table, enum ls_table_lock_type type)
{
    struct ls_server_request r;
    int duration = 0;
    void *ticket = ls_symbols.find_lock(own_context(), describe(&r, db, table, type), &duration);

    return duration == LS_MDL_EXPLICIT ? ticket : NULL;
}

static enum ls_table_lock_type type_of(const void *ticket)
{
    const char *name = ls_symbols.lock_name(ticket)->str;
    size_t i = sizeof(types) / sizeof(types[0]) - 1;

    while (i > 0 && strcmp(name, types[i].name) != 0) {
        i--;
    }
    return (enum ls_table_lock_type)i;
}

static bool read_layout(void *const *ticket)
{
    static const char name[] = "\2" SAMPLE "\0" SAMPLE;
    const char *key = ls_symbols.lock_key(ticket);
    const char *at = memmem(key, LS_MDL_KEY_NAME_WITHIN + sizeof(name), name, sizeof(name));
    size_t word = 0;

    while (word < LS_TICKET_OWNER_WITHIN && ticket[word] != own_context()) {
        word++;
    }
    if (at == NULL || word == LS_TICKET_OWNER_WITHIN) {
        return false;
    }
    layout.context_word = word;
    layout.name_offset = (size_t)(at - key);
    layout.context_offset = (char *)own_context() - (char *)ls_symbols.current();
    return true;
}

/* Reads the layout from the sample lock, and releases that. */
static bool learn_layout(void)
{
    void *ticket = find(SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE);
    bool known = ticket != NULL && type_of(ticket) == LS_TABLE_LOCK_WRITE && read_layout(ticket);

    ls_table_locks_release(SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE);
    return known;
}

bool ls_table_locks_attach(struct ls_own_connection *c)
{
    ls_own_connection_attach(c);
    return ls_table_locks_take(SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE, 0) && learn_layout();
}

bool ls_table_locks_take(const char *db, const char *table, enum ls_table_lock_type type,
                         int64_t timeout_us)
{
    struct ls_server_request r;

    (void)ls_server_forget_kill(); /* by DDL that an earlier lock has held up */
    return !ls_symbols.take_lock(own_context(), describe(&r, db, table, type),
                                 (double)timeout_us / 1e6);
}

/* The statement's own locks have the transaction's duration. A request with that one would share
 * their ticket, and be lowered with it. */
bool ls_table_locks_take_for_statement(const char *db, const char *table,
                                       enum ls_table_lock_type type, int64_t timeout_us)
{
    struct ls_server_request r;

    return !ls_symbols.take_lock(own_context(), describe_for(&r, db, table, type, LS_MDL_STATEMENT),
                                 (double)timeout_us / 1e6);
}

void ls_table_locks_release(const char *db, const char *table, enum ls_table_lock_type type)
{
    void *ticket = find(db, table, type);

    if (ticket != NULL) {
        ls_symbols.release_lock(own_context(), ticket);
    }
}

struct walk {
    void (*fn)(void *ctx, const struct ls_table_lock *lock);
    void *ctx;
};

static int visit(void *ticket, void *arg, bool granted)
{
    const struct walk *w = arg;
    const char *name = (const char *)ls_symbols.lock_key(ticket) + layout.name_offset;
    struct ls_table_lock lock = {
        .connection = ((char **)ticket)[layout.context_word] - layout.context_offset,
        .granted = granted,
    };

    lock.connection_id = ls_symbols.thread_id(lock.connection);
    if (name[0] == LS_MDL_KEY_TABLE) {
        lock.db = name + 1;
        lock.table = lock.db + strlen(lock.db) + 1;
        lock.type = type_of(ticket);
    }
    w->fn(w->ctx, &lock);
    return 0;
}

void ls_table_locks_each(void (*fn)(void *ctx, const struct ls_table_lock *lock), void *ctx)
{
    (void)ls_symbols.each_lock(visit, &(struct walk){fn, ctx});
}

struct own_walk {
    void (*fn)(void *ctx, const char *db, const char *table);
    void *ctx, *context;
};

static int visit_own(void *ticket, void *arg, bool granted)
{
    const struct own_walk *w = arg;
    const char *name = (const char *)ls_symbols.lock_key(ticket) + layout.name_offset;

    if (!granted || ((void **)ticket)[layout.context_word] != w->context) {
        return 0;
    }
    if (name[0] == LS_MDL_KEY_TABLE) {
        w->fn(w->ctx, name + 1, name + 1 + strlen(name + 1) + 1);
    } else if (name[0] >= LS_MDL_KEY_FUNCTION && name[0] <= LS_MDL_KEY_PACKAGE_BODY) {
        w->fn(w->ctx, "mysql", "proc");
    }
    return 0;
}

/* This leaves wsrep_on alone: a thread that BF-aborts the connection
 * reads it. No lock conflicts with the sample. */
static bool learn_layout_as_client(void)
{
    struct ls_server_request r;

    ls_symbols.try_lock(own_context(), describe(&r, SAMPLE, SAMPLE, LS_TABLE_LOCK_WRITE));
    return learn_layout();
}

static bool client_knows_layout(void)
{
    return ls_server_connection() != NULL &&
           (layout.context_offset != 0 || (ls_table_locks_known() && learn_layout_as_client()));
}

void ls_table_locks_find_owners(void)
{
    if (ls_patches_have(LS_FOR_SAFETY) && owner_offset == 0 && ls_server_connection() != NULL &&
        learn_layout_as_client()) {
        owner_word = layout.context_word;
        owner_offset = layout.context_offset;
    }
}

void *ls_table_locks_owner(void *const *ticket)
{
    return owner_offset != 0 ? (char *)ticket[owner_word] - owner_offset : NULL;
}

void ls_table_locks_each_as_client(void (*fn)(void *ctx, const struct ls_table_lock *lock),
                                   void *ctx)
{
    if (client_knows_layout()) {
        ls_table_locks_each(fn, ctx);
    }
}

bool ls_table_locks_each_of(void *connection,
                            void (*fn)(void *ctx, const char *db, const char *table), void *ctx)
{
    if (connection == NULL || !client_knows_layout()) {
        return false;
    }
    (void)ls_symbols.each_lock(visit_own,
                               &(struct own_walk){fn, ctx, ls_symbols.lock_context(connection)});
    return true;
}

static atomic_bool notes_writes;
static thread_local unsigned long long noted_transaction;

void ls_table_locks_watch_writes(void)
{
    const struct ls_symbols *s = &ls_symbols;

    atomic_store(&notes_writes, ls_table_locks_known() && s->command_kind != NULL &&
                                    s->owns_lock != NULL && s->transaction_id != NULL);
}

void ls_table_locks_note_write(void)
{
    void *connection = atomic_load(&notes_writes) ? ls_server_connection() : NULL;

    if (connection != NULL &&
        ls_symbols.owns_lock(own_context(), LS_MDL_KEY_BACKUP, "", "", LS_MDL_BACKUP_TRANS_DML)) {
        noted_transaction = ls_symbols.transaction_id(connection);
    }
}

static int find_own_write(void *ticket, void *found, bool granted)
{
    *(bool *)found |= granted && ((void **)ticket)[layout.context_word] == own_context() &&
                      type_of(ticket) == LS_TABLE_LOCK_WRITE;
    return 0;
}

/* A single statement has released its locks by now, and was noted on this thread. A longer
 * transaction may have changed threads, but still has its locks. No SELECT ends one. */
bool ls_table_locks_may_have_written(void)
{
    void *connection = ls_server_connection();

    if (!atomic_load(&notes_writes) || noted_transaction == ls_symbols.transaction_id(connection)) {
        return true;
    }
    if (ls_symbols.command_kind(connection) == LS_SQLCOM_SELECT) {
        return false;
    }
    bool found = (ls_server_holds_table_locks() && ls_server_autocommit_is_off()) ||
                 (layout.context_offset == 0 && !learn_layout_as_client());
    if (!found) {
        (void)ls_symbols.each_lock(find_own_write, &found);
    }
    return found;
}

/* The states are must_abort, aborting and aborted. LOCK TABLES keeps its locks beyond them. */
bool ls_table_locks_is_aborted(const struct ls_table_lock *lock)
{
    return lock->connection_id != 0 && !ls_server_has_locked_tables(lock->connection) &&
           strstr(ls_symbols.transaction_state(lock->connection), "abort") != NULL;
}

/* ---- LOCK TABLES on InnoDB ---- */

/* Each handler has one place in a table, and is not counted if another one is there. */

#define HANDLERS_MAX 1021 /* a prime, because handlers are aligned */

static const void *_Atomic handlers[HANDLERS_MAX];
static atomic_int count;

static bool replace(const void *handler, const void *old, const void *new)
{
    const void *_Atomic *place = &handlers[(uintptr_t)handler % HANDLERS_MAX];

    return atomic_load(place) == old && atomic_compare_exchange_strong(place, &old, new);
}

void ls_locked_handlers_add(const void *handler)
{
    if (ls_server_holds_table_locks() && replace(handler, NULL, handler)) {
        atomic_fetch_add(&count, 1);
    }
}

void ls_locked_handlers_remove(const void *handler)
{
    if (replace(handler, handler, NULL)) {
        atomic_fetch_sub(&count, 1);
    }
}

bool ls_locked_handlers_exist(void)
{
    return atomic_load(&count) > 0;
}
