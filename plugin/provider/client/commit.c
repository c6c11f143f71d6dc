/* Commit order and release of local transactions (states: order/trx.h). Appliers pass the commit
 * order here too. */
#include "plugin/provider/client/commit.h"

#include "plugin/provider/apply/cache_space.h"
#include "plugin/provider/apply/group.h"
#include "plugin/provider/apply/leftovers.h"
#include "plugin/provider/apply/open_creations.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/reapply.h"
#include "plugin/provider/apply/retry.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/answer.h"
#include "plugin/provider/client/backoff.h"
#include "plugin/provider/client/certify.h"
#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/loser.h"
#include "plugin/provider/ddl/origin/replace.h"
#include "plugin/provider/mariadb/hooks/autocommit_retry.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/hooks/statement_end.h"
#include "plugin/provider/mariadb/hooks/unwaited_write.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/session/plain_answers.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/mariadb/server/transparent/sequence.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/proxy_clients.h"
#include "plugin/provider/recovery/binlog.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

constexpr int64_t FENCED_PAUSE_US = 100'000;
#define EARLIER_COMMITS_US 10000000 /* the server can forget to release one */

/* The error of a certified commit fragment whose stream DDL has rolled back on this node. */
static const char stream_is_gone_text[] = " The stream was rolled back, Error_code: 1213;";
static const wsrep_buf_t stream_is_gone = {stream_is_gone_text, sizeof(stream_is_gone_text)};

/* Called with the commit order's lock held. */
static bool is_bf_aborted(void *arg)
{
    struct ls_trx *trx = arg;
    ls_mutex_lock(&trx->lock);
    bool yes = trx->state == LS_TRX_MUST_REPLAY || trx->state == LS_TRX_DROPPED;
    ls_mutex_unlock(&trx->lock);
    return yes;
}

/* The wait of a session that holds LOCK TABLES. False: it is in a deadlock (locked.h), and its
 * connection is closed now. A certified transaction is then replayed without those locks;
 * ls_commit_release() passes the seqno of a failed one. */
static bool wait_with_locks(struct ls_provider *p, struct ls_trx *trx)
{
    int64_t waiter;

    while (ls_monitor_wait(&p->commit_order, trx->seqno - 1, ls_clock_us() + LS_LOCKED_CHECK_US,
                           is_bf_aborted, trx) == LS_E_TIMEOUT) {
        if (ls_locked_is_deadlock(p, trx->seqno, &waiter)) {
            ls_mutex_lock(&trx->lock);
            bool failed = trx->state == LS_TRX_FAILED;
            ls_trx_abort(trx, 0);
            ls_mutex_unlock(&trx->lock);
            trx->yielded = ls_server_connection();
            ls_locked_yield(waiter, failed ? "is rolled back"
                                           : "was already replicated, and commits on all nodes");
            return false;
        }
    }
    return true;
}

/* Like is_bf_aborted(), but first aborts a commit whose cache file or constraint name an
 * earlier write-set may need. */
static bool gives_way(void *arg)
{
    struct ls_trx *trx = arg;

    ls_mutex_lock(&trx->lock);
    if (trx->state == LS_TRX_CERTIFIED && !trx->streaming && trx->builder != NULL &&
        (ls_cache_space_is_wanted_from(trx->seqno, ls_ws_ordered_data(trx->builder).len) ||
         (ls_open_creations_has_own() && ls_cache_space_has_waiter(trx->seqno)))) {
        ls_trx_abort(trx, 0);
    }
    ls_mutex_unlock(&trx->lock);
    return is_bf_aborted(trx);
}

/* The wait of any other session. False: an earlier seqno needs one of its metadata locks, and has
 * not aborted it. A certified transaction is then replayed. */
static bool wait_for_turn(struct ls_provider *p, struct ls_trx *trx)
{
    int64_t waiter;

    while (ls_monitor_wait(&p->commit_order, trx->seqno - 1, ls_clock_us() + LS_LOCKED_CHECK_US,
                           gives_way, trx) == LS_E_TIMEOUT) {
        if (!trx->fragment && ls_locked_blocks(p, trx->seqno, &waiter)) {
            ls_mutex_lock(&trx->lock);
            ls_trx_abort(trx, 0);
            ls_mutex_unlock(&trx->lock);
            return false;
        }
    }
    return true;
}

