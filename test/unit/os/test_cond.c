/* Condition variables: no signal is lost, also among waits that time out. A lost one hangs. */
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define THREADS 6
#define ROUNDS 20000

struct shared {
    ls_mutex lock;
    ls_cond changed, taken;
    int tokens, turn, seats;
    bool is_over;
};

static void start(ls_thread threads[THREADS], void *(*run)(void *), struct shared *s)
{
    for (int i = 0; i < THREADS; i++) {
        assert_true(ls_thread_start(&threads[i], "waiter", run, s));
    }
}

static void join(ls_thread threads[THREADS])
{
    for (int i = 0; i < THREADS; i++) {
        ls_thread_join(threads[i]);
    }
}

/* Each wait without a deadline follows one that may time out, and so leave its count behind. */
static void *take_tokens(void *arg)
{
    struct shared *s = arg;

    ls_mutex_lock(&s->lock);
    for (int i = 0; !s->is_over; i++) {
        if (s->tokens > 0) {
            s->tokens--;
            ls_cond_signal(&s->taken);
        } else if (i % 5 == 0) {
            (void)ls_cond_wait_until(&s->changed, &s->lock, ls_clock_us() + i % 20);
        } else {
            ls_cond_wait(&s->changed, &s->lock);
        }
    }
    ls_mutex_unlock(&s->lock);
    return NULL;
}

static void each_signal_reaches_a_waiter(void **state)
{
    struct shared s = {.lock = LS_MUTEX_STATIC};
    ls_thread threads[THREADS];

    start(threads, take_tokens, &s);
    for (int i = 0; i < ROUNDS; i++) {
        ls_mutex_lock(&s.lock);
        while (s.tokens > 0) {
            ls_cond_wait(&s.taken, &s.lock);
        }
        s.tokens = 1;
        if (i % 2 == 0) {
            ls_cond_signal_and_unlock(&s.changed, &s.lock);
        } else {
            ls_mutex_unlock(&s.lock);
            ls_cond_signal(&s.changed);
        }
    }
    ls_mutex_lock(&s.lock);
    while (s.tokens > 0) {
        ls_cond_wait(&s.taken, &s.lock);
    }
    s.is_over = true;
    ls_mutex_unlock(&s.lock);
    ls_cond_broadcast(&s.changed);
    join(threads);
    assert_int_equal(s.tokens, 0);
}

static void *take_turns(void *arg)
{
    struct shared *s = arg;

    ls_mutex_lock(&s->lock);
    for (int turn = s->seats++; turn < ROUNDS; turn += THREADS) {
        while (s->turn != turn) {
            ls_cond_wait(&s->changed, &s->lock);
        }
        s->turn++;
        ls_mutex_unlock(&s->lock);
        ls_cond_broadcast(&s->changed);
        ls_mutex_lock(&s->lock);
    }
    ls_mutex_unlock(&s->lock);
    return NULL;
}

static void a_broadcast_reaches_all_waiters(void **state)
{
    struct shared s = {.lock = LS_MUTEX_STATIC};
    ls_thread threads[THREADS];

    start(threads, take_turns, &s);
    join(threads);
    assert_int_equal(s.turn, ROUNDS);
}

static void a_wait_ends_at_its_deadline(void **state)
{
    struct shared s = {.lock = LS_MUTEX_STATIC};
    const int64_t deadline_us = ls_clock_us() + 20'000;

    ls_cond_signal(&s.changed); /* it has no waiter, and is not kept */
    ls_mutex_lock(&s.lock);
    assert_false(ls_cond_wait_until(&s.changed, &s.lock, deadline_us));
    assert_true(ls_clock_us() >= deadline_us);
    assert_false(ls_cond_wait_until(&s.changed, &s.lock, deadline_us));
    assert_false(ls_cond_wait_until(&s.changed, &s.lock, -1));
    assert_false(ls_mutex_try_lock(&s.lock));
    ls_mutex_unlock(&s.lock);
}

static void *end_wait(void *arg)
{
    struct shared *s = arg;

    ls_mutex_lock(&s->lock);
    s->is_over = true;
    ls_cond_signal_and_unlock(&s->changed, &s->lock);
    return NULL;
}

static void a_woken_thread_may_free_the_condition(void **state)
{
    for (int i = 0; i < ROUNDS / 20; i++) {
        struct shared *s = calloc(1, sizeof(*s));
        ls_thread thread;

        assert_non_null(s);
        ls_mutex_init(&s->lock);
        ls_mutex_lock(&s->lock);
        assert_true(ls_thread_start(&thread, "signals", end_wait, s));
        while (!s->is_over) {
            assert_true(ls_cond_wait_until(&s->changed, &s->lock, INT64_MAX));
        }
        ls_mutex_unlock(&s->lock);
        ls_mutex_destroy(&s->lock);
        free(s);
        ls_thread_join(thread);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_signal_reaches_a_waiter),
        cmocka_unit_test(a_broadcast_reaches_all_waiters),
        cmocka_unit_test(a_wait_ends_at_its_deadline),
        cmocka_unit_test(a_woken_thread_may_free_the_condition),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
