/* Causal reads under a lease, which the reader's own thread answers. */
#include "test/node/engine_cluster.h"

#include "wsrep/os/loop.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdatomic.h>
#include <stdlib.h>

#define PATIENCE_US 20000000
#define COMMITS 300

static thread_local unsigned wakes; /* of a loop, by this thread */

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
void __real_ls_async_send(struct ls_async *a);
void __wrap_ls_async_send(struct ls_async *a);

void __wrap_ls_async_send(struct ls_async *a)
{
    wakes++;
    __real_ls_async_send(a);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static uint64_t read_index(struct node *n)
{
    uint64_t index;
    int64_t seqno;

    assert_int_equal(ls_engine_read_index(n->engine, PATIENCE_US, &index, &seqno), LS_OK);
    return index;
}

static void read_until_alone(struct node *n)
{
    for (int64_t us = 0; us < PATIENCE_US; us += 1000) {
        wakes = 0;
        read_index(n);
        if (wakes == 0) {
            return;
        }
        ls_thread_sleep(1000);
    }
    fail_msg("every read of %s woke its loop", n->name);
}

static void test_every_node_sees_every_commit(void **state)
{
    struct cluster *c = *state;
    uint64_t index;

    for (int i = 0; i < COMMITS; i++) {
        for (int k = 0; k < NODES; k++) {
            read_until_alone(&c->nodes[k]);
        }
        assert_int_equal(node_submit(&c->nodes[i % NODES], 100, &index), LS_OK);
        for (int k = 0; k < NODES; k++) {
            assert_true(read_index(&c->nodes[k]) >= index);
        }
    }
}

struct reader {
    struct node *node;
    _Atomic uint64_t *committed; /* UINT64_MAX: the writes have ended */
    ls_thread thread;
    unsigned wrong;
};

static void *read_on(void *arg)
{
    struct reader *r = arg;

    for (uint64_t least; (least = atomic_load(r->committed)) != UINT64_MAX; ls_thread_sleep(200)) {
        uint64_t index;
        int64_t seqno;

        r->wrong += ls_engine_read_index(r->node->engine, PATIENCE_US, &index, &seqno) != LS_OK ||
                    index < least;
    }
    return NULL;
}

/* Their batches are in the core together, and wait for different entries. */
static void test_overlapping_reads_all_end_and_are_current(void **state)
{
    struct cluster *c = *state;
    struct reader readers[3 * NODES];
    _Atomic uint64_t committed = 0;
    uint64_t index;

    for (int k = 0; k < 3 * NODES; k++) {
        readers[k] = (struct reader){.node = &c->nodes[k % NODES], .committed = &committed};
        assert_true(ls_thread_start(&readers[k].thread, "reader", read_on, &readers[k]));
    }
    for (int i = 0; i < COMMITS; i++) {
        assert_int_equal(node_submit(&c->nodes[i % NODES], 100, &index), LS_OK);
        atomic_store(&committed, index);
    }
    atomic_store(&committed, UINT64_MAX);
    for (int k = 0; k < 3 * NODES; k++) {
        ls_thread_join(readers[k].thread);
        assert_int_equal(readers[k].wrong, 0);
    }
}

static void test_an_isolated_holder_misses_no_commit(void **state)
{
    struct cluster *c = *state;
    struct node *holder = &c->nodes[(cluster_leader(c) + 1) % NODES];
    struct node *writer = &c->nodes[(cluster_leader(c) + 2) % NODES];
    uint64_t committed, index;
    int64_t seqno;

    read_until_alone(holder);
    ls_engine_isolate(holder->engine, true);
    assert_true(node_wait_nonprimary(holder));
    assert_int_equal(node_submit(writer, 100, &committed), LS_OK);
    assert_int_equal(ls_engine_read_index(holder->engine, PATIENCE_US, &index, &seqno),
                     LS_E_NOT_PRIMARY);
    node_stop(holder, false);
}

static int setup(void **state)
{
    *state = calloc(1, sizeof(struct cluster));
    cluster_start(*state);
    return 0;
}

static int teardown(void **state)
{
    cluster_stop(*state);
    free(*state);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_every_node_sees_every_commit, setup, teardown),
        cmocka_unit_test_setup_teardown(test_overlapping_reads_all_end_and_are_current, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_an_isolated_holder_misses_no_commit, setup, teardown),
    };

    node_usual_times = true;
    node_read_lease = true;
    node_sync_majority = true;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
