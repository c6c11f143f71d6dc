/* Votes on errors: who wins, and from when on that is certain. */
#include "plugin/provider/order/ballot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define LATE true
#define OK LS_VOTE_SUCCESS

static struct ls_uuid id_of(int i)
{
    return (struct ls_uuid){.b = {(uint8_t)i}};
}

static struct ls_config members(int count)
{
    struct ls_config c = {0};

    for (int i = 1; i <= count; i++) {
        struct ls_member m = {.id = id_of(i), .state = LS_NODE_SYNCED};
        assert_true(ls_config_add(&c, &m));
    }
    return c;
}

/* Members 1, 2, ... vote like this; < 0: not. Returns the result, or -1 while it is open. */
static int64_t result(const struct ls_config *c, uint32_t enough, bool late, const int *votes,
                      int n)
{
    struct ls_ballot b = {.seqno = 1};
    uint64_t value;

    for (int i = 0; i < n; i++) {
        struct ls_uuid id = id_of(i + 1);
        if (votes[i] >= 0) {
            ls_ballot_add(&b, &id, (uint64_t)votes[i]);
        }
    }
    return ls_ballot_decide(&b, c, enough, late, &value) ? (int64_t)value : -1;
}

#define RESULT(c, enough, late, ...)                                                               \
    result(c, enough, late, (const int[]){__VA_ARGS__}, sizeof((int[]){__VA_ARGS__}) / sizeof(int))

static void test_most_votes_win(void **state)
{
    struct ls_config c = members(3);

    assert_int_equal(RESULT(&c, 0, !LATE, OK, OK, 7), OK);
    assert_int_equal(RESULT(&c, 0, !LATE, OK, 7, 7), 7);
    assert_int_equal(RESULT(&c, 0, !LATE, 7, 7, 7), 7);
}

static void test_dropped_fragment_outvotes_no_node(void **state)
{
    const struct ls_config two = members(2), three = members(3);
    const struct ls_uuid origin = id_of(1), other = id_of(2);
    struct ls_ballot b = {.seqno = 1};

    ls_ballot_add(&b, &other, 7);
    assert_int_equal(ls_ballot_dropped_answer(&b, &two, &origin), 7);
    assert_int_equal(ls_ballot_dropped_answer(&b, &three, &origin), OK);
}

static void test_success_wins_a_tie(void **state)
{
    struct ls_config two = members(2), three = members(3);

    assert_int_equal(RESULT(&two, 0, !LATE, OK, 7), OK);
    assert_int_equal(RESULT(&three, 0, !LATE, OK, 7, 8), OK);
}

static void test_of_errors_with_as_many_votes_one_is_taken(void **state)
{
    struct ls_config c = members(4);

    assert_int_equal(RESULT(&c, 0, !LATE, 8, 8, 7, 7), 7);
    assert_int_equal(RESULT(&c, 0, !LATE, 7, 8, 7, 8), 7);
    assert_int_equal(RESULT(&c, 0, !LATE, 9, 8, 8, 7), 8);
}

static void test_open_while_the_missing_could_change_it(void **state)
{
    struct ls_config three = members(3), five = members(5);

    assert_int_equal(RESULT(&three, 0, !LATE, -1, -1, 7), -1);
    assert_int_equal(RESULT(&three, 0, !LATE, OK, -1, 7), -1);
    assert_int_equal(RESULT(&three, 0, !LATE, -1, 7, 7), 7);
    assert_int_equal(RESULT(&three, 0, !LATE, OK, OK, -1), OK);
    assert_int_equal(RESULT(&five, 0, !LATE, 7, 7, -1, OK, -1), -1);
    assert_int_equal(RESULT(&five, 0, !LATE, 7, 7, 8, 8, -1), -1);
}

/* One whose appliers stand still is not waited for for ever, but a minority decides nothing. */
static void test_late_a_majority_will_do(void **state)
{
    struct ls_config three = members(3);

    assert_int_equal(RESULT(&three, 0, LATE, OK, -1, 7), OK);
    assert_int_equal(RESULT(&three, 0, LATE, -1, -1, 7), -1);
}

/* A donor stands still for as long as the copy takes, and a statement must not wait for it. */
static void test_late_donors_are_not_waited_for(void **state)
{
    struct ls_config two = members(2);

    assert_int_equal(RESULT(&two, 0, LATE, -1, 7), -1);
    two.members[0].state = LS_NODE_DONOR;
    assert_int_equal(RESULT(&two, 0, !LATE, -1, 7), -1);
    assert_int_equal(RESULT(&two, 0, LATE, -1, 7), 7);
}

