/* Passes each row event, with its table's traits, to the rules. */
#include "plugin/provider/client/ordering.h"

#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/client/cascade_times.h"
#include "plugin/provider/client/cut_texts.h"
#include "plugin/provider/client/fill_values.h"
#include "plugin/provider/client/stream_keys.h"
#include "plugin/provider/client/unsafe_writes.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/generated_table.h"
#include "plugin/provider/mariadb/server/checks/applier_faults.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/fills.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "certification/order/fills.h"
#include "certification/order/order.h"
#include "certification/order/repeat.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/transparent/client/unshared.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

#define FILLS_HELD_MAX 65536

struct walk {
    const char *refusal;    /* NULL: the other nodes' servers can apply it */
    const char *difference; /* NULL: they would get the same rows */
    struct ls_order order;
    const uint8_t *map; /* the last one, whose table has `traits` */
    struct ls_table_traits traits;
    bool needs_sync;
    bool changes_referenced;
    bool leaves_innodb;
    bool may_repeat_ids, inserts_repeatable_ids; /* the first is the transaction's */
    struct ls_fill_set *removed, filled;
    struct ls_stream_keys stream_keys;
};

static void add_event(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;

    if (w->map != e->map.bytes) {
        w->map = e->map.bytes;
        w->traits = ls_table_traits_get(e->schema, e->table);
        w->leaves_innodb |= !ls_table_has(&w->traits, LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE);
    }
    if (w->refusal == NULL) {
        w->refusal = ls_applier_fault(&w->traits, e);
    }
    if (w->difference == NULL) {
        w->difference = ls_applier_difference(&w->traits, e);
    }
    w->inserts_repeatable_ids |=
        w->may_repeat_ids && e->inserts && !w->inserts_repeatable_ids &&
        ls_generated_ids_may_repeat((struct ls_piece[]){e->schema, e->table});
    const uint64_t referenced = w->traits.links.columns;
    const struct ls_table_write write = {.inserts = e->inserts,
                                         .updates = e->updates,
                                         .deletes = e->deletes,
                                         .changes_referenced =
                                             e->updates && referenced != 0 &&
                                             ls_update_may_change(&e->map, &e->event, referenced),
                                         .skips_foreign_key_checks = e->skips_foreign_key_checks,
                                         .skips_unique_checks = e->skips_unique_checks,
                                         .text_keys = ls_cut_texts_of_event(&w->traits, e)};
    ls_order_add(&w->order, &w->traits, &write);
    ls_stream_keys_add(&w->stream_keys, (struct ls_piece[]){e->schema, e->table}, &w->traits,
                       &write);
    ls_fill_values_of_event(&w->traits, e, &write, w->removed, &w->filled);
    if (w->filled.count > FILLS_HELD_MAX) { /* only their tables would be sent */
        ls_fill_set_finish(&w->filled, LS_FILLS_SENT_MAX);
    }
    w->changes_referenced |= write.changes_referenced;
    w->needs_sync |= !ls_write_is_repeatable(&w->traits, &write);
}

static enum ls_rc add_fills(struct ls_ws_builder *b, struct ls_fill_set *filled)
{
    size_t size;

    if (filled->count == 0) {
        return LS_OK;
    }
    ls_fill_set_finish(filled, LS_FILLS_SENT_MAX);
    void *bytes = ls_fill_set_encode(filled, &size);
    const enum ls_rc rc = ls_ws_add_data(b, bytes, size, false);
    free(bytes);
    return rc;
}

/* The server turns each failure of a fragment into a deadlock error. */
static enum ls_rc refuse(uint32_t flags, const char *reason)
{
    if ((flags & LS_WS_TRX_END) != 0 && !ls_hooks_have("error-handler")) {
        (void)ls_server_fail_statement(reason); /* nothing would reword the server's own error */
    } else if ((flags & LS_WS_TRX_END) != 0) {
        ls_server_explain_failure(reason);
    } else {
        ls_info("A streamed transaction gets error 1213. %s", reason);
    }
    return LS_E_INTERRUPTED;
}

