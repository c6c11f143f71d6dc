/* Clearances of TOI statements: which one counts, when one is sent, and what counts as refused. */
#include "plugin/binlog/events.h"
#include "plugin/provider/apply/ballot.h"
#include "plugin/provider/mariadb/noop.h"
#include "plugin/provider/mariadb/refusals.h"
#include "plugin/provider/order/clearances.h"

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

static void deliver(int64_t seqno, int64_t applied)
{
    struct ls_entry e = {.seqno = seqno, .sub = {.origin = origin, .incarnation = 1}};

    ls_clearances_open(&all, &e, applied);
}

static bool refuses(int64_t seqno, bool refused)
{
    return ls_clearances_take(&all, &(struct ls_clearance){seqno, refused}) != NULL;
}

static struct ls_config with_origin(uint64_t incarnation)
{
    struct ls_config c = {0};

    assert_true(ls_config_add(&c, &(struct ls_member){.id = origin, .incarnation = incarnation}));
    return c;
}

static void test_the_first_one_counts(void **state)
{
    (void)state;
    deliver(5, 0);
    deliver(6, 0);
    assert_int_equal(ls_clearances_state(&all, 5), LS_CLEARANCE_OPEN);
    assert_false(refuses(5, false));
    assert_false(refuses(5, true));
    assert_int_equal(ls_clearances_state(&all, 5), LS_CLEARANCE_EXECUTE);
    assert_int_equal(ls_clearances_state(&all, 6), LS_CLEARANCE_OPEN);
    assert_true(refuses(6, true));
    assert_false(refuses(6, true));
    assert_false(refuses(6, false));
    assert_int_equal(ls_clearances_state(&all, 6), LS_CLEARANCE_REFUSED);
}

static void test_refusals_are_kept_until_long_applied(void **state)
{
    const int64_t count = 100;

    (void)state;
    for (int64_t seqno = 1; seqno <= count; seqno++) {
        deliver(seqno, -1);
        assert_true(seqno == 1 || refuses(seqno, true));
    }
    deliver(5000, LS_CLEARANCES_KEPT + count);
    assert_int_equal(all.count, 3);
    assert_int_equal(ls_clearances_state(&all, 1), LS_CLEARANCE_OPEN);
    assert_int_equal(ls_clearances_state(&all, count), LS_CLEARANCE_REFUSED);
    deliver(count, 0);
    assert_int_equal(ls_clearances_state(&all, count), LS_CLEARANCE_OPEN);
}

static void test_a_plan_is_repeated_until_the_log_decides(void **state)
{
    const struct ls_config members = with_origin(1);
    struct ls_clearance c;

    (void)state;
    deliver(5, 0);
    assert_false(ls_clearances_next_due(&all, &members, 1000, &c));
    ls_clearances_plan(&all, &(struct ls_clearance){5, true}, 2000);
    ls_clearances_plan(&all, &(struct ls_clearance){5, false}, 9000000); /* the origin's applier */
    assert_false(ls_clearances_next_due(&all, &members, 1999, &c));
    assert_true(ls_clearances_next_due(&all, &members, 2000, &c));
    assert_true(c.seqno == 5 && c.refused);
    assert_false(ls_clearances_next_due(&all, &members, 2000, &c));
    assert_true(ls_clearances_next_due(&all, &members, 2000 + LS_CLEARANCE_REPEAT_US, &c));
    assert_true(refuses(5, true));
    assert_false(ls_clearances_next_due(&all, &members, 99000000, &c));
}

static void test_an_origin_that_is_gone_is_not_waited_for(void **state)
{
    const struct ls_config gone[] = {{.count = 0}, with_origin(2)};
    struct ls_clearance c;

    (void)state;
    for (size_t i = 0; i < 2; i++) {
        deliver(5, 0);
        assert_false(ls_clearances_next_due(&all, &gone[i], 0, &c));
        ls_clearances_plan(&all, &(struct ls_clearance){5, false}, 5000000);
        assert_true(ls_clearances_next_due(&all, &gone[i], 0, &c));
        assert_false(c.refused);
        assert_false(ls_clearances_next_due(&all, &gone[i], 0, &c));
    }
}

static void test_bytes(void **state)
{
    uint8_t bytes[64] = {0};
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));
    struct ls_clearance c;

    (void)state;
    ls_clearance_encode(&(struct ls_clearance){0x102, true}, bytes);
    assert_memory_equal(bytes, "\2\1\2\1\0\0\0\0\0\0", LS_CLEARANCE_SIZE);
    for (size_t size = 0; size < sizeof(bytes); size++) {
        assert_int_equal(ls_clearance_decode(bytes, size, &c), size == LS_CLEARANCE_SIZE);
    }
    assert_true(c.seqno == 0x102 && c.refused);
    bytes[1] = 2;
    assert_false(ls_clearance_decode(bytes, LS_CLEARANCE_SIZE, &c));
    assert_true(ls_vote_encode(&(struct ls_vote){.seqno = 5}, &w));
    assert_false(ls_clearance_decode(bytes, (size_t)(w.pos - bytes), &c));
}

static void test_errors(void **state)
{
    (void)state;
    assert_int_equal(ls_refusal_of(0, false), LS_REFUSAL_NONE);
    assert_int_equal(ls_refusal_of(1051, false), LS_REFUSAL_NONE); /* DROP TABLE a, missing */
    assert_int_equal(ls_refusal_of(1396, false), LS_REFUSAL_NONE); /* DROP USER a, missing */
    assert_int_equal(ls_refusal_of(1099, false), LS_REFUSAL_SESSION);
    assert_int_equal(ls_refusal_of(1846, false), LS_REFUSAL_METHOD);
    assert_int_equal(ls_refusal_of(1142, true), LS_REFUSAL_NONE);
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
    uint8_t *copy = ls_noop_events(events, sizeof(events), &size);
    assert_int_equal(size, BOTH + 4);
    events[LS_EVENT_HEADER + LS_EVENT_SIZE_AT] = HEAD + 4;
    assert_memory_equal(copy, events, BOTH);
    assert_memory_equal(copy + BOTH, "DO 0", 4);
    free(copy);
    free(ls_noop_events(events, sizeof(events), &size)); /* now it does not fit */
    assert_int_equal(size, LS_EVENT_HEADER);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_the_first_one_counts, clear),
        cmocka_unit_test_teardown(test_refusals_are_kept_until_long_applied, clear),
        cmocka_unit_test_teardown(test_a_plan_is_repeated_until_the_log_decides, clear),
        cmocka_unit_test_teardown(test_an_origin_that_is_gone_is_not_waited_for, clear),
        cmocka_unit_test(test_bytes),
        cmocka_unit_test(test_errors),
        cmocka_unit_test(test_a_refused_statement_does_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
