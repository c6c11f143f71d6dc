/* Which node restarts a cluster that has lost its unsynced logs (rule 55). */
#include "gcomm/core/restart.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define NODES 5
#define TERM 7

static struct ls_config config;
static struct ls_restart_statement node[NODES];
static const struct ls_config none;

static struct ls_uuid id_of(size_t i)
{
    return (struct ls_uuid){.b = {1, (uint8_t)i}};
}

/* The first `count` nodes were the members. All have lost their logs, and are at seqno 100. */
static void begin(size_t count)
{
    config = (struct ls_config){.count = (uint32_t)count, .epoch = 3, .epoch_id = {.b = {3}}};
    for (size_t i = 0; i < count; i++) {
        config.members[i] =
            (struct ls_member){.id = id_of(i), .role = LS_MEMBER_VOTER, .weight = 1};
    }
    for (size_t i = 0; i < NODES; i++) {
        node[i] =
            (struct ls_restart_statement){.id = id_of(i), .fit = true, .holds = 100, .term = TERM};
        ls_restart_add_members(&node[i], &config);
    }
}

/* As node `self` decides, which hears the first `count` nodes. */
static struct ls_restart_decision decide(size_t self, size_t count)
{
    const struct ls_restart_statement *all[NODES] = {&node[self]};
    size_t size = 1;

    for (size_t i = 0; i < count; i++) {
        if (i != self) {
            all[size++] = &node[i];
        }
    }
    return ls_restart_decide(all, size, &config, &none);
}

static void all_choose(size_t count, size_t source)
{
    for (size_t i = 0; i < count; i++) {
        assert_ptr_equal(decide(i, count).source, &node[source]);
    }
}

static void none_chooses(size_t count, enum ls_restart_outcome outcome, size_t about)
{
    const struct ls_uuid id = id_of(about);

    for (size_t i = 0; i < count; i++) {
        struct ls_restart_decision d = decide(i, count);

        assert_null(d.source);
        assert_false(d.agreed);
        assert_int_equal(d.outcome, outcome);
        assert_true(outcome == LS_RESTART_ELECTION || d.tag == ls_restart_tag(&id));
    }
}

static void test_most_advanced_database(void **state)
{
    begin(3);
    all_choose(3, 0);
    node[2].holds = 101;
    all_choose(3, 2);
    none_chooses(2, LS_RESTART_MISSING, 2);
}

static void test_source_needs_every_choice(void **state)
{
    begin(3);
    node[1].choice = id_of(0);
    assert_false(decide(0, 3).agreed);
    node[2].choice = id_of(1);
    assert_false(decide(0, 3).agreed);
    node[2].choice = id_of(0);
    assert_true(decide(0, 3).agreed);
}

static void test_survivor(void **state)
{
    begin(3);
    node[2].has_log = true;
    node[2].holds = 99;
    node[2].last_seqno = 100;
    all_choose(3, 2);
    node[2].last_seqno = 99;
    all_choose(3, 0);
    /* A deposed leader's log ends in entries that the other nodes have replaced. */
    node[2].last_seqno = 500;
    node[2].term = TERM - 1;
    all_choose(3, 0);
    node[2].holds = 100;
    all_choose(3, 2);
}

static void test_logs_that_are_a_quorum_elect(void **state)
{
    begin(3);
    node[0].has_log = node[1].has_log = true;
    none_chooses(3, LS_RESTART_ELECTION, 0);
    config.members[2].weight = 2;
    all_choose(3, 0);
}

static void test_unfit_node(void **state)
{
    begin(3);
    node[0].fit = false;
    all_choose(3, 1);
    node[0].holds = 101;
    none_chooses(3, LS_RESTART_UNFIT, 0);
    node[0].holds = LS_RESTART_UNKNOWN;
    node[0].fit = true;
    none_chooses(3, LS_RESTART_UNFIT, 0);
}

static void test_member_that_only_one_node_knows(void **state)
{
    begin(4);
    node[0].count = node[1].count = 3;
    node[3].holds = 200;
    none_chooses(3, LS_RESTART_MISSING, 3);
    all_choose(4, 3);
}

static void test_removed_node_is_not_needed(void **state)
{
    begin(2);
    node[2].members[node[2].count++] = ls_restart_tag(&node[2].id);
    node[2].has_log = true;
    assert_ptr_equal(decide(0, 3).source, &node[0]);
    node[0].choice = node[1].choice = id_of(0);
    assert_true(decide(0, 3).agreed);
    assert_false(decide(2, 3).agreed);
}

static void test_replica_is_not_needed(void **state)
{
    struct ls_restart_statement s = {};

    begin(3);
    config.members[2].replica = 1;
    ls_restart_add_members(&s, &config);
    ls_restart_add_members(&s, &config);
    assert_int_equal(s.count, 2);
}

static void test_epochs_and_copies(void **state)
{
    begin(3);
    node[0].holds = 900;
    node[0].epoch--;
    all_choose(3, 1);
    node[2].epoch_id.b[1] = 1;
    assert_int_equal(decide(0, 3).outcome, LS_RESTART_DOUBLE);
    begin(3);
    node[3].id = id_of(1);
    assert_int_equal(decide(0, 4).outcome, LS_RESTART_DOUBLE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_most_advanced_database),
        cmocka_unit_test(test_source_needs_every_choice),
        cmocka_unit_test(test_survivor),
        cmocka_unit_test(test_logs_that_are_a_quorum_elect),
        cmocka_unit_test(test_unfit_node),
        cmocka_unit_test(test_member_that_only_one_node_knows),
        cmocka_unit_test(test_removed_node_is_not_needed),
        cmocka_unit_test(test_replica_is_not_needed),
        cmocka_unit_test(test_epochs_and_copies),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
