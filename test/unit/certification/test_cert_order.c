/* The rules from a table's traits and a kind of write to the order of applying. */
#include "certification/order/fills.h"
#include "certification/order/order.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define KEYED (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY)
#define NAME 3
#define SELF (UINT64_C(1) << NAME)
#define PARENT (UINT64_C(1) << 7)
#define CASCADED (UINT64_C(1) << 9)

enum { INSERT = 1, UPDATE = 2, DELETE = 4, REKEY = 8 | UPDATE, NO_FK = 16, NO_UNIQUE = 32 };
enum { NONE = LS_LINK_NONE, PRIMARY, UNIQUE, MANY };

struct row {
    const char *what;
    uint32_t has;
    int to_parents, from_children, write;
    bool alone;
    uint64_t relies_on, fills;
};

static const struct row rows[] = {
    {"any write to a plain table", KEYED, NONE, NONE, INSERT | UPDATE | DELETE, false, 0, 0},
    {"a full-text index", KEYED | LS_TRAIT_FULLTEXT, NONE, NONE, UPDATE, false, 0, 0},
    {"an ordinary child", KEYED, PRIMARY, NONE, INSERT | UPDATE | DELETE, false, 0, 0},
    {"a new or updated parent", KEYED, PRIMARY, PRIMARY, INSERT | UPDATE, false, 0, 0},
    {"a new row without a key", LS_TRAIT_INNODB, PRIMARY, NONE, INSERT, false, 0, 0},
    {"no checks, and nothing to check", KEYED, NONE, NONE, INSERT | NO_FK, false, 0, 0},
    {"a deleted parent", KEYED, NONE, PRIMARY, DELETE, true, SELF, 0},
    {"a parent's new key", KEYED, NONE, PRIMARY, REKEY, true, SELF, 0},
    {"an update without a key", LS_TRAIT_INNODB, NONE, NONE, UPDATE, true, 0, 0},
    {"a delete without a key", LS_TRAIT_INNODB, NONE, NONE, DELETE, true, 0, 0},
    {"a child of a unique key", KEYED, UNIQUE, NONE, INSERT, true, 0, 0},
    {"its parent", KEYED, NONE, UNIQUE, INSERT | UPDATE, true, 0, 0},
    {"a child of many", KEYED, MANY, NONE, INSERT, true, 0, PARENT},
    {"its deletion", KEYED, MANY, NONE, DELETE, true, 0, 0},
    {"one of its parents", KEYED, NONE, MANY, DELETE, true, SELF, 0},
    {"an unchecked child", KEYED, PRIMARY, NONE, INSERT | NO_FK, true, 0, PARENT},
    {"a bulk insert", KEYED, NONE, NONE, INSERT | NO_FK | NO_UNIQUE, true, 0, 0},
    {"a period", KEYED | LS_TRAIT_PERIOD, NONE, NONE, INSERT, true, SELF, 0},
    {"a hash", KEYED | LS_TRAIT_HASH_KEY, NONE, NONE, UPDATE, true, SELF, 0},
    {"another engine", LS_TRAIT_PRIMARY_KEY, NONE, NONE, INSERT, true, 0, 0},
    {"an unknown insert", KEYED | LS_TRAIT_UNKNOWN, NONE, NONE, INSERT, true, 0, LS_SET_ALL},
    {"an unknown delete", KEYED | LS_TRAIT_UNKNOWN, NONE, NONE, DELETE, true, LS_SET_ALL, 0},
};

static struct ls_table_traits table_of(uint32_t has, int to_parents, int from_children)
{
    return (struct ls_table_traits){.name = NAME,
                                    .has = has,
                                    .links = {.known = true,
                                              .to_parents = (enum ls_link_kind)to_parents,
                                              .from_children = (enum ls_link_kind)from_children,
                                              .parents = to_parents != NONE ? PARENT : 0,
                                              .parents_of_many = to_parents == MANY ? PARENT : 0}};
}

static struct ls_order order_of(struct ls_write_facts facts, struct ls_table_traits table, int kind)
{
    const struct ls_table_write write = {.inserts = (kind & INSERT) != 0,
                                         .updates = (kind & UPDATE) != 0,
                                         .deletes = (kind & DELETE) != 0,
                                         .changes_referenced = (kind & REKEY) == REKEY,
                                         .skips_foreign_key_checks = (kind & NO_FK) != 0,
                                         .skips_unique_checks = (kind & NO_UNIQUE) != 0};
    struct ls_order order = ls_order_begin(&facts);

    ls_order_add(&order, &facts, &table, &write);
    return order;
}

static void test_table(void **state)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *r = &rows[i];
        const struct ls_table_traits table = table_of(r->has, r->to_parents, r->from_children);
        const struct ls_order order = order_of((struct ls_write_facts){0}, table, r->write);

        if (order.alone != r->alone || order.relies_on != r->relies_on || order.fills != r->fills) {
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
                         (trait & (KEYED | LS_TRAIT_FULLTEXT | LS_TRAIT_VIRTUAL_INDEX)) != 0);
    }
    assert_false(ls_table_is_plain(&(struct ls_table_traits){0}));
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

static void test_cascades_reach_further_tables(void **state)
{
    const struct ls_write_facts facts = {.is_flagged = true, .written = SELF | CASCADED};
    const struct ls_table_traits parent = table_of(KEYED, NONE, PRIMARY);

    assert_int_equal(order_of(facts, parent, DELETE).relies_on, SELF | CASCADED);
    assert_int_equal(order_of(facts, parent, DELETE).fills, 0);
    assert_int_equal(order_of(facts, parent, REKEY).fills, SELF | CASCADED);
    assert_true(
        order_of((struct ls_write_facts){.has_secondary_reference = true}, parent, INSERT).alone);
}

static void test_fills(void **state)
{
    struct ls_fills f = {0};
    uint8_t note[1 + LS_FILLS_NOTE_SIZE] = {0};

    assert_false(ls_fills_may_be_missed(&f, LS_SET_ALL, 0, 0));
    ls_fills_add(&f, PARENT, 10);
    ls_fills_applied(&f, 9, 100);
    assert_true(ls_fills_may_be_missed(&f, PARENT | SELF, 1000, 0));
    assert_false(ls_fills_may_be_missed(&f, SELF, 0, 0));
    assert_false(ls_fills_may_be_missed(&f, PARENT, 0, 10)); /* its own fragment */
    ls_fills_applied(&f, 10, 200);
    ls_fills_applied(&f, 11, 300);
    assert_true(ls_fills_may_be_missed(&f, PARENT, 199, 0));
    assert_false(ls_fills_may_be_missed(&f, PARENT, 200, 0));

    assert_int_equal(ls_fills_note_read(note, sizeof(note)), 0);
    ls_fills_note_write(PARENT, note + 1);
    assert_int_equal(ls_fills_note_read(note, sizeof(note)), PARENT);
    assert_int_equal(ls_fills_note_read(note + 2, sizeof(note) - 2), 0);
    assert_int_equal(ls_fills_note_read(NULL, 0), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_only_listed_traits_are_plain),
        cmocka_unit_test(test_all_combinations),
        cmocka_unit_test(test_cascades_reach_further_tables),
        cmocka_unit_test(test_fills),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