/* Without patches, max_statement_time can end the server's wait for an earlier commit. The server
 * then aborts, or leaves its group commit without a leader. So such a commit waits here instead. */
static void await_earlier_commits(struct ls_provider *p, const struct ls_trx *trx)
{
    if (ls_changed_settings_may_time_out() &&
        ls_monitor_position(&p->commit_order) >= trx->seqno - 1) {
        (void)ls_monitor_wait(&p->apply_order, trx->seqno - 1, ls_clock_us() + EARLIER_COMMITS_US,
                              NULL, NULL);
    }
}

static wsrep_status_t enter_local(struct ls_provider *p, struct ls_trx *trx)
{
    wsrep_status_t rc = WSREP_OK;
    bool its_turn = ls_monitor_position(&p->commit_order) >= trx->seqno - 1;

    ls_server_wait_begin();
    if (!its_turn && ls_server_holds_table_locks()) {
        its_turn = wait_with_locks(p, trx);
    } else {
        its_turn = wait_for_turn(p, trx);
    }
    await_earlier_commits(p, trx);
    ls_server_wait_end();
    if (!its_turn) {
        return WSREP_BF_ABORT;
    }
    ls_mutex_lock(&trx->lock);
    switch (trx->state) {
    case LS_TRX_MUST_REPLAY:
    case LS_TRX_DROPPED:
        rc = WSREP_BF_ABORT;
        break;
    case LS_TRX_FAILED:
        ls_trx_move(trx, LS_TRX_LEAVING);
        break;
    case LS_TRX_COMMITTING: /* a replay has failed in or after a commit, and the server */
    case LS_TRX_COMMITTED:  /* orders an empty transaction in its place */
        break;
    default: /* only what has passed certification commits, and after all earlier seqnos */
        LS_ASSERT(!trx->rejected && ls_monitor_position(&p->commit_order) >= trx->seqno - 1);
        ls_trx_move(trx, LS_TRX_COMMITTING);
        break;
    }
    ls_mutex_unlock(&trx->lock);
    if (rc != WSREP_OK && trx->fragment) {
        ls_fragment_pass(p, trx);
        ls_taken_back_fragment_failed(trx);
    }
    return rc;
}

/* Puts a failed replay to the vote; the server passes an error of a local transaction in no other
 * case. It has rolled the transaction back and written a dummy in its place. If the other nodes
 * have the same error, no node commits it, as if it had failed certification. ls_replay_trx()
 * reports that, and the server calls once more to leave the commit order. */
static bool is_voted_down(struct ls_provider *p, struct ls_trx *trx, const wsrep_buf_t *error)
{
    const struct ls_failure f = {.seqno = trx->seqno, .report = error, .own = {.has_client = true}};

    if ((error == &stream_is_gone ? ls_votes_settle(p, &f) : ls_retry_settle(p, f)) !=
        LS_STEP_ACCEPT) {
        return false;
    }
    ls_mutex_lock(&trx->lock);
    ls_trx_move(trx, LS_TRX_FAILED);
    ls_mutex_unlock(&trx->lock);
    return true;
}

static wsrep_status_t leave_local(struct ls_provider *p, struct ls_trx *trx,
                                  const wsrep_buf_t *error)
{
    bool failed = error != NULL && error->len > 0 && trx->state == LS_TRX_COMMITTING;

    if (trx->state == LS_TRX_COMMITTED && error != NULL && error->len > 0) {
        return WSREP_NODE_FAIL; /* a replay has committed only a part */
    }
    if (trx->state != LS_TRX_COMMITTING && trx->state != LS_TRX_LEAVING) {
        /* With log_bin the server makes this call for everything that it writes: also for a
         * sequence's changes in the transaction, and for a rollback to a savepoint beside a
         * temporary table. The transaction itself passes the commit order at another time.
         * (galera-4 aborts the server here.) */
        return WSREP_OK;
    }
    if (failed && is_voted_down(p, trx, error)) {
        return WSREP_OK;
    }
    ls_mutex_lock(&trx->lock);
    bool rolled_back = trx->state == LS_TRX_LEAVING;
    ls_trx_move(trx, rolled_back ? LS_TRX_ROLLED_BACK : LS_TRX_COMMITTED);
    trx->retired = rolled_back;
    ls_mutex_unlock(&trx->lock);
    trx->awaited = ls_monitor_pass(&p->commit_order, trx->seqno);
    if (rolled_back) { /* nothing of it will become visible */
        ls_monitor_pass(&p->apply_order, trx->seqno);
        ls_progress_applied(p);
    }
    return failed ? WSREP_NODE_FAIL : WSREP_OK;
}

