/* Runs the comparison of definitions on nodes that lag, lose reports and restart, under statements
 * that name the object and others that change it unnamed. Equal nodes must never be reported, and
 * an unequal one must be, on all nodes. */
#include "plugin/provider/ddl/rules/comparisons.h"
#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define NODES 3
#define SEEDS 300
#define STEP_US 100000
#define SEQNOS 1024
#define ENTRIES 8192
#define REPORT_SIZE 128

static const struct ls_object table = {LS_OBJECT_TABLE, "d", "t"};

static struct world {
    struct ls_prng prng;
    int64_t now_us, seqno;
    struct {
        uint64_t digest; /* from this seqno on */
        bool named;
    } history[SEQNOS];
    struct {
        uint8_t bytes[REPORT_SIZE];
        size_t size, origin;
        int64_t at;
    } log[ENTRIES];
    size_t entries, alarms;
    bool faults;
    struct ls_config config;
    struct node {
        struct ls_comparisons all;
        int64_t applied;
        size_t delivered;
        uint64_t stray; /* is added to its digest */
    } nodes[NODES];
} w;

static bool chance(unsigned percent)
{
    return ls_prng_below(&w.prng, 100) < percent;
}

static void begin(uint64_t seed)
{
    for (size_t i = 0; i < NODES; i++) {
        ls_comparisons_clear(&w.nodes[i].all);
    }
    memset(&w, 0, sizeof(w));
    ls_prng_seed(&w.prng, seed);
    w.now_us = STEP_US;
    w.config.count = NODES;
    for (size_t i = 0; i < NODES; i++) {
        w.config.members[i] = (struct ls_member){
            .id.b = {(uint8_t)(i + 1)}, .state = LS_NODE_SYNCED, .name = {(char)('a' + i)}};
    }
}

/* A statement that names the table may bring an earlier definition back. */
static void order(bool changes, bool named)
{
    uint64_t digest = w.history[w.seqno++].digest;

    assert_true(w.seqno < SEQNOS);
    w.history[w.seqno].named = changes && named;
    w.history[w.seqno].digest = !changes ? digest
                                : named  ? 2 + ls_prng_below(&w.prng, 2)
                                         : 100 + (uint64_t)w.seqno;
}

static void apply_one(struct node *n)
{
    if (n->applied < w.seqno && w.history[++n->applied].named) {
        ls_comparisons_touch(&n->all, &table, n->applied, w.now_us);
    }
}

static void count_alarm(void *ctx, const struct ls_comparison *c, const struct ls_node_reading *n)
{
    w.alarms += n->differs;
}

static void run_round(size_t i)
{
    struct node *n = &w.nodes[i];
    const struct ls_compare_now now = {w.now_us, n->applied, w.config.members[i].id, &w.config};

    ls_comparisons_judge(&n->all, &now, count_alarm, NULL);
    struct ls_comparison *c = ls_comparisons_next_to_read(&n->all, NULL, &now);
    if (c != NULL) {
        struct ls_reading r = {.to = n->applied, .from = w.seqno};
        if (chance(30)) {
            apply_one(n);
        }
        r.digest = w.history[n->applied].digest + n->stray;
        ls_comparisons_read(c, r, w.now_us);
    }
    assert_true(w.entries < ENTRIES);
    struct ls_writer out = ls_writer_init(w.log[w.entries].bytes, REPORT_SIZE);
    ls_digest_report_begin(&out, n->all.dismissed_upto, w.config.members[i].name);
    if (ls_comparisons_write(&n->all, &out, w.now_us) && !(w.faults && chance(20))) {
        w.log[w.entries].size = (size_t)(out.pos - w.log[w.entries].bytes);
        w.log[w.entries].origin = i;
        w.log[w.entries++].at = w.seqno;
    }
}

static void step_node(size_t i)
{
    struct node *n = &w.nodes[i];
    struct ls_digest_report report;

    for (; n->delivered < w.entries && chance(80); n->delivered++) {
        size_t e = n->delivered;
        assert_true(ls_digest_report_decode(w.log[e].bytes, w.log[e].size, &report));
        ls_comparisons_take(&n->all, report, &w.config.members[w.log[e].origin].id, w.log[e].at,
                            &w.config.members[i].id, w.now_us);
    }
    while (chance(w.faults ? 20 + 20 * (unsigned)i : 90)) {
        apply_one(n);
    }
    if (chance(25)) {
        run_round(i);
    }
    if (w.faults && chance(1)) {
        ls_comparisons_restart(&n->all, w.seqno);
    }
}

