/* The estimated times of IST and SST, and each veto against rejoin.method=sst. */
#include "sst/donor/rejoin.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define GIB ((uint64_t)1 << 30)

/* It lacks 1,000 s of work, and has 1 GiB of data. */
static const struct ls_rejoin_gap long_gap = {.seqnos = 5000000,
                                              .received = 5000000,
                                              .keys = 100000000 - (4 << 20),
                                              .bytes = 4 * GIB,
                                              .seconds = 10,
                                              .apply_rate = 100000,
                                              .data_bytes = GIB};

static void check(const struct ls_rejoin_gap *g, bool sst_faster, const char *words)
{
    struct ls_rejoin_estimate e = ls_rejoin_estimate(g);

    if (e.sst_faster != sst_faster || strstr(e.figures, words) == NULL) {
        fail_msg("not '%s': %s", words, e.figures);
    }
}

static void test_times(void **state)
{
    struct ls_rejoin_gap g = long_gap;

    check(&g, true, "IST about 1000 s (5000000 seqnos with 95805696 keys and 4096.0 MiB");
    check(&g, true, "SST about 81 s (5120.0 MiB at 100.0 MiB/s)");
    assert_in_range(ls_rejoin_estimate(&g).disk_bytes, 6 * GIB, 7 * GIB);
    g.data_bytes = 41 * GIB;
    check(&g, true, "SST about 491 s");
    g.data_bytes = 42 * GIB; /* faster, but not twice */
    check(&g, false, "SST about 501 s");
    g.copy_rate = (double)GIB;
    check(&g, true, "at 1024.0 MiB/s");
    g.apply_rate = 1000000;
    check(&g, false, "IST about 100 s");
}

static void test_small_gap_even_without_data(void **state)
{
    struct ls_rejoin_gap g = {
        .seqnos = 1000000, .received = 1000000, .keys = 5000000, .apply_rate = 100000};

    check(&g, false, "SST at least 30 s");
    g = (struct ls_rejoin_gap){.apply_rate = 100000};
    check(&g, false, "IST about 0 s");
}

static void test_slow_link(void **state)
{
    struct ls_rejoin_gap g = long_gap;

    g.seconds = 4096;
    check(&g, false, "at 1.0 MiB/s");
}

static void test_sample(void **state)
{
    struct ls_rejoin_gap g = long_gap;

    g.seqnos *= 10;
    check(&g, true, "IST about 10000 s");
    check(&g, true, "SST about 540 s");
    g.copy_rate = (double)GIB;
    g.seconds = 1000; /* an IST would apply while the rest arrives */
    check(&g, false, "SST about 9071 s");
}

static struct ls_config config;

/* Member 0 returns to two Synced nodes. */
static struct ls_rejoin_facts returning(void)
{
    config = (struct ls_config){.count = 3};
    for (uint8_t i = 0; i < 3; i++) {
        config.members[i] = (struct ls_member){.id = {.b = {1, i}},
                                               .role = i == 0 ? LS_MEMBER_LEARNER : LS_MEMBER_VOTER,
                                               .state = i == 0 ? LS_NODE_JOINER : LS_NODE_SYNCED,
                                               .weight = 1};
    }
    return (struct ls_rejoin_facts){
        .config = &config, .self = config.members[0].id, .has_donor = true};
}

static void check_veto(const struct ls_rejoin_facts *f, const char *words)
{
    const char *veto = ls_rejoin_find_veto(f);

    assert_true(veto != NULL && strstr(veto, words) != NULL);
}

static void test_each_veto_alone(void **state)
{
    struct ls_rejoin_facts f;
    const struct {
        bool *fact;
        const char *words;
    } cases[] = {
        {&f.storage_open, "has opened"},     {&f.irreplaceable, "recovery source"},
        {&f.failed_before, "not completed"}, {&f.mismatch, "mismatch"},
        {&f.has_donor, "no donor"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f = returning();
        assert_null(ls_rejoin_find_veto(&f));
        *cases[i].fact = !*cases[i].fact;
        check_veto(&f, cases[i].words);
    }
}

static void test_quorum(void **state)
{
    struct ls_rejoin_facts f = returning();

    config.members[2].state = LS_NODE_DONOR;
    config.members[0].role = LS_MEMBER_VOTER;
    assert_null(ls_rejoin_find_veto(&f));
    config.members[0].weight = 2;
    check_veto(&f, "the quorum needs this node");
    config.members[0].weight = 1;
    config.members[2].state = LS_NODE_UNDEFINED; /* it has not returned since an outage */
    check_veto(&f, "the quorum needs this node");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_times),           cmocka_unit_test(test_small_gap_even_without_data),
        cmocka_unit_test(test_slow_link),       cmocka_unit_test(test_sample),
        cmocka_unit_test(test_each_veto_alone), cmocka_unit_test(test_quorum),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
