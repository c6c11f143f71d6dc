/* The rule for a node that applies late: a table of situations, and some courses over time. */
#include "plugin/provider/node/fitness_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define SECOND_US INT64_C(1000000)
#define LIMIT 27

/* A node of a cluster that obeys its flow control. */
static struct {
    struct ls_fitness_memory memory;
    struct ls_fitness_sample s;
    struct ls_fitness v;
    enum ls_fitness_move move; /* the last one */
    int64_t pause_us, longest_pause_us;
} node;

/* A situation that lasts for `ms`. */
struct row {
    const char *name;
    /* A letter for each peer: Current, Ahead by one seqno, Level with this node, or Desynced. */
    const char *peers;
    const char *facts; /* words; see set_facts() */
    int arrive, apply; /* write-sets in each sample */
    int ms;
    const char *result; /* words; see result() */
};

static bool has(const struct row *r, const char *word)
{
    return strstr(r->facts, word) != NULL;
}

static void begin(void)
{
    memset(&node, 0, sizeof(node));
    node.s = (struct ls_fitness_sample){.now_us = 100 * SECOND_US,
                                        .phase = LS_PHASE_SYNCED,
                                        .applied = 100,
                                        .delivered = 101,
                                        .fc_limit = 16,
                                        .queue_limit = LIMIT,
                                        .stall_us = LS_WRITER_STALL_US,
                                        .time_limit_us = 5 * SECOND_US};
}

static void set_facts(const struct row *r)
{
    struct ls_fitness_sample *s = &node.s;

    s->head = (struct ls_fitness_head){
        has(r, "big"),    has(r, "ddl"),   has(r, "own"),
        has(r, "locked"), has(r, "fails"), has(r, "4MB") ? 4 << 20 : has(r, "1GB") ? 1 << 30 : 0};
    s->route = has(r, "proxied")  ? LS_ROUTE_SHARED
               : has(r, "remote") ? LS_ROUTE_APART
                                  : LS_ROUTE_LOCAL;
    s->backs_off = has(r, "again");
    s->stall_us = has(r, "patient") ? 20 * SECOND_US : LS_WRITER_STALL_US;
    s->big_waiting = has(r, "flood") ? LS_FITNESS_BIG_MAX : has(r, "series") ? 2 : s->head.big;
    s->leader = has(r, "leader");
    s->writer = has(r, "writer");
    s->checked = has(r, "checked");
    s->blocked = has(r, "barred");
    s->lock_stays = s->blocked || has(r, "between");
    s->queued = has(r, "queued");
    s->commits += has(r, "commits");
    s->disk_stuck = has(r, "frozen");
    s->drained = has(r, "drained");
    s->refuses_writes = has(r, "read-only");
    s->desynced = has(r, "desynced");
    s->disk_full = has(r, "full");
    s->disk_drains = has(r, "drains");
    s->backlog_limit = has(r, "bound") ? 100 : 1000000;
    s->time_limit_us = has(r, "strict") ? 0 : s->time_limit_us;
    s->phase = has(r, "joiner")         ? LS_PHASE_JOINER
               : has(r, "joined")       ? LS_PHASE_JOINED
               : s->desynced || s->left ? LS_PHASE_DONOR
                                        : LS_PHASE_SYNCED;
    s->peer_count = (uint32_t)strlen(r->peers);
    for (uint32_t i = 0; i < s->peer_count; i++) {
        char c = r->peers[i];

        s->peers[i] = (struct ls_fitness_peer){
            c == 'C' || c == 'D' ? s->delivered : s->applied + (c == 'A'), c != 'D'};
    }
}

static void step(const struct row *r)
{
    struct ls_fitness_sample *s = &node.s;

    s->now_us += LS_FITNESS_SAMPLE_US;
    s->delivered += s->triggers ? 0 : r->arrive;
    s->applied = s->applied + r->apply < s->delivered ? s->applied + r->apply : s->delivered;
    s->queue = (uint64_t)(s->delivered - s->applied);
    set_facts(r);
    s->triggers = s->phase == LS_PHASE_SYNCED &&
                  (s->disk_full || s->queue > (node.v.backlog > 0 ? node.v.backlog : LIMIT));
    s->triggered_us += s->triggers ? LS_FITNESS_SAMPLE_US : 0;
    node.pause_us = s->triggers ? node.pause_us + LS_FITNESS_SAMPLE_US : 0;
    if (node.pause_us > node.longest_pause_us) {
        node.longest_pause_us = node.pause_us;
    }
    node.v = ls_fitness_step(&node.memory, s);
    if (node.v.move != LS_FITNESS_STAY) {
        node.move = node.v.move;
        s->left = node.move != LS_FITNESS_RETURN;
    }
}

