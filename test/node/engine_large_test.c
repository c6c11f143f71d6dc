/* A cluster whose logs take their time over a large write-set. */
#include "test/node/engine_cluster.h"
#include "test/unit/log/held_write.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>

#define LARGE (LS_LOG_LARGE_BYTES + 5000)
#define READS 20
#define PATIENCE_US 20000000

static struct ls_engine_stats stats(const struct node *n)
{
    struct ls_engine_stats s;

    ls_engine_get_stats(n->engine, &s);
    return s;
}

static uint64_t taken(struct node *n)
{
    ls_mutex_lock(&n->mutex);
    uint64_t last = n->last;
    ls_mutex_unlock(&n->mutex);
    return last;
}

static uint64_t written(const struct node *n)
{
    return ls_log_last(ls_engine_log(n->engine)).index;
}

/* Each takes turns of this node's loop and of another node's. */
static void read_causally(struct node *n)
{
    uint64_t index;
    int64_t seqno;

    for (int i = 0; i < READS; i++) {
        assert_int_equal(ls_engine_read_index(n->engine, PATIENCE_US, &index, &seqno), LS_OK);
    }
}

static void begin(struct client *writer, struct node *n, size_t size)
{
    client_start(writer, n, 1, size);
    client_run(writer);
}

static void expect_committed(struct client *writer, struct node *witness)
{
    ls_thread_join(writer->thread);
    assert_int_equal(writer->done, 1);
    assert_true(node_wait_level(witness, writer->node));
    check_kept(writer, witness);
    client_end(writer);
}

static void await_appended(const struct node *n, uint64_t index)
{
    for (int64_t us = 0; stats(n).last_index < index && us < PATIENCE_US; us += 1000) {
        ls_thread_sleep(1000);
    }
    assert_true(stats(n).last_index >= index);
}

/* The loops go on, and what no log has written is neither acknowledged nor committed. */
static void test_nothing_unwritten_is_acknowledged(void **state)
{
    struct cluster *c = *state;
    struct client large, small;

    assert_int_equal(cluster_leader(c), 0);
    held_write_hold("", false);
    begin(&large, &c->nodes[0], LARGE);
    assert_true(held_write_await(NODES));
    uint64_t unwritten = written(&c->nodes[0]) + 1;
    begin(&small, &c->nodes[1], 100);
    for (int i = 0; i < NODES; i++) {
        await_appended(&c->nodes[i], unwritten + 1);
    }
    ls_thread_sleep(100000); /* for any acknowledgement to arrive */
    for (int i = 0; i < NODES; i++) {
        assert_true(stats(&c->nodes[i]).commit_index < unwritten);
    }
    held_write_release(false);
    expect_committed(&large, &c->nodes[2]);
    expect_committed(&small, &c->nodes[2]);
    cluster_check(c);
}

/* The other nodes commit without the leader's log, and its consumer gets nothing too early. */
static void hold_leader(struct cluster *c, struct node **leader, struct node **other)
{
    int at = cluster_leader(c);
    uint64_t index;

    assert_true(at >= 0);
    *leader = &c->nodes[at];
    *other = &c->nodes[(at + 1) % NODES];
    held_write_hold((*leader)->dir, false);
    assert_int_equal(node_submit(*other, LARGE, &index), LS_OK);
    assert_true(held_write_await(1));
    assert_int_equal(node_submit(*other, 100, &index), LS_OK);
    read_causally(*leader);
    assert_true(stats(*leader).commit_index >= index);
    assert_true(taken(*leader) < index - 1);
}

static void test_a_slow_leader_delays_only_itself(void **state)
{
    struct node *leader, *other;

    hold_leader(*state, &leader, &other);
    held_write_release(false);
    assert_true(node_wait_level(leader, other));
    assert_int_equal(leader->left, 0);
    cluster_check(*state);
}

static void test_a_failed_write_ends_the_node(void **state)
{
    struct node *leader, *other;

    hold_leader(*state, &leader, &other);
    held_write_release(true);
    assert_true(node_wait_left(leader));
    assert_true(leader->failed);
    assert_true(taken(leader) <= written(leader));
    node_stop(leader, false);
    cluster_check(*state);
}

static void test_mixed_sizes_from_all_nodes(void **state)
{
    struct cluster *c = *state;
    struct client small;

    client_start(&small, &c->nodes[0], 300, 100);
    client_run(&small);
    run_load(c, 2, 8, LARGE, false);
    ls_thread_join(small.thread);
    assert_int_equal(small.done, 300);
    client_end(&small);
    cluster_check(c);
}

static int setup(void **state)
{
    struct cluster *c = *state = calloc(1, sizeof(*c));

    cluster_start(c);
    return 0;
}

static int teardown(void **state)
{
    held_write_release(false);
    cluster_stop(*state);
    free(*state);
    return 0;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_nothing_unwritten_is_acknowledged),
        TEST(test_a_slow_leader_delays_only_itself),
        TEST(test_a_failed_write_ends_the_node),
        TEST(test_mixed_sizes_from_all_nodes),
    };

    node_usual_times = true;
    int failed = cmocka_run_group_tests_name("log.sync=none", tests, NULL, NULL);
    node_sync_majority = true;
    return failed + cmocka_run_group_tests_name("log.sync=majority", tests, NULL, NULL);
}
