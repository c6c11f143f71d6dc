/* The step function of a TOI statement: which word counts, when one is said, and who waits. */
#include "plugin/records/old_formats.h"
#include "plugin/records/step.h"
#include "wsrep/writeset/writeset.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define FORMAT3 LS_WS_HELD
#define FORMAT4 (LS_WS_HELD | LS_WS_CONFIRMS)
#define FORMAT5 (LS_WS_HELD | LS_WS_CONFIRMS | LS_WS_PROMPT)

static const struct ls_config cluster = {
    .count = 2, .members = {{.id = {.b = {1}}, .incarnation = 1}, {.id = {.b = {2}}}}};
static const struct ls_config restarted = {.count = 1,
                                           .members = {{.id = {.b = {1}}, .incarnation = 2}}};
static const struct ls_config *members;
static struct ls_ddl d;

static void deliver(uint32_t flags, bool own)
{
    members = &cluster;
    d = ls_ddl_of(&(struct ls_entry){.seqno = 5, .sub = {cluster.members[0].id, 1, 0}}, flags, own,
                  0);
}

static struct ls_ddl_actions step(int64_t now_us, struct ls_ddl_event ev)
{
    ev.now_us = now_us;
    ev.members = members;
    return ls_ddl_step(&d, &ev);
}

#define STEP(now_us, ...) step(now_us, (struct ls_ddl_event){.type = __VA_ARGS__})
#define SAYS(now_us) STEP(now_us, LS_DDL_TICK).says

static enum ls_clearance_state after(enum ls_clearance_word word)
{
    STEP(0, LS_DDL_WORD, .word = word);
    return d.state;
}

static void test_the_first_word_counts(void **state)
{
    (void)state;
    deliver(FORMAT5, false);
    assert_int_equal(after(LS_WORD_EXECUTE), LS_CLEARANCE_EXECUTE);
    assert_int_equal(after(LS_WORD_SKIP), LS_CLEARANCE_EXECUTE);
    assert_int_equal(after(LS_WORD_LONG), LS_CLEARANCE_LONG);
    assert_int_equal(after(LS_WORD_ABANDON), LS_CLEARANCE_ABANDONED);
    assert_int_equal(after(LS_WORD_FINISH), LS_CLEARANCE_ABANDONED);
    deliver(FORMAT5, false);
    assert_int_equal(after(LS_WORD_WITHDRAW), LS_CLEARANCE_SKIP);
    assert_int_equal(after(LS_WORD_CONFIRM), LS_CLEARANCE_SKIP);
    deliver(FORMAT5, false);
    assert_int_equal(after(LS_WORD_CONFIRM), LS_CLEARANCE_CONFIRMED);
    assert_int_equal(after(LS_WORD_WITHDRAW), LS_CLEARANCE_CONFIRMED);
    assert_int_equal(after(LS_WORD_DROP), LS_CLEARANCE_DROP);
    assert_int_equal(after(LS_WORD_EXECUTE), LS_CLEARANCE_DROP);
}

static void test_only_a_late_origin_confirms(void **state)
{
    (void)state;
    deliver(FORMAT5, true);
    assert_int_equal(STEP(LS_DDL_LATE_US - 1, LS_DDL_ORIGIN_TURN).next, LS_NEXT_EXECUTE);
    deliver(FORMAT5, true);
    assert_int_equal(STEP(LS_DDL_LATE_US, LS_DDL_ORIGIN_TURN).says, LS_WORD_CONFIRM);
    deliver(FORMAT4, true);
    assert_int_equal(STEP(0, LS_DDL_ORIGIN_TURN).says, LS_WORD_CONFIRM);
    after(LS_WORD_CONFIRM);
    assert_int_equal(STEP(0, LS_DDL_ORIGIN_TURN).next, LS_NEXT_EXECUTE);
}

