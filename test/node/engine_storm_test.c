/* Everything that threads of a server may ask of their engine, at once and in any order, while one
 * node is cut off again and again: whatever comes of it, all hold the same in the end, and nothing
 * that was acknowledged is missing. Made for the thread sanitizer. */
#include "test/node/engine_cluster.h"

#include "wsrep/base/prng.h"
#include "wsrep/os/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>
#include <unistd.h>

#define STORM_US 4000000
#define WRITERS 4 /* at each node */
#define CALLERS 3

struct caller {
    ls_thread thread;
    struct cluster *cluster;
    struct ls_prng prng;
    atomic_bool *stop;
};

static void change_params(struct caller *c, struct ls_engine *e)
{
    struct ls_core_params params;

    ls_core_params_default(&params);
    params.heartbeat_us = 20000;
    params.election_min_us = 400000;
    params.election_max_us = 800000;
    params.suspect_us = 1500000;
    params.inactive_us = 3000000;
    params.sync_majority = ls_prng_chance(&c->prng, 1, 2);
    params.ack_all = ls_prng_chance(&c->prng, 1, 2);
    ls_engine_set_params(e, &params);
}

static void call_one(struct caller *c, struct node *n)
{
    struct ls_engine *e = n->engine;
    struct ls_engine_stats stats;
    struct ls_log_stats log;
    char advice[LS_ADVICE_SIZE];
    uint64_t index;
    int64_t seqno = 0;

    switch (ls_prng_below(&c->prng, 12)) {
    case 0:
        change_params(c, e);
        break;
    case 1:
        ls_engine_set_flow_limit(e, (uint32_t)ls_prng_below(&c->prng, 20), 0.5);
        ls_engine_recv_queue(e, (uint32_t)ls_prng_below(&c->prng, 20));
        ls_engine_recv_queue(e, 0);
        break;
    case 2:
        (void)ls_engine_read_index(e, (int64_t)ls_prng_below(&c->prng, 2000), &index, &seqno);
        break;
    case 3:
        ls_engine_want_applied(e, ls_prng_chance(&c->prng, 1, 2));
        break;
    case 4:
        ls_engine_applied_to(e, ls_log_last(ls_engine_log(e)).seqno);
        break;
    case 5:
        (void)ls_engine_set_weight(e, (uint8_t)(1 + ls_prng_below(&c->prng, 2)), NULL);
        break;
    case 6:
        (void)ls_engine_change_peer(e, "127.0.0.1:9", ls_prng_chance(&c->prng, 1, 2), NULL);
        break;
    case 7:
        ls_engine_submit_kick(e);
        break;
    case 8:
        ls_engine_reset_stats(e);
        break;
    case 9:
        ls_log_get_stats(ls_engine_log(e), &log);
        (void)ls_log_first_seqno(ls_engine_log(e));
        break;
    case 10:
        ls_engine_get_advice(e, advice);
        ls_engine_keep(e, (unsigned)ls_prng_below(&c->prng, 30));
        break;
    default:
        ls_engine_get_stats(e, &stats);
        if (stats.fc_asked_ns > (uint64_t)STORM_US * 10000) {
            fail_msg("%s has asked for a pause of %llu ns", n->name,
                     (unsigned long long)stats.fc_asked_ns);
        }
    }
}

static void *call_all(void *arg)
{
    struct caller *c = arg;

    while (!atomic_load(c->stop)) {
        call_one(c, &c->cluster->nodes[ls_prng_below(&c->prng, NODES)]);
        usleep((useconds_t)ls_prng_below(&c->prng, 2000));
    }
    return NULL;
}

static void cut_off(struct node *n, atomic_bool *stop)
{
    int64_t due = ls_clock_us() + STORM_US;

    while (ls_clock_us() < due) {
        usleep(700000);
        ls_engine_isolate(n->engine, true);
        usleep(300000);
        ls_engine_isolate(n->engine, false);
    }
    atomic_store(stop, true);
}

/* The node that was cut off may have been removed without knowing it yet, so its last view proves
 * nothing. A commit proves that it is a member. */
static void wait_for_commit(struct node *n)
{
    int64_t due = ls_clock_us() + 20000000;
    uint64_t index;
    enum ls_rc rc;

    while ((rc = node_submit(n, 100, &index)) != LS_OK) {
        assert_true(rc == LS_E_NOT_PRIMARY || rc == LS_E_UNKNOWN);
        assert_true(ls_clock_us() < due);
        usleep(1000);
    }
}

/* Calm again: what the callers left behind must not be what holds it up. */
static void settle(struct cluster *c)
{
    struct ls_core_params params;

    ls_core_params_default(&params);
    for (int i = 0; i < NODES; i++) {
        ls_engine_set_flow_limit(c->nodes[i].engine, UINT32_MAX, 1.0);
        ls_engine_want_applied(c->nodes[i].engine, false);
        ls_engine_set_params(c->nodes[i].engine, &params);
    }
    for (int i = 0; i < NODES; i++) {
        wait_for_commit(&c->nodes[i]);
        assert_true(node_wait_members(&c->nodes[i], NODES, NODES, 20000000));
    }
}

static void test_storm(void **state)
{
    struct cluster *c = calloc(1, sizeof(*c));
    struct client writers[NODES * WRITERS];
    struct caller callers[CALLERS];
    atomic_bool stop = false;
    uint64_t index;

    (void)state;
    cluster_start(c);
    for (int i = 0; i < NODES * WRITERS; i++) {
        client_start(&writers[i], &c->nodes[i % NODES], 50000, i < NODES ? 100000 : 200);
        writers[i].forget_some = i % 2 == 0;
        writers[i].stop = &stop;
        client_run(&writers[i]);
    }
    for (int i = 0; i < CALLERS; i++) {
        callers[i] = (struct caller){.cluster = c, .stop = &stop};
        ls_prng_seed(&callers[i].prng, ls_os_random());
        assert_true(ls_thread_start(&callers[i].thread, "caller", call_all, &callers[i]));
    }
    cut_off(&c->nodes[2], &stop);
    for (int i = 0; i < CALLERS; i++) {
        ls_thread_join(callers[i].thread);
    }
    settle(c);
    for (int i = 0; i < NODES * WRITERS; i++) {
        ls_thread_join(writers[i].thread);
    }
    for (int i = 0; i < NODES; i++) {
        assert_int_equal(node_submit(&c->nodes[i], 100, &index), LS_OK);
    }
    cluster_check(c);
    for (int i = 0; i < NODES * WRITERS; i++) {
        print_message("writer %d: %u done, %u unknown, %u refused\n", i, writers[i].done,
                      writers[i].unknown, writers[i].refused);
        check_kept(&writers[i], &c->nodes[0]);
        client_end(&writers[i]);
    }
    cluster_stop(c);
    free(c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_storm)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
