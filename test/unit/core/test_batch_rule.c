/* When a batch goes, as a table, and what the trials make of loads on which beats win or lose. */
#include "gcomm/core/batch_rule.h"
#include "gcomm/core/batch_trial.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define TICK_US 10000
#define CPUS 4
#define SYNC_US INT64_C(300)
#define IN_BEAT .now_us = 1000, .beat_us = 4000

static void test_when_a_batch_goes(void **state)
{
    static const struct {
        const char *name;
        struct ls_batch batch;
        bool is_due;
    } rows[] = {
        {"no beats", {.now_us = 1000, .queued = 1, .open_transactions = 16}, true},
        {"within a beat", {IN_BEAT, .queued = 1, .open_transactions = 16}, false},
        {"just before its end", {.now_us = 3999, .beat_us = 4000, .unsent = 1}, false},
        {"at its end", {.now_us = 4000, .beat_us = 4000, .unsent = 1}, true},
        {"nothing to send", {IN_BEAT}, false},
        {"urgent", {IN_BEAT, .queued = 1, .open_transactions = 16, .is_urgent = true}, true},
        {"with an ACK",
         {IN_BEAT, .queued = 1, .open_transactions = 16, .acknowledges = true},
         true},
        {"one client", {IN_BEAT, .queued = 1, .open_transactions = 1}, true},
        {"11 of 16 wait", {IN_BEAT, .queued = 11, .open_transactions = 16}, false},
        {"12 of 16 wait", {IN_BEAT, .queued = 12, .open_transactions = 16}, true},
        {"only other nodes write", {IN_BEAT, .unsent = 31}, false},
        {"full of theirs", {IN_BEAT, .unsent = 32}, true},
        {"full of both", {IN_BEAT, .queued = 2, .open_transactions = 500, .unsent = 30}, true},
        {"a huge count", {IN_BEAT, .queued = 1, .open_transactions = UINT32_MAX}, false},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (ls_batch_is_due(&rows[i].batch) != rows[i].is_due) {
            fail_msg("%s", rows[i].name);
        }
    }
}

static void test_when_the_loop_yields(void **state)
{
    static const struct {
        const char *name;
        struct ls_batch batch;
        bool yields;
    } rows[] = {
        {"more transactions than CPUs", {.queued = 1, .open_transactions = CPUS + 1}, true},
        {"a CPU for each transaction", {.queued = 1, .open_transactions = CPUS}, false},
        {"one client", {.queued = 1, .open_transactions = 1}, false},
        {"nothing to send", {.open_transactions = 16}, false},
        {"only other nodes write", {.unsent = 3}, false},
        {"urgent", {.queued = 1, .open_transactions = 16, .is_urgent = true}, false},
        {"12 of 16 wait", {.queued = 12, .open_transactions = 16}, false},
        {"full", {.queued = LS_BATCH_FULL, .open_transactions = 500}, false},
        {"within a beat", {IN_BEAT, .queued = 1, .open_transactions = 16}, false},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (ls_batch_yields(&rows[i].batch, &(struct ls_yield_account){}, CPUS) != rows[i].yields) {
            fail_msg("%s", rows[i].name);
        }
    }
}

struct yielder {
    struct ls_yield_account account;
    int64_t now_us;
};

/* Counts the yields before so many batches, if each takes so long and brings so many write-sets. */
static int count_yields(struct yielder *y, int batches, int64_t takes_us, uint32_t brings)
{
    int yields = 0;

    for (int i = 0; i < batches; i++) {
        const struct ls_batch batch = {.now_us = y->now_us, .queued = 1, .open_transactions = 16};

        if (ls_batch_yields(&batch, &y->account, CPUS)) {
            yields++;
            y->now_us += takes_us;
            ls_yield_account_add(&y->account, batch.now_us, y->now_us, brings, SYNC_US);
        }
    }
    return yields;
}

