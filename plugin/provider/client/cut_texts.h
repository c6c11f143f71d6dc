/* Looks in a row event for unique texts whose key the server may have cut
 * (certification/traits/weighted_text.h). */
#ifndef LS_PROVIDER_CLIENT_CUT_TEXTS_H
#define LS_PROVIDER_CLIENT_CUT_TEXTS_H

#include "certification/order/order.h"
#include "plugin/binlog/table_writes.h"

/* Returns whether the server's keys cover the unique texts of this row event whole, or may be
 * cut. */
enum ls_text_keys ls_cut_texts_of_event(const struct ls_table_traits *table,
                                        const struct ls_row_event *e);

#endif
