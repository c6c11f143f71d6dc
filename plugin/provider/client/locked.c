/* Finds the deadlock in the server's graph of lock waits, and closes the victim's connection. */
#include "plugin/provider/client/locked.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/keyset.h"
#include "wsrep/writeset/writeset.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t TEXT_SIZE = 256;

/* ---- the tables of each connection ---- */

enum { TABLE_DEPTH = 2 };

struct table {
    struct table *next;
    char *db, *name;
    struct ls_hash128 hashes[TABLE_DEPTH + 1]; /* of its key's prefixes, by depth */
};

struct holder {
    struct holder *next;
    unsigned long connection_id;
    unsigned long long query_id;
    enum ls_holding how;
    struct table *tables;
    bool lacks_relatives;
};

/* A pool of threads moves a connection between statements, so nothing here is thread-local. */
static ls_mutex lock = LS_MUTEX_STATIC;
static struct holder *holders;
static atomic_bool has_holders;

/* Returns the link to its entry, or the end of the list. The lock is held. */
static struct holder **find(unsigned long connection_id)
{
    struct holder **at = &holders;

    while (*at != NULL && (*at)->connection_id != connection_id) {
        at = &(*at)->next;
    }
    return at;
}

static void free_tables(struct holder *h)
{
    while (h->tables != NULL) {
        struct table *t = h->tables;

        h->tables = t->next;
        free(t->db);
        free(t->name);
        free(t);
    }
}

static struct table *make_table(const char *db, const char *table, struct table *next)
{
    struct table *t = ls_alloc_raw(sizeof(*t));

    *t = (struct table){.next = next, .db = ls_strdup(db), .name = ls_strdup(table)};
    t->hashes[0] = ls_key_hash_root();
    t->hashes[1] = ls_key_hash_next(t->hashes[0], db, strlen(db));
    t->hashes[TABLE_DEPTH] = ls_key_hash_next(t->hashes[1], table, strlen(table));
    return t;
}

void ls_held_tables_add(enum ls_holding how, unsigned long long query_id, const char *db,
                        const char *table)
{
    const unsigned long id = ls_server_connection_id();

    ls_mutex_lock(&lock);
    struct holder **at = find(id);
    if (*at == NULL) {
        *at = ls_alloc_raw(sizeof(**at));
        **at = (struct holder){.connection_id = id};
    }
    struct holder *h = *at;
    if (h->query_id != query_id) {
        free_tables(h);
        h->query_id = query_id;
    }
    h->how = how;
    h->lacks_relatives = how == LS_HELD_BY_LOCK_TABLES;
    /* The server reports a table once for each of its partitions. */
    if (h->tables == NULL || strcmp(h->tables->name, table) != 0 ||
        strcmp(h->tables->db, db) != 0) {
        h->tables = make_table(db, table, h->tables);
    }
    atomic_store(&has_holders, true);
    ls_mutex_unlock(&lock);
}

void ls_held_tables_each(void (*fn)(void *ctx, unsigned long holder, const char *db,
                                    const char *table),
                         void *ctx)
{
    ls_mutex_lock(&lock);
    for (const struct holder *h = holders; h != NULL; h = h->next) {
        for (const struct table *t = h->tables; t != NULL; t = t->next) {
            fn(ctx, h->connection_id, t->db, t->name);
        }
    }
    ls_mutex_unlock(&lock);
}

void ls_held_tables_forget(unsigned long connection_id)
{
    if (!atomic_load(&has_holders)) {
        return;
    }
    ls_mutex_lock(&lock);
    struct holder **at = find(connection_id), *h = *at;
    if (h != NULL) {
        *at = h->next;
        free_tables(h);
        free(h);
    }
    atomic_store(&has_holders, holders != NULL);
    ls_mutex_unlock(&lock);
}

/* Only its own connection changes an entry, so that may use it without the lock. */
static struct holder *own_holder(void)
{
    if (!atomic_load(&has_holders)) {
        return NULL;
    }
    const unsigned long id = ls_server_connection_id();
    ls_mutex_lock(&lock);
    struct holder *h = *find(id);
    ls_mutex_unlock(&lock);
    return h;
}

/* The statements of a function have later query ids than the one that calls it. */
void ls_held_tables_end_statement(unsigned long long query_id)
{
    const struct holder *h = own_holder();

    if (h != NULL && (h->how == LS_HELD_BY_STATEMENT ? query_id <= h->query_id
                                                     : !ls_server_holds_table_locks())) {
        ls_held_tables_forget(h->connection_id);
    }
}

