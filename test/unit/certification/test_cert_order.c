/* The rules from a table's traits and a kind of write to the order of applying. */
#include "certification/order/order.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define KEYED (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY)

enum {
    INSERT = 1,
    UPDATE = 2,
    DELETE = 4,
    REKEY = 8 | UPDATE,
    NO_FK = 16,
    NO_UNIQUE = 32,
    CUT = 64,
    FREED = 128
};
enum { NONE = LS_LINK_NONE, PRIMARY, UNIQUE, MANY };

struct row {
    const char *what;
    uint32_t has;
    int to_parents, from_children, write;
    bool alone, removes, fills;
};

static const struct row rows[] = {
    {"any write to a plain table", KEYED, NONE, NONE, INSERT | UPDATE | DELETE, false, false,
     false},
    {"a full-text index", KEYED | LS_TRAIT_FULLTEXT, NONE, NONE, UPDATE, false, false, false},
    {"an ordinary child", KEYED, PRIMARY, NONE, INSERT | UPDATE | DELETE, false, false, false},
    {"a new or updated parent", KEYED, PRIMARY, PRIMARY, INSERT | UPDATE, false, false, false},
    {"a new row without a key", LS_TRAIT_INNODB, PRIMARY, NONE, INSERT, false, false, false},
    {"no checks, and nothing to check", KEYED, NONE, NONE, INSERT | NO_FK, false, false, false},
    {"a deleted parent", KEYED, NONE, PRIMARY, DELETE, true, true, false},
    {"a parent's new key", KEYED, NONE, PRIMARY, REKEY, true, true, false},
    {"an update without a key", LS_TRAIT_INNODB, NONE, NONE, UPDATE, true, false, false},
    {"a delete without a key", LS_TRAIT_INNODB, NONE, NONE, DELETE, true, false, false},
    {"a child of a unique key", KEYED, UNIQUE, NONE, INSERT, true, false, false},
    {"its parent", KEYED, NONE, UNIQUE, INSERT | UPDATE, true, false, false},
    {"a child of many", KEYED, MANY, NONE, INSERT, true, false, true},
    {"its deletion", KEYED, MANY, NONE, DELETE, true, false, false},
    {"one of its parents", KEYED, NONE, MANY, DELETE, true, true, false},
    {"an unchecked child", KEYED, PRIMARY, NONE, INSERT | NO_FK, true, false, true},
    {"a bulk insert", KEYED, NONE, NONE, INSERT | NO_FK | NO_UNIQUE, true, false, false},
    {"a cut text", KEYED, NONE, NONE, INSERT | CUT, true, false, false},
    {"a deleted text that is not shown", KEYED, NONE, NONE, DELETE | FREED, true, false, false},
    {"a period", KEYED | LS_TRAIT_PERIOD, NONE, NONE, INSERT, true, false, false},
    {"a hash", KEYED | LS_TRAIT_HASH_KEY, NONE, NONE, UPDATE, true, false, false},
    {"another engine", LS_TRAIT_PRIMARY_KEY, NONE, NONE, INSERT, true, false, false},
    {"an unknown insert", KEYED | LS_TRAIT_UNKNOWN, NONE, NONE, INSERT, true, false, false},
    {"an unknown delete", KEYED | LS_TRAIT_UNKNOWN, NONE, NONE, DELETE, true, true, false},
};

static struct ls_table_traits table_of(uint32_t has, int to_parents, int from_children)
{
    return (struct ls_table_traits){.has = has,
                                    .links = {.known = true,
                                              .to_parents = (enum ls_link_kind)to_parents,
                                              .from_children = (enum ls_link_kind)from_children}};
}

static struct ls_table_write write_of(int kind)
{
    return (struct ls_table_write){.inserts = (kind & INSERT) != 0,
                                   .updates = (kind & UPDATE) != 0,
                                   .deletes = (kind & DELETE) != 0,
                                   .changes_referenced = (kind & REKEY) == REKEY,
                                   .skips_foreign_key_checks = (kind & NO_FK) != 0,
                                   .skips_unique_checks = (kind & NO_UNIQUE) != 0,
                                   .text_keys = (kind & CUT) != 0     ? LS_TEXT_KEYS_CUT
                                                : (kind & FREED) != 0 ? LS_TEXT_KEYS_FREED
                                                                      : LS_TEXT_KEYS_WHOLE};
}

static struct ls_order order_of(struct ls_write_facts facts, struct ls_table_traits table, int kind)
{
    const struct ls_table_write write = write_of(kind);
    struct ls_order order = ls_order_begin(&facts);

    ls_order_add(&order, &table, &write);
    return order;
}

static void test_table(void **state)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *r = &rows[i];
        const struct ls_table_traits table = table_of(r->has, r->to_parents, r->from_children);
        const struct ls_table_write write = write_of(r->write);
        const struct ls_order order = order_of((struct ls_write_facts){}, table, r->write);

        if (order.alone != r->alone || order.removes != r->removes ||
            ls_write_fills(table.links.to_parents, &write) != r->fills) {
            fail_msg("%s", r->what);
        }
    }
}

