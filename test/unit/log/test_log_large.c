/* Large entries that the log writes in the background, and the entries that wait behind them. */
#include "test/unit/log/held_write.h"
#include "test/unit/log/long_fixture.h"

#include "gcomm/log/backlog.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define LARGE (LS_LOG_LARGE_BYTES + 5003) /* two slices, and padding */
#define SMALL 300

static int loans;

static void give_back(void *ctx, const void *payload)
{
    loans--;
    free((void *)payload);
}

static enum ls_rc try_lend(struct fixture *f, uint32_t size)
{
    struct ls_entry e = fixture_entry(&f->tail, size, 0);
    uint8_t *payload = malloc(size);
    struct ls_log_loan loan = {.payload = payload, .release = give_back};

    assert_non_null(payload);
    fixture_payload(e.index, 0, payload, size);
    loans++;
    enum ls_rc rc = ls_log_append_lent(f->log, &e, &loan, NULL);
    if (rc == LS_OK) {
        f->tail = ls_entry_pos(&e);
    }
    return rc;
}

static void lend(struct fixture *f, uint32_t size)
{
    assert_int_equal(try_lend(f, size), LS_OK);
}

/* Entries 1 and 2 are published, 3 is half written, 4 and 5 wait. */
static void hold_third(struct fixture *f, bool stalled)
{
    fixture_append(f, 2, SMALL, 0);
    held_write_hold("", stalled);
    lend(f, LARGE);
    assert_true(held_write_await(1));
    fixture_append(f, 1, SMALL, 0);
    lend(f, SMALL);
}

static void flush_until(struct fixture *f, uint64_t index)
{
    for (int i = 0; i < 20000 && ls_log_last(f->log).index < index; i++) {
        ls_thread_sleep(1000);
        fixture_flush(f);
    }
    assert_int_equal(ls_log_last(f->log).index, index);
}

static int teardown(void **state)
{
    held_write_release(false);
    fixture_teardown(state);
    assert_int_equal(loans, 0);
    return 0;
}

static void test_the_writer_goes_on(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *pin;
    struct ls_log_pos pos;
    struct ls_entry e;

    fixture_open(f);
    hold_third(f, false);
    fixture_flush(f);
    assert_int_equal(ls_log_sync(f->log, NULL), LS_OK);
    assert_int_equal(ls_log_durable(f->log), 2);
    assert_int_equal(loans, 1);
    assert_int_equal(ls_log_unallocated_bytes(f->log), 2 * SMALL);
    for (uint64_t index = 3; index <= 5; index++) {
        assert_false(ls_log_get(f->log, index, &e, &pin));
        assert_true(ls_log_get(f->log, index, &e, NULL));
        fixture_check_entry(&e, 0);
    }
    assert_false(ls_log_get(f->log, 6, &e, NULL));
    assert_true(ls_log_find_unwritten(f->log, 3, &pos));
    assert_int_equal(pos.index, 4);
    assert_false(ls_log_find_unwritten(f->log, 1, &pos));
    held_write_release(false);
    flush_until(f, 5);
    assert_int_equal(loans, 0);
    assert_int_equal(ls_log_unallocated_bytes(f->log), 0);
    fixture_check_all(f, 5, 0);
    fixture_check_reopened(f, 5, 0);
}

/* Also if the write ends between the preparation and the loan, and the log lets go of it. */
static void test_an_unwritten_payload_can_be_sent(void **state)
{
    struct fixture *f = *state;
    struct ls_need need = {.kind = LS_NEED_PAYLOAD, .index = 3, .size = LARGE};
    struct ls_entry e;
    struct ls_log_loan loan;
    bool corrupt = false;

    fixture_open(f);
    hold_third(f, false);
    assert_true(ls_log_prepare(f->log, &need));
    held_write_release(false);
    flush_until(f, 5);
    assert_true(ls_log_lend(f->log, 3, &loan));
    assert_false(ls_log_collect(f->log, 0, &corrupt));
    assert_true(ls_log_peek(f->log, 3, &e));
    e.payload = loan.payload;
    fixture_check_entry(&e, 0);
    assert_int_equal(loans, 1);
    loan.release(loan.ctx, loan.payload);
    assert_int_equal(loans, 0);
}

static void test_a_crash_meanwhile_is_no_corruption(void **state)
{
    struct fixture *f = *state;
    void *copy;
    size_t size;

    fixture_open(f);
    hold_third(f, false);
    fixture_flush(f);
    fixture_setup(&copy);
    uint8_t *bytes = fixture_read_file(f, long_segment(1), &size);
    fixture_write_file(copy, long_segment(1), bytes, size);
    free(bytes);
    fixture_open(copy);
    assert_false(((struct fixture *)copy)->damaged);
    fixture_check_all(copy, 2, 0);
    fixture_teardown(&copy);
}

static void test_waiting_entries_are_checked(void **state)
{
    struct fixture *f = *state;
    uint8_t payload[SMALL] = {};

    fixture_open(f);
    hold_third(f, false);
    struct ls_entry e = fixture_entry(&f->tail, SMALL, 0);
    assert_int_equal(ls_log_append(f->log, &e, &(struct ls_piece){payload, SMALL}, 1, NULL),
                     LS_E_CORRUPT);
    f->tail.index--;
    assert_int_equal(try_lend(f, LARGE), LS_E_INVAL);
    assert_int_equal(loans, 1);
    held_write_release(false);
    fixture_check_reopened(f, 5, 0); /* closing waits for them */
}