/* Appends the table, unless the list has it. False: its name is unknown. */
static bool add_relative(struct holder *h, uint64_t name)
{
    struct table **at = &h->tables;
    struct ls_fk_table n;

    if (!ls_foreign_keys_table(name, &n)) {
        return false;
    }
    while (*at != NULL && (strcmp((*at)->name, n.table) != 0 || strcmp((*at)->db, n.schema) != 0)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = make_table(n.schema, n.table, NULL);
    }
    return true;
}

static bool add_each(struct holder *h, bool (*list)(uint64_t, uint64_t **, size_t *), uint64_t of)
{
    uint64_t *names = NULL;
    size_t count = 0;
    bool is_known = list(of, &names, &count);

    for (size_t i = 0; is_known && i < count; i++) {
        is_known = add_relative(h, names[i]);
    }
    free(names);
    return is_known;
}

/* It waits for the foreign keys, so a session that only reads is spared it. */
static void add_relatives(struct holder *h)
{
    h->lacks_relatives = false;
    for (const struct table *t = h->tables; t != NULL && !h->lacks_relatives; t = t->next) {
        const uint64_t name = ls_table_traits_get((struct ls_piece){t->db, strlen(t->db)},
                                                  (struct ls_piece){t->name, strlen(t->name)})
                                  .name;

        h->lacks_relatives = !add_each(h, ls_foreign_keys_parents, name) ||
                             !add_each(h, ls_foreign_keys_children, name);
    }
}

/* Calls fn for each table until it returns true, and returns whether it has. */
static bool has_table(bool (*fn)(void *arg, const struct table *t), void *arg)
{
    struct holder *h = own_holder();
    bool found = false;

    if (h != NULL && h->lacks_relatives) {
        add_relatives(h);
    }
    for (const struct table *t = h != NULL ? h->tables : NULL; t != NULL && !found; t = t->next) {
        found = fn(arg, t);
    }
    return found;
}

static bool held_tables_exist(void)
{
    return own_holder() != NULL;
}

static bool add_key(void *trx, const struct table *t)
{
    const struct ls_piece parts[TABLE_DEPTH] = {{t->db, strlen(t->db)}, {t->name, strlen(t->name)}};

    ls_trx_add_key(trx, parts, TABLE_DEPTH, LS_KEY_EXCLUSIVE, parts);
    return false;
}

static bool add_database_key(void *trx, const struct table *t)
{
    ls_trx_add_key(trx, &(struct ls_piece){t->db, strlen(t->db)}, 1, LS_KEY_EXCLUSIVE, NULL);
    return false;
}

void ls_held_tables_add_keys(struct ls_trx *trx)
{
    const struct holder *h = own_holder();

    (void)has_table(add_key, trx);
    if (h != NULL && h->lacks_relatives) {
        (void)has_table(add_database_key, trx);
    }
}

static bool has_prefix(void *arg, const struct table *t)
{
    const struct ls_ws_key *key = arg;

    return memcmp(&key->hash, &t->hashes[key->depth], sizeof(key->hash)) == 0;
}

/* Whether the write-set names one of them, or excludes its database or the whole server. */
static bool held_tables_are_needed_by(const struct ls_ws_view *view)
{
    for (uint32_t i = 0; i < view->key_count; i++) {
        struct ls_ws_key key;

        ls_ws_view_key(view, i, &key);
        if ((key.depth == TABLE_DEPTH ||
             (key.depth < TABLE_DEPTH && key.type == LS_KEY_EXCLUSIVE)) &&
            has_table(has_prefix, &key)) {
            return true;
        }
    }
    return false;
}

/* ---- the deadlock ---- */

