/* Collects the write-set of a local transaction, and has it certified (states: order/trx.h). */
#include "plugin/provider/client/certify.h"

#include "plugin/provider/apply/progress.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/deadlocks.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/keyless.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/ordering.h"
#include "plugin/provider/client/row_keys.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/client/whole_rows.h"
#include "plugin/provider/client/writes.h"
#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/origin/replace.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/mariadb/hooks/unwaited_write.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/plain_answers.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/transaction_id.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/source/position.h"
#include "plugin/provider/transparent/client/locking_reads.h"
#include "plugin/provider/transparent/client/unshared.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define TEXT_SIZE 512 /* the server cuts an error there */
#define UNSUPPORTED_LOG_US 60000000

static bool is_about_size(enum ls_rc rc)
{
    return rc == LS_E_TOOBIG || rc == LS_E_NOSPC;
}

static enum ls_size_cause size_cause(enum ls_rc rc)
{
    return rc == LS_E_NOSPC ? LS_SIZE_NO_SPACE : LS_SIZE_OVER_LIMIT;
}

static wsrep_status_t status_of_append(enum ls_rc rc)
{
    if (is_about_size(rc)) {
        ls_size_error_note(size_cause(rc));
    }
    return ls_objections_status_of_append(rc);
}

/* This thread's last CREATE TABLE ... SELECT, which the server may forget to release. */
static thread_local struct {
    bool set;
    wsrep_conn_id_t conn;
    wsrep_trx_id_t id;
} creating;

/* The context behind the handle, made on first use. */
static struct ls_trx *context_of(struct ls_provider *p, wsrep_ws_handle_t *handle)
{
    struct ls_trx *trx = handle->opaque;

    if (trx == NULL) {
        trx = ls_trx_find(&p->client->trxs, handle->trx_id);
    }
    if (trx == NULL) {
        trx = ls_trx_create(&p->client->trxs, handle->trx_id);
        ls_size_error_note(LS_SIZE_OVER_LIMIT); /* a BF abort may have overtaken the last one */
        if (trx != NULL) {
            ls_ws_set_max_size(trx->builder, atomic_load(&p->client->max_ws_size));
            ls_trx_run_on(trx, ls_victim_connection(handle->trx_id));
            trx->session = ls_server_connection();
        }
        if (ls_session_creates_table()) {
            creating.set = true;
            creating.conn = ls_server_connection_id();
            creating.id = handle->trx_id;
        }
    }
    handle->opaque = trx;
    return trx;
}

/* The server passes one key at a time. Of several, the first one names the table of all. */
static void note_key(struct ls_trx *trx, size_t position, const wsrep_key_t *keys, size_t count)
{
    size_t parts = count > 0 ? keys[0].key_parts_num : 0;
    struct ls_key_name name = {};

    if (parts >= 2) {
        const wsrep_buf_t *part = keys[0].key_parts;
        name.schema = (struct ls_piece){part[0].ptr, part[0].len};
        name.table = (struct ls_piece){part[1].ptr, part[1].len};
        if (parts == 3 && count == 1) {
            name.row = (struct ls_piece){part[2].ptr, part[2].len};
        }
    }
    ls_key_names_add(&trx->key_names, position, &name);
}

wsrep_status_t ls_certify_append_key(wsrep_t *self, wsrep_ws_handle_t *handle,
                                     const wsrep_key_t *keys, size_t count, wsrep_key_type_t type,
                                     wsrep_bool_t copy)
{
    if (ls_restrictions_refuse_write()) {
        return WSREP_NOT_ALLOWED;
    }
    if (handle->trx_id == WSREP_UNDEFINED_TRX_ID &&
        !ls_transaction_id_resume(&handle->trx_id, count > 0 ? keys : NULL, type)) {
        return WSREP_NOT_ALLOWED;
    }
    struct ls_trx *trx = context_of(ls_node_of(self), handle);

    if (trx == NULL) {
        return WSREP_NODE_FAIL;
    }
    /* At its commit a streaming transaction adds its tables again. No row changes, and a statement
     * transaction begun now would have the server commit a second time. */
    if (count == 0 || keys[0].key_parts_num != 2 || !ls_trx_is_streaming(trx)) {
        ls_server_follow_rollback();
    }
    if (trx->sent_size > 0) {
        ls_taken_back_note_key(trx);
    }
    size_t position = ls_ws_key_count(trx->builder);
    enum ls_rc rc =
        count == 0 ? ls_submit_add_keys(trx->builder, keys, 0, (enum ls_key_type)type) : LS_OK;
    bool is_refused = false;
    for (size_t i = 0; i < count && rc == LS_OK && !is_refused; i++) {
        ls_deadlocks_note_key(trx, &keys[i], type);
        ls_unshared_note_key(ls_node_of(self), trx, &keys[i]);
        rc = ls_row_keys_add(ls_node_of(self), trx, &keys[i], (enum ls_key_type)type, &is_refused);
    }
    if (ls_ws_key_count(trx->builder) > position) {
        note_key(trx, position, keys, count);
    }
    if (is_refused) { /* only the statement fails */
        return WSREP_NOT_ALLOWED;
    }
    if (rc != LS_OK && trx->append_rc == LS_OK) {
        trx->append_rc = rc;
    }
    /* The client would see an internal error of InnoDB. The commit fails, and names the limit. */
    return is_about_size(rc) ? WSREP_OK : status_of_append(rc);
}