static const char *result(void)
{
    static const char *const moves[] = {"", " left-stuck", " left-slow", " returned"};
    static char text[200];
    const struct ls_fitness *v = &node.v;

    snprintf(text, sizeof(text), "%s%s%s%s%s%s%s%s%s",
             v->stalled   ? " stalled"
             : v->waiting ? " waiting"
                          : "",
             v->busy ? " busy" : "", v->large ? " large" : "",
             v->lag_us >= 5 * SECOND_US ? " lags" : "", v->unwilling ? " unwilling" : "",
             v->backlog > 0 ? " backlog" : "", v->holds_big ? " holds-big" : "",
             node.pause_us > SECOND_US ? " pauses" : "", moves[node.move]);
    return text + (text[0] == ' ');
}

static bool passes(const struct row *r)
{
    for (int64_t us = 0; us < r->ms * INT64_C(1000); us += LS_FITNESS_SAMPLE_US) {
        step(r);
    }
    if (r->result != NULL && strcmp(result(), r->result) != 0) {
        print_error("%s: '%s', expected '%s'\n", r->name, result(), r->result);
        return false;
    }
    return true;
}

static void live(const char *peers, const char *facts, int arrive, int apply, int ms)
{
    (void)passes(&(struct row){"", peers, facts, arrive, apply, ms, NULL});
}

