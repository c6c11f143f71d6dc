/* Decides on a write-set's origin whether its keys are enough to order it. certification/README.md
 * gives the reasons. */
#ifndef LS_CERT_ORDER_ORDER_H
#define LS_CERT_ORDER_ORDER_H

#include "certification/traits/traits.h"

/* Whether the keys of the rows' unique texts are whole (certification/traits/weighted_text.h). */
enum ls_text_keys {
    LS_TEXT_KEYS_WHOLE,
    LS_TEXT_KEYS_FREED, /* the rows are deleted, and the event leaves such a text out */
    LS_TEXT_KEYS_CUT,   /* one may be cut */
};

/* What the row events of a write-set do to one table. */
struct ls_table_write {
    bool inserts, updates, deletes;
    bool changes_referenced; /* an update may change one of traits.links.columns */
    bool keeps_searched;     /* the updates are known to change none of traits.searched */
    bool skips_foreign_key_checks, skips_unique_checks;
    enum ls_text_keys text_keys;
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

/* Whether the write may delete or change a value to which children refer. InnoDB then searches for
 * children, and no key names the ones that it does not find. */
bool ls_write_removes_parent(const struct ls_table_traits *t, const struct ls_table_write *w);
/* Whether the write has fills (fills.h): it may add a child by a foreign key of this kind, and miss
 * the lock of a parent that another transaction is removing. */
bool ls_write_fills(enum ls_link_kind kind, const struct ls_table_write *w);

/* Returns the order that a write-set needs before any of its tables is known. */
struct ls_order ls_order_begin(const struct ls_write_facts *facts);
/* Tightens the order by what the write-set does to one table. Call it for each table that has row
 * events. */
void ls_order_add(struct ls_order *order, const struct ls_table_traits *table,
                  const struct ls_table_write *write);

/* The further keys of a fragment that leaves its stream open. Without them, a write of another node
 * could pass certification and then meet the stream's locks. certification/README.md defines the
 * two kinds of key. */
struct ls_stream_needs {
    /* An exclusive table key, because the keys of this write can miss a conflict. */
    bool excludes_table;
    /* The same for each parent, because they do not name the parents that it locks or refers to. */
    bool excludes_parents;
    /* A presence key, because the keys of the other write can miss a conflict. */
    bool shows_presence;
};

/* Returns the further keys that such a fragment needs for its row events on one table. */
struct ls_stream_needs ls_stream_needs_of(const struct ls_table_traits *t,
                                          const struct ls_table_write *w);
/* Whether the rows that a cascade has written in this table have the keys of other writes to them.
 * Set `moves` if the cascade may be that of an update. */
bool ls_cascade_has_keys(const struct ls_table_traits *t, bool moves);
/* Returns the further keys that such a fragment needs for a cascade into this table. */
struct ls_stream_needs ls_stream_needs_of_cascade(const struct ls_table_traits *t, bool moves);

#endif