wsrep_status_t ls_certify_append_data(wsrep_t *self, wsrep_ws_handle_t *handle,
                                      const wsrep_buf_t *data, size_t count, wsrep_data_type_t type,
                                      wsrep_bool_t copy)
{
    struct ls_trx *trx = context_of(ls_node_of(self), handle);
    enum ls_rc rc = LS_OK;

    if (trx == NULL) {
        return WSREP_NODE_FAIL;
    }
    if (type == WSREP_DATA_ANNOTATION) {
        return WSREP_OK; /* an annotation has no effect, and is not sent */
    }
    /* Here, since the server certifies a fragment in another session, whose error does not reach
     * the client. Certify then fails; a failure here would count as one of the binary log. */
    trx->has_met_replica = trx->has_met_replica || ls_replica_refuses_commit(ls_node_of(self));
    if (trx->has_met_replica) {
        return WSREP_OK;
    }
    for (size_t i = 0; i < count && rc == LS_OK; i++) {
        rc = ls_ws_add_data(trx->builder, data[i].ptr, data[i].len, type == WSREP_DATA_ORDERED);
    }
    /* The server ignores this result when it commits, so certify has to fail (trap 26). */
    if (rc != LS_OK && trx->append_rc == LS_OK) {
        trx->append_rc = rc;
    }
    return status_of_append(rc);
}

static wsrep_status_t certify_decided(struct ls_provider *p, struct ls_trx *trx,
                                      wsrep_trx_meta_t *meta)
{
    ls_mutex_lock(&trx->lock);
    enum ls_trx_state state = trx->state;
    bool aborted = trx->aborted;
    /* Only a write-set without a seqno is answered with "not sent" or "unknown". */
    LS_ASSERT((trx->seqno == LS_SEQNO_UNDEFINED) ==
              (state == LS_TRX_ABORTED || state == LS_TRX_LOST));
    ls_mutex_unlock(&trx->lock);

    switch (state) {
    case LS_TRX_CERTIFIED:
        ls_submit_fill_meta(p, trx, trx->id, meta);
        return WSREP_OK;
    case LS_TRX_MUST_REPLAY:
        trx->yielded = ls_locked_yield_to_replay();
        ls_submit_fill_meta(p, trx, trx->id, meta);
        return WSREP_BF_ABORT;
    case LS_TRX_FAILED:
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        ls_submit_fill_meta(p, trx, trx->id, meta);
        return WSREP_TRX_FAIL;
    case LS_TRX_DROPPED:
        if (trx->depends_on == LS_SEQNO_UNDEFINED) {
            atomic_fetch_add(&p->counters.local_cert_failures, 1);
        }
        ls_fragment_pass(p, trx);
        return WSREP_TRX_FAIL;
    case LS_TRX_LOST:
        if (trx->fragment) {
            return WSREP_TRX_FAIL; /* certainly not committed, and the server asks for a rollback */
        }
        /* The outcome is unknown. If the server has aborted the transaction itself, it turns
         * CONN_FAIL into a deadlock error, which would claim "not committed". It passes NODE_FAIL
         * on (rule 5). */
        return aborted ? WSREP_NODE_FAIL : WSREP_CONN_FAIL;
    case LS_TRX_ABORTED:
        return WSREP_CONN_FAIL;
    default:
        LS_ASSERT(!"a decided state");
        return WSREP_NODE_FAIL;
    }
}

