/* Finds the deadlock in the server's graph of lock waits, and closes the victim's connection. */
#include "plugin/provider/client/locked.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/held_tables.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"

#include "wsrep/base/logger.h"

#include <stdio.h>

constexpr size_t TEXT_SIZE = 256;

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
                           ls_held_tables_are_needed_by(&o.view);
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
    return ls_held_tables_exist() && (seqno == LS_LOCKED_UNORDERED || !is_certified(p, seqno)) &&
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
