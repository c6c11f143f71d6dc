/* Which survivor a recovery should continue from, and what another choice loses. */
#include "plugin/ctl/cluster/survivors.h"

#include <setjmp.h>

#include <cmocka.h>

static json_t *survivors;

/* Of a cluster of the voters a to e. */
static json_t *add(const char *name, int epoch, int term, int seqno)
{
    json_t *members = json_array();
    json_t *s = json_pack("{s:s, s:s, s:s, s:i, s:b, s:b, s:b, s:{s:i, s:i, s:i}, s:o}", "node",
                          name, "member", name, "cluster_uuid", "one", "seqno", seqno, "by_log",
                          true, "usable", true, "can_vote", true, "log", "epoch", epoch, "term",
                          term, "index", seqno + 10, "members", members);

    for (char id[2] = "a"; id[0] <= 'e'; id[0]++) {
        json_array_append_new(members, json_pack("{s:s, s:s, s:s, s:i}", "name", id, "uuid", id,
                                                 "role", "voter", "weight", 1));
    }
    ls_ctl_survivors_add(survivors, s);
    return s;
}

static void expect_plan(const json_t *source, const char *key, const char *wanted)
{
    json_t *plan = ls_ctl_survivors_assess(survivors, source), *found = json_object_get(plan, key);
    json_t *value = json_loads(wanted, JSON_DECODE_ANY, NULL);

    assert_true(json_equal(found != NULL ? found : json_null(), value));
    json_decref(value);
    json_decref(plan);
}

static int set_up(void **state)
{
    survivors = json_array();
    return 0;
}

static int tear_down(void **state)
{
    json_decref(survivors);
    return 0;
}

static void test_the_longer_log_wins(void **state)
{
    json_t *a = add("a", 1, 4, 100), *b = add("b", 1, 4, 105);

    expect_plan(a, "better", "\"b\"");
    expect_plan(a, "lost", "[{\"node\":\"b\",\"first_seqno\":101,\"last_seqno\":105}]");
    expect_plan(b, "better", "null");
    expect_plan(b, "lost", "[]");
    expect_plan(b, "missing", "[\"c\",\"d\",\"e\"]");
}

/* A deposed leader may have entries that no other node ever got. */
static void test_a_later_term_beats_a_higher_seqno(void **state)
{
    json_t *a = add("a", 1, 4, 120), *b = add("b", 1, 5, 105);

    expect_plan(a, "better", "\"b\"");
    expect_plan(b, "lost", "[]");
}

static void test_an_earlier_epoch_loses_its_commits(void **state)
{
    json_t *a = add("a", 1, 9, 120), *b = add("b", 2, 5, 105);

    expect_plan(a, "better", "\"b\"");
    expect_plan(b, "lost", "[{\"node\":\"a\",\"first_seqno\":106,\"last_seqno\":120}]");
}

static void test_an_unusable_node_is_never_better(void **state)
{
    json_t *a = add("a", 1, 4, 100), *b = add("b", 1, 4, 105);

    json_object_set_new(b, "usable", json_false());
    expect_plan(a, "better", "null");
    expect_plan(a, "lost", "[{\"node\":\"b\",\"first_seqno\":101,\"last_seqno\":105}]");
    expect_plan(b, "better", "\"a\"");
}

static void test_another_cluster_does_not_count(void **state)
{
    json_t *a = add("a", 1, 4, 100);

    json_object_set_new(add("x", 3, 9, 900), "cluster_uuid", json_string("two"));
    expect_plan(a, "better", "null");
    expect_plan(a, "lost", "[]");
}

static void test_quorum_counts_each_voter_once(void **state)
{
    json_t *a = add("a", 1, 4, 100), *c;

    add("b", 1, 4, 100);
    add("b", 1, 4, 100);
    expect_plan(a, "quorum", "false");
    c = add("c", 1, 4, 100);
    expect_plan(a, "quorum", "true");
    json_object_set_new(c, "can_vote", json_false());
    expect_plan(a, "quorum", "false");
    json_object_set_new(json_array_get(json_object_get(a, "members"), 0), "weight",
                        json_integer(3));
    expect_plan(a, "quorum", "true");
}

static void test_a_takeover_misses_voters_that_were_just_heard(void **state)
{
    json_t *a = add("a", 1, 4, 100), *members = json_object_get(a, "members");

    for (size_t i = 0; i < json_array_size(members); i++) {
        json_object_update_new(
            json_array_get(members, i),
            json_pack("{s:b, s:s}", "reachable", true, "role", i < 2 ? "replica" : "voter"));
    }
    expect_plan(a, "missing", "[]");
    json_object_set_new(a, "replica", json_true());
    expect_plan(a, "missing", "[\"c\",\"d\",\"e\"]");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_the_longer_log_wins),
        TEST(test_a_later_term_beats_a_higher_seqno),
        TEST(test_an_earlier_epoch_loses_its_commits),
        TEST(test_an_unusable_node_is_never_better),
        TEST(test_another_cluster_does_not_count),
        TEST(test_quorum_counts_each_voter_once),
        TEST(test_a_takeover_misses_voters_that_were_just_heard),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