/* The server turns each failure of a fragment into a deadlock error. */
static void tell_client(uint32_t flags, const char *reason)
{
    if ((flags & LS_WS_TRX_END) == 0) {
        ls_info("A streamed transaction gets error 1213. %s", reason);
    } else if (ls_hooks_have(LS_FOR_SAFETY)) {
        ls_server_explain_failure(reason);
    } else {
        (void)ls_server_fail_statement(reason); /* nothing would reword the server's own error */
    }
}

static void tell_unsupported(struct ls_provider *p, const char *reason)
{
    int64_t now_us = ls_clock_us(), due_us = atomic_load(&p->client->fragment_log_us);

    if (now_us >= due_us && atomic_compare_exchange_strong(&p->client->fragment_log_us, &due_us,
                                                           now_us + UNSUPPORTED_LOG_US)) {
        ls_error_log("Transaction rolled back with error 1105 (Maximum writeset size exceeded): %s",
                     reason);
    }
    ls_size_error_note(LS_SIZE_OTHER);
}

static wsrep_status_t tell_unbuilt(enum ls_rc rc)
{
    ls_info("Transaction rolled back: its write-set could not be built (%s).",
            is_about_size(rc) ? ls_size_error_advice(size_cause(rc)) : ls_rc_name(rc));
    return status_of_append(rc);
}

static void tell(struct ls_provider *p, const struct ls_trx *trx, uint32_t flags,
                 struct ls_write_refusal r)
{
    static thread_local char text[TEXT_SIZE];

    switch (r.report) {
    case LS_TELL_NOTHING:
        break;
    case LS_TELL_CONFLICT:
        ls_id_steps_note_loss(trx->rows.tables, trx->rows.table_count);
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        break;
    case LS_TELL_CLIENT:
        tell_client(flags, ls_client_replace_reword(r.text));
        break;
    case LS_TELL_DIFFERENCE:
        snprintf(text, sizeof(text), "Rolled back, and no node has changed. %s", r.text);
        tell_client(flags, ls_client_replace_reword(text));
        break;
    case LS_TELL_LOG:
        ls_info("Transaction %llu is rolled back: %s", (unsigned long long)trx->id, r.text);
        break;
    case LS_TELL_STREAM_LOG:
        ls_info("The stream of transaction %llu is rolled back: %s", (unsigned long long)trx->id,
                r.text);
        break;
    case LS_TELL_UNBUILT:
        (void)tell_unbuilt(trx->append_rc);
        break;
    case LS_TELL_UNSUPPORTED:
        tell_unsupported(p, r.text);
        break;
    case LS_TELL_WARNING:
        ls_warn("Committing an unsafe transaction of connection %lu, because of ddl.unsafe=report. "
                "Compare the nodes with lockstepctl verify. %s",
                ls_server_connection_id(), r.text);
        break;
    }
}

/* Reads the events, judges them, and adds the keys. WSREP_OK: the write-set is complete. */
static wsrep_status_t build(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags)
{
    if (trx->append_rc == LS_OK) {
        trx->append_rc = ls_whole_rows_join(trx);
    }
    struct ls_writes writes = ls_writes_read(p, trx, *flags);

    writes.objections.may_miss_conflict |=
        ls_locking_reads_are_overtaken(trx, *flags) || ls_unwaited_write_is_doubtful();
    const struct ls_write_refusal refusal = ls_objections_judge(&writes.objections);
    wsrep_status_t rc = refusal.status;

    tell(p, trx, *flags, refusal);
    if (rc == WSREP_OK) {
        *flags = ls_ordering_decide(p, trx, &writes, *flags);
        if (ls_ws_is_fragment(*flags) && (*flags & LS_WS_ROLLBACK) == 0 &&
            !ls_keyless_may_send(p, trx, &writes, (*flags & LS_WS_TRX_END) != 0)) {
            rc = WSREP_TRX_FAIL;
        } else if (trx->append_rc != LS_OK) {
            rc = tell_unbuilt(trx->append_rc);
        }
    }
    ls_writes_free(&writes);
    return rc;
}

