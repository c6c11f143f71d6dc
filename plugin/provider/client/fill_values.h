/* Collects the removals and the fills of a local write-set (certification/order/fills.h). A
 * *removal* takes away a parent's value. A *fill* adds a child of such a value without meeting the
 * lock of a concurrent removal. */
#ifndef LS_PROVIDER_CLIENT_FILL_VALUES_H
#define LS_PROVIDER_CLIENT_FILL_VALUES_H

#include "certification/order/fills.h"
#include "certification/order/order.h"
#include "plugin/binlog/table_writes.h"

struct ls_trx_rows;

/* Adds the removals of one row event to `removed`, and its fills to `filled`. Adds LS_FILL_ANY if
 * the table's foreign keys cannot be read. */
void ls_fill_values_of_event(const struct ls_table_traits *table, const struct ls_row_event *e,
                             const struct ls_table_write *write, struct ls_fill_set *removed,
                             struct ls_fill_set *filled);

/* Adds the removals and fills that a write-set's cascades may have made. Their rows have no events,
 * so the values are unknown. `filled` is NULL unless a cascade may have given children new
 * values. */
void ls_fill_values_of_cascades(const struct ls_trx_rows *rows, struct ls_fill_set *removed,
                                struct ls_fill_set *filled);

#endif