/* But one of two that serve is no majority of them, whatever the donor would say. */
static void test_late_beside_a_donor_a_majority_is_needed(void **state)
{
    struct ls_config three = members(3);

    three.members[0].state = LS_NODE_DONOR;
    assert_int_equal(RESULT(&three, 0, LATE, -1, -1, 7), -1);
    assert_int_equal(RESULT(&three, 0, LATE, -1, 7, 7), 7);
    assert_int_equal(RESULT(&three, 0, LATE, -1, OK, 7), OK);
}

static void test_vote_policy(void **state)
{
    struct ls_config c = members(5);

    assert_int_equal(RESULT(&c, 1, !LATE, OK, 7, 7, 7, 7), OK);
    assert_int_equal(RESULT(&c, 2, !LATE, OK, 7, 7, 7, 7), 7);
    assert_int_equal(RESULT(&c, 1, LATE, -1, 7, 7, 7, 7), -1); /* the one that is missing may do */
}

static void test_only_complete_data_members_count(void **state)
{
    struct ls_config c = members(4);

    c.members[0].no_data = 1;
    c.members[1].state = LS_NODE_JOINER;
    assert_int_equal(RESULT(&c, 0, !LATE, -1, -1, 7, 7), 7);
    assert_int_equal(RESULT(&c, 0, !LATE, OK, OK, 7, 7), 7);
}

static void test_replicas_are_neither_asked_nor_counted(void **state)
{
    struct ls_config c = members(3);

    c.members[1].replica = c.members[2].replica = 1;
    assert_int_equal(RESULT(&c, 0, !LATE, OK, 7, 7), OK);
    assert_int_equal(RESULT(&c, 0, !LATE, 7, -1, -1), 7);
    assert_int_equal(RESULT(&c, 0, LATE, -1, 7, 7), -1);
}

/* The writer has the rows, also when it has died since: a lone survivor decides nothing. */
static void test_who_has_left_counts(void **state)
{
    struct ls_config c = members(3);

    assert_true(ls_config_remove(&c, &c.members[0].id));
    assert_int_equal(RESULT(&c, 0, !LATE, OK, 7, 7), 7);
    assert_true(ls_config_remove(&c, &c.members[0].id));
    assert_int_equal(RESULT(&c, 0, !LATE, OK, -1, 7), OK);
}

static void test_after_an_outage_voters_are_asked(void **state)
{
    struct ls_config c = members(2);

    for (int i = 0; i < 2; i++) {
        c.members[i].state = LS_NODE_JOINER;
        c.members[i].role = LS_MEMBER_VOTER;
    }
    assert_int_equal(RESULT(&c, 0, !LATE, -1, 7), -1);
    assert_int_equal(RESULT(&c, 0, !LATE, 7, 7), 7);
}

static void test_first_vote_counts(void **state)
{
    struct ls_config c = members(1);
    struct ls_ballot b = {.seqno = 1};
    uint64_t value;

    ls_ballot_add(&b, &c.members[0].id, 7);
    ls_ballot_add(&b, &c.members[0].id, OK);
    assert_true(ls_ballot_decide(&b, &c, 0, false, &value));
    assert_int_equal(value, 7);
}

static void test_bytes(void **state)
{
    struct ls_vote v = {.is_result = true, .seqno = 42, .value = 7, .writer = id_of(5)}, got;
    uint8_t buf[64];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));
    struct ls_error err = {0};

    assert_true(ls_vote_encode(&v, &w));
    size_t size = (size_t)(w.pos - buf);
    assert_int_equal(ls_vote_decode(buf, size, &got, &err), LS_OK);
    assert_true(got.is_result && got.seqno == 42 && got.value == 7);
    assert_true(ls_uuid_equal(&got.writer, &v.writer));
    for (size_t cut = 0; cut < size; cut++) {
        assert_int_not_equal(ls_vote_decode(buf, cut, &got, &err), LS_OK);
    }
    buf[1] = 2;
    assert_int_not_equal(ls_vote_decode(buf, size, &got, &err), LS_OK);
}

static uint64_t local(unsigned error, bool is_traceless)
{
    return ls_vote_of_failure((struct ls_vote_failure){error, true, is_traceless});
}

#define SILENT UINT64_MAX

