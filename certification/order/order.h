/* Decides on a write-set's origin whether its keys are enough to order it. certification/README.md
 * gives the reasons. */
#ifndef LS_CERT_ORDER_ORDER_H
#define LS_CERT_ORDER_ORDER_H

#include "certification/traits/traits.h"

/* What the row events of a write-set do to one table. */
struct ls_table_write {
    bool inserts, updates, deletes;
    bool changes_referenced; /* an update may change one of traits.links.columns */
    bool skips_foreign_key_checks, skips_unique_checks;
};

/* What is known of the write-set as a whole. */
struct ls_write_facts {
    /* The server wants it applied alone. That is its only sign of a cascade, which has no events.
     */
    bool is_flagged;
    bool has_secondary_reference; /* a key has shown that, whatever the traits say */
    uint64_t written; /* the set of tables for which the server has passed a written row's key */
};

struct ls_order {
    bool alone;   /* it is applied after all earlier write-sets, and before all later ones */
    bool removes; /* it takes a value from a parent, so a cascade may run when it is applied */
    /* Sets of tables, for fills.h. It relies on the absence of rows without holding a lock there,
     * because it has removed a parent or has a period; it adds rows that such a write-set of
     * another session may not have met. */
    uint64_t relies_on, fills;
};

/* Start with this, and add each table that has row events. */
struct ls_order ls_order_begin(const struct ls_write_facts *facts);
void ls_order_add(struct ls_order *order, const struct ls_write_facts *facts,
                  const struct ls_table_traits *table, const struct ls_table_write *write);

#endif