static enum ls_rc complete(struct ls_provider *p, struct ls_trx *trx, struct walk *w)
{
    ls_fill_set_finish(w->removed, SIZE_MAX);
    trx->ids_seen = trx->id_tables.count > 0 ? ls_monitor_position(&p->apply_order) : 0;
    if (ls_node_fills_missed(p, trx) || ls_generated_ids_are_overtaken(&trx->id_tables, trx->id) ||
        (trx->may_repeat_ids && !ls_generated_ids_began_after_switch(trx->id))) {
        atomic_fetch_add(&p->counters.local_cert_failures, 1);
        return LS_E_BUSY;
    }
    if (w->stream_keys.rc != LS_OK) {
        return w->stream_keys.rc;
    }
    const enum ls_rc rc = w->order.removes ? ls_cascade_times_add(trx) : LS_OK;
    return rc == LS_OK ? add_fills(trx->builder, &w->filled) : rc;
}

/* Corrects the definition of a CREATE TABLE ... SELECT, or sets the refusal. */
static enum ls_rc correct_definition(struct ls_ws_builder *b, const char **refusal)
{
    size_t size;

    if (*refusal != NULL || !ls_generated_table_is_in(ls_ws_ordered_data(b))) {
        return LS_OK;
    }
    void *events = ls_ws_take_ordered_data(b, &size);
    *refusal = ls_generated_table_correct(events, size);
    const enum ls_rc rc = ls_ws_add_data(b, events, size, true);
    ls_spill_free(events);
    return rc;
}

enum ls_rc ls_ordering_decide(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags)
{
    if (!ls_server_has_tables()) {
        return LS_OK;
    }
    const struct ls_write_facts facts = {.is_flagged = (*flags & LS_WS_PA_UNSAFE) != 0,
                                         .has_secondary_reference =
                                             trx->rows.has_secondary_reference};
    struct walk w = {.order = ls_order_begin(&facts),
                     .may_repeat_ids = trx->may_repeat_ids,
                     .removed = &trx->rows.removed,
                     .stream_keys = ls_stream_keys_begin(p, trx, *flags)};
    const bool only_rows = ls_table_writes_each(ls_ws_ordered_data(trx->builder), add_event, &w);

    if (facts.is_flagged && w.order.removes) {
        ls_fill_values_of_cascades(&trx->rows, w.removed, w.changes_referenced ? &w.filled : NULL);
        ls_stream_keys_add_cascades(&w.stream_keys, w.changes_referenced);
    }
    *flags |= w.order.alone || !only_rows ? LS_WS_PA_UNSAFE : 0;
    trx->needs_sync |= w.needs_sync || !only_rows;
    ls_server_explain_failure(NULL); /* a BF abort may have overtaken the last refusal */
    enum ls_rc rc = only_rows ? LS_OK : ls_unsafe_writes_check_statements(trx, &w.difference);
    if (rc == LS_OK && !only_rows) {
        rc = correct_definition(trx->builder, &w.refusal);
    }
    if (w.refusal == NULL && (w.inserts_repeatable_ids || (trx->may_repeat_ids && !only_rows))) {
        w.refusal = ls_unshared_ids_refusal(p, trx);
    }
    if (w.refusal == NULL && (*flags & LS_WS_ROLLBACK) == 0) {
        w.refusal = ls_unshared_sequence_refusal(trx);
    }
    if (w.refusal == NULL && w.difference != NULL) {
        w.refusal = ls_unsafe_writes_refusal(p, w.difference);
    }
    if (rc == LS_OK) {
        rc = w.refusal != NULL ? refuse(*flags, w.refusal) : complete(p, trx, &w);
    }
    if (rc == LS_OK && w.leaves_innodb) {
        rc = ls_other_engines_stamp(p, trx, flags);
    }
    ls_fill_set_free(&w.filled);
    return rc;
}
