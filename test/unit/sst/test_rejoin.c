/* The choice between IST and SST: the times, each obstacle alone, and the option. */
#include "sst/donor/rejoin.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define GIB ((uint64_t)1 << 30)

static struct ls_config config;

/* Member 0 returns to two Synced nodes. It lacks 1,000 s of work, and has 1 GiB of data. */
static struct ls_rejoin_facts long_gap(void)
{
    config = (struct ls_config){.count = 3, .format = LS_FORMAT_EARLY_VOTE};
    for (uint8_t i = 0; i < 3; i++) {
        config.members[i] = (struct ls_member){.id = {.b = {1, i}},
                                               .role = i == 0 ? LS_MEMBER_LEARNER : LS_MEMBER_VOTER,
                                               .state = i == 0 ? LS_NODE_JOINER : LS_NODE_SYNCED,
                                               .weight = 1};
    }
    return (struct ls_rejoin_facts){
        .apply_rate = 100000,
        .config = &config,
        .self = config.members[0].id,
        .has_donor = true,
        .gap = {.seqnos = 5000000,
                .received = 5000000,
                .keys = 100000000 - (4 << 20),
                .bytes = 4 * GIB,
                .seconds = 10},
        .data_bytes = GIB,
        .free_bytes = 10000 * GIB,
    };
}

static void check(const struct ls_rejoin_facts *f, bool sst, const char *words)
{
    struct ls_rejoin_choice c = ls_rejoin_choose(f);

    if (c.sst != sst || strstr(c.line, words) == NULL) {
        fail_msg("not '%s': %s", words, c.line);
    }
}

static void test_times(void **state)
{
    struct ls_rejoin_facts f = long_gap();

    check(&f, true, "IST about 1000 s (5000000 seqnos with 95805696 keys and 4096.0 MiB");
    check(&f, true, "SST about 81 s (5120.0 MiB at 100.0 MiB/s)");
    f.data_bytes = 41 * GIB;
    check(&f, true, "SST about 491 s");
    f.data_bytes = 42 * GIB; /* faster, but not twice */
    check(&f, false, "not be clearly faster");
    f.copy_rate = (double)GIB;
    check(&f, true, "at 1024.0 MiB/s");
    f.apply_rate = 1000000;
    check(&f, false, "IST about 100 s");
}

static void test_small_gap_even_without_data(void **state)
{
    struct ls_rejoin_facts f = long_gap();

    f.data_bytes = 0;
    f.gap = (struct ls_rejoin_gap){.seqnos = 1000000, .received = 1000000, .keys = 5000000};
    check(&f, false, "not be clearly faster");
    f.gap = (struct ls_rejoin_gap){0};
    check(&f, false, "IST about 0 s");
}

static void test_slow_link(void **state)
{
    struct ls_rejoin_facts f = long_gap();

    f.gap.seconds = 4096;
    check(&f, false, "at 1.0 MiB/s");
}

static void test_sample(void **state)
{
    struct ls_rejoin_facts f = long_gap();

    f.gap.seqnos *= 10;
    check(&f, true, "IST about 10000 s");
    check(&f, true, "SST about 540 s");
    f.copy_rate = (double)GIB;
    f.gap.seconds = 1000; /* an IST would apply while the rest arrives */
    check(&f, false, "SST about 9071 s");
}

/* Each is set alone, and must stop the node's own choice. A veto stops rejoin.method=sst too. */
static void test_obstacles(void **state)
{
    struct ls_rejoin_facts f;
    const struct {
        bool *fact;
        bool veto;
        const char *words;
    } cases[] = {
        {&f.ist_forced, true, "rejoin.method is ist"},
        {&f.storage_open, true, "has opened"},
        {&f.irreplaceable, true, "recovery source"},
        {&f.failed_before, true, "not completed"},
        {&f.has_donor, true, "no donor"},
        {&f.change_open, true, "schema change"},
        {&f.blocks_donor, false, "blocks the donor"},
        {&f.without_log, false, "from a backup"},
        {&f.replicates, false, "binary log"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f = long_gap();
        *cases[i].fact = !*cases[i].fact;
        check(&f, false, cases[i].words);
        f.sst_forced = true;
        check(&f, !cases[i].veto, cases[i].veto ? cases[i].words : "rejoin.method is sst");
    }
    f = long_gap();
    config.format = LS_FORMAT_EARLY_VOTE - 1;
    check(&f, false, "no vote during an SST");
    f = long_gap();
    f.not_kept = "the reason";
    check(&f, false, "the reason");
    f = long_gap();
    f.free_bytes = 6 * GIB;
    check(&f, false, "no space");
}

static void test_other_nodes(void **state)
{
    struct ls_rejoin_facts f = long_gap();

    config.members[2].no_data = true;
    check(&f, false, "no other node Synced");
    f = long_gap();
    config.members[2].state = LS_NODE_DONOR;
    check(&f, false, "no other node Synced");
    f.sst_forced = true;
    f.gap = (struct ls_rejoin_gap){0};
    check(&f, true, "rejoin.method is sst");
    config.members[0].role = LS_MEMBER_VOTER;
    check(&f, true, "rejoin.method is sst");
    config.members[0].weight = 2;
    check(&f, false, "the quorum needs this node");
    config.members[0].weight = 1;
    config.members[2].state = LS_NODE_UNDEFINED; /* it has not returned since an outage */
    check(&f, false, "the quorum needs this node");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_times),     cmocka_unit_test(test_small_gap_even_without_data),
        cmocka_unit_test(test_slow_link), cmocka_unit_test(test_sample),
        cmocka_unit_test(test_obstacles), cmocka_unit_test(test_other_nodes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
