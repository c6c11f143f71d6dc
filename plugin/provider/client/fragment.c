/* Adds the keys of a fragment's locks, settles its seqno, and sends rollback fragments. */
#include "plugin/provider/client/fragment.h"

#include "plugin/provider/apply/progress.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/node/node.h"

#include "plugin/binlog/events.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A fragment may have locked the table of fragments. A key for it would conflict with all
 * statements on accounts, whose key is the schema mysql. */
static void add_locked(void *trx, const char *db, const char *table)
{
    const struct ls_piece names[] = {{db, strlen(db)}, {table, strlen(table)}};

    if (strcmp(db, "mysql") != 0 || strcmp(table, "wsrep_streaming_log") != 0) {
        ls_trx_add_key(trx, names, 2, LS_KEY_SHARED, names);
    }
}

void ls_fragment_add_locked(struct ls_trx *trx)
{
    /* Not the current connection: the server certifies all but the last fragment on another. */
    ls_table_locks_each_of(trx->session, add_locked, trx);
}

void ls_fragment_pass(struct ls_provider *p, struct ls_trx *trx)
{
    if (!trx->retired) {
        trx->retired = true;
        if (!trx->rejected) {
            ls_votes_note_dropped(p, trx->seqno);
        }
        ls_monitor_pass(&p->commit_order, trx->seqno);
        ls_monitor_pass(&p->apply_order, trx->seqno);
        ls_progress_applied(p);
    }
}

bool ls_fragment_release(struct ls_provider *p, struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    int64_t seqno = trx->seqno;
    bool stored = trx->state == LS_TRX_COMMITTED;
    bool goes_on = stored && trx->streaming;
    if (stored) {
        ls_trx_next_fragment(trx);
    }
    ls_mutex_unlock(&trx->lock);
    if (stored) {
        ls_monitor_pass(&p->apply_order, seqno);
        ls_progress_applied(p);
    } else if (seqno != LS_SEQNO_UNDEFINED) {
        ls_fragment_pass(p, trx);
    }
    return goes_on;
}

/* Never waits, and is not held up by flow control. Without a primary component nothing is sent: the
 * view that readmits this node ends the stream. */
static wsrep_status_t send_rollback(struct ls_provider *p, uint64_t trx_id)
{
    const struct ls_ws_header header = {.flags = LS_WS_ROLLBACK | LS_WS_PA_UNSAFE,
                                        .last_seen = LS_WS_NOTHING_SEEN,
                                        .trx_id = trx_id,
                                        .conn_id = WSREP_UNDEFINED_CONN_ID,
                                        .pa_range = LS_WS_PA_RANGE_MAX};
    struct ls_ws_builder *empty = ls_ws_builder_create();
    struct ls_piece pieces[LS_WS_PIECES];
    uint8_t bytes[128]; /* a header and one key */
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    enum ls_rc rc = LS_E_NOT_PRIMARY;

    if (empty == NULL) {
        return WSREP_TRX_FAIL;
    }
    size_t count = ls_ws_encode(empty, &header, pieces);
    for (size_t i = 0; i < count; i++) {
        ls_put_bytes(&w, pieces[i].data, pieces[i].len);
    }
    LS_ASSERT(!w.failed);
    ls_streams_rollback_sent(&p->streams, trx_id);
    struct ls_engine *e = ls_node_use_engine(p);
    if (e != NULL) {
        rc = ls_engine_submit_control(e, LS_ENTRY_WRITESET, bytes, (size_t)(w.pos - bytes));
        ls_node_drop_engine(p);
    }
    if (rc != LS_OK) {
        ls_streams_rollback_settled(&p->streams, trx_id);
    }
    ls_ws_builder_destroy(empty);
    return rc == LS_OK || rc == LS_E_NOT_PRIMARY ? WSREP_OK : WSREP_TRX_FAIL;
}

/* Returns whether the stream was still open. */
static bool close_stream(struct ls_provider *p, struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    bool open = trx->streaming;
    trx->streaming = false;
    ls_mutex_unlock(&trx->lock);
    if (open) {
        atomic_fetch_sub(&p->streams.open, 1);
        ls_streams_unstrand(&p->streams, trx);
    }
    return open;
}

static void note_rollback(struct ls_trx *trx, void *provider)
{
    close_stream(provider, trx);
}

wsrep_status_t ls_fragment_rollback(wsrep_t *self, wsrep_trx_id_t trx_id, const wsrep_buf_t *data)
{
    struct ls_provider *p = ls_node_of(self);

    ls_trx_with(&p->client->trxs, trx_id, note_rollback, p);
    return send_rollback(p, trx_id);
}

/* The server sends no rollback fragment for a transaction that DDL has aborted, assuming that the
 * DDL aborts it on every node. That fails for a table that it has only read, and for a fragment
 * that was in flight. A rollback fragment too many does no harm. */
