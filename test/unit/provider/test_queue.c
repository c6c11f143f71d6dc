/* The apply queue: order, growth, barriers, closing; meant to run under TSan too. */
#include "plugin/provider/order/queue.h"
#include "wsrep/os/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>

#include <cmocka.h>

#define THREADS 6
#define ITEMS 30000
#define BARRIER_EVERY 97
#define SAVING_US 20000

static struct ls_item item_of(uint8_t type, int64_t seqno)
{
    return (struct ls_item){.type = type, .seqno = seqno};
}

static void put(struct ls_queue *q, uint8_t type, int64_t seqno)
{
    struct ls_item item = item_of(type, seqno);
    ls_queue_put(q, &item);
}

static void take(struct ls_queue *q, struct ls_item *item)
{
    assert_true(ls_queue_take(q, item));
    ls_queue_done(q);
}

static void test_order_and_growth(void **state)
{
    struct ls_queue q;
    struct ls_item item;

    ls_queue_init(&q);
    ls_queue_reopen(&q, ".");
    for (int64_t n = 0; n < 5000; n++) {
        put(&q, LS_ITEM_APPLY, n);
        if (n % 3 == 0) {
            take(&q, &item);
            assert_int_equal(item.seqno, n / 3);
        }
    }
    assert_int_equal(ls_queue_length(&q), 5000 - 1667);
    for (int64_t n = 1667; n < 5000; n++) {
        take(&q, &item);
        assert_int_equal(item.seqno, n);
    }
    ls_queue_close(&q);
    assert_false(ls_queue_take(&q, &item));
    ls_queue_destroy(&q);
}

static void test_closed_keeps_items(void **state)
{
    struct ls_queue q;
    struct ls_item item;

    ls_queue_init(&q);
    ls_queue_reopen(&q, ".");
    put(&q, LS_ITEM_FINAL, 1);
    put(&q, LS_ITEM_APPLY, 2);
    take(&q, &item);
    ls_queue_close(&q);
    assert_false(ls_queue_take(&q, &item));
    assert_true(ls_queue_take_left(&q, &item));
    assert_int_equal(item.seqno, 2);
    assert_false(ls_queue_take_left(&q, &item));
    ls_queue_destroy(&q);
}

/* What a connection has given up has its place among the others: behind those that it may wait for,
 * and open to whoever waits for it. */
static void test_handed_over(void **state)
{
    struct ls_queue q;
    struct ls_item item, handed = item_of(LS_ITEM_APPLY, 4);

    ls_queue_init(&q);
    assert_false(ls_queue_hand(&q, &handed));
    ls_queue_reopen(&q, ".");
    put(&q, LS_ITEM_APPLY, 3);
    put(&q, LS_ITEM_APPLY, 6);
    handed.seqno = 5;
    assert_true(ls_queue_hand(&q, &handed));
    handed.seqno = 4;
    assert_true(ls_queue_hand(&q, &handed));
    assert_int_equal(ls_queue_length(&q), 4);
    take(&q, &item);
    assert_int_equal(item.seqno, 3);
    take(&q, &item);
    assert_int_equal(item.seqno, 4);
    assert_false(ls_queue_take_handed(&q, 4, &item));
    assert_true(ls_queue_take_handed(&q, 5, &item));
    assert_int_equal(item.seqno, 5);
    assert_int_equal(atomic_load(&q.first_handed), INT64_MAX);
    take(&q, &item);
    assert_int_equal(item.seqno, 6);
    handed.seqno = 7;
    assert_true(ls_queue_hand(&q, &handed));
    take(&q, &item);
    assert_int_equal(item.seqno, 7);
    ls_queue_close(&q);
    ls_queue_destroy(&q);
}

struct shared {
    struct ls_queue q;
    _Atomic int64_t taken;
    _Atomic int barriers_running;
    ls_mutex lock;
    ls_cond all_out;
    _Atomic int64_t barrier_seqno; /* of the barrier item being done; nothing above may be out */
};

static void *take_main(void *arg)
{
    struct shared *s = arg;
    struct ls_item item;

    while (ls_queue_take(&s->q, &item)) {
        int64_t barrier = atomic_load(&s->barrier_seqno);
        assert_true(barrier == 0 || item.seqno <= barrier || ls_item_is_barrier(&item));
        if (ls_item_is_barrier(&item)) {
            assert_int_equal(atomic_fetch_add(&s->barriers_running, 1), 0);
            atomic_store(&s->barrier_seqno, item.seqno);
            atomic_store(&s->barrier_seqno, 0);
            atomic_fetch_sub(&s->barriers_running, 1);
            ls_queue_unblock(&s->q);
        }
        ls_queue_done(&s->q);
        if (atomic_fetch_add(&s->taken, 1) + 1 == ITEMS) {
            ls_queue_close(&s->q);
        }
    }
    return NULL;
}

static void test_barriers_among_threads(void **state)
{
    static struct shared s;
    ls_thread t[THREADS];

    ls_queue_init(&s.q);
    ls_queue_reopen(&s.q, ".");
    for (int i = 0; i < THREADS; i++) {
        assert_true(ls_thread_start(&t[i], "take", take_main, &s));
    }
    for (int64_t n = 1; n <= ITEMS; n++) {
        put(&s.q, n % BARRIER_EVERY == 0 ? LS_ITEM_VIEW : LS_ITEM_APPLY, n);
    }
    for (int i = 0; i < THREADS; i++) {
        ls_thread_join(t[i]);
    }
    assert_int_equal(atomic_load(&s.taken), ITEMS);
    ls_queue_destroy(&s.q);
}

