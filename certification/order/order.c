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

/* It then searches for children, and no key names the ones that it does not find. */
static bool removes_parent(const struct ls_table_traits *t, const struct ls_table_write *w)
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

    return ls_table_is_plain(t) && is_checked(t, w) && !removes_parent(t, w) &&
           (only_inserts || ls_table_has(t, LS_TRAIT_PRIMARY_KEY));
}

/* A child that is checked against a unique key meets the lock of a parent that is being removed. */
static uint64_t fills_of(const struct ls_write_facts *f, const struct ls_table_traits *t,
                         const struct ls_table_write *w)
{
    if (!w->inserts && !w->updates) {
        return 0;
    }
    if (is_unknown(t)) {
        return LS_SET_ALL;
    }
    if (f->is_flagged && w->changes_referenced) { /* ON UPDATE CASCADE checks no row of its own */
        return f->written | t->links.parents;
    }
    return w->skips_foreign_key_checks ? t->links.parents : t->links.parents_of_many;
}

static uint64_t reliance_of(const struct ls_write_facts *f, const struct ls_table_traits *t,
                            const struct ls_table_write *w)
{
    if (removes_parent(t, w)) {
        return is_unknown(t) ? LS_SET_ALL
                             : ls_set_of_table(t->name) | (f->is_flagged ? f->written : 0);
    }
    const bool is_checked_by_server = ls_table_has(t, LS_TRAIT_PERIOD | LS_TRAIT_HASH_KEY);
    return is_checked_by_server && (w->inserts || w->updates) ? ls_set_of_table(t->name) : 0;
}

struct ls_order ls_order_begin(const struct ls_write_facts *facts)
{
    return (struct ls_order){.alone = facts->is_flagged || facts->has_secondary_reference};
}

void ls_order_add(struct ls_order *order, const struct ls_write_facts *facts,
                  const struct ls_table_traits *table, const struct ls_table_write *write)
{
    LS_ASSERT(write->inserts || write->updates || write->deletes);
    LS_ASSERT(write->updates || !write->changes_referenced);
    order->alone |= !is_ordered_by_keys(table, write);
    order->removes |= removes_parent(table, write);
    order->fills |= fills_of(facts, table, write);
    order->relies_on |= reliance_of(facts, table, write);
    /* Whatever the keys miss must happen in the same order on all nodes. */
    LS_ASSERT(order->alone || (!order->removes && order->fills == 0 && order->relies_on == 0));
}
