/* The rollback fragments in flight, undecided commits and stranded transactions of
 * order/streams.h. A lost wake-up shows as a test that hangs. */
#include "plugin/provider/order/streams.h"

#include "wsrep/os/clock.h"

#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define TRXS 3
#define SETTLE_US 20000 /* in which a waiter that returns too early would do so */
#define HOUR_US INT64_C(3600000000)

static struct {
    struct ls_streams streams;
    struct ls_trx_table table;
    struct ls_trx *trx[TRXS];
    pthread_t waiter;
    _Atomic bool returned;
    bool clear;
} f;

static int set_up(void **state)
{
    ls_streams_init(&f.streams);
    ls_trx_table_init(&f.table);
    for (uint64_t i = 0; i < TRXS; i++) {
        f.trx[i] = ls_trx_create(&f.table, i);
    }
    return 0;
}

static int tear_down(void **state)
{
    ls_trx_table_destroy(&f.table);
    ls_streams_destroy(&f.streams);
    return 0;
}

static void *await_rollbacks(void *arg)
{
    f.clear = ls_streams_await_rollbacks(&f.streams, f.trx[0]);
    f.returned = true;
    return NULL;
}

static void *await_stranded(void *arg)
{
    ls_streams_await_stranded(&f.streams, ls_clock_us() + HOUR_US);
    f.returned = true;
    return NULL;
}

static void assert_waits(void)
{
    ls_thread_sleep(SETTLE_US);
    assert_false(f.returned);
}

static void start_waiter(void *(*wait)(void *))
{
    f.returned = false;
    assert_int_equal(pthread_create(&f.waiter, NULL, wait, NULL), 0);
    assert_waits();
}

static void join_waiter(void)
{
    assert_int_equal(pthread_join(f.waiter, NULL), 0);
}

static void test_waits_for_every_rollback(void **state)
{
    assert_true(ls_streams_await_rollbacks(&f.streams, f.trx[0]));
    for (uint64_t id = 0; id < 100; id++) {
        ls_streams_rollback_sent(&f.streams, id);
    }
    ls_streams_rollback_sent(&f.streams, 50); /* a second one of the same transaction */
    start_waiter(await_rollbacks);
    for (uint64_t id = 0; id < 200; id++) { /* with ids that were never sent */
        ls_streams_rollback_settled(&f.streams, id);
    }
    assert_waits();
    ls_streams_rollback_settled(&f.streams, 50);
    join_waiter();
    assert_true(f.clear);
}

static void test_read_waits_until_its_deadline(void **state)
{
    assert_true(ls_streams_await_rollbacks_until(&f.streams, 0));
    ls_streams_rollback_sent(&f.streams, 1);
    assert_false(ls_streams_await_rollbacks_until(&f.streams, ls_clock_us() + 1000));
    ls_streams_rollback_settled(&f.streams, 1);
    assert_true(ls_streams_await_rollbacks_until(&f.streams, 0));
}

static void test_lost_component_ends_wait(void **state)
{
    ls_streams_rollback_sent(&f.streams, 1);
    start_waiter(await_rollbacks);
    ls_streams_forget_rollbacks(&f.streams);
    join_waiter();
    assert_true(f.clear);
    ls_streams_rollback_sent(&f.streams, 2);
    ls_streams_rollback_settled(&f.streams, 1); /* the forgotten one is delivered after all */
    assert_int_equal(f.streams.rollback_count, 1);
}

static void test_abort_ends_wait(void **state)
{
    ls_trx_move(f.trx[0], LS_TRX_SUBMITTING);
    ls_streams_rollback_sent(&f.streams, 1);
    start_waiter(await_rollbacks);
    ls_streams_kick(&f.streams); /* for another victim */
    assert_waits();
    ls_mutex_lock(&f.trx[0]->lock);
    assert_int_equal(ls_trx_abort(f.trx[0], 1), LS_ABORT_KICK_SUBMIT);
    ls_mutex_unlock(&f.trx[0]->lock);
    ls_streams_kick(&f.streams);
    join_waiter();
    assert_false(f.clear);
}

static void test_undecided_is_taken_once(void **state)
{
    for (int i = 0; i < TRXS; i++) {
        ls_streams_add_undecided(&f.streams, f.trx[i]);
    }
    assert_null(ls_streams_take_undecided(&f.streams, TRXS));
    assert_ptr_equal(ls_streams_take_undecided(&f.streams, 1), f.trx[1]);
    assert_null(ls_streams_take_undecided(&f.streams, 1));
    struct ls_trx *a = ls_streams_take_any_undecided(&f.streams);
    struct ls_trx *b = ls_streams_take_any_undecided(&f.streams);
    assert_true((a == f.trx[0] && b == f.trx[2]) || (a == f.trx[2] && b == f.trx[0]));
    assert_null(ls_streams_take_any_undecided(&f.streams));
}

static void test_view_waits_for_stranded(void **state)
{
    ls_streams_strand(&f.streams, f.trx[0]);
    ls_streams_strand(&f.streams, f.trx[0]); /* counts once */
    ls_streams_strand(&f.streams, f.trx[1]);
    start_waiter(await_stranded);
    ls_streams_unstrand(&f.streams, f.trx[2]); /* never stranded */
    ls_streams_unstrand(&f.streams, f.trx[1]);
    ls_streams_unstrand(&f.streams, f.trx[1]);
    assert_waits();
    ls_streams_unstrand(&f.streams, f.trx[0]);
    join_waiter();
    assert_int_equal(f.streams.stranded, 0);
}

static void test_deadline_ends_wait_for_stranded(void **state)
{
    ls_streams_strand(&f.streams, f.trx[0]);
    ls_streams_await_stranded(&f.streams, ls_clock_us() + 1000);
    assert_int_equal(f.streams.stranded, 1);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        T(test_waits_for_every_rollback),        T(test_read_waits_until_its_deadline),
        T(test_lost_component_ends_wait),        T(test_abort_ends_wait),
        T(test_undecided_is_taken_once),         T(test_view_waits_for_stranded),
        T(test_deadline_ends_wait_for_stranded),
    };
    return cmocka_run_group_tests_name("streams", tests, NULL, NULL);
}
