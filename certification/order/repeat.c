/* Lists the traits with which InnoDB's recovery takes back all of a write, or none. */
#include "certification/order/repeat.h"

/* A sequence is never rolled back, but each of its events stores its whole state. */
#define REPEATABLE_TRAITS                                                                          \
    (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY | LS_TRAIT_HASH_KEY | LS_TRAIT_INEXACT_KEY |           \
     LS_TRAIT_PERIOD | LS_TRAIT_VERSIONED | LS_TRAIT_BY_TRANSACTION | LS_TRAIT_SEQUENCE |          \
     LS_TRAIT_VIRTUAL_INDEX | LS_TRAIT_SPATIAL | LS_TRAITS_OF_FORMULAS)

/* With these, InnoDB chooses a row's full-text id itself, and writes no row that the events lack.
 */
#define FULLTEXT_TRAITS                                                                            \
    (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY | LS_TRAIT_INEXACT_KEY | LS_TRAIT_FULLTEXT)

static bool are_listed(uint32_t traits)
{
    return (traits & ~(uint32_t)REPEATABLE_TRAITS) == 0;
}

/* Only the removal of a document is committed apart from its row. */
static bool removes_no_document(const struct ls_table_traits *table,
                                const struct ls_table_write *write)
{
    return (table->has & ~(uint32_t)FULLTEXT_TRAITS) == 0 && !write->deletes &&
           (!write->updates || write->keeps_searched);
}

bool ls_write_may_cascade(const struct ls_table_traits *table, const struct ls_table_write *write)
{
    if (!table->links.known) {
        return write->updates || write->deletes;
    }
    return table->links.reached != 0 && (write->deletes || write->changes_referenced);
}

bool ls_write_is_repeatable(const struct ls_table_traits *table, const struct ls_table_write *write)
{
    return ls_table_has(table, LS_TRAIT_INNODB) &&
           (are_listed(table->has) || removes_no_document(table, write)) &&
           (!ls_write_may_cascade(table, write) ||
            (table->links.known && are_listed(table->links.reached)));
}
