/* Clearances of TOI statements: which one counts, when one is sent, and what counts as refused. */
#include "plugin/binlog/events.h"
#include "plugin/provider/ddl/rules/clearances.h"
#include "plugin/provider/ddl/rules/outcomes.h"
#include "plugin/provider/mariadb/definitions.h"
#include "plugin/provider/mariadb/refusals.h"
#include "plugin/provider/mariadb/rewrite.h"
#include "plugin/provider/order/ballot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

static const struct ls_uuid origin = {.b = {1}};
static struct ls_clearances all;

static int clear(void **state)
{
    (void)state;
    ls_clearances_clear(&all);
    return 0;
}

static void deliver(int64_t seqno, bool claims)
{
    struct ls_entry e = {.seqno = seqno, .sub = {.origin = origin, .incarnation = 1}};

    ls_clearances_open(&all, &e, claims, 0);
}

static enum ls_clearance_state after(int64_t seqno, enum ls_clearance_word word)
{
    assert_int_equal(ls_clearances_take(&all, &(struct ls_clearance){seqno, word}, 0),
                     LS_EFFECT_NONE);
    return ls_clearances_state(&all, seqno);
}

static struct ls_config with_origin(uint64_t incarnation)
{
    struct ls_config c = {0};

    assert_true(ls_config_add(&c, &(struct ls_member){.id = origin, .incarnation = incarnation}));
    return c;
}

static enum ls_clearance_word due(const struct ls_config *members, int64_t now_us)
{
    struct ls_clearance c;

    return ls_clearances_next_due(&all, members, now_us, &c) ? c.word : LS_WORD_NONE;
}

static void test_the_first_final_word_counts(void **state)
{
    (void)state;
    for (int64_t seqno = 5; seqno <= 7; seqno++) {
        deliver(seqno, true);
    }
    assert_int_equal(after(5, LS_WORD_EXECUTE), LS_CLEARANCE_EXECUTE);
    assert_int_equal(after(5, LS_WORD_SKIP), LS_CLEARANCE_EXECUTE);
    assert_int_equal(after(6, LS_WORD_WITHDRAW), LS_CLEARANCE_SKIP);
    assert_int_equal(after(6, LS_WORD_CLAIM), LS_CLEARANCE_SKIP);
    assert_int_equal(after(7, LS_WORD_CLAIM), LS_CLEARANCE_CLAIMED);
    assert_int_equal(after(7, LS_WORD_WITHDRAW), LS_CLEARANCE_CLAIMED);
    assert_int_equal(after(7, LS_WORD_DROP), LS_CLEARANCE_DROP);
    assert_int_equal(after(7, LS_WORD_EXECUTE), LS_CLEARANCE_DROP);
}

static void test_refusals_are_kept_until_long_applied(void **state)
{
    const int64_t count = 100;

    (void)state;
    for (int64_t seqno = 1; seqno <= count; seqno++) {
        deliver(seqno, true);
        assert_int_equal(after(seqno, LS_WORD_SKIP), LS_CLEARANCE_SKIP);
    }
    ls_clearances_await(&all, LS_CLEARANCES_KEPT + count, 0);
    assert_int_equal(all.count, 1);
    assert_int_equal(ls_clearances_state(&all, count), LS_CLEARANCE_SKIP);
    deliver(count, true);
    assert_int_equal(ls_clearances_state(&all, count), LS_CLEARANCE_OPEN);
}

static void test_a_word_is_repeated_until_the_log_decides(void **state)
{
    const struct ls_config members = with_origin(1);

    (void)state;
    deliver(5, true);
    assert_int_equal(due(&members, 1000), LS_WORD_NONE);
    assert_true(ls_clearances_say(&all, &(struct ls_clearance){5, LS_WORD_EXECUTE}, 9000));
    assert_true(ls_clearances_say(&all, &(struct ls_clearance){5, LS_WORD_SKIP}, 2000));
    assert_int_equal(due(&members, 1999), LS_WORD_NONE);
    assert_int_equal(due(&members, 2000), LS_WORD_SKIP);
    assert_int_equal(due(&members, 2000), LS_WORD_NONE);
    assert_false(ls_clearances_say(&all, &(struct ls_clearance){5, LS_WORD_EXECUTE}, 0));
    assert_int_equal(due(&members, 2000 + LS_CLEARANCE_REPEAT_US), LS_WORD_SKIP);
    after(5, LS_WORD_SKIP);
    assert_int_equal(due(&members, 99000000), LS_WORD_NONE);
}

