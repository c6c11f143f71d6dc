/* Collects the values of parents that a local write-set removes, and those to which it adds a child
 * without meeting such a removal's lock (certification/order/fills.h). */
#ifndef LS_PROVIDER_CLIENT_FILL_VALUES_H
#define LS_PROVIDER_CLIENT_FILL_VALUES_H

#include "certification/order/fills.h"
#include "certification/order/order.h"
#include "plugin/binlog/table_writes.h"

struct ls_trx_rows;

void ls_fill_values_of_event(const struct ls_table_traits *table, const struct ls_row_event *e,
                             const struct ls_table_write *write, struct ls_fill_set *removed,
                             struct ls_fill_set *filled);

/* For a write-set in which a cascade has run. Its rows have no events, so their values are unknown.
 * filled: NULL unless it may have given children new values. */
void ls_fill_values_of_cascades(const struct ls_trx_rows *rows, struct ls_fill_set *removed,
                                struct ls_fill_set *filled);

#endif
