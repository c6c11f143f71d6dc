/* When a node reports that it waits, that it is stalled, and that it throttles the cluster. */
#include "plugin/provider/node/stall_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

struct node {
    struct ls_stall_rule rule;
    struct ls_stall_sample now;
};

static struct ls_stall_verdict after(struct node *n, int seconds)
{
    struct ls_stall_verdict v = {0};

    for (int i = 0; i < seconds * (1000000 / LS_STALL_SAMPLE_US); i++) {
        n->now.now_us += LS_STALL_SAMPLE_US;
        v = ls_stall_rule_step(&n->rule, &n->now);
    }
    return v;
}

static void test_idle_time_does_not_count(void **state)
{
    struct node n = {.now = {.applied = 7, .delivered = 7, .behind = true}}; /* also a pause */

    (void)state;
    assert_false(after(&n, 60).waiting);
    n.now.delivered = 8;
    assert_false(after(&n, 4).waiting);
    assert_true(after(&n, 2).stalled);
    n.now.applied = 8;
    assert_false(after(&n, 1).waiting);
}

static void test_long_ddl_on_all_nodes_is_no_stall(void **state)
{
    struct node n = {.now = {.applied = 7, .delivered = 50}};

    (void)state;
    struct ls_stall_verdict v = after(&n, 600);
    assert_true(v.waiting);
    assert_false(v.stalled);
    assert_int_equal(v.waited_us / 1000000, 599);
    n.now.locked_out = true; /* its last step needs a lock for a moment */
    assert_false(after(&n, 1).stalled);
    n.now.locked_out = false;
    assert_false(after(&n, 1).stalled);
    n.now.behind = true;
    assert_false(after(&n, 1).stalled);
    assert_true(after(&n, 2).stalled);
}

static void test_a_lock_is_a_stall_on_any_number_of_nodes(void **state)
{
    struct node n = {.now = {.applied = 7, .delivered = 8, .locked_out = true}};

    (void)state;
    assert_false(after(&n, 4).stalled);
    assert_true(after(&n, 2).stalled);
}

static void test_slow_progress_throttles_and_is_no_stall(void **state)
{
    struct node n = {.now = {.delivered = 100, .behind = true, .triggers = true}};

    (void)state;
    assert_false(after(&n, 1).throttling);
    for (int i = 0; i < 20; i++) {
        n.now.applied++;
        struct ls_stall_verdict v = after(&n, 3);
        assert_true(v.throttling);
        assert_false(v.waiting);
    }
    n.now.triggers = false;
    assert_false(after(&n, 1).throttling);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_idle_time_does_not_count),
        cmocka_unit_test(test_long_ddl_on_all_nodes_is_no_stall),
        cmocka_unit_test(test_a_lock_is_a_stall_on_any_number_of_nodes),
        cmocka_unit_test(test_slow_progress_throttles_and_is_no_stall),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
