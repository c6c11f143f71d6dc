/* Decides a BF abort and wakes the victim. The caller holds mutexes of the server, so nothing
 * here waits. */
#include "plugin/provider/client/abort.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

struct abort_call {
    struct ls_provider *p;
    int64_t bf_seqno;
    int64_t victim_seqno;
    enum ls_abort_action action;
    bool sent;      /* it is in flight: its certification result lets it go */
    bool executing; /* it had no write-set in flight */
    bool foreign;   /* the victim is no local transaction */
};

/* Or else a stream of another node has the same id (trap 41). The lock is held. */
static bool is_victim(const struct ls_trx *trx)
{
    return trx->connection == NULL || (!trx->given_up && ls_victim_is(trx->connection));
}

static void abort_one(struct ls_trx *trx, void *arg)
{
    struct abort_call *call = arg;
    ls_mutex_lock(&trx->lock);
    call->foreign = !is_victim(trx);
    if (call->foreign) {
        ls_mutex_unlock(&trx->lock);
        return;
    }
    call->executing = trx->state == LS_TRX_EXECUTING;
    call->action = ls_trx_abort(trx, call->bf_seqno);
    trx->given_up = call->action != LS_ABORT_REFUSED;
    trx->lost_fragments |= trx->given_up && trx->streaming && ls_running_is_statement();
    call->victim_seqno = trx->seqno;
    call->sent = call->action == LS_ABORT_DONE && trx->state == LS_TRX_SENT;
    if (call->sent) {
        atomic_fetch_add(&call->p->gate.victims, 1);
    }
    ls_mutex_unlock(&trx->lock);
    /* An idle victim is released only with its client's next command. The rollback fragment cannot
     * be applied before the statement on this thread has ended. */
    if (call->executing && ls_running_is_statement()) {
        ls_fragment_end(call->p, trx, false);
    }
}

wsrep_status_t ls_abort_certification(wsrep_t *self, wsrep_seqno_t bf_seqno, wsrep_trx_id_t victim,
                                      wsrep_seqno_t *victim_seqno)
{
    struct ls_provider *p = ls_node_of(self);
    struct abort_call call = {.p = p,
                              .bf_seqno = bf_seqno,
                              .victim_seqno = WSREP_SEQNO_UNDEFINED,
                              .action = LS_ABORT_DONE};

    if (!ls_trx_with(&p->client->trxs, victim, abort_one, &call)) {
        call.foreign = !ls_victim_may_be_local(victim);
    }
    *victim_seqno = call.victim_seqno;
    /* The server passes no seqno for DDL, nor for KILL, which is no conflict. */
    int64_t winner = bf_seqno > 0 ? bf_seqno : ls_running_statement(&p->running);
    if (call.action != LS_ABORT_REFUSED && !call.foreign && winner > 0) {
        ls_victims_add(
            &p->client->victims, victim,
            (struct ls_victim){winner, ls_clock_wall_ms(), winner - ls_running_first_of(winner)});
    }
    if (call.action == LS_ABORT_KICK_SUBMIT) {
        ls_streams_kick(&p->streams);
        struct ls_engine *e = ls_node_use_engine(p);
        if (e != NULL) {
            ls_engine_submit_kick(e);
            ls_node_drop_engine(p);
        }
    } else if (call.action == LS_ABORT_KICK_COMMIT) {
        ls_monitor_kick(&p->commit_order, call.victim_seqno - 1);
    } else if (call.sent) {
        ls_gate_resume(p);
    }
    return call.action == LS_ABORT_REFUSED ? WSREP_NOT_ALLOWED : WSREP_OK;
}
