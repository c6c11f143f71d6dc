/* A long apply queue on a real log: what it holds in memory, its order, and its file's faults. */
#include "test/unit/log/fixture.h"

#include "plugin/provider/order/overflow.h"
#include "plugin/provider/order/queue.h"
#include "wsrep/os/file.h"

#include <stdatomic.h>
#include <string.h>

#define ITEMS 30000
#define VIEW_EVERY 997
#define TAKERS 4

static bool refuses_writes, corrupts_reads;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(ls_file_write_at) __real_ls_file_write_at, __wrap_ls_file_write_at;
typeof(ls_file_read_at) __real_ls_file_read_at, __wrap_ls_file_read_at;

enum ls_rc __wrap_ls_file_write_at(int fd, const void *data, size_t size, uint64_t offset,
                                   const char *what, struct ls_error *err)
{
    return refuses_writes ? ls_error_set(err, LS_E_NOSPC, "full")
                          : __real_ls_file_write_at(fd, data, size, offset, what, err);
}

enum ls_rc __wrap_ls_file_read_at(int fd, void *buf, size_t size, uint64_t offset, size_t *got,
                                  const char *what, struct ls_error *err)
{
    enum ls_rc rc = __real_ls_file_read_at(fd, buf, size, offset, got, what, err);

    *(uint8_t *)buf ^= corrupts_reads;
    return rc;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static struct ls_queue queue;

static void begin(struct fixture *f)
{
    refuses_writes = corrupts_reads = false;
    f->segment_bytes = 1 << 20;
    fixture_open(f);
    for (int i = 0; i < ITEMS / 100; i++) {
        fixture_append(f, 100, 24, 0);
        fixture_flush(f);
    }
    ls_queue_init(&queue);
    ls_queue_reopen(&queue, f->dir);
}

/* Item n is entry n, and everything about it follows from n. */
static void put(struct fixture *f, int64_t from, int64_t to)
{
    for (int64_t n = from; n <= to; n++) {
        struct ls_item item = {.type = LS_ITEM_VIEW};
        struct ls_log_held held;
        struct ls_entry e;

        if (n % VIEW_EVERY != 0) {
            assert_true(ls_log_hold(f->log, (uint64_t)n, &held));
            assert_true(ls_log_load(f->log, &held, &e));
            item = ls_item_of_entry(&e, held.pin, n % 2, n - 1 - n % 50);
            item.place = held;
            item.stream = n % 3 == 0;
            item.unwanted = n % 5 == 0;
            item.change = n % 7 == 0;
        }
        item.seqno = n;
        ls_queue_put(&queue, &item);
    }
}

static bool finish(struct fixture *f, struct ls_item *item)
{
    int64_t n = item->seqno;
    uint8_t payload[24];
    bool good = n % VIEW_EVERY == 0;

    if (ls_item_is_barrier(item)) {
        ls_queue_unblock(&queue);
    } else {
        fixture_payload((uint64_t)n, 0, payload, sizeof(payload));
        good = !good && (item->payload != NULL || ls_item_load(item, f->log)) &&
               item->size == sizeof(payload) && memcmp(item->payload, payload, item->size) == 0 &&
               item->incarnation == 3 && item->depends_on == n - 1 - n % 50 &&
               item->pass == n % 2 && item->stream == (n % 3 == 0) &&
               item->unwanted == (n % 5 == 0) && item->change == (n % 7 == 0);
        ls_log_unpin(item->pin);
    }
    ls_queue_done(&queue);
    return good;
}

static void take(struct fixture *f, int64_t from, int64_t to)
{
    struct ls_item item;

    for (int64_t n = from; n <= to; n++) {
        assert_true(ls_queue_take(&queue, &item));
        assert_int_equal(item.seqno, n);
        assert_true(finish(f, &item));
    }
}

static struct ls_log_stats log_stats(struct fixture *f)
{
    struct ls_log_stats stats;

    ls_log_get_stats(f->log, &stats);
    return stats;
}

static void end(struct fixture *f)
{
    struct ls_item item;

    ls_queue_close(&queue);
    while (ls_queue_take_left(&queue, &item)) {
        if (item.pin != NULL) {
            ls_log_unpin(item.pin);
        }
    }
    ls_queue_destroy(&queue);
    assert_int_equal(log_stats(f).pins, 0);
}

static void test_bounded(void **state)
{
    struct fixture *f = *state;

    begin(f);
    put(f, 1, ITEMS / 2);
    take(f, 1, ITEMS / 4);
    put(f, ITEMS / 2 + 1, ITEMS);
    assert_int_equal(ls_queue_length(&queue), ITEMS - ITEMS / 4);
    assert_in_range(ls_overflow_blocks(queue.overflow), 1, 2);
    assert_in_range(log_stats(f).pins, 1, LS_QUEUE_NEAR_ITEMS + log_stats(f).segments);
    assert_int_equal(fixture_count_files(f, ".lockstep"), 0);
    take(f, ITEMS / 4 + 1, ITEMS);
    assert_int_equal(ls_overflow_blocks(queue.overflow), 0);
    assert_int_equal(log_stats(f).pins, 0);
    put(f, 1, ITEMS);
    end(f);
}

static void test_outlives_a_reset_of_the_log(void **state)
{
    struct fixture *f = *state;

    begin(f);
    put(f, 1, ITEMS);
    assert_int_equal(ls_log_reset(f->log, &f->tail, "context", 7, NULL), LS_OK);
    take(f, 1, ITEMS);
    end(f);
}

static void test_handed_item_waits_for_the_overflow(void **state)
{
    struct fixture *f = *state;
    struct ls_item item = {.type = LS_ITEM_APPLY, .seqno = ITEMS + 1};

    begin(f);
    put(f, 1, ITEMS);
    assert_true(ls_queue_hand(&queue, &item));
    take(f, 1, ITEMS);
    assert_true(ls_queue_take(&queue, &item));
    assert_int_equal(item.seqno, ITEMS + 1);
    end(f);
}

static void test_full_disk(void **state)
{
    struct fixture *f = *state;

    begin(f);
    put(f, 1, 10000);
    refuses_writes = true;
    put(f, 10001, 20000);
    assert_true(ls_overflow_blocks(queue.overflow) > 10);
    take(f, 1, 15000);
    refuses_writes = false;
    put(f, 20001, ITEMS);
    assert_in_range(ls_overflow_blocks(queue.overflow), 1, 2);
    take(f, 15001, ITEMS);
    end(f);
}

static void test_corrupt_file(void **state)
{
    struct fixture *f = *state;
    struct ls_item item;

    begin(f);
    put(f, 1, ITEMS);
    corrupts_reads = true;
    take(f, 1, LS_QUEUE_NEAR_ITEMS);
    assert_true(ls_queue_take(&queue, &item));
    assert_int_equal(item.type, LS_ITEM_LOST);
    end(f);
}

static atomic_int good_items;

static void *taker(void *arg)
{
    struct ls_item item;

    while (ls_queue_take(&queue, &item)) {
        if (item.type == LS_ITEM_FINAL) {
            ls_queue_close(&queue);
        } else {
            good_items += finish(arg, &item);
        }
    }
    return NULL;
}

static void test_threads(void **state)
{
    struct fixture *f = *state;
    ls_thread threads[TAKERS];

    begin(f);
    put(f, 1, ITEMS / 4);
    for (int i = 0; i < TAKERS; i++) {
        assert_true(ls_thread_start(&threads[i], "taker", taker, f));
    }
    put(f, ITEMS / 4 + 1, ITEMS);
    ls_queue_put(&queue, &(struct ls_item){.type = LS_ITEM_FINAL});
    for (int i = 0; i < TAKERS; i++) {
        ls_thread_join(threads[i]);
    }
    assert_int_equal(good_items, ITEMS);
    end(f);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_bounded),
        TEST(test_outlives_a_reset_of_the_log),
        TEST(test_handed_item_waits_for_the_overflow),
        TEST(test_full_disk),
        TEST(test_corrupt_file),
        TEST(test_threads),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
