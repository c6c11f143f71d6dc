/* Reads the server's metadata locks on a thread of its own, and ends one wait of each cycle. */
#include "plugin/provider/client/deadlocks.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_cache.h"
#include "plugin/provider/node/node.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define CHECK_US 200000
/* The holder at the end of a chain can wait for the applier in ways that cannot be read: for a row
 * lock, in a causal read, or through its application. After this time that is assumed. */
#define PATIENCE_US 10000000
#define SEQUENCE_PATIENCE_US 2000000
#define SYSTEM_TABLE_PATIENCE_US 2000000

struct ls_deadlocks {
    struct ls_provider *p;
    ls_mutex lock;
    ls_cond stop;
    ls_thread thread;
    bool watching;
};

struct search {
    struct ls_provider *p;
    int64_t seqno; /* the first one that is not applied */
    int64_t waited_us;
    const struct ls_table_lock *sender; /* a lock of the connection that is being checked */
    bool found;
    struct ls_table_name *exclusive; /* the tables that DDL has to itself */
    size_t exclusive_count;
};

static uint64_t name_hash(struct ls_piece db, struct ls_piece table)
{
    return ls_hash128_seeded(table.data, table.len, ls_hash128_seeded(db.data, db.len, 0).lo).lo;
}

static uint64_t table_of(const struct ls_table_lock *lock)
{
    return name_hash((struct ls_piece){lock->db, strlen(lock->db)},
                     (struct ls_piece){lock->table, strlen(lock->table)});
}

/* A sequence's key has no row. That of a bulk insert has none either, but is exclusive. */
void ls_deadlocks_note_key(struct ls_trx *trx, const wsrep_key_t *key, wsrep_key_type_t type)
{
    const wsrep_buf_t *part = key->key_parts;

    trx->sequence = key->key_parts_num == 2 && type != WSREP_KEY_EXCLUSIVE
                        ? name_hash((struct ls_piece){part[0].ptr, part[0].len},
                                    (struct ls_piece){part[1].ptr, part[1].len})
                        : 0;
}

struct fragment {
    const void *connection;
    bool waits; /* to be sent, or for its turn in the commit order */
    uint64_t sequence;
};

static void read_fragment(struct ls_trx *trx, void *arg)
{
    struct fragment *f = arg;

    ls_mutex_lock(&trx->lock);
    f->waits = (trx->state == LS_TRX_SUBMITTING || trx->state == LS_TRX_SENT ||
                trx->state == LS_TRX_CERTIFIED) &&
               trx->fragment && !trx->aborted && trx->session == f->connection;
    f->sequence = f->waits ? trx->sequence : 0;
    ls_mutex_unlock(&trx->lock);
}

/* A thread that waits for a sequence's latch has its metadata lock. It holds the order up if it is
 * an applier, or if an applier cannot get its other locks by aborting it. */
static void find_sequence_user(void *arg, const struct ls_table_lock *lock)
{
    struct search *s = arg;

    if (lock->granted && lock->db != NULL && lock->connection != s->sender->connection &&
        table_of(lock) == table_of(s->sender)) {
        s->found |= ls_lock_holder_has_priority(lock->connection) ||
                    ls_table_locks_is_aborted(lock) || ls_lock_holder_is_killed(lock->connection) ||
                    ls_server_has_locked_tables(lock->connection);
    }
}

static void find_blocked_applier(void *arg, const struct ls_table_lock *lock)
{
    struct search *s = arg;

    s->found |= !lock->granted && ls_lock_holder_has_priority(lock->connection) &&
                ls_lock_waits_for(lock->connection, s->sender->connection);
}

static bool finds(struct search *s, void (*fn)(void *arg, const struct ls_table_lock *lock))
{
    s->found = false;
    ls_table_locks_each(fn, s);
    return s->found;
}

/* NEXTVAL appends no key if the sequence's row has its value already, as after a NEXTVAL that was
 * aborted. So after a while, any sequence that the stream has used counts. */
static bool may_hold_latch(const struct search *s, const struct fragment *f,
                           const struct ls_table_lock *lock)
{
    struct ls_frm frm;

    return f->sequence == table_of(lock) ||
           (s->waited_us >= SEQUENCE_PATIENCE_US && ls_frm_read(lock->db, lock->table, 0, &frm) &&
            (frm.traits & LS_TRAIT_SEQUENCE) != 0);
}

static void check_stream(struct search *s, const struct ls_table_lock *lock)
{
    struct fragment f = {.connection = lock->connection};

    ls_trx_with(&s->p->client->trxs, ls_lock_holder_transaction(lock->connection), read_fragment,
                &f);
    if (!f.waits) {
        return;
    }
    s->sender = lock;
    if (ls_server_has_locked_tables(lock->connection) && finds(s, find_blocked_applier)) {
        ls_warn("Deadlock with LOCK TABLES: replication waits at seqno %lld for the locks of "
                "connection %lu, whose fragment waits for that seqno. Closing the connection. Its "
                "transaction is rolled back. Do not stream under LOCK TABLES",
                (long long)s->seqno, lock->connection_id);
        ls_lock_holder_abort_stream(lock->connection);
    } else if (may_hold_latch(s, &f, lock) && finds(s, find_sequence_user)) {
        ls_info("Deadlock on sequence %s.%s: connection %lu holds it while its fragment waits for "
                "seqno %lld, and replication needs it. The streamed transaction is rolled back. "
                "Repeat it with wsrep_trx_fragment_unit=statements, or without streaming",
                lock->db, lock->table, lock->connection_id, (long long)s->seqno);
        ls_lock_holder_abort_stream(lock->connection);
    }
}

