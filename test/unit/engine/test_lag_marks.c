/* A replica's lag is never understated, and overstated only a little. */
#include "gcomm/engine/lag_marks.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void add(struct ls_lag_marks *m, int64_t time_us, int64_t seqno)
{
    ls_lag_marks_add(m, (struct ls_lag_mark){time_us, seqno});
}

static int64_t current_at(struct ls_lag_marks *m, int64_t applied)
{
    ls_lag_marks_applied(m, applied);
    return m->current_us;
}

static void test_idle_busy_and_cut_off(void **state)
{
    struct ls_lag_marks m = {};

    add(&m, 100, 7);
    assert_int_equal(current_at(&m, 6), 0);
    assert_int_equal(current_at(&m, 7), 100);
    add(&m, 200, 7);
    assert_int_equal(current_at(&m, 7), 200);
    add(&m, 300, 9);
    add(&m, 400, 12);
    assert_int_equal(current_at(&m, 8), 200);
    assert_int_equal(current_at(&m, 11), 300);
    assert_int_equal(current_at(&m, 99), 400); /* applying more proves no later time */
    add(&m, 350, 1);
    assert_int_equal(current_at(&m, 99), 400);
}

static void test_new_leader_with_a_shorter_log(void **state)
{
    struct ls_lag_marks m = {};

    add(&m, 100, 20);
    add(&m, 200, 18);
    assert_int_equal(current_at(&m, 18), 200);
}

static void test_long_backlog(void **state)
{
    const int64_t total = 72000; /* the marks of an hour; each one's time is its seqno */
    struct ls_lag_marks m = {};

    for (int64_t i = 1; i <= total; i++) {
        add(&m, i, i);
    }
    for (int64_t i = 1; i <= total; i++) {
        assert_in_range(i - current_at(&m, i), 0, total / 50);
    }
    assert_int_equal(m.current_us, total);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_idle_busy_and_cut_off),
        cmocka_unit_test(test_new_leader_with_a_shorter_log),
        cmocka_unit_test(test_long_backlog),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
