/* Waits until this node has applied a given seqno, or everything that any node has committed. */
#include "plugin/provider/client/sync_wait.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/client/answer.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/error_handler.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recv/context.h"

#include "gcomm/engine/peer_commits.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/server/constants.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_CHECK_US 1000 /* a read checks why it still waits, at intervals that double */
#define CHECK_US 100000
/* Shorter waits are usual on a node that is short of CPU, and are not worth a check there. */
#define LONG_WAIT_US 16000
/* It asks the leader again after this time, which must exceed any round trip. */
static constexpr int64_t ASK_AGAIN_US = 1'000'000;
/* A node whose appliers have not advanced for this long may be stalled. */
static constexpr int64_t MOVING_US = 20'000;
/* Another node that has written within this time will probably do so during a wait. */
static constexpr int64_t WRITING_US = 100'000;

struct read {
    int64_t seqno; /* that must be applied */
    int64_t deadline_us;
    uint64_t question;       /* its first to the other members; 0: none */
    int64_t highest;         /* the commit that their answer has shown */
    bool has_locks;          /* its statement has metadata locks already */
    const int64_t *has_read; /* the position at which it has read rows already, or NULL */
};

wsrep_status_t ls_sync_wait_last_committed(wsrep_t *self, wsrep_gtid_t *gtid)
{
    struct ls_provider *p = ls_node_of(self);
    int64_t shown = atomic_load(&p->recv->shown_position);

    ls_binlog_show_domain(); /* see ls_node_binlog_bootstraps() */
    ls_mutex_lock(&p->lock);
    gtid->uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    gtid->seqno = shown >= -1 ? shown : ls_monitor_position(&p->apply_order);
    if (gtid->seqno < 0) {
        memset(gtid, 0, sizeof(*gtid));
        gtid->seqno = WSREP_SEQNO_UNDEFINED;
    }
    return WSREP_OK;
}

/* Everything that any node had committed before the call (rule 25): the seqno up to which it must
 * be applied here. */
static enum ls_rc causal_point(struct ls_provider *p, int64_t deadline_us, int64_t *seqno)
{
    uint64_t index;
    struct ls_engine *e = ls_node_use_engine(p);

    if (e == NULL) {
        return LS_E_NOT_PRIMARY;
    }
    int64_t left = deadline_us < 0 ? -1 : deadline_us - ls_clock_us();
    /* The index is committed, so it is in our log. Do not wait for its delivery: that stops during
     * a pause, and a read need not wait if only the cluster's own entries are ahead of it. */
    enum ls_rc rc = ls_engine_read_index(e, deadline_us >= 0 && left < 0 ? 0 : left, &index, seqno);
    if (rc == LS_OK && *seqno < 0) { /* purged meanwhile: a later seqno is just as correct */
        *seqno = atomic_load(&p->delivered_seqno);
    }
    ls_node_drop_engine(p);
    return rc;
}

static int64_t deadline_of(struct ls_provider *p, int timeout_s)
{
    ls_mutex_lock(&p->lock);
    const int64_t usual_us = p->settings.causal_read_timeout_us;
    ls_mutex_unlock(&p->lock);
    return ls_clock_us() + (timeout_s >= 0 ? (int64_t)timeout_s * 1000000 : usual_us);
}

static void note_reader(struct ls_provider *p)
{
    if (atomic_load(&p->commits_early)) {
        ls_causal_begin(&p->client->causal);
    }
}

/* The statements with which the further connections of a dump tool begin to read. */
static bool begins_dump(void)
{
    size_t len = 0;
    char *statement = ls_client_text(&len);
    const struct ls_sql_text text = {statement != NULL ? statement : "", len, 0};
    struct ls_lexer s = ls_lexer_begin(&text);
    const char *mark = ls_lexer_skip(&s, "START TRANSACTION")        ? "WITH CONSISTENT SNAPSHOT"
                       : ls_lexer_skip(&s, "LOCK TABLES|LOCK TABLE") ? "READ LOCAL"
                       : ls_lexer_skip(&s, "SELECT")                 ? "INTO OUTFILE"
                                                                     : NULL;
    const bool begins = mark != NULL && ls_lexer_seek_outer(&s, mark);

    free(statement);
    return begins;
}

/* Whether this thread is a worker of the session that has paused the node: it has that user and
 * host, and begins to dump. It gets the paused state, as it would on a single server. */
static bool joins_pause(struct ls_provider *p)
{
    if (atomic_load(&p->client->current_pauser) == 0 || !begins_dump()) {
        return false;
    }
    const struct ls_party me = ls_description_party();

    ls_mutex_lock(&p->lock);
    const bool joins = p->gate.pause == LS_PAUSE_HELD &&
                       p->gate.pauser == atomic_load(&p->client->current_pauser) &&
                       me.account[0] != '\0' && strcmp(me.account, p->client->pauser_account) == 0;
    ls_mutex_unlock(&p->lock);
    return joins;
}

