/* Takes no lock for the usual write-set, which neither fills a gap nor removes a parent. */
#include "plugin/provider/node/fills.h"

#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

bool ls_node_fills_missed(struct ls_provider *p, const struct ls_trx *trx)
{
    struct ls_node_fills *f = &p->fills;

    if (trx->rows.removed.count == 0) {
        return false;
    }
    ls_mutex_lock(&f->lock);
    const bool missed =
        ls_fills_may_be_missed(&f->recent, &trx->rows.removed, trx->id, trx->stored_seqno);
    ls_mutex_unlock(&f->lock);
    return missed;
}

void ls_node_fills_add(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view)
{
    const struct ls_piece unordered = {view->unordered, view->unordered_size};
    struct ls_node_fills *f = &p->fills;

    if (ls_fills_are_in(unordered)) {
        ls_mutex_lock(&f->lock);
        ls_fills_add(&f->recent, unordered, seqno);
        atomic_store(&f->has_unapplied, true);
        ls_mutex_unlock(&f->lock);
    }
}

void ls_node_fills_applied(struct ls_provider *p)
{
    struct ls_node_fills *f = &p->fills;

    if (!atomic_load(&f->has_unapplied)) {
        return;
    }
    ls_mutex_lock(&f->lock);
    const int64_t position = ls_monitor_position(&p->apply_order);
    atomic_store(&f->has_unapplied,
                 ls_fills_applied(&f->recent, position, ls_victim_next_transaction_id()));
    ls_mutex_unlock(&f->lock);
}