static void test_long_queries_pause_the_yields(void **state)
{
    struct yielder y = {};

    assert_int_equal(count_yields(&y, 100, 10 * SYNC_US, 1), 2);
    y.now_us += LS_YIELD_PAUSE_US - 1;
    assert_int_equal(count_yields(&y, 100, SYNC_US, 1), 0);
    y.now_us++;
    assert_int_equal(count_yields(&y, 100, SYNC_US, 1), 100);
}

static void test_past_gains_pay_only_for_a_few_losses(void **state)
{
    struct yielder y = {};

    assert_int_equal(count_yields(&y, 10000, SYNC_US, 4), 10000);
    assert_int_equal(count_yields(&y, 100, 10 * SYNC_US, 0), 5);
}

/* What a leader sees. The pairs are without beats, and with them. */
struct load {
    const char *name;
    uint64_t wakeup_us;
    uint64_t deep_percent;
    uint64_t per_tick[2];
    uint64_t open[2]; /* 0: the clients write on other nodes */
};

struct leader {
    struct ls_batch_trial trial;
    struct ls_batch_totals totals;
    struct ls_prng prng;
};

/* Runs a load, whose rate varies by a quarter. Returns the share of the time with beats. */
static int percent_in_beats(struct leader *l, const struct load *load, int seconds)
{
    const int ticks = seconds * (1000000 / TICK_US);
    struct ls_batch_totals *t = &l->totals;
    int in_beats = 0;

    for (int i = 0; i < ticks; i++) {
        const bool beats = l->trial.period_us != 0;
        const uint64_t count = load->per_tick[beats] * (75 + ls_prng_below(&l->prng, 51)) / 100;

        in_beats += beats;
        t->now_us += TICK_US;
        t->wakeups += count;
        t->wakeup_us += count * load->wakeup_us;
        t->ordered += count;
        t->ordered_deep += count * load->deep_percent / 100;
        t->submitted += load->open[beats] > 0 ? count : 0;
        t->open_transactions += count * load->open[beats];
        ls_batch_trial_step(&l->trial, t);
        if (l->trial.period_us != 0) {
            assert_in_range(l->trial.period_us, LS_BATCH_PERIOD_MIN_US, LS_BATCH_PERIOD_MAX_US);
        }
    }
    return (in_beats * 100 + ticks - 1) / ticks;
}

static struct leader new_leader(void)
{
    struct leader l = {.totals.now_us = 1000000};

    ls_prng_seed(&l.prng, 1);
    return l;
}

static const struct load saturated = {"saturated", 400, 90, {200, 250}, {14, 15}};
static const struct load beside_queries = {"beside queries", 900, 90, {200, 160}, {7, 7}};
static const struct load idle = {"idle", 0, 0, {0, 0}, {0, 0}};

static void test_which_loads_get_beats(void **state)
{
    const struct {
        struct load load;
        int least, most; /* per cent of the time */
    } rows[] = {
        {idle, 0, 0},
        {{"many clients, and CPU to spare", 40, 90, {200, 250}, {16, 16}}, 0, 0},
        {{"one client, or one row", 900, 0, {20, 40}, {1, 1}}, 0, 0},
        {{"a burst now and then", 900, 5, {200, 250}, {2, 2}}, 0, 0},
        {saturated, 90, 99},
        {{"saturated by the followers' clients", 400, 90, {200, 250}, {0, 0}}, 90, 99},
        {{"paced, and beats shorten the queues", 400, 90, {200, 200}, {15, 8}}, 90, 99},
        {{"paced, and beats only add a wait", 400, 90, {200, 200}, {4, 8}}, 1, 6},
        {beside_queries, 1, 6},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct leader l = new_leader();
        const int percent = percent_in_beats(&l, &rows[i].load, 60);

        if (percent < rows[i].least || percent > rows[i].most) {
            fail_msg("%s: beats in %d %% of the time", rows[i].load.name, percent);
        }
    }
}