/* A transaction of this node has had its locks before it was sent. */
static bool is_needed_by_next(struct ls_provider *p, int64_t seqno, int64_t *waiter)
{
    struct ls_ordered o;

    *waiter = ls_monitor_position(&p->apply_order) + 1;
    if (*waiter >= seqno || *waiter > atomic_load(&p->delivered_seqno) ||
        !ls_ordered_open(p, *waiter, &o)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const bool is_own = ls_uuid_equal(&o.entry.sub.origin, &p->cluster.self);
    ls_mutex_unlock(&p->lock);
    const bool is_needed = o.is_writeset &&
                           (!is_own || (o.view.header.flags & LS_WS_ISOLATION) != 0) &&
                           held_tables_are_needed_by(&o.view);
    ls_ordered_close(p, &o);
    return is_needed;
}

/* Its replay would wait for the session's own locks. And a next seqno that names one of them has
 * failed certification, or else this one would have. */
static bool is_certified(struct ls_provider *p, int64_t seqno)
{
    uint64_t id = 0;
    struct ls_trx *trx =
        ls_guarded_session_transaction(&id) ? ls_trx_find(&p->client->trxs, id) : NULL;

    if (trx == NULL) {
        return false;
    }
    ls_mutex_lock(&trx->lock);
    const bool yes = trx->seqno == seqno && trx->state != LS_TRX_FAILED;
    ls_mutex_unlock(&trx->lock);
    return yes;
}

bool ls_locked_is_deadlock(struct ls_provider *p, int64_t seqno, int64_t *waiter)
{
    if (!ls_server_holds_table_locks()) {
        return false;
    }
    if (ls_server_can_close_connection()) {
        return ls_running_waits_for_me(&p->running, seqno, waiter);
    }
    return held_tables_exist() && (seqno == LS_LOCKED_UNORDERED || !is_certified(p, seqno)) &&
           is_needed_by_next(p, seqno, waiter);
}

static void refuse(int64_t waiter, const char *fate)
{
    char text[TEXT_SIZE];

    snprintf(text, sizeof(text),
             "Deadlock with LOCK TABLES: seqno %lld needs a table that this session has locked. "
             "The statement %s. Run UNLOCK TABLES first",
             (long long)waiter, fate);
    (void)ls_server_fail_statement(text);
}

void ls_locked_yield(int64_t waiter, const char *fate)
{
    if (!ls_server_can_close_connection()) {
        refuse(waiter, fate);
        return;
    }
    ls_warn("Deadlock with LOCK TABLES: seqno %lld waits for the locks of connection %lu, whose "
            "statement waits for that seqno. Closing the connection with error 1927. Its statement "
            "%s. Avoid LOCK TABLES while other connections write to those tables or run DDL; make "
            "dumps with --skip-add-locks",
            (long long)waiter, ls_server_connection_id(), fate);
    ls_server_close_connection();
}

void *ls_locked_yield_to_replay(void)
{
    if (!ls_server_holds_table_locks() || !ls_server_can_close_connection()) {
        return NULL;
    }
    ls_warn(
        "Connection %lu holds LOCK TABLES, and its statement must be replayed after a concurrent "
        "write. Closing the connection with error 1927. The statement commits on all nodes or "
        "on none, so check its rows before you repeat it",
        ls_server_connection_id());
    ls_server_close_connection();
    return ls_server_connection();
}

bool ls_locked_blocks(struct ls_provider *p, int64_t before, int64_t *waiter)
{
    return ls_running_is_blocked_by(&p->running, ls_server_connection_id(), before, waiter);
}

bool ls_locked_refuse_wait(struct ls_provider *p, int64_t before)
{
    char text[TEXT_SIZE];
    int64_t waiter;

    /* A session that was aborted for that lock is about to release it. */
    if (!ls_locked_blocks(p, before, &waiter) || ls_server_is_killed()) {
        return false;
    }
    snprintf(text, sizeof(text),
             "Deadlock: the statement waits for seqno %lld, which needs a table that this session "
             "has locked. Run BACKUP UNLOCK, HANDLER ... CLOSE or UNLOCK TABLES first",
             (long long)waiter);
    (void)ls_server_fail_statement(text);
    return true;
}

void ls_locked_await_replay(struct ls_provider *p, const struct ls_trx *trx)
{
    bool has_closed_handlers = false, has_yielded = false;
    int64_t waiter;

    while (ls_monitor_wait(&p->apply_order, trx->seqno - 1, ls_clock_us() + LS_LOCKED_CHECK_US,
                           NULL, NULL) == LS_E_TIMEOUT) {
        if (has_yielded || !ls_running_is_blocked_by(&p->running, trx->conn, trx->seqno, &waiter)) {
            continue;
        }
        if (!has_closed_handlers) {
            ls_server_close_handlers(trx->session);
            has_closed_handlers = true;
            continue;
        }
        ls_warn("Deadlock with BACKUP LOCK: seqno %lld waits for the lock of a connection whose "
                "commit waits for that seqno. Closing the connection. Its transaction was already "
                "replicated, and commits on all nodes. Write from another connection",
                (long long)waiter);
        ls_server_disconnect(trx->session);
        ls_server_end_backup_lock(trx->session);
        has_yielded = true;
    }
}
