/* Decides whether a crash may take a committed write out of InnoDB, so that it is applied again
 * from the write-set log (rule 61, single sync). certification/README.md gives the reasons. */
#ifndef LS_CERT_ORDER_REPEAT_H
#define LS_CERT_ORDER_REPEAT_H

#include "certification/order/order.h"

/* Whether the write can start a cascade. True also if the table's links are not known. */
bool ls_write_may_cascade(const struct ls_table_traits *table, const struct ls_table_write *write);

/* Whether the write is known to be safe to apply twice. An insert needs no links. */
bool ls_write_is_repeatable(const struct ls_table_traits *table,
                            const struct ls_table_write *write);

#endif
