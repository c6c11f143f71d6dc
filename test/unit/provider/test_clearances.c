/* The bytes around a TOI statement: clearances, outcomes, notes and rewritten events. */
#include "plugin/binlog/events.h"
#include "plugin/provider/ddl/rules/outcomes.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/order/ballot.h"
#include "plugin/records/clearances.h"
#include "plugin/records/error_classes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

static void test_bytes(void **state)
{
    uint8_t bytes[64] = {};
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
    uint8_t bytes[LS_OUTCOME_SIZE_MAX] = {};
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
                              &size));      /* now it does not fit */
    assert_int_equal(size, sizeof(events)); /* what is no event stays as it is */
}

static void test_only_the_last_query_is_reworded(void **state)
{
    enum { ONE = LS_EVENT_HEADER + 15, BOTH = 2 * ONE };
    uint8_t events[BOTH] = {
        [LS_EVENT_TYPE_AT] = LS_EVENT_QUERY,       [LS_EVENT_SIZE_AT] = ONE,       [ONE - 1] = 'x',
        [ONE + LS_EVENT_TYPE_AT] = LS_EVENT_QUERY, [ONE + LS_EVENT_SIZE_AT] = ONE, [BOTH - 1] = 'y',
    };
    size_t size;

    (void)state;
    uint8_t *copy = ls_rewrite_text(events, sizeof(events), (struct ls_piece){"z", 1}, &size);
    assert_int_equal(size, sizeof(events));
    events[BOTH - 1] = 'z';
    assert_memory_equal(copy, events, size);
    free(copy);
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
        cmocka_unit_test(test_bytes),
        cmocka_unit_test(test_outcome_bytes),
        cmocka_unit_test(test_notes),
        cmocka_unit_test(test_errors),
        cmocka_unit_test(test_only_the_last_query_is_reworded),
        cmocka_unit_test(test_a_time_zone_is_added_and_dropped),
        cmocka_unit_test(test_a_refused_statement_does_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