void ls_commit_pass_empty(struct ls_provider *p, struct ls_trx *trx)
{
    const wsrep_buf_t no_error = {NULL, 0};

    enter_local(p, trx);
    leave_local(p, trx, &no_error);
}

/* If the DDL has rolled it back on the other nodes too, it is as if it had failed certification. */
wsrep_status_t ls_commit_vote_on_lost_stream(struct ls_provider *p, struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    ls_trx_move(trx, LS_TRX_COMMITTING);
    ls_mutex_unlock(&trx->lock);
    return is_voted_down(p, trx, &stream_is_gone) ? WSREP_OK : WSREP_NODE_FAIL;
}

wsrep_status_t ls_commit_order_enter(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                     const wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);
    const enum ls_handle_kind *kind = handle->opaque;

    if (kind == NULL || ls_remote_is_gone()) {
        return WSREP_TRX_MISSING;
    }
    if (*kind == LS_HANDLE_UNORDERED) {
        return WSREP_OK;
    }
    int64_t seqno = meta->gtid.seqno;
    int64_t at = ls_monitor_position(&p->commit_order);
    atomic_fetch_add(&p->counters.commit_enters, 1);
    if (seqno > at) {
        atomic_fetch_add(&p->counters.commit_window_sum, (uint64_t)(seqno - at));
    }
    if (*kind == LS_HANDLE_LOCAL) {
        if (ls_retry_withholds_position()) { /* a replay has its turn already */
            return WSREP_OK;
        }
        wsrep_status_t rc = enter_local(p, handle->opaque);
        if (rc == WSREP_OK && ls_retry_bars_commit(p, seqno)) {
            ls_process_abort(); /* as in ls_fatal_halt_unapplied(), which has come just before */
        }
        if (rc == WSREP_OK) {
            ls_answer_plan(p, handle->opaque);
        }
        return rc;
    }
    LS_ASSERT(*kind == LS_HANDLE_REMOTE);
    struct ls_remote *r = handle->opaque;
    if (ls_group_takes_back(r)) {
        return WSREP_OK;
    }
    ls_running_fragment(false);
    /* The server has read a large payload from the file, which may have changed meanwhile. */
    if (r->pin != NULL && !ls_log_is_intact(r->pin)) {
        ls_fatal_unreadable(p, r->seqno);
    }
    ls_durability_classify(r);
    ls_monitor_await(&p->commit_order, r->seqno - r->group.earlier - 1);
    if (ls_retry_bars_commit(p, r->seqno)) {
        return WSREP_NODE_FAIL;
    }
    if (!r->left && ls_retry_withholds_position()) {
        return WSREP_OK;
    }
    if (r->after_crash && !r->left && ls_apply_failure_is_seen(r->fragment)) {
        r->must_vote = ls_reapply_failed(p, r->seqno, false);
        r->after_crash = !r->must_vote;
    }
    if (!r->left) {
        ls_durability_plan(p, r);
        ls_gtid_counter_draw_for_group(r->group.members);
    }
    return WSREP_OK;
}

/* After a crash, reapply.h decides whether the error counts as one of the data. */
static enum ls_failure_step settle_rows(struct ls_provider *p, const struct ls_remote *r,
                                        const wsrep_buf_t *error)
{
    const struct ls_failure f = {
        .seqno = r->seqno, .report = error, .origin = r->writer, .incarnation = r->incarnation};

    if (r->group.members > 0) { /* a vote would be about its last member alone */
        ls_fatal_diverge(p, "a group of write-sets has failed after its position was stored");
        return LS_STEP_LEAVE;
    }
    if (r->after_crash && !ls_reapply_failed(p, r->seqno, true)) {
        return LS_STEP_LEAVE;
    }
    return r->after_crash || r->must_vote || error == &stream_is_gone ? ls_votes_settle(p, &f)
                                                                      : ls_retry_settle(p, f);
}

