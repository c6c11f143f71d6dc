/* What a repair decides from its facts, and which statements count as its own. */
#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/source_choice.h"
#include "plugin/records/barrier.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define NONE LS_REPAIR_NO_PEER
#define PEERS 3

static struct ls_repair_facts facts_of(const struct ls_repair_tally *tallies, int64_t rows)
{
    return (struct ls_repair_facts){.tallies = tallies,
                                    .right_rows = rows,
                                    .is_asked = true,
                                    .is_replicated = true,
                                    .is_compared = true,
                                    .is_writable = true};
}

static void test_source(void **state)
{
    static const struct {
        struct ls_repair_tally tallies[PEERS];
        int64_t rows;
        size_t undecided, from;
        enum ls_repair_verdict verdict;
        size_t source;
    } cases[] = {
        {{{0, 1, 0}, {0, 0, 0}, {1, 0, 1}}, 100, 0, NONE, LS_REPAIR_GOES_AHEAD, 1},
        {{{0, 1, 0}, {0, 0, 0}, {0, 0, 0}}, 100, 1, NONE, LS_REPAIR_NO_MAJORITY, NONE},
        {{{0, 1, 0}, {0, 1, 0}, {0, 1, 0}}, 100, 0, NONE, LS_REPAIR_NO_SOURCE, NONE},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 1}}, 0, 0, NONE, LS_REPAIR_ONLY_COPY, 0},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 3}}, 3, 0, NONE, LS_REPAIR_ONLY_COPY, 0},
        {{{0, 0, 0}, {0, 0, 0}, {3, 0, 3}}, 3, 0, NONE, LS_REPAIR_GOES_AHEAD, 0},
        {{{0, 0, 0}, {0, 0, 0}, {50, 0, 50}}, 100, 0, NONE, LS_REPAIR_ONLY_COPY, 0},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 10}}, 90, 0, NONE, LS_REPAIR_ONLY_COPY, 0},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 10}}, 91, 0, NONE, LS_REPAIR_GOES_AHEAD, 0},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 1000}}, 10000, 0, NONE, LS_REPAIR_ONLY_COPY, 0},
        {{{0, 0, 0}, {0, 0, 0}, {0, 0, 1000}}, 0, 0, 1, LS_REPAIR_GOES_AHEAD, 1},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ls_repair_facts f = facts_of(cases[i].tallies, cases[i].rows);

        f.undecided = cases[i].undecided;
        struct ls_repair_choice c = ls_repair_choose(&f, 1, PEERS, PEERS, cases[i].from);
        assert_int_equal(c.verdict, cases[i].verdict);
        assert_int_equal(c.source, cases[i].source);
    }
}

static void test_family(void **state)
{
    static const struct ls_repair_tally two_wrong[PEERS] = {{0, 1, 0}, {0, 0, 0}, {0, 1, 0}};
    static const struct ls_repair_tally one_wrong[PEERS] = {{0, 0, 0}, {0, 1, 0}, {0, 0, 0}};
    struct ls_repair_facts f[] = {facts_of(two_wrong, 9), facts_of(one_wrong, 9)};

    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, NONE).verdict, LS_REPAIR_NO_SOURCE);
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).verdict, LS_REPAIR_GOES_AHEAD);
    f[1].is_mixed = true;
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, NONE).verdict, LS_REPAIR_UNFINISHED);
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).verdict, LS_REPAIR_GOES_AHEAD);
    f[1].is_mixed = false;
    f[0].is_writable = false;
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, NONE).verdict, LS_REPAIR_NO_SOURCE);
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).verdict, LS_REPAIR_NOT_WRITABLE);
    f[1].is_compared = false;
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).verdict, LS_REPAIR_NOT_COMPARED);
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).table, 1);
    f[1].needs_name = true;
    assert_int_equal(ls_repair_choose(f, 2, PEERS, PEERS, 0).verdict, LS_REPAIR_NOT_NAMED);
}

static void test_limits_of_a_vote(void **state)
{
    static const struct ls_repair_tally last_is_right[PEERS] = {{0, 1, 0}, {0, 1, 0}, {0, 0, 0}};
    static const struct {
        size_t voters, from;
        bool is_asked, is_replicated;
        enum ls_repair_verdict verdict;
    } cases[] = {
        {3, NONE, true, true, LS_REPAIR_GOES_AHEAD},
        {2, NONE, true, true, LS_REPAIR_NO_SOURCE}, /* the last is a replica */
        {2, 2, true, true, LS_REPAIR_GOES_AHEAD},
        {3, NONE, true, false, LS_REPAIR_NOT_REPLICATED},
        {3, 2, true, false, LS_REPAIR_GOES_AHEAD},
        {3, 2, false, true, LS_REPAIR_NOT_ASKED},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ls_repair_facts f = facts_of(last_is_right, 9);

        f.is_asked = cases[i].is_asked;
        f.is_replicated = cases[i].is_replicated;
        assert_int_equal(ls_repair_choose(&f, 1, PEERS, cases[i].voters, cases[i].from).verdict,
                         cases[i].verdict);
    }
}

static void test_barriers(void **state)
{
    static const struct {
        const char *text;
        bool is;
    } cases[] = {
        {"DROP TABLE IF EXISTS `lockstepctl`.`verify_barrier_0123456789abcdef`", true},
        {"DROP TABLE IF EXISTS `lockstepctl`.`repair_barrier_0123456789abcdef`", true},
        {"DROP TABLE IF EXISTS `mysql`.`repair_rows_0123456789abcdef` /* 00ff */", true},
        {"DROP TABLE IF EXISTS `lockstepctl`.`verify_barrier_0123456789abcdef`, t.other", false},
        {"DROP TABLE IF EXISTS `mysql`.`repair_rows_0123456789abcdef` /* 00 */, t.other", false},
        {"DROP TABLE IF EXISTS `lockstepctl`.`repair_rows_0123456789abcdef` /* 00 */", false},
        {"DROP TABLE IF EXISTS `lockstepctl`.`verify_barrier_0123`", false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(ls_barrier_is(cases[i].text, strlen(cases[i].text)), cases[i].is);
        assert_false(ls_barrier_is(cases[i].text, strlen(cases[i].text) - 1));
    }
}

/* Otherwise one of two voters would be a majority. */
static void test_a_standby_arbitrator_takes_no_vote_away(void **state)
{
    json_auto_t *status =
        json_pack("{s:s, s:s, s:s, s:s}", "lockstep_member_row_00", "{\"role\":\"leader\"}",
                  "lockstep_member_row_01", "{\"role\":\"voter\"}", "lockstep_member_row_02",
                  "{\"role\":\"replica\"}", "lockstep_member_row_03",
                  "{\"role\":\"arbitrator\",\"replica\":true}");
    struct ls_ctl_node node = {.status = status};
    struct ls_verify v = {.peers = &(struct ls_verify_peer){.reader = &node}, .count = 1};

    assert_int_equal(ls_verify_cluster_size(&v), 3);
    assert_int_equal(ls_verify_voting_size(&v), 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_source), cmocka_unit_test(test_family),
        cmocka_unit_test(test_limits_of_a_vote),
        cmocka_unit_test(test_a_standby_arbitrator_takes_no_vote_away),
        cmocka_unit_test(test_barriers)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