void ls_fragment_end(struct ls_provider *p, struct ls_trx *trx, bool committed)
{
    if (close_stream(p, trx) && !committed) {
        send_rollback(p, trx->id);
    }
}

/* ---- rows that the server has taken back ---- */

/* Compares the size of the server's cache of row events with what was sent. */

/* This thread's last transaction with a failed fragment. */
static thread_local struct {
    void *session;
    uint64_t id;
} failed;

void ls_taken_back_fragment_failed(const struct ls_trx *trx)
{
    failed.session = trx->session;
    failed.id = trx->id;
    ls_failed_statement_end_transaction(trx->session);
}

/* The server never releases one whose fragment has failed at the end of a routine's statement. Its
 * connection has another id by the time of the rollback. */
static void release_forgotten(struct ls_provider *p, uint64_t trx_id)
{
    if (failed.session != ls_server_connection() || failed.id == trx_id) {
        return;
    }
    struct ls_trx *trx = ls_trx_find(&p->client->trxs, failed.id);
    failed.session = NULL;
    if (trx != NULL) {
        ls_fragment_end(p, trx, false);
        ls_trx_remove(&p->client->trxs, trx);
    }
}

static bool keeps_sent_rows(struct ls_trx *trx, uint64_t *size)
{
    *size = trx->sent_size;
    if (!trx->taken_back && ls_failed_statement_cache_size(trx->session, size) &&
        *size < trx->sent_size) {
        trx->taken_back = true;
        ls_info("The stream of transaction %llu is rolled back: a failed statement or ROLLBACK TO "
                "SAVEPOINT has undone rows that were already replicated",
                (unsigned long long)trx->id);
    }
    return !trx->taken_back;
}

/* The id can also be that of a stream of another node, or of a connection that stores a fragment.
 */
static void check(struct ls_trx *trx, void *lost)
{
    uint64_t size;

    ls_mutex_lock(&trx->lock);
    bool goes_on = trx->streaming && trx->state == LS_TRX_EXECUTING;
    ls_mutex_unlock(&trx->lock);
    *(bool *)lost =
        goes_on && trx->session == ls_server_connection() && !keeps_sent_rows(trx, &size);
}

static bool has_lost_rows(void *provider, uint64_t trx_id)
{
    struct ls_provider *p = provider;
    bool lost = false;

    release_forgotten(p, trx_id);
    if (atomic_load(&p->streams.open) > 0) {
        ls_trx_with(&p->client->trxs, trx_id, check, &lost);
    }
    return lost;
}

void ls_taken_back_watch(struct ls_provider *p)
{
    ls_failed_statement_ask(has_lost_rows, p);
}

void ls_taken_back_stop(void)
{
    ls_failed_statement_ask(NULL, NULL);
}

void ls_taken_back_note_key(struct ls_trx *trx)
{
    uint64_t size;

    (void)keeps_sent_rows(trx, &size);
}

/* Returns the bit of the savepoint's name, or 0 if the statement does not begin so. */
static uint64_t savepoint_after(const struct ls_query *q, const char *head)
{
    uint64_t hash = 0;

    if (q->len <= strlen(head) || memcmp(q->text, head, strlen(head)) != 0) {
        return 0;
    }
    for (size_t i = strlen(head); i < q->len; i++) {
        const unsigned char c = (unsigned char)q->text[i];
        hash = isalnum(c) ? hash * 31 + (uint64_t)tolower(c) : hash;
    }
    return UINT64_C(1) << hash % 64;
}

/* An applier's storage engine has no part in a savepoint from before the first row. A rollback to
 * it makes the applier forget the stream, whose fragments then stay, and fails a replay. */
bool ls_taken_back_returns_before_first(struct ls_trx *trx, const struct ls_binlog_event *e)
{
    struct ls_query q;

    if (trx->session == NULL || (trx->has_sent_row && trx->early_savepoints == 0)) {
        return false;
    }
    trx->has_sent_row |= ls_event_has_rows(e->type);
    if (!ls_events_query(e, &q)) {
        return false;
    }
    const uint64_t set = savepoint_after(&q, "SAVEPOINT ");
    const uint64_t target = savepoint_after(&q, "ROLLBACK TO ");

    free(q.inflated);
    trx->early_savepoints =
        trx->has_sent_row ? trx->early_savepoints & ~set : trx->early_savepoints | set;
    return trx->has_sent_row && (target & trx->early_savepoints) != 0;
}

bool ls_taken_back_may_send(struct ls_trx *trx)
{
    uint64_t size;

    if (!keeps_sent_rows(trx, &size)) {
        return false;
    }
    trx->sent_size = size;
    return true;
}
