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
};

struct ls_order {
    bool alone;   /* it is applied after all earlier write-sets, and before all later ones */
    bool removes; /* it takes a value from a parent, so a cascade may run when it is applied */
};

/* It then searches for children, and no key names the ones that it does not find. */
bool ls_write_removes_parent(const struct ls_table_traits *t, const struct ls_table_write *w);
/* Whether it may add a child by such a foreign key, and miss the lock of a parent that another
 * transaction is removing (fills.h). */
bool ls_write_fills(enum ls_link_kind kind, const struct ls_table_write *w);

/* Start with this, and add each table that has row events. */
struct ls_order ls_order_begin(const struct ls_write_facts *facts);
void ls_order_add(struct ls_order *order, const struct ls_table_traits *table,
                  const struct ls_table_write *write);

#endif