static void test_an_origin_withdraws_what_it_cannot_begin(void **state)
{
    (void)state;
    deliver(FORMAT5, true);
    assert_int_equal(SAYS(LS_DDL_LATE_US - 1), LS_WORD_NONE);
    assert_int_equal(SAYS(LS_DDL_LATE_US), LS_WORD_WITHDRAW);
    assert_int_equal(STEP(LS_DDL_LATE_US, LS_DDL_ORIGIN_TURN, .turn.sent_us = LS_DDL_LATE_US).next,
                     LS_NEXT_WAIT);
    after(LS_WORD_WITHDRAW);
    assert_int_equal(STEP(LS_DDL_LATE_US, LS_DDL_ORIGIN_TURN).next, LS_NEXT_SKIP);
}

static void test_an_origin_waits_longer_at_each_attempt(void **state)
{
    static const int64_t seconds[] = {1, 2, 4, 8, 1};

    (void)state;
    for (unsigned i = 0; i < sizeof(seconds) / sizeof(seconds[0]); i++) {
        deliver(FORMAT5, true);
        STEP(0, LS_DDL_RETRY, .attempts = i);
        assert_int_equal(SAYS(seconds[i] * 1000000 - 1), LS_WORD_NONE);
        assert_int_equal(SAYS(seconds[i] * 1000000), LS_WORD_WITHDRAW);
    }
}

static void test_a_word_is_repeated_until_the_log_decides(void **state)
{
    const struct ls_ddl_ending refused = {
        .error = 1099, .refused = true, .change = LS_EFFECT_NOTHING};

    (void)state;
    deliver(FORMAT5, true);
    STEP(0, LS_DDL_ORIGIN_TURN);
    assert_int_equal(STEP(2000, LS_DDL_END, .ending = refused).says, LS_WORD_SKIP);
    assert_int_equal(SAYS(2000), LS_WORD_NONE);
    assert_int_equal(SAYS(2000 + LS_DDL_REPEAT_US), LS_WORD_SKIP);
    after(LS_WORD_SKIP);
    assert_int_equal(SAYS(99000000), LS_WORD_NONE);
    struct ls_ddl_actions a = STEP(0, LS_DDL_END, .ending = refused);
    assert_true(a.next == LS_NEXT_UNKNOWN && a.releases && !a.leaves && !a.closes);

    deliver(FORMAT5, true);
    STEP(0, LS_DDL_ORIGIN_TURN);
    assert_int_equal(SAYS(LS_DDL_RUNNING_US), LS_WORD_EXECUTE);
    assert_int_equal(STEP(99000000, LS_DDL_END, .ending = refused).says, LS_WORD_EXECUTE);
    after(LS_WORD_EXECUTE);
    assert_int_equal(STEP(0, LS_DDL_END, .ending = refused).next, LS_NEXT_VOTE);
}

static void test_an_origin_that_ends_first_can_be_refused_late(void **state)
{
    const struct ls_ddl_ending refused = {
        .error = 1227, .refused = true, .change = LS_EFFECT_NOTHING};

    (void)state;
    deliver(FORMAT5, true);
    STEP(0, LS_DDL_ORIGIN_TURN, .turn = {.ends_first = true});
    assert_int_equal(SAYS(LS_DDL_RUNNING_US), LS_WORD_CONFIRM);
    after(LS_WORD_CONFIRM);
    assert_int_equal(SAYS(50000000), LS_WORD_CONFIRM);
    assert_int_equal(STEP(99000000, LS_DDL_END, .ending = refused).says, LS_WORD_SKIP);
}