/* A row whose name begins with "then" continues the one before. */
static const struct row table[] = {
    {"idle", "CC", "", 0, 1, 9000, ""},
    {"then a commit arrives", "CC", "", 1, 0, 500, ""},
    {"keeps up", "CC", "leader", 10, 10, 9000, ""},
    {"read-only", "CC", "leader read-only", 0, 1, 50, "unwilling"},
    {"a new writer is drained", "CC", "leader drained", 0, 1, 2900, ""},
    {"then it has settled", "CC", "leader drained", 0, 1, 200, "unwilling"},
    {"a follower is drained", "CC", "drained", 0, 1, 50, "unwilling"},
    {"then it is elected", "CC", "leader drained", 0, 1, 50, "unwilling"},
    {"a joiner waits for its SST", "CC", "joiner", 10, 0, 9000, ""},
    {"a desynced node may lag", "CC", "desynced locked", 10, 0, 9000, "waiting unwilling"},

    {"DDL on all nodes", "LL", "leader ddl", 10, 0, 61000, "waiting busy pauses"},
    {"then the writer is the last", "CC", "leader ddl", 10, 0, 60000, "waiting busy lags backlog"},
    {"then it catches up", "CC", "leader", 10, 100, 3000, "busy lags backlog"},
    {"then it has", "CC", "leader", 10, 100, 9000, ""},
    {"DDL on a follower", "LL", "ddl flood", 0, 0, 9000, "waiting busy unwilling"},
    {"then it is the last", "CC", "ddl flood", 10, 0, 9000, "waiting busy lags unwilling backlog"},
    {"then it is elected", "CC", "leader ddl", 10, 0, 500, "waiting busy lags unwilling backlog"},
    {"then it hangs", "CC", "ddl", 10, 0, 3000, "stalled lags unwilling backlog"},
    {"short DDL that hangs", "CC", "ddl", 0, 0, 5500, "stalled lags unwilling"},
    {"its client's has more time", "CC", "ddl own", 0, 0, 14000, "waiting busy lags unwilling"},
    {"then not for ever", "CC", "ddl own", 0, 0, 4500, "stalled lags unwilling"},
    {"the writer's own commit", "LL", "leader own big", 0, 0, 9000, "waiting busy"},
    {"then it is the last", "CC", "leader own big", 0, 0, 9000, "waiting busy lags"},
    {"its binary log hangs", "CC", "own", 0, 0, 5500, "stalled lags unwilling"},
    {"a large one of another node", "CL", "big 4MB", 0, 0, 30000, "waiting large lags unwilling"},
    {"then it hangs", "CL", "big 4MB", 0, 0, 7000, "stalled lags unwilling"},
    {"one that fails", "CL", "big 4MB fails", 0, 0, 5500, "stalled lags unwilling"},
    {"one that fails on all nodes", "LL", "fails", 0, 0, 5500, "stalled unwilling"},
    {"a huge one", "CL", "big 1GB", 0, 0, 600000, "waiting large lags unwilling"},
    {"that a third node has finished", "CC", "big 1GB", 0, 0, 34000, "stalled lags unwilling"},
    {"DDL behind a lock", "CC", "leader ddl locked", 0, 0, 9000, "stalled lags unwilling"},
    {"its client's", "CC", "leader ddl own locked", 0, 0, 9000, "stalled busy lags unwilling"},

    {"a short lock on the writer", "CC", "leader locked", 0, 0, 2500, ""},
    {"then it hands over", "CC", "leader locked", 0, 0, 1000, "unwilling"},
    {"then it fails its checks", "CC", "locked", 0, 0, 2000, "stalled lags unwilling"},
    {"then the lock ends", "CC", "", 0, 1, 50, ""},
    {"no successor", "LL", "leader locked", 0, 0, 9000, "stalled"},
    {"only a desynced one", "LD", "leader locked", 0, 0, 9000, "stalled"},
    {"only one that lags too", "LA", "leader big", 10, 0, 9000, "stalled lags backlog"},

    {"a lock on one node", "CC", "locked", 30, 0, 750, ""},
    {"then it leaves", "CC", "locked", 30, 0, 150, "left-stuck"},
    {"then it returns", "CC", "", 1, 100, 2000, "returned"},
    {"a lock on one of two", "C", "locked", 30, 0, 900, "left-stuck"},
    {"locks on two of three", "CL", "locked", 30, 0, 2000, "unwilling backlog"},
    {"locks on all", "LL", "locked", 30, 0, 9000, "stalled unwilling pauses"},

    {"a large transaction", "CL", "big", 30, 0, 100, "backlog"},
    {"then it lasts", "CL", "big", 30, 0, 600000, "stalled lags unwilling backlog"},
    {"of a desynced node", "DL", "big", 30, 0, 9000, "waiting large unwilling backlog"},
    {"a purge job", "CL", "big series", 30, 0, 20000, "stalled lags unwilling backlog holds-big"},
    {"then one node is slow", "CC", "big series", 30, 0, 9000, "stalled lags unwilling left-slow"},
    {"too many", "CL", "big flood", 30, 0, 2000, "unwilling pauses"},
    {"fc.backlog_limit", "CL", "big bound", 30, 0, 2000, "unwilling backlog pauses"},
    {"fc.time_limit=0", "CC", "big strict", 30, 0, 9000, "stalled lags unwilling pauses"},
    {"no space for a backlog", "CL", "big full", 30, 0, 2000, "unwilling pauses"},
    {"a small, slow write-set", "CL", "", 30, 0, 2000, "unwilling backlog"},
    {"then it ends", "CL", "", 30, 1, 50, "backlog"},
    {"then another", "CL", "", 30, 0, 2500, "unwilling backlog pauses"},

    {"slow", "CC", "", 10, 1, 4500, ""},
    {"then too long", "CC", "", 10, 1, 1000, "left-slow"},
    {"a slow writer", "CC", "writer commits", 10, 1, 20000, ""},
    {"then the role moves", "CC", "commits", 10, 1, 1100, "left-slow"},
    {"an idle one behind a proxy", "CC", "writer checked", 10, 1, 20000, ""},
    {"one without clients", "CC", "writer", 10, 1, 5500, "left-slow"},
    {"the slower of two", "C", "", 10, 1, 5500, "left-slow"},
    {"the faster of two", "L", "", 10, 1, 20000, ""},
    {"most are slow", "CL", "", 10, 1, 20000, ""},
    {"one has left", "CD", "", 10, 1, 20000, ""},
    {"alone", "", "", 10, 1, 20000, ""},
    {"the second of five", "CCCD", "", 10, 1, 5500, "left-slow"},
    {"the third of five", "CCDD", "", 10, 1, 20000, ""},
    {"short pauses", "CC", "", 10, 8, 20000, ""},
    {"a full disk", "LL", "full", 0, 1, 9000, "left-slow"},
    {"the second full disk", "LD", "full", 0, 1, 9000, "pauses"},
    {"a disk that purges relieve", "LL", "full drains", 0, 1, 9000, "pauses"},
};

