/* On a node that is not short of CPU, write-sets share a sync only when they arrive during the
 * previous one. None waits for time to pass or for another write-set.
 *
 * Real engines on loopback. The test stops their clock, so a write-set that is held back never
 * commits, and it decides when a sync of the log ends. */
#include "gcomm/options/engine_options.h"
#include "test/unit/log/fixture.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#define CLIENTS 8
#define POLL_US 200
#define PATIENCE_US 20000000
/* Deadlines that engines compute from their clock stay in the future, so no thread spins. */
#define CLOCK_AHEAD_US 3600000000

/* Waits for what another thread does; fails the test where the product would wait forever. */
#define AWAIT(condition)                                                                           \
    for (int64_t waited_us = 0; !(condition); waited_us += POLL_US) {                              \
        if (waited_us > PATIENCE_US) {                                                             \
            fail_msg("never happened: %s", #condition);                                            \
        }                                                                                          \
        ls_thread_sleep(POLL_US);                                                                  \
    }

struct node {
    void *dir; /* struct fixture */
    struct ls_provider_options *options;
    struct ls_engine *engine;
    ls_thread consumer;
    struct ls_submission submissions[CLIENTS];
    atomic_int ticks, committed;
};

static struct node leader, follower;
static _Atomic int64_t stopped_us; /* 0: the clock runs */
static atomic_bool disk_busy;      /* syncs do not end meanwhile */
static atomic_int syncs;           /* that have begun */
static atomic_int syncs_waiting;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
int64_t __real_ls_clock_us(void);
int64_t __wrap_ls_clock_us(void);
enum ls_rc __real_ls_log_sync(struct ls_log *log, struct ls_error *err);
enum ls_rc __wrap_ls_log_sync(struct ls_log *log, struct ls_error *err);

int64_t __wrap_ls_clock_us(void)
{
    int64_t us = stopped_us;

    return us != 0 ? us : __real_ls_clock_us() + CLOCK_AHEAD_US;
}

enum ls_rc __wrap_ls_log_sync(struct ls_log *log, struct ls_error *err)
{
    syncs++;
    if (disk_busy) {
        syncs_waiting++;
        while (disk_busy) {
            ls_thread_sleep(POLL_US);
        }
        syncs_waiting--;
    }
    return __real_ls_log_sync(log, err);
}

static void stop_clock(void)
{
    stopped_us = __wrap_ls_clock_us();
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void *consume(void *arg)
{
    struct node *n = arg;
    struct ls_stream_event ev;

    while (ls_engine_next(n->engine, &ev) == LS_OK) {
        if (ev.type == LS_STREAM_ENTRY) {
            ls_engine_delivered(n->engine, ev.entry.index);
            n->committed += ev.own != NULL;
        }
        ls_engine_event_done(n->engine, &ev);
    }
    return NULL;
}

static void tick(void *ctx, bool minority)
{
    struct node *n = ctx;

    n->ticks++;
}

static struct ls_engine_stats stats(const struct node *n)
{
    struct ls_engine_stats s;

    ls_engine_get_stats(n->engine, &s);
    return s;
}

/* Bootstraps without a peer. */
static void start(struct node *n, const char *peer)
{
    struct ls_engine_state state = {.position = {.seqno = LS_SEQNO_UNDEFINED}};
    struct ls_provider_settings settings;
    struct ls_engine_options o;
    struct ls_error err = {0};

    fixture_setup(&n->dir);
    assert_int_equal(
        ls_provider_options_create(((struct fixture *)n->dir)->dir, NULL, &n->options, &err),
        LS_OK);
    assert_int_equal(ls_provider_options_load(n->options, "gcache.size=16M", &err), LS_OK);
    ls_provider_options_get(n->options, &settings);
    ls_settings_fill_engine(&settings, &o);
    o.cluster_name = "batching";
    o.node_name = peer == NULL ? "leader" : "follower";
    o.incoming = "";
    o.listen_addr = "tcp://127.0.0.1:0";
    o.advertise = NULL;
    o.tick = tick;
    o.chore_ctx = n;
    assert_int_equal(ls_engine_create(&o, &state, &n->engine, &err), LS_OK);
    assert_int_equal(ls_engine_connect(n->engine, &peer, peer != NULL, peer == NULL, false, &err),
                     LS_OK);
    assert_true(ls_thread_start(&n->consumer, "consumer", consume, n));
    assert_int_equal(ls_engine_wait_primary(n->engine, PATIENCE_US, &err), LS_OK);
}

static void stop(struct node *n)
{
    if (n->engine != NULL) {
        ls_engine_leave(n->engine);
        ls_thread_join(n->consumer);
        ls_engine_destroy(n->engine);
        ls_provider_options_destroy(n->options);
        fixture_teardown(&n->dir);
    }
    memset(n, 0, sizeof(*n));
}

static int teardown(void **state)
{
    disk_busy = false;
    stopped_us = 0;
    stop(&follower);
    stop(&leader);
    return 0;
}

static void rejected(struct ls_submission *s, enum ls_rc rc)
{
    /* It is never counted as committed, which fails the test. */
}

/* Returns when the leader has ordered it and the turn of its loop is over. */
static void submit(struct node *n, int client)
{
    static const char payload[64];
    uint64_t before = stats(&leader).last_index;
    struct ls_submission *s = &n->submissions[client];

    *s = (struct ls_submission){.pieces = {{.data = payload, .len = sizeof(payload)}},
                                .piece_count = 1,
                                .size = sizeof(payload),
                                .entry_type = LS_ENTRY_WRITESET,
                                .may_wait = true,
                                .open_transactions = CLIENTS,
                                .rejected = rejected};
    assert_int_equal(ls_engine_submit(n->engine, s, NULL, false), LS_OK);
    AWAIT(stats(&leader).last_index > before);
}

static void commit_one(struct node *n)
{
    int before = n->committed;

    submit(n, 0);
    AWAIT(n->committed == before + 1);
}

/* One write-set starts a sync, the others arrive during it. `syncs` then counts the later ones. */
static void commit_burst(struct node *n)
{
    int before = n->committed;

    disk_busy = true;
    submit(n, 0);
    AWAIT(syncs_waiting > 0);
    syncs = 0;
    for (int client = 1; client < CLIENTS; client++) {
        submit(n, client);
    }
    disk_busy = false;
    AWAIT(n->committed == before + CLIENTS);
}

static void advance_clock(int64_t us)
{
    stopped_us += us;
    int leader_ticks = leader.ticks, follower_ticks = follower.ticks;
    AWAIT(leader.ticks > leader_ticks + 1 &&
          (follower.engine == NULL || follower.ticks > follower_ticks + 1));
}

/* Many clients a moment ago are no reason to wait for them now. */
static void check_nothing_is_held(struct node *n)
{
    stop_clock();
    for (int round = 0; round < 3; round++) {
        commit_burst(n);
        advance_clock(100000);
        commit_one(n);
        commit_one(n);
    }
}

static void test_own_write_sets_are_not_held(void **state)
{
    start(&leader, NULL);
    check_nothing_is_held(&leader);
}

static void test_write_sets_of_a_follower_are_not_held(void **state)
{
    char address[32];

    start(&leader, NULL);
    snprintf(address, sizeof(address), "127.0.0.1:%u", stats(&leader).listen_port);
    start(&follower, address);
    commit_one(&follower);
    check_nothing_is_held(&follower);
}

static void test_arrivals_during_a_sync_share_the_next(void **state)
{
    start(&leader, NULL);
    stop_clock();
    commit_burst(&leader);
    advance_clock(0);
    assert_in_range(syncs, 0, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_own_write_sets_are_not_held, teardown),
        cmocka_unit_test_teardown(test_write_sets_of_a_follower_are_not_held, teardown),
        cmocka_unit_test_teardown(test_arrivals_during_a_sync_share_the_next, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