/* The checks after build() need the complete keys, and may wait for a schema change. */
static wsrep_status_t certify(struct ls_provider *p, struct ls_trx *trx, wsrep_conn_id_t conn,
                              uint32_t flags, wsrep_trx_meta_t *meta)
{
    const bool fragment = ls_ws_is_fragment(flags);

    ls_server_note_streaming(fragment);
    ls_plain_answers_note_commit();
    const wsrep_status_t rc = build(p, trx, &flags);
    if (rc != WSREP_OK) {
        return rc;
    }
    trx->fenced = ls_build_guard_refuses_commit(p, trx) || ls_surveys_refuse_commit(p, trx) ||
                  ls_sorted_refuses_commit(trx->builder);
    if (trx->fenced || ls_client_replace_refuses_commit(p, trx)) {
        return WSREP_TRX_FAIL;
    }
    if ((flags & LS_WS_TRX_END) != 0 && !ls_source_position_attach(trx->builder)) {
        return WSREP_CONN_FAIL;
    }
    trx->conn = conn;
    if (ls_submit_and_wait(p, trx, flags, trx->id, LS_SUBMIT_UNTIL_ABORTED) == LS_E_TOOBIG) {
        return status_of_append(LS_E_NOSPC);
    }
    return certify_decided(p, trx, meta);
}

/* If an applier also wants its table, the server may forget such a transaction: it neither takes it
 * through the commit order nor releases it. So the seqno passes here, and the server does not get
 * it. */
static void retire(struct ls_provider *p, struct ls_trx *trx, wsrep_trx_meta_t *meta)
{
    ls_submit_clear_meta(meta);
    ls_trx_give_up(trx);
    ls_mutex_lock(&trx->lock);
    trx->retired = true;
    ls_mutex_unlock(&trx->lock);
    ls_monitor_pass(&p->commit_order, trx->seqno);
    ls_monitor_pass(&p->apply_order, trx->seqno);
    ls_progress_applied(p);
}

wsrep_status_t ls_certify_transaction(wsrep_t *self, wsrep_conn_id_t conn,
                                      wsrep_ws_handle_t *handle, uint32_t flags,
                                      wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_trx *trx = handle->opaque;

    ls_submit_clear_meta(meta);
    if (trx == NULL) {
        trx = ls_trx_find(&p->client->trxs, handle->trx_id);
        handle->opaque = trx;
    }
    if (trx == NULL) {
        return WSREP_TRX_MISSING;
    }
    wsrep_status_t rc = certify(p, trx, conn, flags, meta);
    if (rc == WSREP_OK ? (flags & LS_WS_TRX_END) != 0 : !ls_trx_is_streaming(trx)) {
        ls_stream_tables_release(&p->streams.tables, trx->id); /* before its rows are unlocked */
    }
    if (rc != WSREP_OK && (flags & (LS_WS_TRX_END | LS_WS_TRX_PREPARE)) == 0) {
        ls_taken_back_fragment_failed(trx);
    }
    if (rc != WSREP_OK && rc != WSREP_BF_ABORT && ls_trx_is_streaming(trx)) {
        ls_streams_strand(&p->streams, trx);
    } else if (rc == WSREP_TRX_FAIL && meta->gtid.seqno != WSREP_SEQNO_UNDEFINED &&
               ls_session_creates_table()) {
        retire(p, trx, meta);
    }
    return rc;
}

wsrep_status_t ls_certify_transaction_v1(wsrep_t *self, wsrep_conn_id_t conn,
                                         wsrep_ws_handle_t *handle, uint32_t flags,
                                         wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *seq_cb)
{
    wsrep_status_t rc = ls_certify_transaction(self, conn, handle, flags, meta);
    /* The seqno is known when certify returns. That is early enough for the server, which uses the
     * callback to release the next transaction of a commit group. */
    if (seq_cb != NULL && seq_cb->fn != NULL && meta->gtid.seqno != WSREP_SEQNO_UNDEFINED) {
        seq_cb->fn(seq_cb->ctx);
    }
    return rc;
}

bool ls_certify_is_creation(wsrep_trx_id_t id)
{
    return creating.set && creating.id == id;
}

struct ls_trx *ls_certify_take_creation(struct ls_provider *p)
{
    const bool own = creating.set && creating.conn == ls_server_connection_id();

    creating.set = false;
    return own ? ls_trx_find(&p->client->trxs, creating.id) : NULL;
}
