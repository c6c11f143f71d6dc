/* The four endings of a wait. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/wait.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <signal.h>
#include <unistd.h>

#define HOUR_US 3600000000

static void test_limit(void **state)
{
    struct ls_wait wait = ls_wait_begin(HOUR_US, 1);

    assert_true(ls_wait_again(&wait));
    assert_int_equal(wait.end, LS_OK);
    wait.since_us -= HOUR_US;
    ls_wait_renew_if(&wait, false);
    assert_false(ls_wait_again(&wait));
    assert_int_equal(wait.end, LS_E_TIMEOUT);
    ls_wait_renew_if(&wait, true);
    assert_true(ls_wait_again(&wait));
}

static void test_lost_connection(void **state)
{
    struct ls_wait wait = ls_wait_begin(LS_WAIT_FOREVER, 1);
    struct ls_ctl_node unconnected = {};

    assert_false(ls_wait_for_node(&wait, &unconnected));
    assert_int_equal(wait.end, LS_E_CLOSED);
}

/* It ends the sleep, and outranks a time-out. */
static void test_interrupt(void **state)
{
    struct ls_wait wait = ls_wait_begin(LS_WAIT_FOREVER, HOUR_US), late = ls_wait_begin(0, 1);

    assert_int_equal(kill(getpid(), SIGTERM), 0);
    assert_false(ls_wait_again(&wait));
    assert_int_equal(wait.end, LS_E_INTERRUPTED);
    assert_false(ls_wait_again(&late));
    assert_int_equal(late.end, LS_E_INTERRUPTED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_limit),
                                       cmocka_unit_test(test_lost_connection),
                                       cmocka_unit_test(test_interrupt)};

    return ls_ctl_interrupt_start(NULL) != LS_OK ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
