/* Takes no lock for the usual write-set, which neither fills a table nor relies on one. */
#include "plugin/provider/node/fills.h"

#include "plugin/provider/mariadb/server/victim.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

bool ls_node_fills_deliver(struct ls_provider *p, int64_t seqno, uint64_t fills,
                           const struct ls_trx *own)
{
    struct ls_node_fills *f = &p->fills;
    const uint64_t relies_on = own != NULL ? own->rows.relies_on : 0;

    if (fills == 0 && relies_on == 0) {
        return false;
    }
    ls_mutex_lock(&f->lock);
    const bool missed =
        relies_on != 0 && ls_fills_may_be_missed(&f->tables, relies_on, own->id, own->stored_seqno);
    ls_fills_add(&f->tables, fills, seqno);
    atomic_store(&f->has_unapplied, f->tables.unapplied != 0);
    ls_mutex_unlock(&f->lock);
    return missed;
}

void ls_node_fills_applied(struct ls_provider *p)
{
    struct ls_node_fills *f = &p->fills;

    if (!atomic_load(&f->has_unapplied)) {
        return;
    }
    ls_mutex_lock(&f->lock);
    const int64_t position = ls_monitor_position(&p->apply_order);
    ls_fills_applied(&f->tables, position, ls_victim_next_transaction_id());
    atomic_store(&f->has_unapplied, f->tables.unapplied != 0);
    ls_mutex_unlock(&f->lock);
}