/* Three members vote like this. Returns the result, or SILENT while it is open. */
static uint64_t result_with(struct ls_ballot_terms terms, uint64_t a, uint64_t b, uint64_t c)
{
    const struct ls_config three = members(3);
    const uint64_t votes[] = {a, b, c};
    struct ls_ballot ballot = {.seqno = 1};
    uint64_t value;

    for (int i = 0; i < 3; i++) {
        const struct ls_uuid id = id_of(i + 1);
        if (votes[i] != SILENT) {
            ls_ballot_add(&ballot, &id, votes[i]);
        }
    }
    return ls_ballot_decide_unapplied(&ballot, &three, &terms, &value) ||
                   ls_ballot_decide(&ballot, &three, 0, terms.late, &value)
               ? value
               : SILENT;
}

static void test_local_failures_overrule_no_success(void **state)
{
    const struct ls_ballot_terms unknown = {0}, no_ok = {.lacks_ok = true};
    const uint64_t full = local(1114, true);

    assert_int_equal(result_with(unknown, OK, full, full), OK);
    assert_int_equal(result_with(unknown, OK, full, SILENT), OK);
    assert_int_equal(result_with(unknown, OK, full, 7), OK);
    assert_int_equal(result_with(no_ok, full, full, OK), OK);
    assert_int_equal(result_with(no_ok, full, full, SILENT), SILENT);
    assert_int_equal(result_with(unknown, full, full, full), OK);
    assert_int_equal(result_with((struct ls_ballot_terms){.late = true}, SILENT, full, full), OK);
}

static void test_what_no_node_has_applied_fails(void **state)
{
    const struct ls_ballot_terms no_ok = {.lacks_ok = true};
    const struct ls_ballot_terms late = {.lacks_ok = true, .late = true};
    const struct ls_ballot_terms mistake = {.lacks_ok = true, .majority_suffices = true};
    const uint64_t full = local(1114, true), denied = local(1004, true), half = local(1133, false);

    assert_true(ls_vote_is_void(result_with(no_ok, full, denied, full)));
    assert_int_equal(result_with(late, full, full, SILENT), full);
    assert_int_equal(result_with(late, full, SILENT, SILENT), SILENT);
    assert_int_equal(result_with(mistake, half, half, SILENT), half);
    assert_int_equal(result_with(mistake, half, full, SILENT), SILENT);
    assert_int_equal(result_with(no_ok, full, 7, 7), 7);
    assert_int_equal(result_with(no_ok, full, full, 7), full);
}

static void test_named_failures_match_older_hashes(void **state)
{
    static const char passed[] = " Error_code: 1050;";
    static const char warned[] = " Error_code: 1266; Error_code: 1050;";
    const uint64_t named = ls_vote_of_failure((struct ls_vote_failure){.error = 1050});
    char hidden[LS_VOTE_HIDDEN_SIZE];

    assert_int_equal(named, UINT64_C(0x4c5345525200041a));
    assert_int_equal(local(1114, true), UINT64_C(0x4c5345525203045a));
    assert_true(ls_vote_is_alike(named, ls_vote_of_error(passed, sizeof(passed))));
    assert_true(
        ls_vote_is_alike(named, ls_vote_of_error(hidden, ls_vote_hidden_text(1050, hidden))));
    assert_false(ls_vote_is_alike(named, ls_vote_of_error(warned, sizeof(warned))));
    assert_false(ls_vote_is_alike(named, local(1114, true)));
    assert_false(ls_vote_is_void(ls_vote_of_error(passed, sizeof(passed))));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_most_votes_win),
        cmocka_unit_test(test_dropped_fragment_outvotes_no_node),
        cmocka_unit_test(test_success_wins_a_tie),
        cmocka_unit_test(test_of_errors_with_as_many_votes_one_is_taken),
        cmocka_unit_test(test_open_while_the_missing_could_change_it),
        cmocka_unit_test(test_late_a_majority_will_do),
        cmocka_unit_test(test_late_donors_are_not_waited_for),
        cmocka_unit_test(test_late_beside_a_donor_a_majority_is_needed),
        cmocka_unit_test(test_vote_policy),
        cmocka_unit_test(test_only_complete_data_members_count),
        cmocka_unit_test(test_replicas_are_neither_asked_nor_counted),
        cmocka_unit_test(test_who_has_left_counts),
        cmocka_unit_test(test_after_an_outage_voters_are_asked),
        cmocka_unit_test(test_first_vote_counts),
        cmocka_unit_test(test_bytes),
        cmocka_unit_test(test_local_failures_overrule_no_success),
        cmocka_unit_test(test_what_no_node_has_applied_fails),
        cmocka_unit_test(test_named_failures_match_older_hashes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