static void test_table(void **state)
{
    int failed = 0;

    for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
        if (strncmp(table[i].name, "then", strlen("then")) != 0) {
            begin();
        }
        failed += !passes(&table[i]);
    }
    assert_int_equal(failed, 0);
}

static void test_write_ability(void **state)
{
    static const struct {
        const char *peers, *facts;
        int apply, ms;
        enum ls_write_ability write_ability;
        bool commits_stalled;
    } cases[] = {
        {"CC", "", 1, 9000, LS_WRITE_ABILITY_ABLE, false},
        {"CC", "joined", 1, 9000, LS_WRITE_ABILITY_NONE, false},
        {"CC", "frozen", 1, 50, LS_WRITE_ABILITY_NONE, false},
        {"CC", "read-only drained", 1, 50, LS_WRITE_ABILITY_REFUSES, false},
        {"CC", "drained", 1, 50, LS_WRITE_ABILITY_DRAINED, false},
        /* A pause, without and with clients */
        {"CC", "desynced", 0, 9000, LS_WRITE_ABILITY_LATE, false},
        {"CC", "desynced barred", 1, 2900, LS_WRITE_ABILITY_LATE, false},
        {"CC", "desynced barred", 1, 3100, LS_WRITE_ABILITY_STALLED, true},
        /* A lock, for all clients and for some */
        {"CC", "barred", 1, 3100, LS_WRITE_ABILITY_STALLED, true},
        {"CC", "barred commits", 1, 9000, LS_WRITE_ABILITY_ABLE, false},
        {"CC", "barred patient", 1, 19000, LS_WRITE_ABILITY_LATE, false},
        {"CC", "barred patient", 1, 20100, LS_WRITE_ABILITY_STALLED, true},
        /* A lock whose holder may follow the writer */
        {"CC", "barred proxied", 1, 600000, LS_WRITE_ABILITY_LATE, true},
        {"CC", "locked proxied queued", 0, 600000, LS_WRITE_ABILITY_LATE, true},
        {"CC", "barred remote", 1, 3100, LS_WRITE_ABILITY_STALLED, true},
        {"CC", "barred remote again", 1, 600000, LS_WRITE_ABILITY_LATE, true},
        {"CC", "barred again", 1, 3100, LS_WRITE_ABILITY_STALLED, true},
        /* A large transaction of another node, and a commit of its own that hangs */
        {"CC", "big 4MB queued", 0, 25000, LS_WRITE_ABILITY_LATE, false},
        {"CC", "big 4MB queued", 0, 35000, LS_WRITE_ABILITY_STALLED, true},
        {"CC", "own queued", 0, 3300, LS_WRITE_ABILITY_STALLED, true},
        /* DDL */
        {"LL", "ddl queued", 0, 9000, LS_WRITE_ABILITY_LATE, false},
        {"CC", "ddl own", 0, 9000, LS_WRITE_ABILITY_LATE, false},
        {"CC", "ddl own queued", 0, 3100, LS_WRITE_ABILITY_STALLED, false},
        {"CC", "ddl own locked queued", 0, 3100, LS_WRITE_ABILITY_STALLED, true},
        /* A write-set that takes long here alone */
        {"CC", "queued", 0, 2900, LS_WRITE_ABILITY_LATE, false},
        {"CC", "queued", 0, 3100, LS_WRITE_ABILITY_STALLED, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        begin();
        live(cases[i].peers, cases[i].facts, 0, cases[i].apply, cases[i].ms);
        if (node.v.write_ability != cases[i].write_ability ||
            node.v.commits_stalled != cases[i].commits_stalled) {
            fail_msg("%s for %d ms: %d, %d", cases[i].facts, cases[i].ms, node.v.write_ability,
                     node.v.commits_stalled);
        }
    }
}

/* A client waits for a second, pauses for a second ("between"), and tries again. */
static void test_a_client_that_times_out(void **state)
{
    begin();
    live("CC", "barred", 0, 1, 1000);
    live("CC", "between", 0, 1, 1000);
    live("CC", "barred", 0, 1, 900);
    assert_false(node.v.commits_stalled);
    live("CC", "between", 0, 1, 60000);
    assert_int_equal(node.v.write_ability, LS_WRITE_ABILITY_ABLE);
    live("CC", "barred", 0, 1, 50);
    assert_int_equal(node.v.write_ability, LS_WRITE_ABILITY_STALLED);
    live("CC", "between", 0, 1, 9000);
    assert_true(node.v.commits_stalled);
    live("CC", "between", 0, 1, 1100);
    assert_int_equal(node.v.write_ability, LS_WRITE_ABILITY_ABLE);

    static const char *const ends[] = {"", "between commits"};
    for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
        live("CC", "barred", 0, 1, 3100);
        live("CC", ends[i], 0, 1, 50);
        assert_false(node.v.commits_stalled);
        live("CC", "barred", 0, 1, 2900);
        assert_false(node.v.commits_stalled);
    }
}