static void test_a_stalled_origin_is_waited_for_once(void **state)
{
    const struct ls_config members = with_origin(1);
    const int64_t late_us = LS_CLEARANCE_UNCLAIMED_US;

    (void)state;
    deliver(5, true);
    deliver(6, true);
    ls_clearances_await(&all, 5, 0);
    assert_int_equal(due(&members, late_us - 1), LS_WORD_NONE);
    assert_int_equal(due(&members, late_us), LS_WORD_WITHDRAW);
    after(5, LS_WORD_WITHDRAW);
    ls_clearances_await(&all, 6, late_us);
    assert_int_equal(due(&members, late_us), LS_WORD_WITHDRAW);
}

static void test_a_stall_of_this_node_is_not_the_origins(void **state)
{
    const struct ls_config members = with_origin(1);
    const int64_t resumed_us = 3000000;
    int64_t now_us = resumed_us;

    (void)state;
    deliver(5, true);
    assert_int_equal(after(5, LS_WORD_CLAIM), LS_CLEARANCE_CLAIMED);
    ls_clearances_await(&all, 5, 0);
    ls_clearances_tick(&all, 100000);
    for (; now_us < resumed_us + LS_CLEARANCE_CLAIMED_US; now_us += 100000) {
        ls_clearances_tick(&all, now_us);
        assert_int_equal(due(&members, now_us), LS_WORD_NONE);
    }
    ls_clearances_tick(&all, now_us);
    assert_int_equal(due(&members, now_us), LS_WORD_SKIP);
}

static void test_an_origin_that_is_gone_is_not_waited_for(void **state)
{
    const struct ls_config gone[] = {{.count = 0}, with_origin(2)};

    (void)state;
    for (size_t claims = 0; claims < 2; claims++) {
        deliver(5, claims);
        assert_int_equal(due(&gone[claims], 0), LS_WORD_NONE);
        ls_clearances_await(&all, 5, 0);
        assert_int_equal(due(NULL, 0), LS_WORD_NONE);
        assert_int_equal(due(&gone[claims], 0), claims ? LS_WORD_WITHDRAW : LS_WORD_EXECUTE);
    }
}

static void test_bytes(void **state)
{
    uint8_t bytes[64] = {0};
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    struct ls_clearance c;

    (void)state;
    ls_clearance_encode(&(struct ls_clearance){0x102, LS_WORD_SKIP}, bytes);
    assert_memory_equal(bytes, "\2\1\2\1\0\0\0\0\0\0", LS_CLEARANCE_SIZE);
    for (size_t size = 0; size < sizeof(bytes); size++) {
        assert_int_equal(ls_clearance_decode(bytes, size, &c), size == LS_CLEARANCE_SIZE);
    }
    assert_true(c.seqno == 0x102 && c.word == LS_WORD_SKIP);
    bytes[1] = LS_WORD_NONE;
    assert_false(ls_clearance_decode(bytes, LS_CLEARANCE_SIZE, &c));
    assert_true(ls_vote_encode(&(struct ls_vote){.seqno = 5}, &w));
    assert_false(ls_clearance_decode(bytes, (size_t)(w.pos - bytes), &c));
}

static void test_outcome_bytes(void **state)
{
    const struct ls_outcome sent = {LS_OUTCOME_MISMATCH, 0x102, 1146, "n2"};
    uint8_t bytes[LS_OUTCOME_SIZE_MAX] = {0};
    struct ls_outcome got;

    (void)state;
    assert_int_equal(ls_outcome_encode(&sent, bytes), 18);
    assert_memory_equal(bytes, "\3\1\2\1\0\0\0\0\0\0\x7a\4\0\0\2\0n2", 18);
    for (size_t size = 0; size < sizeof(bytes); size++) {
        assert_int_equal(ls_outcome_decode(bytes, size, &got), size == 18);
    }
    assert_true(ls_outcome_decode(bytes, 18, &got));
    assert_true(got.seqno == 0x102 && got.error == 1146);
    assert_string_equal(got.node, "n2");
    bytes[1] = LS_OUTCOME_KINDS;
    assert_false(ls_outcome_decode(bytes, 18, &got));
}

