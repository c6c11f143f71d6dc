/* Which locks of rows exclude each other (rule 72), and when a node takes its ids in steps. */
#include "certification/order/id_sharing.h"
#include "certification/order/row_locks.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define TABLE 0x1234567890abcdefULL
#define DDL_KEY 7
#define SECOND_US INT64_C(1000000)

enum { WRITE, READ };
enum { UNNAMED, FIRST, SECOND };

static void lock(struct ls_row_locks *set, bool is_read, uint64_t row, uint64_t moment)
{
    ls_row_locks_add(set, &(struct ls_row_lock){.table = {{"d", 1}, {"t", 1}},
                                                .table_hash = TABLE,
                                                .is_read = is_read,
                                                .has_row_hash = row != UNNAMED,
                                                .row_hash = ls_hash64(&row, sizeof(row)),
                                                .moment = moment});
}

static void post(struct ls_row_posts *posts, const struct ls_row_locks *set)
{
    for (size_t i = 0; i < set->capacity; i++) {
        if (set->slots[i].key != 0) {
            const struct ls_ws_key key = ls_row_claim_key(&set->slots[i]);

            if (ls_row_key_is_posted(&key)) {
                ls_row_posts_add(posts, &key);
            }
        }
    }
}

static void post_lock(struct ls_row_posts *posts, bool is_read, uint64_t row)
{
    struct ls_row_locks set = {};

    lock(&set, is_read, row, 0);
    post(posts, &set);
    ls_row_locks_free(&set);
}

static void test_pairs(void **state)
{
    static const struct {
        bool applied_reads;
        uint64_t applied_row;
        bool own_reads;
        uint64_t own_row;
        bool is_overtaken;
    } pairs[] = {
        {READ, FIRST, READ, FIRST, true},        {READ, FIRST, WRITE, FIRST, true},
        {READ, FIRST, READ, SECOND, false},      {READ, FIRST, WRITE, SECOND, false},
        {WRITE, FIRST, WRITE, FIRST, false},     {READ, UNNAMED, READ, SECOND, true},
        {READ, UNNAMED, WRITE, SECOND, true},    {READ, FIRST, READ, UNNAMED, true},
        {WRITE, UNNAMED, WRITE, UNNAMED, false},
    };

    for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
        struct ls_row_posts posts = {};
        struct ls_row_locks before = {}, after = {};

        lock(&before, pairs[i].own_reads, pairs[i].own_row, posts.count);
        lock(&after, READ, 99, posts.count);
        post_lock(&posts, pairs[i].applied_reads, pairs[i].applied_row);
        assert_int_equal(ls_row_locks_are_overtaken(&before, &posts), pairs[i].is_overtaken);
        if (pairs[i].applied_row != UNNAMED && pairs[i].own_row != UNNAMED) {
            lock(&after, pairs[i].own_reads, pairs[i].own_row, posts.count);
            assert_false(ls_row_locks_are_overtaken(&after, &posts));
        }
        ls_row_locks_free(&before);
        ls_row_locks_free(&after);
        free(posts.ring);
    }
}

static void test_a_later_check_sees_later_posts(void **state)
{
    struct ls_row_posts posts = {};
    struct ls_row_locks own = {};

    post_lock(&posts, READ, FIRST);
    lock(&own, READ, FIRST, posts.count);
    assert_false(ls_row_locks_are_overtaken(&own, &posts));
    post_lock(&posts, READ, FIRST);
    lock(&own, READ, FIRST, posts.count);
    assert_true(ls_row_locks_are_overtaken(&own, &posts));
    assert_true(ls_row_locks_are_overtaken(&own, &posts));
    ls_row_locks_free(&own);
    free(posts.ring);
}

static void test_limits_miss_nothing(void **state)
{
    const uint64_t rows = 2 * (uint64_t)LS_ROW_LOCKS_NAMED_MAX;
    struct ls_row_posts posts = {};
    struct ls_row_locks many = {}, old = {};

    for (uint64_t row = 1; row <= rows; row++) {
        lock(&many, WRITE, row, 0);
    }
    assert_in_range(many.count, 1, LS_ROW_LOCKS_NAMED_MAX + 2);
    lock(&old, WRITE, FIRST, 0);
    post_lock(&posts, READ, rows);
    assert_true(ls_row_locks_are_overtaken(&many, &posts));
    assert_false(ls_row_locks_are_overtaken(&old, &posts));

    post_lock(&posts, READ, FIRST);
    for (uint64_t i = 0; i < LS_ROW_POSTS_KEPT; i++) {
        ls_row_posts_add(&posts, &(struct ls_ws_key){.hash = {.lo = 2}});
    }
    assert_true(ls_row_locks_are_overtaken(&old, &posts));
    ls_row_locks_free(&many);
    ls_row_locks_free(&old);
    free(posts.ring);
}

static void test_steps_need_a_conflict_and_another_writer(void **state)
{
    static struct ls_id_sharing loser, winner, alone;
    int64_t now_us = SECOND_US;

    ls_id_sharing_note_applied(&loser, TABLE, now_us);
    assert_false(ls_id_sharing_generate(&loser, TABLE, DDL_KEY, now_us));
    ls_id_sharing_note_loss(&loser, TABLE, now_us);
    assert_true(ls_id_sharing_generate(&loser, TABLE, DDL_KEY, now_us));
    assert_false(ls_id_sharing_generate(&loser, TABLE + LS_ID_SHARING_SETS, DDL_KEY, now_us));
    assert_int_equal(loser.hint_count, 1);

    ls_id_sharing_note_hint(&winner, loser.hints[0], now_us);
    assert_true(ls_id_sharing_generate(&winner, TABLE, DDL_KEY, now_us));
    assert_true(ls_id_sharing_generate(&winner, TABLE, DDL_KEY, now_us + LS_ID_SHARING_US - 1));
    assert_false(ls_id_sharing_generate(&winner, TABLE, DDL_KEY, now_us + LS_ID_SHARING_US));
    ls_id_sharing_note_ddl(&loser, DDL_KEY);
    assert_false(ls_id_sharing_generate(&loser, TABLE, DDL_KEY, now_us));

    assert_false(ls_id_sharing_generate(&alone, TABLE, DDL_KEY, now_us));
    ls_id_sharing_note_loss(&alone, TABLE, now_us);
    assert_false(ls_id_sharing_generate(&alone, TABLE, DDL_KEY, now_us));
}

static void test_id_in_steps(void **state)
{
    assert_int_equal(ls_id_in_steps(1, 1, 3), 1);
    assert_int_equal(ls_id_in_steps(2, 1, 3), 4);
    assert_int_equal(ls_id_in_steps(1, 3, 3), 3);
    assert_int_equal(ls_id_in_steps(UINT64_MAX, 1, 3), UINT64_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_pairs),
        cmocka_unit_test(test_a_later_check_sees_later_posts),
        cmocka_unit_test(test_limits_miss_nothing),
        cmocka_unit_test(test_steps_need_a_conflict_and_another_writer),
        cmocka_unit_test(test_id_in_steps),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
