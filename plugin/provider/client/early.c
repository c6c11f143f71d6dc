/* See early.h. */
#include "plugin/provider/client/early.h"

#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/mariadb/session.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/process.h"

/* A binary log can keep a transaction that both InnoDB and the cluster lose, and an asynchronous
 * replica reads it at once. No check at a start would notice. */
bool ls_early_is_allowed(uint32_t flags)
{
    return !ls_ws_is_fragment(flags) && (flags & (LS_WS_ISOLATION | LS_WS_CHANGE)) == 0 &&
           !ls_server_has_binlog() && ls_server_can_close_connection() &&
           !ls_session_creates_table();
}

/* The server has no way left to fail the statement. After a replay it may hold the connection's
 * lock, so that the connection cannot be closed either. */
static void withhold_answer(const struct ls_trx *trx, bool unlocked)
{
    if (!unlocked) {
        ls_logger_write(LS_LOGGER_FATAL,
                        "This node has lost quorum during an early commit (commit.early), and "
                        "cannot tell its client so. The server aborts. Start it again");
        ls_process_abort();
    }
    ls_info("Closing connection %llu: this node has lost quorum before the cluster confirmed its "
            "commit (seqno %lld). The outcome is unknown",
            (unsigned long long)trx->conn, (long long)trx->seqno);
    ls_server_close_connection();
}

void ls_early_finish(struct ls_provider *p, const struct ls_trx *trx)
{
    /* Before the seqno passes: until then no other replication engine can take this one's place. */
    struct ls_engine *e = trx->early ? ls_node_use_engine(p) : NULL;
    bool committed = false;

    ls_monitor_pass(&p->apply_order, trx->seqno);
    if (!trx->early) {
        return;
    }
    atomic_fetch_add(&p->counters.early_commits, 1);
    void *connection = ls_server_leave_connection();
    if (e != NULL) {
        ls_server_wait_begin();
        committed = ls_engine_await_committed(e, trx->index);
        ls_server_wait_end();
        ls_node_drop_engine(p);
    }
    if (!committed) {
        withhold_answer(trx, connection != NULL);
    }
    ls_server_enter_connection(connection);
}