static void test_a_certain_statement_is_cleared_at_its_turn(void **state)
{
    (void)state;
    deliver(FORMAT5, true);
    assert_int_equal(STEP(0, LS_DDL_ORIGIN_TURN).says, LS_WORD_NONE);
    deliver(FORMAT5, true);
    const struct ls_ddl_actions a = STEP(0, LS_DDL_ORIGIN_TURN, .turn.is_certain = true);
    assert_true(a.next == LS_NEXT_EXECUTE && a.says == LS_WORD_EXECUTE);
    assert_int_equal(STEP(1, LS_DDL_END).next, LS_NEXT_WAIT);
    after(LS_WORD_EXECUTE);
    assert_int_equal(STEP(2, LS_DDL_END).next, LS_NEXT_SUCCEEDED);

    deliver(FORMAT5, true); /* a late one may have been withdrawn */
    assert_int_equal(STEP(LS_DDL_LATE_US, LS_DDL_ORIGIN_TURN, .turn.is_certain = true).says,
                     LS_WORD_CONFIRM);
}

static void test_how_long_an_applier_waits(void **state)
{
    static const struct {
        uint32_t flags;
        bool confirmed;
        int64_t patience_us;
        enum ls_clearance_word says;
    } cases[] = {
        {FORMAT3, false, LS_DDL_FORMAT3_US, LS_WORD_EXECUTE},
        {FORMAT4, false, LS_DDL_FORMAT4_US, LS_WORD_WITHDRAW},
        {FORMAT4, true, LS_DDL_PATIENCE_US, LS_WORD_SKIP},
        {FORMAT5, false, LS_DDL_PATIENCE_US, LS_WORD_WITHDRAW},
        {FORMAT5, true, LS_DDL_PATIENCE_US, LS_WORD_SKIP},
    };

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
        deliver(cases[i / 2].flags, false);
        after(cases[i / 2].confirmed ? LS_WORD_CONFIRM : LS_WORD_NONE);
        assert_int_equal(STEP(0, LS_DDL_APPLIER_TURN).next, LS_NEXT_WAIT);
        assert_int_equal(SAYS(cases[i / 2].patience_us - 1), LS_WORD_NONE);
        members = i % 2 == 0 ? &cluster : &restarted;
        assert_int_equal(SAYS(i % 2 == 0 ? cases[i / 2].patience_us : 0), cases[i / 2].says);
    }
}

static void test_an_origin_that_is_cut_off_learns_later(void **state)
{
    (void)state;
    deliver(FORMAT5, true);
    STEP(0, LS_DDL_ORIGIN_TURN);
    members = NULL;
    struct ls_ddl_actions a = STEP(0, LS_DDL_END);
    assert_true(a.closes && !a.releases && !a.leaves);
    a = STEP(0, LS_DDL_WORD, .word = LS_WORD_WITHDRAW);
    assert_true(a.releases && a.leaves);
}

static void test_a_long_statement_is_answered_after_finish(void **state)
{
    (void)state;
    for (int abandoned = 0; abandoned < 2; abandoned++) {
        deliver(LS_WS_PROMPT, true);
        STEP(0, LS_DDL_ORIGIN_TURN, .turn.repeat = LS_REPEAT_IF_UNCHANGED);
        assert_int_equal(SAYS(LS_DDL_LONG_US - 1), LS_WORD_NONE);
        assert_int_equal(SAYS(LS_DDL_LONG_US), LS_WORD_LONG);
        assert_int_equal(STEP(LS_DDL_LONG_US, LS_DDL_END).says, LS_WORD_FINISH);
        after(LS_WORD_LONG);
        assert_int_equal(STEP(0, LS_DDL_END).next, LS_NEXT_WAIT);
        after(abandoned ? LS_WORD_ABANDON : LS_WORD_FINISH);
        assert_int_equal(STEP(0, LS_DDL_END).closes, abandoned);
    }
}

static enum ls_ddl_next resumed(enum ls_clearance_word before, struct ls_ddl_turn turn)
{
    deliver(LS_WS_PROMPT, false);
    after(before);
    turn.again = true;
    turn.repeat = LS_REPEAT_IF_UNCHANGED;
    after(STEP(0, LS_DDL_APPLIER_TURN, .turn = turn).says);
    return STEP(0, LS_DDL_APPLIER_TURN, .turn = turn).next;
}