static bool is_granted_on_same_table(const struct search *s, const struct ls_table_lock *lock)
{
    return lock->granted && lock->db != NULL && table_of(lock) == table_of(s->sender);
}

static void find_weaker_lock(void *arg, const struct ls_table_lock *lock)
{
    struct search *s = arg;

    s->found |= lock->connection == s->sender->connection && is_granted_on_same_table(s, lock);
}

/* The server's graph lacks the waits for the locks of Aria, so the holder seems to be running. */
static void yield_to_holder(void *arg, const struct ls_table_lock *lock)
{
    struct search *s = arg;
    unsigned long id;

    s->found = s->found || (is_granted_on_same_table(s, lock) &&
                            ls_lock_holder_has_priority(lock->connection) &&
                            !ls_lock_waits_holder(lock->connection, &id) &&
                            ls_lock_waits_yield(s->sender->connection, lock->connection));
}

static void check_system_table(struct search *s, const struct ls_table_lock *lock)
{
    s->sender = lock;
    if (s->waited_us >= SYSTEM_TABLE_PATIENCE_US && strcmp(lock->db, "mysql") == 0 &&
        finds(s, find_weaker_lock) && finds(s, yield_to_holder)) {
        ls_warn("Deadlock on table mysql.%s: replication waits at seqno %lld for connection %lu, "
                "which is altering that table. Its statement gets error 1213. If it came from "
                "mariadb-upgrade, run mariadb-upgrade --force on this node",
                lock->table, (long long)s->seqno, lock->connection_id);
    }
}

static bool must_yield(void *arg, void *blocker, void *holder)
{
    const struct search *s = arg;

    return !ls_lock_holder_has_priority(blocker) &&
           (s->waited_us >= PATIENCE_US || ls_lock_holder_awaits_order(holder));
}

static void note_exclusive(struct search *s, const struct ls_table_lock *lock)
{
    s->exclusive = ls_resize(s->exclusive, (s->exclusive_count + 1) * sizeof(*s->exclusive));
    struct ls_table_name *n = &s->exclusive[s->exclusive_count++];

    ls_text_copy(n->db, sizeof(n->db), lock->db);
    ls_text_copy(n->table, sizeof(n->table), lock->table);
}

static void check_lock(void *arg, const struct ls_table_lock *lock)
{
    struct search *s = arg;
    unsigned long id;

    if (!ls_lock_holder_has_priority(lock->connection)) {
        if (lock->granted && lock->db != NULL) {
            check_stream(s, lock);
        } else if (lock->db != NULL) {
            check_system_table(s, lock);
        }
    } else if (lock->granted && lock->db != NULL && lock->type == LS_TABLE_LOCK_EXCLUSIVE) {
        note_exclusive(s, lock);
    } else if (!lock->granted && ls_lock_waits_break(lock->connection, must_yield, s, &id)) {
        ls_info("Replication waits at seqno %lld for connection %lu, whose statement (such as LOCK "
                "TABLES) is itself still waiting for a metadata lock. That statement starts again, "
                "or gets error 1213 and can be repeated",
                (long long)s->seqno, id);
    }
}

static void check(struct ls_provider *p, int64_t seqno, int64_t waited_us)
{
    struct search s = {.p = p, .seqno = seqno, .waited_us = waited_us};
    struct ls_own_connection c;

    /* A connection can be made only while the server is up, which a running seqno proves. */
    if (!ls_running_has_begun(&p->running, seqno) || !ls_lock_holders_known()) {
        return;
    }
    if (ls_table_locks_attach(&c)) {
        ls_table_locks_each(check_lock, &s);
    }
    for (size_t i = 0; i < s.exclusive_count; i++) {
        ls_table_cache_close_unused(s.exclusive[i].db, s.exclusive[i].table);
    }
    free(s.exclusive);
    ls_own_connection_detach(&c);
    ls_build_guard_yield_to_waiter(p, seqno);
}

static void *run(void *arg)
{
    struct ls_deadlocks *d = arg;
    int64_t awaited = LS_SEQNO_UNDEFINED, since_us = 0;

    ls_mutex_lock(&d->lock);
    while (d->watching) {
        int64_t next = ls_monitor_position(&d->p->apply_order) + 1;
        if (next == awaited) {
            check(d->p, next, ls_clock_us() - since_us);
        } else if (next <= atomic_load(&d->p->delivered_seqno)) {
            awaited = next;
            since_us = ls_clock_us();
        }
        ls_cond_wait_until(&d->stop, &d->lock, ls_clock_us() + CHECK_US);
    }
    ls_mutex_unlock(&d->lock);
    return NULL;
}

struct ls_deadlocks *ls_deadlocks_start(struct ls_provider *p)
{
    struct ls_deadlocks *d = ls_alloc_raw(sizeof(*d));

    *d = (struct ls_deadlocks){.p = p, .watching = true};
    ls_mutex_init(&d->lock);
    ls_cond_init(&d->stop);
    if (!ls_thread_start(&d->thread, "ls-deadlocks", run, d)) {
        d->watching = false;
        ls_warn("Cannot start a thread: LOCK TABLES or a streamed NEXTVAL can hang this node. "
                "Raise the limit on threads, and restart the server");
    }
    return d;
}

void ls_deadlocks_stop(struct ls_deadlocks *d)
{
    ls_mutex_lock(&d->lock);
    bool started = d->watching;
    d->watching = false;
    ls_cond_signal(&d->stop);
    ls_mutex_unlock(&d->lock);
    if (started) {
        ls_thread_join(d->thread);
    }
    ls_cond_destroy(&d->stop);
    ls_mutex_destroy(&d->lock);
    free(d);
}
