/* See answer.h. The client's own thread waits, as it does for the certification result: no other
 * thread may close its connection. The thread pool runs another one meanwhile. */
#include "plugin/provider/client/answer.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/commit_settings.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/storage.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

static struct ls_commit_traits traits_of(const struct ls_provider *p, const struct ls_trx *trx)
{
    return (struct ls_commit_traits){.has_client = ls_server_can_withhold_answer(),
                                     .is_fragment = ls_ws_is_fragment(trx->flags),
                                     .is_statement = (trx->flags & LS_WS_ISOLATION) != 0,
                                     .creates_table = ls_session_creates_table(),
                                     .needs_sync = trx->needs_sync,
                                     .hides_unlogged =
                                         trx->unlogged && ls_ws_is_fragment(trx->flags),
                                     .beside_reader = atomic_load(&p->client->causal.any)};
}

bool ls_answer_may_commit_early(const struct ls_provider *p, const struct ls_trx *trx)
{
    const struct ls_commit_traits traits = traits_of(p, trx);

    return ls_node_plan_commit(p, &traits).commits_early;
}

void ls_answer_plan(struct ls_provider *p, struct ls_trx *trx)
{
    trx->plan = ls_node_binlog_commits(p, trx->seqno, traits_of(p, trx));
    ls_unsynced_commit_ask(trx->plan.skips_innodb_sync);
}

/* The server may have committed under other settings than those of the plan. A replay without rows
 * has no plan. */
static bool must_wait(const struct ls_provider *p, struct ls_trx *trx)
{
    if (trx->plan.ok_after == LS_WAIT_QUORUM) {
        trx->plan.ok_after = ls_node_plan_any_commit(p).least;
    }
    return !trx->waited && (trx->early || trx->plan.ok_after != LS_WAIT_QUORUM);
}

/* This node's log is one of those that must have the entry. */
static void await_disks(struct ls_provider *p, struct ls_engine *e, const struct ls_trx *trx)
{
    int64_t since_us = ls_clock_us();

    if (e == NULL || !ls_engine_await_everywhere(e, trx->index)) {
        atomic_fetch_add(&p->counters.managed_syncs, 1);
        ls_node_storage_sync(p);
    } else if (trx->plan.awaits_appliers && ls_engine_await_appliers(e, trx->seqno, since_us)) {
        atomic_fetch_add(&p->counters.applier_waits, 1);
    }
}

/* Drops the replication engine, which may be NULL. */
static void await(struct ls_provider *p, struct ls_engine *e, struct ls_trx *trx)
{
    if (trx->early) {
        atomic_fetch_add(&p->counters.early_commits, 1);
    }
    ls_server_wait_begin();
    bool committed = !trx->early || (e != NULL && ls_engine_await_committed(e, trx->index));
    if (trx->plan.ok_after == LS_WAIT_INNODB) {
        ls_node_storage_sync(p);
    } else if (committed && trx->plan.ok_after == LS_WAIT_ALL_LOGS_OR_INNODB) {
        await_disks(p, e, trx);
    }
    ls_server_wait_end();
    if (e != NULL) {
        ls_node_drop_engine(p);
    }
    if (!committed) { /* the server has no way left to fail the statement */
        ls_info("Closing connection %llu: this node has lost quorum before the cluster confirmed "
                "its commit (seqno %lld). The outcome is unknown",
                (unsigned long long)trx->conn, (long long)trx->seqno);
        ls_server_disconnect(trx->session);
    }
    trx->waited = true;
}

void ls_answer_await_replayed(struct ls_provider *p, struct ls_trx *trx)
{
    if (must_wait(p, trx)) {
        await(p, ls_node_use_engine(p), trx);
    }
}

/* The last commit of this thread. */
static thread_local struct commit {
    wsrep_trx_id_t id;
    uint64_t connection;
    int64_t statement_us; /* when its statement began; 0 without patches */
} last = {.id = WSREP_UNDEFINED_TRX_ID};

static int64_t statement_time(void)
{
    uint32_t microseconds = 0;

    (void)ls_session_microseconds(&microseconds);
    return ls_session_seconds() * 1'000'000 + microseconds;
}

bool ls_answer_statement_may_have_committed(void)
{
    return last.id != WSREP_UNDEFINED_TRX_ID && last.connection == ls_server_connection_id() &&
           last.statement_us == statement_time();
}

bool ls_answer_was_commit(wsrep_trx_id_t id)
{
    return id != WSREP_UNDEFINED_TRX_ID && id == last.id;
}

void ls_answer_pass_and_await(struct ls_provider *p, struct ls_trx *trx)
{
    bool waits = must_wait(p, trx);
    /* Before the seqno passes: until then no other replication engine can take this one's place. */
    struct ls_engine *e = waits ? ls_node_use_engine(p) : NULL;

    last = (struct commit){trx->id, trx->conn, statement_time()};
    ls_monitor_pass(&p->apply_order, trx->seqno);
    if (waits) {
        void *connection = ls_server_leave_connection();

        await(p, e, trx);
        ls_server_enter_connection(connection);
    }
}

/* A statement that has failed has released its locks by now. One that was refused for lack of
 * quorum has read no row. */
static bool has_tried_to_write(void)
{
    return ls_server_can_withhold_answer() && !ls_server_said_not_ready() &&
           (ls_session_command() == LS_COMMAND_ROWS || ls_table_locks_may_have_written());
}

void ls_answer_await_unchanged(struct ls_provider *p)
{
    struct ls_engine *e = atomic_load(&p->commits_early) ? ls_node_use_engine(p) : NULL;
    bool committed = true;

    if (e == NULL) {
        return;
    }
    uint64_t index = ls_engine_last_early(e);
    if (index != 0 && has_tried_to_write()) {
        ls_server_wait_begin();
        committed = ls_engine_await_committed(e, index);
        ls_server_wait_end();
    }
    ls_node_drop_engine(p);
    if (!committed) {
        ls_server_disconnect(ls_server_connection());
    }
}

/* ---- a commit that was voted down ---- */

void ls_voted_down_refuse_ok(struct ls_provider *p, bool was_voted_down)
{
    if (was_voted_down) {
        (void)ls_server_fail_statement(
            "The other nodes could not apply this commit, and have discarded it in an "
            "inconsistency vote. This node leaves the cluster");
    } else if (atomic_load_explicit(&p->state.inconsistent, memory_order_relaxed)) {
        (void)ls_server_fail_statement(
            "This node has left the cluster, which may have discarded this commit in an "
            "inconsistency vote. Check its outcome on another node");
    }
}
