/* Ends the wait of a submitted transaction, for the replication engine's and the delivery
 * thread. */
#include "plugin/provider/node/outcome.h"

#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"

void ls_outcome_unordered(struct ls_provider *p, struct ls_trx *trx, enum ls_trx_state to)
{
    if (trx->streaming) {
        ls_streams_strand(&p->streams, trx);
    }
    ls_mutex_lock(&trx->lock);
    bool victim = trx->state == LS_TRX_SENT && trx->aborted;
    if (victim) {
        atomic_fetch_sub(&p->gate.victims, 1);
    }
    ls_trx_move(trx, to);
    ls_cond_signal(&trx->cond);
    ls_mutex_unlock(&trx->lock);
    if (victim) {
        ls_gate_recheck(p);
    }
}

void ls_outcome_end_undecided(struct ls_provider *p)
{
    struct ls_trx *trx;

    while ((trx = ls_streams_take_any_undecided(&p->streams)) != NULL) {
        ls_outcome_unordered(p, trx, LS_TRX_LOST);
    }
}
