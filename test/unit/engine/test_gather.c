/* When own write-sets wait for company. */
#include "gcomm/engine/batching.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define LOOK_US 100000

/* For a tenth of a second write-sets have gone out every 125 us, and the loop's thread has run a
 * thousand times, after such a wait each time. */
static int64_t look(struct ls_gather *g, int64_t now_us, uint64_t wait_us)
{
    g->look_us = now_us;
    g->passed = LOOK_US / 125;
    ls_gather_look(g, g->waited_ns + 1000 * 1000 * wait_us, g->runs + 1000, now_us + LOOK_US);
    return now_us + LOOK_US;
}

static void test_idle_processors(void **state)
{
    struct ls_gather g = {0};
    int64_t now_us = look(&g, 1000000, 20);

    for (uint32_t n = 16; n > 0; n--) {
        assert_int_equal(ls_gather_hold(&g, n, now_us), 0);
    }
}

static void test_crowd(void **state)
{
    struct ls_gather g = {0};
    int64_t now_us = 1000000;

    for (uint32_t n = 1; n < 10; n++) {
        assert_int_equal(ls_gather_hold(&g, n, now_us), 0);
    }
    now_us = look(&g, now_us, 100);
    assert_int_equal(ls_gather_hold(&g, 2, now_us), 0); /* the last went a tenth of a second ago */
    assert_int_equal(ls_gather_hold(&g, 3, now_us + 100), 900);
    assert_int_equal(ls_gather_hold(&g, 8, now_us + 999), 1);
    assert_int_equal(ls_gather_hold(&g, 8, now_us + 1000), 0);
    now_us += 1100;
    assert_int_equal(ls_gather_hold(&g, 5, now_us), 900);
    assert_int_equal(ls_gather_hold(&g, 9, now_us), 0); /* all are here */
    assert_int_equal(ls_gather_hold(&g, 8, now_us), 1000);

    now_us = look(&g, now_us, 40); /* less than what begins it is not enough to end it */
    assert_int_equal(ls_gather_hold(&g, 5, now_us), 0);
    assert_int_equal(ls_gather_hold(&g, 5, now_us), 1000);
    now_us = look(&g, now_us, 20);
    assert_int_equal(ls_gather_hold(&g, 5, now_us), 0);
    assert_int_equal(ls_gather_hold(&g, 5, now_us), 0);
}

/* One client alone never waits, however many others want the processors, also when the group has
 * entries of its own now and then. */
static void test_one_client(void **state)
{
    struct ls_gather g = {0};
    int64_t now_us = 1000000;

    for (int i = 0; i < 10; i++) {
        for (int k = 0; k < 100; k++) {
            assert_int_equal(ls_gather_hold(&g, 1, now_us), 0);
        }
        (void)ls_gather_hold(&g, 2, now_us);
        now_us = look(&g, now_us, 5000);
    }
}

static int64_t hold_after(uint32_t clients, uint32_t passed)
{
    struct ls_gather g = {.passed = passed};

    (void)ls_gather_hold(&g, clients, 0);
    ls_gather_look(&g, 0, 0, LOOK_US);
    return g.hold_us;
}

/* Rare ones wait for some ms at most, and the less the fewer there are to wait for. */
static void test_few(void **state)
{
    assert_int_equal(hold_after(2, 1), 2000);
    assert_int_equal(hold_after(5, 1), 8000);
    assert_int_equal(hold_after(40, 1), 20000);
    assert_int_equal(hold_after(40, 0), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_idle_processors),
        cmocka_unit_test(test_crowd),
        cmocka_unit_test(test_one_client),
        cmocka_unit_test(test_few),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
