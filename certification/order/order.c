/* Lists the kinds of write that their keys order. Widen that list only with test/races. */
#include "certification/order/order.h"

#include "wsrep/base/assert.h"

static bool is_unknown(const struct ls_table_traits *t)
{
    return !t->links.known || ls_table_has(t, LS_TRAIT_UNKNOWN);
}

static bool may_have_children(const struct ls_table_traits *t)
{
    return is_unknown(t) || t->links.from_children != LS_LINK_NONE;
}

bool ls_write_removes_parent(const struct ls_table_traits *t, const struct ls_table_write *w)
{
    return may_have_children(t) &&
           (w->deletes || w->changes_referenced || (w->updates && is_unknown(t)));
}

/* Without foreign key checks a child has no key for its parent. Without both kinds of check, an
 * applier locks the whole table if that is still empty on its node. */
static bool is_checked(const struct ls_table_traits *t, const struct ls_table_write *w)
{
    return !w->skips_foreign_key_checks ||
           (t->links.to_parents == LS_LINK_NONE && !w->skips_unique_checks);
}

static bool is_ordered_by_keys(const struct ls_table_traits *t, const struct ls_table_write *w)
{
    const bool only_inserts = !w->updates && !w->deletes;

    return ls_table_is_plain(t) && is_checked(t, w) && !ls_write_removes_parent(t, w) &&
           w->text_keys == LS_TEXT_KEYS_WHOLE &&
           (only_inserts || ls_table_has(t, LS_TRAIT_PRIMARY_KEY));
}

/* A child that is checked against a unique key meets the lock of a parent that is being removed. */
bool ls_write_fills(enum ls_link_kind kind, const struct ls_table_write *w)
{
    return (w->inserts || w->updates) && kind != LS_LINK_NONE &&
           (kind == LS_LINK_TO_MANY || w->skips_foreign_key_checks);
}

struct ls_order ls_order_begin(const struct ls_write_facts *facts)
{
    return (struct ls_order){.alone = facts->is_flagged || facts->has_secondary_reference};
}

void ls_order_add(struct ls_order *order, const struct ls_table_traits *table,
                  const struct ls_table_write *write)
{
    LS_ASSERT(write->inserts || write->updates || write->deletes);
    LS_ASSERT(write->updates || !write->changes_referenced);
    order->alone |= !is_ordered_by_keys(table, write);
    order->removes |= ls_write_removes_parent(table, write);
    /* Whatever the keys miss must happen in the same order on all nodes. */
    LS_ASSERT(order->alone || (!order->removes && !ls_write_fills(table->links.to_parents, write)));
}

/* These traits need an order, but the primary key names each row that a write locks. */
static bool keys_name_locks(const struct ls_table_traits *t)
{
    struct ls_table_traits rest = *t;

    if (ls_table_has(t, LS_TRAIT_PRIMARY_KEY)) {
        rest.has &= ~(uint32_t)(LS_TRAIT_VERSIONED | LS_TRAIT_BY_TRANSACTION | LS_TRAIT_OWN_DOC_ID);
    }
    return ls_table_is_plain(&rest);
}

struct ls_stream_needs ls_stream_needs_of(const struct ls_table_traits *t,
                                          const struct ls_table_write *w)
{
    const bool has_parents = t->links.to_parents != LS_LINK_NONE;

    if (ls_table_has(t, LS_TRAIT_SEQUENCE) ||
        !ls_table_has(t, LS_TRAIT_INNODB | LS_TRAIT_UNKNOWN)) {
        return (struct ls_stream_needs){}; /* a stream holds no row locks there */
    }
    return (struct ls_stream_needs){
        .excludes_table = !keys_name_locks(t) || w->text_keys == LS_TEXT_KEYS_CUT ||
                          (w->skips_foreign_key_checks && w->skips_unique_checks),
        .excludes_parents = !t->links.known || t->links.to_parents > LS_LINK_TO_PRIMARY ||
                            (has_parents && w->skips_foreign_key_checks),
        .shows_presence = has_parents || ls_weighted_columns_count(&t->texts) > 0};
}

/* The only key of such a row is its old primary key. */
bool ls_cascade_has_keys(const struct ls_table_traits *t, bool moves)
{
    return !moves && ls_table_has(t, LS_TRAIT_PRIMARY_KEY);
}

struct ls_stream_needs ls_stream_needs_of_cascade(const struct ls_table_traits *t, bool moves)
{
    struct ls_stream_needs needs = ls_stream_needs_of(t, &(struct ls_table_write){.deletes = true});

    needs.excludes_table |= !ls_cascade_has_keys(t, moves);
    return needs;
}