static void test_segments_end_while_the_backlog_never_does(void **state)
{
    struct fixture *f = *state;
    uint64_t base;
    size_t size;
    char expected[32];

    fixture_open(f);
    held_write_hold("", false);
    lend(f, LARGE);
    for (uint64_t index = 1; index <= 4; index++) {
        assert_true(held_write_await(1));
        fixture_flush(f);
        lend(f, LARGE);
        held_write_pass_one();
        flush_until(f, index);
        const char *context = ls_log_newest_context(f->log, &base, &size);
        assert_int_equal(base, index);
        assert_int_equal(size, snprintf(expected, sizeof(expected), "context at %d", (int)index));
        assert_memory_equal(context, expected, size);
    }
    held_write_release(false);
    fixture_check_reopened(f, 5, 0);
}

static void test_truncation_waits(void **state)
{
    struct fixture *f = *state;

    fixture_open(f);
    hold_third(f, false);
    lend(f, LARGE);
    held_write_release(false);
    assert_int_equal(ls_log_truncate(f->log, 5, NULL), LS_OK);
    assert_int_equal(loans, 0);
    fixture_check_reopened(f, 4, 0);
}

static void test_a_reset_follows_the_segment_that_the_backlog_begins(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pos base = {.index = 100, .term = 1, .seqno = 50};

    fixture_open(f);
    hold_third(f, false);
    fixture_flush(f);
    held_write_release(false);
    assert_int_equal(ls_log_reset(f->log, &base, "new", 3, NULL), LS_OK);
    f->tail = base;
    fixture_append(f, 1, SMALL, 0);
    fixture_check_reopened(f, 101, 0);
}

static void test_a_failed_write_is_final(void **state)
{
    struct fixture *f = *state;
    struct ls_error err = {};

    fixture_open(f);
    hold_third(f, false);
    held_write_release(true);
    assert_int_equal(ls_log_drain(f->log, &err), LS_E_IO);
    assert_non_null(strstr(err.text, "the disk is broken"));
    assert_int_equal(ls_log_flush(f->log, NULL), LS_E_IO);
    assert_int_equal(try_lend(f, LARGE), LS_E_IO);
    fixture_check_reopened(f, 2, 0);
}

static void *release_later(void *arg)
{
    ls_thread_sleep(100000);
    *(_Atomic bool *)arg = true;
    held_write_release(false);
    return NULL;
}

static void test_a_stalled_write_stalls_the_writer(void **state)
{
    struct fixture *f = *state;
    _Atomic bool released = false;
    ls_thread thread;

    fixture_open(f);
    hold_third(f, true);
    ls_thread_sleep(LS_LARGE_STALL_US + 1000);
    assert_true(ls_thread_start(&thread, "release", release_later, &released));
    fixture_flush(f);
    assert_true(released);
    ls_thread_join(thread);
}

static void test_the_backlog_is_bounded(void **state)
{
    struct fixture *f = *state;
    _Atomic bool released = false;
    ls_thread thread;

    fixture_open(f);
    hold_third(f, false);
    fixture_append(f, LS_BACKLOG_MAX_BYTES / LS_LOG_LARGE_BYTES - 2, LS_LOG_LARGE_BYTES, 0);
    assert_true(ls_thread_start(&thread, "release", release_later, &released));
    fixture_append(f, 1, LS_LOG_LARGE_BYTES, 0);
    assert_true(released);
    ls_thread_join(thread);
    fixture_flush(f);
    fixture_check_all(f, f->tail.index, 0);
}

static void test_encrypted(void **state)
{
    static const char key[] =
        "1;000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";
    struct fixture *f = *state;
    uint8_t clear[16];
    char path[128];
    size_t size;

    fixture_write_file(f, "lockstep-keys", key, strlen(key));
    fixture_path(f, "lockstep-keys", path);
    assert_int_equal(chmod(path, 0600), 0);
    long_open(f, (struct ls_log_options){.key_file = path});
    hold_third(f, false);
    held_write_release(false);
    flush_until(f, 5);
    uint8_t *bytes = fixture_read_file(f, long_segment(1), &size);
    assert_true(size > LARGE);
    fixture_payload(3, 0, clear, sizeof(clear));
    assert_null(memmem(bytes, size, clear, sizeof(clear)));
    free(bytes);
    long_open(f, (struct ls_log_options){.key_file = path});
    assert_false(f->damaged);
    assert_int_equal(f->tail.index, 5);
    long_check(f);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_the_writer_goes_on),
        TEST(test_an_unwritten_payload_can_be_sent),
        TEST(test_a_crash_meanwhile_is_no_corruption),
        TEST(test_waiting_entries_are_checked),
        TEST(test_segments_end_while_the_backlog_never_does),
        TEST(test_truncation_waits),
        TEST(test_a_reset_follows_the_segment_that_the_backlog_begins),
        TEST(test_a_failed_write_is_final),
        TEST(test_a_stalled_write_stalls_the_writer),
        TEST(test_the_backlog_is_bounded),
        TEST(test_encrypted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