/* The same for a tool that holds the appliers back by LOCK TABLES. That says nothing of other
 * tables, so a worker may read only the locked ones. */
static bool joins_table_locks(struct ls_provider *p)
{
    unsigned long holder;

    return ls_running_waits_for_lock(&p->running, ls_monitor_position(&p->apply_order) + 1,
                                     &holder) &&
           holder != ls_server_connection_id() && begins_dump() &&
           ls_description_locks_tables_as(holder, ls_description_party().account) &&
           ls_read_session_selects_tables_of(holder);
}

/* Returns LS_E_INTERRUPTED if the client stops waiting. */
static enum ls_rc begin_read(struct ls_provider *p, struct read *r, int timeout_s)
{
    atomic_fetch_add(&p->counters.causal_reads, 1);
    if (!ls_state_accepts_writes(p)) {
        return LS_E_NOT_PRIMARY;
    }
    note_reader(p);
    r->deadline_us = deadline_of(p, timeout_s);
    if (joins_pause(p)) {
        r->seqno = ls_monitor_position(&p->apply_order);
        return LS_OK;
    }
    for (;;) {
        const int64_t again_us = ls_clock_us() + ASK_AGAIN_US;
        const int64_t until_us = again_us < r->deadline_us ? again_us : r->deadline_us;
        const enum ls_rc rc = ls_streams_await_rollbacks_until(&p->streams, until_us)
                                  ? causal_point(p, until_us, &r->seqno)
                                  : LS_E_TIMEOUT;

        if (rc != LS_E_TIMEOUT || until_us == r->deadline_us) {
            return rc;
        }
        if (ls_client_stops_waiting()) {
            return LS_E_INTERRUPTED;
        }
    }
}

static bool is_statement(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    const bool is = ls_ddls_find(&p->apply->ddls, seqno) != NULL;
    ls_mutex_unlock(&p->lock);
    return is;
}

/* Whether the next seqno is DDL that no node has finished. Nothing from there on has been
 * acknowledged then, so the read has all that it needs. */
static bool is_only_behind_ddl(struct ls_provider *p, struct read *r, int64_t until_us)
{
    const int64_t next = ls_monitor_position(&p->apply_order) + 1;
    struct ls_engine *e = next <= r->seqno && next > r->highest && is_statement(p, next)
                              ? ls_node_use_engine(p)
                              : NULL;

    if (e == NULL) {
        return false;
    }
    /* A question can be lost with a connection. */
    const uint64_t question = ls_engine_ask_commits(e);
    r->question = r->question != 0 ? r->question : question;
    const int64_t highest = ls_engine_await_commits(e, r->question, until_us);
    ls_node_drop_engine(p);
    r->highest = highest != INT64_MAX ? highest : r->highest;
    return highest < next;
}

/* A commit of this node is visible before it is acknowledged, so only the appliers' can be missed.
 */
static bool may_have_missed(struct ls_provider *p, const struct read *r)
{
    return r->has_read != NULL && atomic_load(&p->stall.queued) > *r->has_read;
}

/* Returns LS_E_INTERRUPTED if the client stops waiting, and LS_E_BUSY if it is in the way itself,
 * or must read its rows again. */
static enum ls_rc await_applied(struct ls_provider *p, struct read *r)
{
    enum ls_rc rc = ls_monitor_position(&p->apply_order) >= r->seqno ? LS_OK : LS_E_TIMEOUT;
    const int64_t first_us = atomic_load(&p->queue.saves_cpu) ? LONG_WAIT_US : FIRST_CHECK_US;
    int64_t slice_us = first_us, waiter;
    const bool holds_write = rc == LS_E_TIMEOUT && ls_session_command() == LS_COMMAND_ROWS;

