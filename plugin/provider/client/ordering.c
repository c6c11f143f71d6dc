/* See ordering.h. */
#include "plugin/provider/client/ordering.h"

#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/client/cascade_times.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/held_tables.h"
#include "plugin/provider/client/row_keys.h"
#include "plugin/provider/client/row_settings.h"
#include "plugin/provider/client/stream_keys.h"
#include "plugin/provider/client/writes.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/client/locking_reads.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>

/* A shared key makes a write-set lose against DDL on a table in which it changes no row, instead of
 * waiting for that statement's lock. */
static void add_table_keys(struct ls_trx *trx, const struct ls_writes *w, uint32_t flags)
{
    const bool is_fragment = ls_ws_is_fragment(flags);

    for (const struct ls_named_table *t = w->tables; t != NULL; t = t->next) {
        if (t->decides_result || (t->is_mapped && !is_fragment)) {
            ls_trx_add_key(trx, t->names, 2, t->decides_result ? LS_KEY_EXCLUSIVE : LS_KEY_SHARED,
                           t->names);
        }
    }
    if (is_fragment && (flags & LS_WS_ROLLBACK) == 0) {
        ls_fragment_add_locked(trx);
    }
}

static enum ls_rc add_fills(struct ls_ws_builder *b, struct ls_fill_set *filled)
{
    size_t size;

    ls_fill_set_finish(filled, LS_FILLS_SENT_MAX);
    void *bytes = ls_fill_set_encode(filled, &size);
    const enum ls_rc rc = ls_ws_add_data(b, bytes, size, false);
    free(bytes);
    return rc;
}

uint32_t ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, struct ls_writes *w,
                            uint32_t flags)
{
    flags |= w->order.alone || w->has_statements ? LS_WS_PA_UNSAFE : 0;
    trx->needs_sync |= w->needs_sync || w->has_statements;
    /* No key orders a fill against a removal, so each is applied alone. */
    LS_ASSERT((flags & LS_WS_PA_UNSAFE) != 0 ||
              (w->filled.count == 0 && trx->rows.removed.count == 0));
    ls_row_keys_add_hashes(trx);
    ls_locking_reads_add_keys(trx, flags);
    ls_stream_keys_add(p, trx, w, (flags & LS_WS_TRX_END) == 0);
    add_table_keys(trx, w, flags);
    ls_held_tables_add_keys(trx);
    if (trx->append_rc == LS_OK) {
        trx->append_rc = ls_row_settings_add(trx, w->creates_table);
    }
    if (trx->append_rc == LS_OK && w->order.removes) {
        trx->append_rc = ls_cascade_times_add(trx);
    }
    if (trx->append_rc == LS_OK && w->filled.count > 0) {
        trx->append_rc = add_fills(trx->builder, &w->filled);
    }
    if (trx->append_rc == LS_OK && w->leaves_innodb) {
        trx->append_rc = ls_other_engines_stamp(p, trx, &flags);
    }
    return flags;
}