static void test_the_period(void **state)
{
    static const struct {
        struct load load;
        int64_t period_us;
    } rows[] = {
        {{"long waits", 900, 90, {100, 200}, {40, 40}}, LS_BATCH_PERIOD_MAX_US},
        {{"shorter waits", 150, 90, {100, 200}, {40, 40}}, 5400},
        {{"eight clients", 900, 90, {100, 200}, {8, 8}}, 4000},
        {{"three clients", 900, 90, {100, 200}, {3, 3}}, LS_BATCH_PERIOD_MIN_US},
        {{"none on the leader", 900, 90, {100, 200}, {0, 0}}, LS_BATCH_PERIOD_MAX_US},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct leader l = new_leader();

        (void)percent_in_beats(&l, &rows[i].load, 10);
        assert_in_range(l.trial.period_us, rows[i].period_us - 200, rows[i].period_us);
    }
}

static void test_beats_follow_a_change_of_the_load(void **state)
{
    struct leader l = new_leader();

    for (int round = 0; round < 10; round++) {
        (void)percent_in_beats(&l, &saturated, 6);
        assert_in_range(percent_in_beats(&l, &saturated, 20), 85, 100);
        (void)percent_in_beats(&l, &beside_queries, 6);
        assert_in_range(percent_in_beats(&l, &beside_queries, 20), 0, 15);
    }
}

/* The change comes at any time between two trials. In the next second but one, only trials, which
 * are two windows at most, may go the wrong way. */
static void test_beats_recover_within_a_second(void **state)
{
    static const struct load few_queries = {"few queries", 900, 90, {200, 160}, {14, 15}};
    static const struct load slower = {"slower", 400, 90, {60, 80}, {14, 15}};
    static const struct {
        const struct load *from, *to;
        int pause_s;
        bool beats;
    } rows[] = {
        {&beside_queries, &saturated, 0, true}, {&saturated, &beside_queries, 0, false},
        {&few_queries, &slower, 0, true},       {&slower, &few_queries, 0, false},
        {&few_queries, &saturated, 1, true},    {&saturated, &few_queries, 1, false},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        for (int seconds = 10; seconds < 27; seconds++) {
            struct leader l = new_leader();

            (void)percent_in_beats(&l, rows[i].from, seconds);
            if (rows[i].pause_s > 0) {
                (void)percent_in_beats(&l, &idle, rows[i].pause_s);
            }
            (void)percent_in_beats(&l, rows[i].to, 1);
            const int percent = percent_in_beats(&l, rows[i].to, 1);
            if ((rows[i].beats ? 100 - percent : percent) > 20) {
                fail_msg("%s after %d s of %s: beats in %d %% of the next second", rows[i].to->name,
                         seconds, rows[i].from->name, percent);
            }
        }
    }
}

static void test_beats_end_with_the_load_and_return_with_it(void **state)
{
    struct leader l = new_leader();

    (void)percent_in_beats(&l, &saturated, 10);
    assert_in_range(percent_in_beats(&l, &idle, 1), 0, 2 * LS_BATCH_WINDOW_US / TICK_US);
    assert_int_equal(percent_in_beats(&l, &idle, 60), 0);
    assert_in_range(percent_in_beats(&l, &saturated, 2), 80, 100);
}

static void test_one_row_is_never_deep(void **state)
{
    for (uint32_t nodes = 1; nodes <= 9; nodes++) {
        assert_false(ls_batch_is_deep(nodes, nodes));
    }
    assert_false(ls_batch_is_deep(3, 1));
    assert_true(ls_batch_is_deep(4, 3));
    assert_true(ls_batch_is_deep(6, 5));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_one_row_is_never_deep),
        cmocka_unit_test(test_when_a_batch_goes),
        cmocka_unit_test(test_when_the_loop_yields),
        cmocka_unit_test(test_long_queries_pause_the_yields),
        cmocka_unit_test(test_past_gains_pay_only_for_a_few_losses),
        cmocka_unit_test(test_which_loads_get_beats),
        cmocka_unit_test(test_the_period),
        cmocka_unit_test(test_beats_follow_a_change_of_the_load),
        cmocka_unit_test(test_beats_recover_within_a_second),
        cmocka_unit_test(test_beats_end_with_the_load_and_return_with_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
