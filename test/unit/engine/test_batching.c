/* When the loop yields its CPU for a larger batch, and when it stops doing so. */
#include "gcomm/engine/batching.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>

#define CPUS 4
#define SYNC_US 300

static struct ls_engine *engine;
static int64_t now_us;
static int yields;
static int64_t yield_us; /* how long the other threads run, */
static int yield_brings; /* and how many write-sets they submit */

static void submit(uint32_t open_transactions)
{
    engine_batching_note(engine, &(struct ls_submission){.open_transactions = open_transactions});
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
int64_t __wrap_ls_clock_us(void);
void __wrap_ls_thread_yield(void);

int64_t __wrap_ls_clock_us(void)
{
    return now_us;
}

void __wrap_ls_thread_yield(void)
{
    yields++;
    now_us += yield_us;
    for (int i = 0; i < yield_brings; i++) {
        submit(CPUS + 1);
    }
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

/* The number of yields in so many turns, each with a new write-set. */
static int run(int turns, uint32_t open_transactions, int64_t takes_us, int brings)
{
    yields = 0;
    yield_us = takes_us;
    yield_brings = brings;
    for (int i = 0; i < turns; i++) {
        submit(open_transactions);
        engine_batching_yield(engine);
    }
    return yields;
}

static int setup(void **state)
{
    engine = calloc(1, sizeof(*engine));
    engine_batching_init(engine);
    assert_true(engine->batching.cpus >= 1);
    engine->batching.cpus = CPUS;
    engine->sync_on = true;
    engine->sync.mean_us = SYNC_US;
    return 0;
}

static int teardown(void **state)
{
    free(engine);
    return 0;
}

static void test_no_yield_with_a_cpu_for_each_transaction(void **state)
{
    assert_int_equal(run(100, CPUS, 0, 0), 0);
}

static void test_no_yield_without_syncs_to_save(void **state)
{
    engine->sync_on = false;
    assert_int_equal(run(100, CPUS + 1, 0, 0), 0);
}

static void test_one_yield_for_each_batch(void **state)
{
    assert_int_equal(run(100, CPUS + 1, 3 * SYNC_US, 3), 100);
    engine_batching_yield(engine); /* a turn without a write-set */
    assert_int_equal(yields, 100);
}

static void test_long_queries_pause_it(void **state)
{
    assert_int_equal(run(100, CPUS + 1, 10 * SYNC_US, 1), 2);
    now_us += BATCHING_PAUSE_US - 1;
    assert_int_equal(run(100, CPUS + 1, SYNC_US, 1), 0);
    now_us++;
    assert_int_equal(run(100, CPUS + 1, SYNC_US, 1), 100);
}

static void test_past_gains_pay_only_for_a_few_losses(void **state)
{
    run(10000, CPUS + 1, SYNC_US, 4);
    assert_int_equal(run(100, CPUS + 1, 10 * SYNC_US, 0), 5);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_no_yield_with_a_cpu_for_each_transaction),
        TEST(test_no_yield_without_syncs_to_save),
        TEST(test_one_yield_for_each_batch),
        TEST(test_long_queries_pause_it),
        TEST(test_past_gains_pay_only_for_a_few_losses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