static void run(int seconds, bool faults)
{
    w.faults = faults;
    for (int64_t end_us = w.now_us + (int64_t)seconds * 1000000; w.now_us < end_us;) {
        w.now_us += STEP_US;
        if (faults && chance(20)) {
            order(chance(30), chance(50));
        }
        for (size_t i = 0; i < NODES; i++) {
            step_node(i);
        }
    }
}

static void note_node(void *bits, const struct ls_comparison *c, const struct ls_node_reading *n)
{
    *(unsigned *)bits |= 1U << (n->node[0] - 'a');
}

static void assert_all_name(unsigned wanted)
{
    for (size_t i = 0; i < NODES; i++) {
        unsigned bits = 0;
        ls_comparisons_each_difference(&w.nodes[i].all, note_node, &bits);
        assert_int_equal(bits, wanted);
        assert_int_equal(ls_comparisons_upto(&w.nodes[i].all, w.seqno), w.seqno);
    }
}

static void assert_all_forgotten(void)
{
    run(60, false);
    size_t entries = w.entries;
    run(10, false);
    assert_int_equal(w.entries, entries);
    for (size_t i = 0; i < NODES; i++) {
        assert_null(w.nodes[i].all.first);
    }
}

static void test_equal_nodes_raise_no_alarm(void **state)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed);
        run(60, true);
        run(20, false);
        assert_int_equal(w.alarms, 0);
        assert_all_name(0);
        assert_all_forgotten();
    }
}

static void test_a_difference_lasts_until_its_repair(void **state)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct node *odd = &w.nodes[seed % NODES];
        begin(seed);
        odd->stray = 5000;
        order(true, true);
        run(30, true);
        run(120, false);
        assert_all_name(1U << seed % NODES);
        odd->stray = 0;
        run(20, false);
        assert_all_name(0);
        assert_all_forgotten();
    }
}

static void test_replicas_outnumber_no_voter(void **state)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        begin(seed);
        w.config.members[1].replica = w.config.members[2].replica = 1;
        w.nodes[0].stray = 5000;
        order(true, true);
        run(30, true);
        run(120, false);
        assert_all_name(6);
        w.nodes[0].stray = 0;
        run(20, false);
        assert_all_name(0);
        assert_all_forgotten();
    }
}

static void test_a_dismissal_spreads_and_covers_only_its_seqno(void **state)
{
    begin(1);
    w.nodes[0].stray = 5000;
    w.nodes[1].stray = 6000;
    order(true, true);
    run(20, false);
    assert_all_name(7); /* there is no majority */
    ls_comparisons_dismiss(&w.nodes[0].all, w.seqno);
    ls_comparisons_restart(&w.nodes[0].all, w.seqno);
    run(20, false);
    assert_all_name(0);
    w.nodes[1].stray = 0;
    order(true, true);
    run(20, false);
    assert_all_name(1);
}

static void test_nothing_counts_as_compared_before_each_member_has_read(void **state)
{
    begin(1);
    order(false, false);
    order(true, true);
    order(false, false);
    for (int i = 0; i < 1000; i++, w.now_us += STEP_US) {
        step_node(0);
        step_node(1);
    }
    assert_int_equal(ls_comparisons_upto(&w.nodes[0].all, w.seqno), 1);
    run(20, false);
    assert_all_name(0);
}

static void test_a_damaged_report_is_refused(void **state)
{
    uint8_t bytes[REPORT_SIZE];
    struct ls_writer out = ls_writer_init(bytes, sizeof(bytes));
    struct ls_digest_report report;

    ls_digest_report_begin(&out, 0, "a");
    size_t head = (size_t)(out.pos - bytes);
    assert_true(ls_digest_report_add(&out, &table, &(struct ls_reading){.seqno = 1}));
    size_t size = (size_t)(out.pos - bytes);
    for (size_t cut = 0; cut <= size; cut++) {
        assert_int_equal(ls_digest_report_decode(bytes, cut, &report), cut == head || cut == size);
    }
    bytes[head] = LS_OBJECT_KINDS;
    assert_false(ls_digest_report_decode(bytes, size, &report));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_equal_nodes_raise_no_alarm),
        cmocka_unit_test(test_a_difference_lasts_until_its_repair),
        cmocka_unit_test(test_replicas_outnumber_no_voter),
        cmocka_unit_test(test_a_dismissal_spreads_and_covers_only_its_seqno),
        cmocka_unit_test(test_nothing_counts_as_compared_before_each_member_has_read),
        cmocka_unit_test(test_a_damaged_report_is_refused),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