    if (holds_write) {
        ls_commit_wait_write_begins();
    }
    for (int64_t now_us = ls_clock_us(); rc == LS_E_TIMEOUT && now_us < r->deadline_us;
         now_us = ls_clock_us()) {
        const int64_t until_us =
            now_us + slice_us < r->deadline_us ? now_us + slice_us : r->deadline_us;

        rc = slice_us > first_us && is_only_behind_ddl(p, r, until_us)
                 ? LS_OK
                 : ls_monitor_wait(&p->apply_order, r->seqno, until_us, NULL, NULL);
        if (rc == LS_E_TIMEOUT && r->has_locks &&
            (may_have_missed(p, r) ||
             ls_running_waits_for_me(&p->running, r->seqno + 1, &waiter))) {
            rc = LS_E_BUSY;
        } else if (rc == LS_E_TIMEOUT && slice_us >= LONG_WAIT_US && ls_client_stops_waiting()) {
            rc = LS_E_INTERRUPTED;
        } else if (rc == LS_E_TIMEOUT && joins_table_locks(p)) {
            rc = LS_OK;
        } else if (rc == LS_E_TIMEOUT && slice_us == CHECK_US &&
                   ls_locked_refuse_wait(p, r->seqno + 1)) {
            rc = LS_E_BUSY;
        }
        slice_us = 2 * slice_us < CHECK_US ? 2 * slice_us : CHECK_US;
    }
    if (holds_write) {
        ls_commit_wait_write_ends();
    }
    /* Seqnos still advance on an inconsistent node, but nothing is applied. */
    return atomic_load(&p->state.inconsistent) ? LS_E_NOT_PRIMARY : rc;
}

/* Gives a failed wait its error. The server's own is 1205, which tells the client to repeat its
 * transaction, so it must not follow a commit, as in COMMIT AND CHAIN. */
static void fail_read(enum ls_rc rc)
{
    if (ls_answer_statement_may_have_committed()) {
        (void)ls_server_fail_statement(
            "The last transaction is committed: do not repeat it. The next one has not begun, "
            "because this node could not catch up with the cluster");
    }
    ls_error_handler_fail_wait(rc == LS_E_NOT_PRIMARY   ? LS_ER_UNKNOWN_COM_ERROR
                               : rc == LS_E_INTERRUPTED ? LS_ER_QUERY_INTERRUPTED
                                                        : 0);
}

static wsrep_status_t wait_causal(struct ls_provider *p, int timeout_s)
{
    struct read r = {};
    enum ls_rc rc = begin_read(p, &r, timeout_s);

    rc = rc == LS_OK ? await_applied(p, &r) : rc;
    if (rc != LS_OK) {
        fail_read(rc);
    }
    return rc == LS_OK ? WSREP_OK : rc == LS_E_TIMEOUT ? WSREP_TRX_MISSING : WSREP_CONN_FAIL;
}

/* ---- sessions that hold locks ---- */

static thread_local struct read locked_read;

/* A read begins while it has its locks, and resumes without them. */
static enum ls_read_wait wait_with_locks(struct ls_provider *p, struct read *r)
{
    ls_server_wait_begin();
    enum ls_rc rc = r->has_locks ? begin_read(p, r, -1) : LS_OK;
    rc = rc == LS_OK ? await_applied(p, r) : rc;
    rc = rc == LS_OK && may_have_missed(p, r) ? LS_E_BUSY : rc;
    ls_server_wait_end();
    if (rc == LS_E_NOT_PRIMARY || rc == LS_E_TIMEOUT) { /* the caller knows the other causes */
        fail_read(rc);
    }
    return rc == LS_OK ? LS_READ_CURRENT : rc == LS_E_BUSY ? LS_READ_BLOCKS : LS_READ_FAILED;
}

static enum ls_read_wait begin_with_locks(void *p)
{
    locked_read = (struct read){.has_locks = true};
    return wait_with_locks(p, &locked_read);
}

static enum ls_read_wait resume_without_locks(void *p)
{
    locked_read.has_locks = false;
    return wait_with_locks(p, &locked_read);
}

/* ---- writes that put their wait off ---- */

static bool is_in_touch(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    const bool is = e != NULL && ls_engine_is_in_touch(e);

    if (e != NULL) {
        ls_node_drop_engine(p);
    }
    return is;
}

/* A write waits first on a node that may be stalled, as behind DDL, or cut off. That wait ends at a
 * timeout, and leaves no doubt about the outcome. Neither holds once the write-set is sent. */
static bool may_put_off(void *ctx, int64_t *applied)
{
    struct ls_provider *p = ctx;

    *applied = ls_monitor_position(&p->apply_order);
    return ls_state_accepts_writes(p) && !ls_replica_is(p) && is_in_touch(p) &&
           (*applied >= atomic_load(&p->stall.queued) ||
            (ls_clock_us() - atomic_load(&p->stall.moving_us) < MOVING_US &&
             *applied >= atomic_load(&p->stall.last_ddl)));
}

/* A wait that will probably end in a repetition is left to that repetition. */
static enum ls_read_wait confirm(void *ctx, int64_t applied)
{
    struct ls_provider *p = ctx;
    struct read r = {.has_locks = true, .has_read = &applied};