wsrep_status_t ls_commit_order_leave(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                     const wsrep_trx_meta_t *meta, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    const enum ls_handle_kind *kind = handle->opaque;

    if (kind == NULL) {
        return WSREP_TRX_MISSING;
    }
    if (*kind == LS_HANDLE_UNORDERED ||
        (*kind == LS_HANDLE_REMOTE &&
         ((const struct ls_remote *)handle->opaque)->group.is_taken_back)) {
        return WSREP_OK;
    }
    ls_unsynced_commit_ask(false);
    if (error != NULL && error->len > 0 && meta != NULL) { /* a lost vote may end the server */
        ls_failure_copy_remove(p, meta->gtid.seqno);
    }
    const bool is_withheld = ls_retry_takes_error(error);
    if (is_withheld || (error != NULL && error->len > 0)) {
        ls_binlog_commit_has_error();
    } else if (meta != NULL) {
        atomic_store_explicit(&p->stored.committing, meta->gtid.seqno, memory_order_relaxed);
    }
    if (is_withheld) {
        return WSREP_OK;
    }
    if (*kind == LS_HANDLE_LOCAL) {
        ls_node_binlog_leaves(p, ((const struct ls_trx *)handle->opaque)->seqno);
        return leave_local(p, handle->opaque, error);
    }
    LS_ASSERT(*kind == LS_HANDLE_REMOTE);
    struct ls_remote *r = handle->opaque;
    wsrep_status_t rc = WSREP_OK;
    if (r->left) {
        return rc; /* see leave_local() */
    }
    /* The server commits a stream on that stream's connection. On the applier's own it only notes
     * the seqno, and reports no error. */
    if (r->commits_stream && r->applier != NULL && r->applier == ls_server_connection()) {
        error = &stream_is_gone;
    }
    if (error != NULL && error->len > 0 && !r->no_vote) {
        const enum ls_failure_step step =
            r->statement ? ls_remote_toi_settle(p, &r->toi, error) : settle_rows(p, r, error);
        r->voted = step != LS_STEP_PASS;
        rc = step == LS_STEP_LEAVE ? WSREP_NODE_FAIL : WSREP_OK;
    }
    r->left = true;
    ls_node_binlog_leaves(p, r->seqno);
    for (int64_t seqno = r->seqno - r->group.earlier; seqno <= r->seqno; seqno++) {
        ls_monitor_pass(&p->commit_order, seqno);
    }
    return rc;
}

/* Passes the seqno of a transaction that the server has abandoned without taking it through the
 * commit order. */
static void pass_abandoned(struct ls_provider *p, struct ls_trx *trx)
{
    if (trx->state == LS_TRX_CERTIFIED || trx->state == LS_TRX_MUST_REPLAY ||
        trx->state == LS_TRX_REPLAYING || trx->state == LS_TRX_COMMITTING) {
        ls_fatal_diverge(
            p, "the server rolled back a certified transaction that the other nodes commit");
    }
    ls_monitor_pass(&p->commit_order, trx->seqno);
    ls_monitor_pass(&p->apply_order, trx->seqno);
}

/* Yields the CPU to the next transaction in the commit order. That one is awake, and all later ones
 * wait for its commit, which takes about 10 us. On a CPU-saturated machine it would otherwise run
 * only after this thread has answered its client and read the next statement. Yielding earlier
 * would be wrong: other transactions also wait for this one's row locks. */
static void yield_to_next(void)
{
    void *connection = ls_server_leave_connection();

    ls_thread_yield();
    ls_server_enter_connection(connection);
}

/* Whether it was BF-aborted or failed certification. */
static bool has_lost(const struct ls_trx *trx)
{
    return trx->state != LS_TRX_COMMITTED &&
           (trx->aborted || trx->state == LS_TRX_FAILED || trx->state == LS_TRX_ROLLED_BACK ||
            trx->state == LS_TRX_DROPPED);
}

enum ending { ENDS_PLAINLY, ENDS_LOST, ENDS_REPLAYED };

