/* The records and the table of named locks. test/sim/locks has the nodes around them. */
#include "plugin/provider/transparent/rules/lock_table.h"
#include "plugin/records/entry.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

static struct ls_lock_table table;
static uint64_t last_id;

static struct ls_lock_bid bid(uint8_t node, uint64_t connection, enum ls_lock_kind kind,
                              const char *name)
{
    struct ls_lock_bid c = {{{node}}, connection, ++last_id, kind, ""};

    snprintf(c.name, sizeof(c.name), "%s", name);
    return c;
}

static struct ls_lock_bid adds(struct ls_lock_bid c, enum ls_lock_result result)
{
    assert_int_equal(ls_lock_table_add(&table, &c, 1), result);
    return c;
}

static void assert_holder(const char *name, const struct ls_lock_bid *c)
{
    assert_non_null(ls_lock_table_holder(&table, name));
    assert_int_equal(ls_lock_table_holder(&table, name)->id, c->id);
}

static int clear(void **state)
{
    ls_lock_table_clear(&table, 0);
    return 0;
}

static void test_waiters_follow_in_order(void **state)
{
    const struct ls_lock_bid a = adds(bid(1, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_GRANTED);
    const struct ls_lock_bid b = adds(bid(2, 7, LS_LOCK_WAIT, "x"), LS_LOCK_RESULT_QUEUED);
    const struct ls_lock_bid c = adds(bid(1, 8, LS_LOCK_WAIT, "x"), LS_LOCK_RESULT_QUEUED);

    adds(bid(3, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_BUSY);
    adds(bid(3, 7, LS_LOCK_TRY, "X"), LS_LOCK_RESULT_GRANTED);
    ls_lock_table_remove(&table, &a, 40);
    assert_holder("x", &b);
    assert_int_equal(ls_lock_table_freed_at(&table, "x"), 40);
    assert_int_equal(ls_lock_table_freed_at(&table, "X"), 0);
    ls_lock_table_remove_node(&table, &b.node, 41);
    assert_holder("x", &c);
    assert_int_equal(ls_lock_table_freed_at(&table, "x"), 41);
}

static void test_last_of_a_cycle_is_refused(void **state)
{
    adds(bid(1, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_GRANTED);
    adds(bid(2, 7, LS_LOCK_TRY, "y"), LS_LOCK_RESULT_GRANTED);
    const struct ls_lock_bid z = adds(bid(3, 7, LS_LOCK_TRY, "z"), LS_LOCK_RESULT_GRANTED);
    adds(bid(1, 7, LS_LOCK_WAIT, "y"), LS_LOCK_RESULT_QUEUED);
    const struct ls_lock_bid link = adds(bid(2, 7, LS_LOCK_WAIT, "z"), LS_LOCK_RESULT_QUEUED);

    assert_int_equal(ls_lock_table_blocker(&table, "x")->id, z.id);
    adds(bid(3, 7, LS_LOCK_WAIT, "x"), LS_LOCK_RESULT_DEADLOCK);
    adds(bid(3, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_BUSY);
    ls_lock_table_remove(&table, &link, 1);
    adds(bid(3, 7, LS_LOCK_WAIT, "x"), LS_LOCK_RESULT_QUEUED);
}

static void test_newer_bid_replaces_older(void **state)
{
    const struct ls_lock_bid older = adds(bid(1, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_GRANTED);
    const struct ls_lock_bid newer = adds(bid(1, 7, LS_LOCK_WAIT, "x"), LS_LOCK_RESULT_GRANTED);

    ls_lock_table_remove(&table, &older, 1);
    adds(older, LS_LOCK_RESULT_BUSY);
    assert_holder("x", &newer);
    assert_int_equal(table.count, 1);
}

static void test_limit_spares_held_locks(void **state)
{
    char name[16];

    for (int i = 0; i < LS_LOCK_BIDS_MAX; i++) {
        snprintf(name, sizeof(name), "%d", i);
        adds(bid(1, 7, LS_LOCK_TRY, name), LS_LOCK_RESULT_GRANTED);
    }
    adds(bid(1, 7, LS_LOCK_TRY, "x"), LS_LOCK_RESULT_FULL);
    adds(bid(2, 7, LS_LOCK_WAIT, "0"), LS_LOCK_RESULT_FULL);
    adds(bid(1, 7, LS_LOCK_ADOPT, "x"), LS_LOCK_RESULT_GRANTED);
}

static void assert_only_whole_decodes(uint8_t *bytes, size_t size, size_t also)
{
    struct ls_record r;

    for (size_t len = 0; len <= size + 1; len++) {
        assert_int_equal(ls_record_decode(bytes, len, &r), len == size || len == also);
    }
    bytes[1] = LS_LOCK_SNAPSHOT + 1;
    assert_false(ls_record_decode(bytes, size, &r));
}

static void test_bid_record(void **state)
{
    struct ls_lock_record in = {5, 6, bid(0, 7, LS_LOCK_WAIT, ""), {0}};
    uint8_t bytes[LS_LOCK_HEADER_MAX + 1] = {};
    struct ls_writer w = ls_writer_init(bytes, LS_LOCK_HEADER_MAX);
    struct ls_record out;

    memset(in.bid.name, 0xff, LS_LOCK_NAME_SIZE - 1);
    ls_lock_record_encode(&in, &w);
    assert_false(w.failed);
    const size_t size = (size_t)(w.pos - bytes);
    assert_true(ls_record_decode(bytes, size, &out));
    assert_int_equal(out.kind, LS_RECORD_KIND_LOCK);
    assert_int_equal(out.lock.admission, 5);
    assert_int_equal(out.lock.transparent_since, 6);
    assert_int_equal(out.lock.bid.connection, 7);
    assert_string_equal(out.lock.bid.name, in.bid.name);
    assert_only_whole_decodes(bytes, size, size);
}

static void test_snapshot_record(void **state)
{
    const struct ls_lock_bid c = bid(3, 7, LS_LOCK_ADOPT, "x");
    uint8_t bids[LS_LOCK_BID_MAX], bytes[LS_LOCK_HEADER_MAX + LS_LOCK_BID_MAX] = {};
    struct ls_writer inner = ls_writer_init(bids, sizeof(bids));
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_lock_bid_encode(&c, &inner);
    const size_t bids_size = (size_t)(inner.pos - bids);
    ls_lock_record_encode(&(struct ls_lock_record){.bid.kind = LS_LOCK_SNAPSHOT,
                                                   .snapshot = {9, 1, 2, bids, bids_size}},
                          &w);
    const size_t size = (size_t)(w.pos - bytes);
    assert_only_whole_decodes(bytes, size, size - bids_size);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_waiters_follow_in_order, clear),
        cmocka_unit_test_teardown(test_last_of_a_cycle_is_refused, clear),
        cmocka_unit_test_teardown(test_newer_bid_replaces_older, clear),
        cmocka_unit_test_teardown(test_limit_spares_held_locks, clear),
        cmocka_unit_test(test_bid_record),
        cmocka_unit_test(test_snapshot_record),
    };
    return cmocka_run_group_tests_name("locks", tests, NULL, NULL);
}