/* The write-sets that have piled up behind a lock or a large transaction are no new reason. */
static void test_catching_up_moves_no_writer(void **state)
{
    static const char *const causes[] = {"locked proxied queued", "big 4MB queued"};

    for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
        begin();
        live("CL", causes[i], 10, 0, 10000);
        while (node.s.queue > 0) {
            live("CL", "queued commits", 10, 30, 50);
            assert_int_not_equal(node.v.write_ability, LS_WRITE_ABILITY_STALLED);
        }
    }
}

static void test_catching_up_has_a_limit(void **state)
{
    begin();
    live("LL", "ddl", 1, 0, 4000);
    live("CL", "", 1, 1, 25000);
    assert_true(node.v.busy);
    live("CL", "", 1, 1, 6000);
    assert_false(node.v.busy);
}

/* The clients write faster than this node applies, and never wait long. */
static void test_a_backlog_shrinks_under_overload(void **state)
{
    begin();
    live("CL", "big", 30, 0, 20000);
    assert_true(node.s.queue > 10000);
    live("CL", "", 30, 20, 200000);
    assert_true(node.s.queue <= LIMIT + 30);
    assert_int_equal(node.v.backlog, 0);
    assert_true(node.longest_pause_us <= SECOND_US / 5);
}

static void test_the_longest_time_limit(void **state)
{
    begin();
    node.s.time_limit_us = LS_FITNESS_LIMIT_MAX_S * SECOND_US;
    node.s.place = LS_MAX_MEMBERS - 1;
    live("CC", "", 10, 1, (LS_FITNESS_LIMIT_MAX_S + LS_MAX_MEMBERS - 1) * 1000);
    assert_false(node.s.left);
    live("CC", "", 10, 1, 1000);
    assert_true(node.s.left);
}

static void test_throttling_is_reported_when_it_lasts(void **state)
{
    begin();
    live("LL", "", 30, 0, 1500);
    assert_false(node.v.throttling);
    live("LL", "", 30, 0, 1000);
    assert_true(node.v.throttling && node.v.needs_peers);
    live("LL", "", 0, 100, 50);
    assert_false(node.v.throttling || node.v.needs_peers);
}

static void test_only_a_node_that_was_synced_may_write(void **state)
{
    begin();
    live("CC", "joined", 0, 1, 50);
    assert_false(node.v.may_write);
    live("CC", "", 0, 1, 50);
    live("CC", "joined", 0, 1, 50);
    assert_true(node.v.may_write);
    live("CC", "joiner", 0, 1, 50);
    assert_false(node.v.may_write);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_write_ability),
        cmocka_unit_test(test_a_client_that_times_out),
        cmocka_unit_test(test_a_backlog_shrinks_under_overload),
        cmocka_unit_test(test_catching_up_moves_no_writer),
        cmocka_unit_test(test_catching_up_has_a_limit),
        cmocka_unit_test(test_the_longest_time_limit),
        cmocka_unit_test(test_throttling_is_reported_when_it_lasts),
        cmocka_unit_test(test_only_a_node_that_was_synced_may_write),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