static wsrep_status_t release(struct ls_provider *p, wsrep_ws_handle_t *handle, enum ending *ending)
{
    struct ls_trx *trx = handle->opaque;

    if (trx == NULL) {
        const bool was_victim = ls_loser_record(p, handle->trx_id, NULL);

        ls_row_claims_forget(handle->trx_id);
        ls_client_replace_end(p, false, false);
        *ending = was_victim ? ENDS_LOST : ENDS_PLAINLY;
        return WSREP_OK;
    }
    LS_ASSERT(trx->kind == LS_HANDLE_LOCAL);
    if (trx->fragment && ls_fragment_release(p, trx)) {
        return WSREP_OK;
    }
    handle->opaque = NULL;
    ls_mutex_lock(&trx->lock);
    bool committed = trx->state == LS_TRX_COMMITTED;
    bool lost = has_lost(trx);
    bool streaming = trx->streaming, aborted = trx->aborted;
    bool may_commit = committed || trx->state == LS_TRX_LOST;
    ls_mutex_unlock(&trx->lock);
    *ending = lost ? ENDS_LOST : committed && aborted ? ENDS_REPLAYED : ENDS_PLAINLY;
    /* Such a write may only have met an earlier commit, and it waits before its repetition. */
    const bool has_competed = lost && !ls_unwaited_write_is_running();
    int64_t wait_us =
        committed || has_competed ? ls_backoff_count(&p->client->backoff, lost, ls_clock_us()) : 0;
    wait_us += trx->fenced ? FENCED_PAUSE_US : 0;
    if (has_competed) {
        ls_id_steps_note_loss(trx->rows.tables, trx->rows.table_count);
    }
    if (committed) {
        atomic_fetch_add(&p->counters.local_commits, 1);
        ls_proxy_clients_note_commit();
        const bool was_voted_down = ls_votes_failed(p, trx->seqno);
        ls_answer_pass_and_await(p, trx);
        ls_progress_committed(p, trx->seqno); /* its locks are gone, it is visible here */
        ls_voted_down_refuse_ok(p, was_voted_down);
        ls_annotations_discard();
        if (trx->awaited && !trx->waited) {
            yield_to_next();
        }
    } else if (trx->seqno != LS_SEQNO_UNDEFINED && !trx->retired) {
        pass_abandoned(p, trx);
        ls_progress_applied(p);
    }
    if (streaming) {
        ls_fragment_end(p, trx, committed);
        ls_stream_tables_release(&p->streams.tables, trx->id);
    }
    if (!may_commit) {
        (void)ls_loser_record(p, trx->id, trx);
    } else if (aborted) { /* it was replayed, or its outcome is unknown */
        (void)ls_victims_take(&p->client->victims, trx->id, &(struct ls_victim){});
    }
    ls_converted_writes_release(trx, committed);
    ls_row_claims_forget(trx->id);
    ls_trx_remove(&p->client->trxs, trx);
    ls_client_replace_end(p, committed, lost || may_commit);
    if (wait_us > 0) { /* its locks are gone, and so are the server's on this connection */
        ls_server_wait_begin();
        ls_thread_sleep(wait_us);
        ls_server_wait_end();
    }
    if (committed && !aborted) { /* a replay's answer may still become an error */
        ls_proxy_clients_hand_over();
    }
    return WSREP_OK;
}

static bool has_sent_nothing(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    bool yes = trx->seqno == LS_SEQNO_UNDEFINED && trx->state != LS_TRX_LOST && !trx->streaming &&
               !trx->fragment;
    ls_mutex_unlock(&trx->lock);
    return yes;
}

wsrep_status_t ls_commit_release(wsrep_t *self, wsrep_ws_handle_t *handle)
{
    if (ls_remote_is_gone()) {
        return WSREP_OK;
    }
    bool unchanged = handle->opaque == NULL || has_sent_nothing(handle->opaque);
    bool has_created = ls_certify_is_creation(handle->trx_id);
    enum ending ending = ENDS_PLAINLY;
    wsrep_status_t rc = release(ls_node_of(self), handle, &ending);

    if (unchanged) { /* the server rolls such a transaction back, without the connection's lock */
        ls_answer_await_unchanged(ls_node_of(self));
    }
    ls_read_session_release(!unchanged);
    if (!ls_unwaited_write_release(!unchanged)) {
        ls_autocommit_retry_decide();
    }
    ls_statement_end_answer(has_created);
    if (ending == ENDS_LOST) {
        ls_plain_answers_lost();
    } else if (ending == ENDS_REPLAYED && !has_created) {
        ls_plain_answers_replayed();
    }
    return rc;
}

void ls_commit_release_forgotten(struct ls_provider *p)
{
    struct ls_trx *trx = ls_certify_take_creation(p);

    if (trx != NULL) {
        release(p, &(wsrep_ws_handle_t){.trx_id = trx->id, .opaque = trx},
                &(enum ending){ENDS_PLAINLY});
    }
}