static void test_what_the_recovery_source_abandons(void **state)
{
    const struct ls_ddl_turn unchanged = {.before = 7, .now = 7};

    (void)state;
    assert_int_equal(resumed(LS_WORD_LONG, unchanged), LS_NEXT_ABANDON);
    assert_int_equal(resumed(LS_WORD_NONE, unchanged), LS_NEXT_EXECUTE);
    assert_int_equal(resumed(LS_WORD_FINISH, unchanged), LS_NEXT_EXECUTE);
    assert_int_equal(
        resumed(LS_WORD_LONG, (struct ls_ddl_turn){.before = 7, .now = 7, .seen_upto = 5}),
        LS_NEXT_EXECUTE);
    assert_int_equal(resumed(LS_WORD_LONG, (struct ls_ddl_turn){.before = 7, .now = 9}),
                     LS_NEXT_OMIT);
    assert_int_equal(resumed(LS_WORD_LONG, (struct ls_ddl_turn){}), LS_NEXT_OMIT);
}

static void test_no_other_node_executes_what_is_abandoned(void **state)
{
    (void)state;
    deliver(LS_WS_PROMPT, false);
    after(LS_WORD_LONG);
    after(LS_WORD_ABANDON);
    struct ls_ddl_actions a = STEP(0, LS_DDL_APPLIER_TURN);
    assert_true(a.leaves && a.next == LS_NEXT_WAIT);
    deliver(LS_WS_PROMPT, false);
    STEP(0, LS_DDL_APPLIER_TURN);
    assert_false(STEP(0, LS_DDL_WORD, .word = LS_WORD_LONG).leaves);
    assert_true(STEP(0, LS_DDL_WORD, .word = LS_WORD_ABANDON).leaves);
}

static void test_records(void **state)
{
    const int64_t last = 5 * (int64_t)LS_DDL_KEPT;
    struct ls_ddls all = {};

    (void)state;
    ls_ddls_add(&all, (struct ls_ddl){.seqno = 1, .left_open = true}, 0);
    for (int64_t seqno = 2; seqno <= last; seqno++) {
        ls_ddls_add(&all, (struct ls_ddl){.seqno = seqno, .state = LS_CLEARANCE_SKIP}, seqno - 1);
    }
    assert_non_null(ls_ddls_find(&all, 1));
    assert_null(ls_ddls_find(&all, 2));
    assert_non_null(ls_ddls_find(&all, last - LS_DDL_KEPT));
    ls_ddls_add(&all, (struct ls_ddl){.seqno = last}, 0);
    assert_int_equal(ls_ddls_find(&all, last)->state, LS_CLEARANCE_OPEN);

    ls_ddls_note_time(&all, 1000, true);
    ls_ddls_note_time(&all, 1000 + LS_DDL_STALL_US, false);
    assert_int_equal(ls_ddls_find(&all, last)->since_us, 0);
    ls_ddls_note_time(&all, 3000000, false);
    assert_int_equal(ls_ddls_find(&all, last)->since_us, 3000000);
    ls_ddls_clear(&all);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_first_word_counts),
        cmocka_unit_test(test_only_a_late_origin_confirms),
        cmocka_unit_test(test_an_origin_withdraws_what_it_cannot_begin),
        cmocka_unit_test(test_an_origin_waits_longer_at_each_attempt),
        cmocka_unit_test(test_a_word_is_repeated_until_the_log_decides),
        cmocka_unit_test(test_an_origin_that_ends_first_can_be_refused_late),
        cmocka_unit_test(test_a_certain_statement_is_cleared_at_its_turn),
        cmocka_unit_test(test_how_long_an_applier_waits),
        cmocka_unit_test(test_an_origin_that_is_cut_off_learns_later),
        cmocka_unit_test(test_a_long_statement_is_answered_after_finish),
        cmocka_unit_test(test_what_the_recovery_source_abandons),
        cmocka_unit_test(test_no_other_node_executes_what_is_abandoned),
        cmocka_unit_test(test_records),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