static void test_notes(void **state)
{
    const wsrep_buf_t db[] = {{"d", 1}}, table[] = {{"d", 1}, {"t", 2}};
    const wsrep_key_t keys[] = {{db, 1}, {table, 2}};
    char drop[LS_DROP_TEXT_SIZE];
    struct ls_definitions d;
    size_t size;

    (void)state;
    char *note = ls_note_make(keys, 2, 1, &size);
    assert_int_equal(size, 6);
    assert_memory_equal(note, "\1\1d\0t", 6);
    assert_true(ls_note_drop_text(note, size, drop));
    assert_string_equal(drop, "DROP TABLE IF EXISTS `d`.`t`");
    for (size_t cut = 0; cut < size; cut++) {
        assert_false(ls_note_drop_text(note, cut, drop));
    }
    note[4] = '`';
    assert_false(ls_note_drop_text(note, size, drop));
    ls_definitions_read("/", note, size, &d); /* no server names the files */
    assert_int_equal(ls_definitions_fingerprint(&d), 0);
    free(note);
}

static void test_errors(void **state)
{
    (void)state;
    assert_int_equal(ls_refusal_of(0), LS_REFUSAL_NONE);
    assert_int_equal(ls_refusal_of(1051), LS_REFUSAL_NONE); /* DROP TABLE a, missing */
    assert_int_equal(ls_refusal_of(1396), LS_REFUSAL_NONE); /* DROP USER a, missing */
    assert_int_equal(ls_refusal_of(1099), LS_REFUSAL_SESSION);
    assert_int_equal(ls_refusal_of(1846), LS_REFUSAL_METHOD);
}

static void test_a_refused_statement_does_nothing(void **state)
{
    enum { HEAD = LS_EVENT_HEADER + 14, BOTH = LS_EVENT_HEADER + HEAD };
    uint8_t events[BOTH + 1] = {
        [LS_EVENT_TYPE_AT] = 162, /* a GTID */
        [LS_EVENT_SIZE_AT] = LS_EVENT_HEADER,
        [LS_EVENT_HEADER + LS_EVENT_TYPE_AT] = LS_EVENT_QUERY,
        [LS_EVENT_HEADER + LS_EVENT_SIZE_AT] = HEAD + 1,
        [BOTH] = 'x',
    };
    size_t size;

    (void)state;
    uint8_t *copy = ls_rewrite_statement(events, sizeof(events), LS_STATEMENT_NOTHING, &size);
    assert_int_equal(size, BOTH + 4);
    events[LS_EVENT_HEADER + LS_EVENT_SIZE_AT] = HEAD + 4;
    assert_memory_equal(copy, events, BOTH);
    assert_memory_equal(copy + BOTH, "DO 0", 4);
    free(copy);
    free(ls_rewrite_statement(events, sizeof(events), LS_STATEMENT_NOTHING,
                              &size)); /* now it does not fit */
    assert_int_equal(size, LS_EVENT_HEADER);
}

static void test_a_time_zone_is_added_and_dropped(void **state)
{
    enum { HEAD = LS_EVENT_HEADER + 14, VARIABLES = LS_EVENT_HEADER + 11 };
    const uint8_t event[HEAD + 1] = {
        [LS_EVENT_TYPE_AT] = LS_EVENT_QUERY, [LS_EVENT_SIZE_AT] = HEAD + 1, [HEAD] = 'x'};
    size_t zoned_size, size;

    (void)state;
    uint8_t *zoned = ls_rewrite_time_zone(event, sizeof(event), "UTC", &zoned_size);
    assert_int_equal(zoned_size, sizeof(event) + 5);
    assert_memory_equal(zoned + VARIABLES, "\5\0\5\3UTC\0x", 9);
    uint8_t *copy = ls_rewrite_no_time_zone(zoned, zoned_size, "CET", &size);
    assert_int_equal(size, zoned_size);
    assert_memory_equal(copy, zoned, size);
    free(copy);
    copy = ls_rewrite_no_time_zone(zoned, zoned_size, "UTC", &size);
    assert_int_equal(size, sizeof(event));
    assert_memory_equal(copy, event, size);
    free(copy);
    free(zoned);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_the_first_final_word_counts, clear),
        cmocka_unit_test_teardown(test_refusals_are_kept_until_long_applied, clear),
        cmocka_unit_test_teardown(test_a_word_is_repeated_until_the_log_decides, clear),
        cmocka_unit_test_teardown(test_a_stalled_origin_is_waited_for_once, clear),
        cmocka_unit_test_teardown(test_an_origin_that_is_gone_is_not_waited_for, clear),
        cmocka_unit_test_teardown(test_a_stall_of_this_node_is_not_the_origins, clear),
        cmocka_unit_test(test_bytes),
        cmocka_unit_test(test_outcome_bytes),
        cmocka_unit_test(test_notes),
        cmocka_unit_test(test_errors),
        cmocka_unit_test(test_a_time_zone_is_added_and_dropped),
        cmocka_unit_test(test_a_refused_statement_does_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
