/* Which new children a removal may have missed, and the values by which they are compared. */
#include "certification/order/fills.h"
#include "certification/order/link_value.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define ANY LS_FILL_ANY

static struct ls_fills fills;

static int reset(void **state)
{
    memset(&fills, 0, sizeof(fills));
    return 0;
}

static void add(uint64_t table, uint64_t value, int64_t seqno)
{
    const struct ls_fill_set set = {&(struct ls_parent_value){table, value}, 1, 1};
    size_t size;
    void *bytes = ls_fill_set_encode(&set, &size);

    assert_false(ls_fills_are_in((struct ls_piece){bytes, size - 1}));
    ls_fills_add(&fills, (struct ls_piece){bytes, size}, seqno);
    free(bytes);
}

static bool misses(uint64_t table, uint64_t value, uint64_t began, int64_t stored)
{
    const struct ls_fill_set removed = {&(struct ls_parent_value){table, value}, 1, 1};

    return ls_fills_may_be_missed(&fills, &removed, began, stored);
}

static void test_only_the_same_value_counts(void **state)
{
    assert_false(misses(ANY, ANY, 0, 0));
    add(7, 1, 10);
    assert_true(misses(7, 1, 1000, 0) && misses(7, ANY, 1000, 0) && misses(ANY, ANY, 1000, 0));
    assert_false(misses(7, 2, 0, 0) || misses(7 + 64, 1, 0, 0) || misses(8, ANY, 0, 0));
    add(8, ANY, 11);
    assert_true(misses(8, 5, 0, 0));
    assert_false(misses(9, 5, 0, 0));
    add(ANY, ANY, 12);
    assert_true(misses(9, 5, 0, 0));
}

static void test_only_concurrent_fills_count(void **state)
{
    add(7, 1, 10);
    assert_true(ls_fills_applied(&fills, 9, 100));
    assert_false(misses(7, 1, 0, 10));
    assert_false(ls_fills_applied(&fills, 10, 200));
    ls_fills_applied(&fills, 11, 300);
    assert_true(misses(7, 1, 199, 0));
    assert_false(misses(7, 1, 200, 0));
}

static void test_a_full_ring_forgets_values_and_not_tables(void **state)
{
    add(7, 1, 1);
    for (int i = 0; i < LS_FILLS_KEPT; i++) {
        add(8, 1, 2 + i);
    }
    assert_true(misses(7, 2, 1000, 0));
    assert_false(misses(9, 1, 1000, 0));
    ls_fills_applied(&fills, 1, 100);
    assert_true(misses(7, 2, 99, 0));
    assert_false(misses(7, 2, 100, 0));
}

static void test_a_large_set_keeps_its_tables(void **state)
{
    struct ls_fill_set set = {};

    for (uint64_t i = 0; i < 20; i++) {
        ls_fill_set_add(&set, (struct ls_parent_value){1 + i % 2, 1 + i % 10});
    }
    ls_fill_set_finish(&set, 10);
    assert_int_equal(set.count, 10);
    ls_fill_set_finish(&set, 9);
    assert_true(set.count == 2 && set.at[0].value == ANY && set.at[1].table == 2);
    ls_fill_set_free(&set);
}

static uint64_t value_of(uint16_t collation, const char *text)
{
    const struct ls_index_part column = {.type = LS_TYPE_VARCHAR, .collation = collation};
    const struct ls_fk_end end = {.count = 1,
                                  .forms = {(uint8_t)ls_value_form_of(&column, &column)}};

    return ls_link_value(&end, &(struct ls_piece){text, strlen(text)});
}

static void test_equal_texts_have_equal_values(void **state)
{
    const uint16_t general = 45, swedish = 232, binary = 63, latin1 = 8;

    assert_int_equal(value_of(general, "ab"), value_of(general, "AB  "));
    assert_int_not_equal(value_of(general, "ab"), value_of(general, "ac"));
    assert_int_equal(value_of(general, "\xc3\xa1\xc5\xbd"), value_of(general, "az"));
    assert_int_equal(value_of(general, "az"), value_of(latin1, "az"));
    assert_int_equal(value_of(latin1, "\xc3\xa1"), ANY);
    assert_int_equal(value_of(general, "\xc3\x9f"), ANY);
    assert_int_equal(value_of(general, "a\xc3"), ANY);
    assert_int_equal(value_of(general, "a\xcc\x81"), ANY);
    assert_int_equal(value_of(swedish, "v"), value_of(swedish, "w"));
    assert_int_not_equal(value_of(binary, "\xc3\xa1"), value_of(binary, "a"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_only_the_same_value_counts, reset),
        cmocka_unit_test_setup(test_only_concurrent_fills_count, reset),
        cmocka_unit_test_setup(test_a_full_ring_forgets_values_and_not_tables, reset),
        cmocka_unit_test(test_a_large_set_keeps_its_tables),
        cmocka_unit_test(test_equal_texts_have_equal_values),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
