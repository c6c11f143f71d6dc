/* How long who has lost a conflict waits: next to nothing where that is rare, more where many lose.
 */
#include "plugin/provider/client/backoff.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define START_US INT64_C(5000000000)
#define SECOND_US INT64_C(1000000)

static int setup(void **state)
{
    *state = malloc(sizeof(struct ls_backoff));
    if (*state == NULL) {
        return 1;
    }
    ls_backoff_init(*state);
    return 0;
}

static int teardown(void **state)
{
    ls_backoff_destroy(*state);
    free(*state);
    return 0;
}

/* For so many seconds, 1,000 transactions each, of which one in `each` is lost: the last wait. */
static int64_t run(struct ls_backoff *b, int64_t from_us, int seconds, int each)
{
    int64_t wait_us = 0;

    for (int i = 1; i <= seconds * 1000; i++) {
        bool lost = i % each == 0;
        int64_t us = ls_backoff_count(b, lost, from_us + i * 1000);
        if (lost) {
            wait_us = us;
        } else {
            assert_int_equal(us, 0);
        }
    }
    return wait_us;
}

static void test_a_rare_one_is_told_at_once(void **state)
{
    assert_in_range(ls_backoff_count(*state, true, START_US), 0, 6000);
    assert_in_range(run(*state, START_US + 60 * SECOND_US, 3, 500), 0, 2000);
}

/* At ordinary load a few percent conflict, and their delay would be the 99th percentile. */
static void test_a_few_percent_are_not_delayed(void **state)
{
    assert_int_equal(ls_backoff_count(*state, true, START_US), 0);
    assert_int_equal(run(*state, START_US, 3, 25), 0);
}

static void test_more_are_lost_more_is_waited(void **state)
{
    int64_t tenth_us = run(*state, START_US, 3, 10);
    int64_t quarter_us = run(*state, START_US + 60 * SECOND_US, 3, 4);

    assert_in_range(tenth_us, 20000, 35000);
    assert_in_range(quarter_us, 60000, 80000);
}

static void test_never_for_longer(void **state)
{
    assert_int_equal(run(*state, START_US, 3, 1), LS_BACKOFF_MOST_US);
}

static void test_it_is_forgotten(void **state)
{
    (void)run(*state, START_US, 3, 1);
    assert_in_range(ls_backoff_count(*state, true, START_US + 10 * SECOND_US), 0, 7000);
    (void)run(*state, START_US + 20 * SECOND_US, 3, 1);
    assert_in_range(ls_backoff_count(*state, true, START_US + 86400 * SECOND_US), 0, 6000);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_rare_one_is_told_at_once),
        TEST(test_a_few_percent_are_not_delayed),
        TEST(test_more_are_lost_more_is_waited),
        TEST(test_never_for_longer),
        TEST(test_it_is_forgotten),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