    return may_have_missed(p, &r) || ls_clock_us() - atomic_load(&p->stall.moving_us) < WRITING_US
               ? LS_READ_BLOCKS
               : wait_with_locks(p, &r);
}

/* ---- pauses ---- */

/* The pause itself waits until all that was delivered is applied. */
void ls_sync_wait_before_pause(struct ls_provider *p)
{
    struct read r = {};
    /* Without patches, the session's wsrep_sync_wait is unknown. */
    const bool waits =
        ls_patches_have(LS_FOR_SAFETY) ? ls_read_session_waits() : ls_client_socket_exists();
    bool is_current = waits && begin_read(p, &r, -1) == LS_OK;

    while (is_current && atomic_load(&p->delivered_seqno) < r.seqno) {
        is_current = ls_clock_us() < r.deadline_us && ls_state_accepts_writes(p) &&
                     !ls_client_stops_waiting();
        ls_thread_sleep(FIRST_CHECK_US);
    }
    const struct ls_party me = ls_description_party();

    ls_mutex_lock(&p->lock);
    ls_text_copy(p->client->pauser_account, LS_ACCOUNT_SIZE, me.account);
    ls_mutex_unlock(&p->lock);
    atomic_store(&p->client->current_pauser, is_current ? ls_server_connection_id() : 0);
}

/* Whether the session keeps what it can read from changing, and had all earlier commits when it
 * took its lock. Its reads take effect at that moment. */
static bool has_current_lock(struct ls_provider *p)
{
    const unsigned long pauser = atomic_load(&p->client->current_pauser);

    return ls_read_session_has_current_locks() ||
           (pauser != 0 && pauser == ls_server_connection_id() && ls_backup_lock_pauses());
}

static bool reads_under_lock(void *p)
{
    if (!has_current_lock(p) || !ls_state_accepts_writes(p)) {
        return false;
    }
    note_reader(p);
    return true;
}

void ls_sync_wait_start(struct ls_provider *p)
{
    static const struct ls_read_waiter waiter = {begin_with_locks, resume_without_locks,
                                                 reads_under_lock, may_put_off, confirm};

    ls_read_session_watch(&waiter, p);
}

void ls_sync_wait_stop(void)
{
    ls_read_session_watch(NULL, NULL);
}

/* ---- the server's call ---- */

/* Also called inside the commit order, with upto one below the caller's own seqno (trap 15). So it
 * must never wait for more than upto. */
static wsrep_status_t wait_upto(struct ls_provider *p, const wsrep_gtid_t *upto, int timeout_s)
{
    struct ls_uuid uuid = ls_uuid_from_wsrep(&upto->uuid);

    ls_mutex_lock(&p->lock);
    bool same = ls_uuid_equal(&uuid, &p->cluster.group);
    ls_mutex_unlock(&p->lock);
    if (!same) {
        return WSREP_TRX_MISSING;
    }
    int64_t deadline_us =
        timeout_s < 0 || timeout_s == INT_MAX ? -1 : ls_clock_us() + (int64_t)timeout_s * 1000000;
    enum ls_rc rc = ls_monitor_wait(&p->apply_order, upto->seqno, deadline_us, NULL, NULL);
    return rc == LS_OK ? WSREP_OK : WSREP_TRX_MISSING;
}

/* Without a position, the server also asks for the request's further statements. */
static wsrep_status_t wait_for_session(wsrep_t *self, int timeout_s, wsrep_gtid_t *gtid)
{
    struct ls_provider *p = ls_node_of(self);

    if (gtid != NULL) {
        *gtid = (wsrep_gtid_t){.seqno = WSREP_SEQNO_UNDEFINED};
    }
    if (!ls_read_session_begin_call()) {
        return WSREP_OK;
    }
    if (reads_under_lock(p)) {
        (void)ls_read_session_end_call(true);
        return WSREP_OK;
    }
    ls_server_wait_begin();
    const wsrep_status_t rc = wait_causal(p, timeout_s);
    ls_server_wait_end();
    if (!ls_read_session_end_call(rc == WSREP_OK) && rc == WSREP_OK && gtid != NULL) {
        ls_sync_wait_last_committed(self, gtid);
    }
    return rc;
}

wsrep_status_t ls_sync_wait(wsrep_t *self, wsrep_gtid_t *upto, int timeout_s, wsrep_gtid_t *gtid)
{
    if (upto == NULL) {
        return wait_for_session(self, timeout_s, gtid);
    }
    ls_server_wait_begin();
    const wsrep_status_t rc = wait_upto(ls_node_of(self), upto, timeout_s);
    ls_server_wait_end();
    if (rc == WSREP_OK && gtid != NULL) {
        ls_sync_wait_last_committed(self, gtid);
    }
    return rc;
}