/* Each holds what it took until all are out, as appliers do that wait for each other's orders. */
static void *hold_main(void *arg)
{
    struct shared *s = arg;
    struct ls_item item;

    assert_true(ls_queue_take(&s->q, &item));
    ls_mutex_lock(&s->lock);
    atomic_fetch_add(&s->taken, 1);
    ls_cond_broadcast(&s->all_out);
    while (atomic_load(&s->taken) < THREADS) {
        ls_cond_wait(&s->all_out, &s->lock);
    }
    ls_mutex_unlock(&s->lock);
    return NULL;
}

/* A burst wakes one sleeper, who could do it alone. When he does not come back the others have
 * their turn, also behind a barrier. */
static void test_burst_wakes_all(void **state)
{
    for (int round = 0; round < 200; round++) {
        struct shared s = {.taken = 0};
        struct ls_item item;
        ls_thread t[THREADS];

        ls_mutex_init(&s.lock);
        ls_cond_init(&s.all_out);
        ls_queue_init(&s.q);
        ls_queue_reopen(&s.q, ".");
        if (round % 2 == 1) {
            put(&s.q, LS_ITEM_VIEW, 1);
            assert_true(ls_queue_take(&s.q, &item));
        }
        for (int i = 0; i < THREADS; i++) {
            assert_true(ls_thread_start(&t[i], "hold", hold_main, &s));
        }
        for (int64_t n = 0; n < THREADS; n++) {
            put(&s.q, LS_ITEM_APPLY, 2 + n);
        }
        if (round % 2 == 1) {
            ls_queue_unblock(&s.q);
        }
        while (atomic_load(&s.taken) < THREADS) {
            ls_queue_look_again(&s.q);
        }
        for (int i = 0; i < THREADS; i++) {
            ls_thread_join(t[i]);
        }
        ls_queue_close(&s.q);
        ls_queue_destroy(&s.q);
        ls_cond_destroy(&s.all_out);
        ls_mutex_destroy(&s.lock);
    }
}

/* Whether a second applier takes the first of so many new items, on a node that is short of CPU. */
static bool is_another_woken_once(uint32_t disk_share, int count)
{
    struct shared s = {.taken = THREADS - 1};
    struct ls_item item;
    ls_thread other;

    ls_mutex_init(&s.lock);
    ls_cond_init(&s.all_out);
    ls_queue_init(&s.q);
    ls_queue_reopen(&s.q, ".");
    s.q.cpus = 2;
    s.q.disk_share = disk_share;
    ls_queue_save_cpu(&s.q, true);
    for (int n = 0; n <= count; n++) {
        put(&s.q, LS_ITEM_APPLY, n);
    }
    assert_true(ls_queue_take(&s.q, &item));
    assert_true(ls_thread_start(&other, "other", hold_main, &s));
    for (bool sleeps = false; !sleeps && atomic_load(&s.taken) < THREADS; ls_thread_sleep(100)) {
        ls_mutex_lock(&s.q.lock);
        sleeps = s.q.sleepers > 0;
        ls_mutex_unlock(&s.q.lock);
    }
    const bool is_woken = atomic_load(&s.taken) == THREADS;
    ls_queue_done(&s.q);
    ls_queue_look_again(&s.q);
    ls_thread_join(other);
    ls_queue_close(&s.q);
    while (ls_queue_take_left(&s.q, &item)) {
    }
    ls_queue_destroy(&s.q);
    ls_cond_destroy(&s.all_out);
    ls_mutex_destroy(&s.lock);
    return is_woken;
}

/* The same, from an attempt that was too quick for the items' age to count. */
static bool is_another_woken(uint32_t disk_share, int count)
{
    for (;;) {
        const int64_t begin_us = ls_clock_us();
        const bool is_woken = is_another_woken_once(disk_share, count);

        if (ls_clock_us() - begin_us < SAVING_US) {
            return is_woken;
        }
    }
}

static void test_fewer_appliers_while_cpu_is_short(void **state)
{
    assert_false(is_another_woken(0, 63));
    assert_true(is_another_woken(0, 64));
    assert_true(is_another_woken(LS_QUEUE_SHARE_WHOLE / 4, 12));
}

static bool is_asleep(struct ls_queue *q)
{
    ls_mutex_lock(&q->lock);
    const bool is = q->sleepers > 0 && !q->waking && ls_queue_length(q) == q->tail;
    ls_mutex_unlock(&q->lock);
    return is;
}

static void test_a_burst_wakes_at_its_end_while_cpu_is_short(void **state)
{
    for (int saves = 0; saves < 2; saves++) {
        struct shared s = {.taken = THREADS - 1};
        const struct ls_item item = item_of(LS_ITEM_APPLY, 1);
        ls_thread applier;

        ls_mutex_init(&s.lock);
        ls_cond_init(&s.all_out);
        ls_queue_init(&s.q);
        ls_queue_reopen(&s.q, ".");
        ls_queue_save_cpu(&s.q, saves);
        assert_true(ls_thread_start(&applier, "applier", hold_main, &s));
        while (!is_asleep(&s.q)) {
            ls_thread_sleep(100);
        }
        ls_queue_put_one_of_many(&s.q, &item);
        assert_int_equal(is_asleep(&s.q), saves);
        if (saves) {
            ls_queue_look_again(&s.q);
        }
        ls_thread_join(applier);
        ls_queue_close(&s.q);
        ls_queue_destroy(&s.q);
        ls_cond_destroy(&s.all_out);
        ls_mutex_destroy(&s.lock);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_order_and_growth),
        cmocka_unit_test(test_closed_keeps_items),
        cmocka_unit_test(test_handed_over),
        cmocka_unit_test(test_barriers_among_threads),
        cmocka_unit_test(test_burst_wakes_all),
        cmocka_unit_test(test_fewer_appliers_while_cpu_is_short),
        cmocka_unit_test(test_a_burst_wakes_at_its_end_while_cpu_is_short),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