/* So a trait that is added later is not plain until someone lists it. */
static void test_only_listed_traits_are_plain(void **state)
{
    for (int bit = 0; bit < 32; bit++) {
        const uint32_t trait = UINT32_C(1) << bit;
        const struct ls_table_traits table = table_of(KEYED | trait, NONE, NONE);

        assert_int_equal(ls_table_is_plain(&table),
                         (trait & (KEYED | LS_TRAIT_FULLTEXT | LS_TRAIT_VIRTUAL_INDEX |
                                   LS_TRAIT_SPATIAL | LS_TRAITS_OF_FORMULAS)) != 0);
    }
    assert_false(ls_table_is_plain(&(struct ls_table_traits){}));
    assert_false(ls_table_is_plain(&(struct ls_table_traits){.has = KEYED}));
}

/* The rules assert that nothing which the keys miss is applied beside other write-sets. */
static void test_all_combinations(void **state)
{
    for (uint32_t has = 0; has < 2 * LS_TRAIT_UNKNOWN; has++) {
        for (int n = 0; n < 4 * 4 * 64 * 2; n++) {
            const int kind = n >> 4 & 63;
            const struct ls_write_facts facts = {.is_flagged = n >> 10 != 0};
            const struct ls_table_traits table = table_of(has, n & 3, n >> 2 & 3);

            if ((kind & (INSERT | UPDATE | DELETE)) != 0 && !order_of(facts, table, kind).alone) {
                assert_true(ls_table_is_plain(&table) && !facts.is_flagged);
            }
        }
    }
}

static void test_a_secondary_reference_outweighs_the_traits(void **state)
{
    const struct ls_write_facts facts = {.has_secondary_reference = true};

    assert_true(order_of(facts, table_of(KEYED, NONE, NONE), INSERT).alone);
}

static const struct stream_row {
    const char *what;
    uint32_t has;
    int to_parents, from_children, write;
    bool excludes_table, excludes_parents;
} stream_rows[] = {
    {"any write to a plain table", KEYED, NONE, NONE, INSERT | UPDATE | DELETE, false, false},
    {"an ordinary child", KEYED, PRIMARY, NONE, INSERT | UPDATE | DELETE, false, false},
    {"an ordinary parent", KEYED, NONE, PRIMARY, DELETE | REKEY, false, false},
    {"a versioned table", KEYED | LS_TRAIT_VERSIONED, NONE, NONE, UPDATE, false, false},
    {"a table without a key", LS_TRAIT_INNODB, NONE, NONE, INSERT | DELETE, false, false},
    {"a sequence", LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE, NONE, NONE, INSERT, false, false},
    {"another engine", LS_TRAIT_PRIMARY_KEY, NONE, NONE, INSERT, false, false},
    {"a deleted text that is not shown", KEYED, NONE, NONE, DELETE | FREED, false, false},
    {"a cut text", KEYED, PRIMARY, NONE, INSERT | CUT, true, false},
    {"a period", KEYED | LS_TRAIT_PERIOD, PRIMARY, NONE, INSERT, true, false},
    {"a hash", KEYED | LS_TRAIT_HASH_KEY, NONE, NONE, INSERT, true, false},
    {"an unknown table", LS_TRAIT_UNKNOWN, NONE, NONE, INSERT, true, false},
    {"a bulk insert", KEYED, NONE, NONE, INSERT | NO_FK | NO_UNIQUE, true, false},
    {"the parent of a unique key", KEYED, NONE, UNIQUE, DELETE, true, false},
    {"its child", KEYED, UNIQUE, NONE, INSERT, true, true},
    {"an unchecked child", KEYED, PRIMARY, NONE, INSERT | NO_FK, false, true},
};

static void test_needs_of_an_open_stream(void **state)
{
    for (size_t i = 0; i < sizeof(stream_rows) / sizeof(stream_rows[0]); i++) {
        const struct stream_row *r = &stream_rows[i];
        const struct ls_table_traits table = table_of(r->has, r->to_parents, r->from_children);
        const struct ls_table_write write = write_of(r->write);
        const struct ls_stream_needs needs = ls_stream_needs_of(&table, &write);

        if (needs.excludes_table != r->excludes_table ||
            needs.excludes_parents != r->excludes_parents) {
            fail_msg("%s", r->what);
        }
    }
}

static void test_needs_of_a_cascade(void **state)
{
    const struct ls_table_traits keyed = table_of(KEYED, PRIMARY, NONE);
    const struct ls_table_traits keyless = table_of(LS_TRAIT_INNODB, PRIMARY, NONE);

    assert_false(ls_stream_needs_of_cascade(&keyed, false).excludes_table);
    assert_true(ls_stream_needs_of_cascade(&keyed, true).excludes_table);
    assert_true(ls_stream_needs_of_cascade(&keyless, false).excludes_table);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_only_listed_traits_are_plain),
        cmocka_unit_test(test_needs_of_an_open_stream),
        cmocka_unit_test(test_needs_of_a_cascade),
        cmocka_unit_test(test_all_combinations),
        cmocka_unit_test(test_a_secondary_reference_outweighs_the_traits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
