/* Rule 40: random histories against a model that knows which machine each member is, and the cases
 * in which names and addresses mislead. */
#include "gcomm/core/expected.h"

#include "wsrep/base/prng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define MACHINES 12

static struct ls_config config;
static unsigned serial;

static enum ls_absence given(void *ctx, const struct ls_member *m, const struct ls_config *next)
{
    return *(const enum ls_absence *)ctx;
}

/* Through the codec, as a restart or another node would have it. */
static void follow(struct ls_config *next, enum ls_absence absence)
{
    static uint8_t bytes[LS_CONFIG_MAX_BYTES];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_expected_follow(&config, next, given, &absence);
    assert_true(ls_config_encode(next, &w));
    assert_int_equal(ls_config_decode(bytes, (size_t)(w.pos - bytes), &config, NULL), LS_OK);
}

static struct ls_member member(const char *name, const char *addr)
{
    struct ls_member m = {.role = LS_MEMBER_VOTER, .state = LS_NODE_SYNCED};

    serial++;
    memcpy(m.id.b, &serial, sizeof(serial));
    snprintf(m.name, sizeof(m.name), "%s", name);
    snprintf(m.addr, sizeof(m.addr), "%s", addr);
    return m;
}

static struct ls_member as_joiner(struct ls_member m)
{
    m.role = LS_MEMBER_LEARNER;
    m.state = LS_NODE_JOINER;
    return m;
}

static struct ls_member join(struct ls_member m)
{
    struct ls_config next = config;

    assert_true(ls_config_add(&next, &m));
    follow(&next, LS_ABSENCE_NONE);
    return m;
}

static void leave(struct ls_member m, enum ls_absence absence)
{
    struct ls_config next = config;

    assert_true(ls_config_remove(&next, &m.id));
    follow(&next, absence);
}

static int begin(void **state)
{
    config = (struct ls_config){.format = LS_RECORD_FORMAT, .group.b = {1}};
    return 0;
}

struct machine {
    struct ls_member m;
    bool member, expected;
    enum ls_absence absence;
};

/* A machine returns as it was, or rebuilt with one of name and address changed at most. */
static void start(struct machine *k, struct ls_prng *rng, struct ls_config *next)
{
    struct ls_member fresh = member("", "");
    uint64_t how = k->m.name[0] == '\0' ? 4 : ls_prng_below(rng, 4);

    k->m.id = how > 0 ? fresh.id : k->m.id;
    if (how == 2 || how == 4) {
        snprintf(k->m.name, sizeof(k->m.name), "name%u", serial);
    }
    if (how >= 3) {
        snprintf(k->m.addr, sizeof(k->m.addr), "host%u:4567", serial);
    }
    k->m = as_joiner(k->m);
    k->m.expected = (uint8_t)ls_prng_below(rng, 2);
    k->member = true;
    assert_true(ls_config_add(next, &k->m));
}

static void change(struct machine *k, struct ls_prng *rng, struct ls_config *next,
                   enum ls_absence absence)
{
    if (!k->member && k->expected && ls_prng_below(rng, 4) == 0) {
        assert_true(ls_expected_forget(&config, &k->m.id));
        k->expected = false;
    } else if (!k->member) {
        start(k, rng, next);
    } else if (ls_prng_below(rng, 2) == 0) {
        assert_true(ls_config_remove(next, &k->m.id));
        k->member = false;
        k->absence = absence;
    } else { /* promoted, or admitted again without its log */
        struct ls_member *m = &next->members[ls_config_index_of(next, &k->m.id)];

        m->role = m->role == LS_MEMBER_VOTER ? LS_MEMBER_LEARNER : LS_MEMBER_VOTER;
        k->expected = true;
    }
}

static void test_histories(void **state)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct machine machines[MACHINES] = {};
        struct ls_prng rng;

        ls_prng_seed(&rng, seed);
        begin(state);
        for (int step = 0; step < 200; step++) {
            enum ls_absence absence = (enum ls_absence)(1 + ls_prng_below(&rng, 4));
            struct ls_config next = config;
            uint32_t missing = 0;

            for (int i = 0; i < MACHINES; i++) {
                if (ls_prng_below(&rng, 5) == 0) {
                    change(&machines[i], &rng, &next, absence);
                }
            }
            follow(&next, absence);
            for (const struct machine *k = machines; k < machines + MACHINES; k++) {
                const struct ls_missing *entry = ls_expected_find(&config, &k->m.id);

                assert_int_equal(entry != NULL, k->expected && !k->member);
                if (entry != NULL) {
                    assert_int_equal(entry->absence, k->absence);
                    assert_string_equal(entry->name, k->m.name);
                    missing++;
                }
            }
            assert_int_equal(config.missing_count, missing);
        }
    }
}

static void test_reused_address(void **state)
{
    struct ls_member a = join(member("a", "x:1")), b = join(member("b", "y:1"));

    leave(a, LS_ABSENCE_FAILED);
    leave(b, LS_ABSENCE_FAILED);
    join(member("b", "x:1"));
    assert_int_equal(config.missing_count, 1);
    assert_string_equal(config.missing[0].name, "a");
}

static void test_shared_name(void **state)
{
    join(member("db", "x:1"));
    leave(join(member("db", "y:1")), LS_ABSENCE_FAILED);
    join(member("db", "z:1"));
    assert_int_equal(config.missing_count, 1);
    join(member("db", "y:1"));
    assert_int_equal(config.missing_count, 0);
}

static void test_guest(void **state)
{
    struct ls_member guest = as_joiner(member("a", "x:1"));

    leave(join(member("a", "x:1")), LS_ABSENCE_STOPPED);
    guest.no_data = 1;
    leave(join(guest), LS_ABSENCE_FAILED);
    assert_int_equal(config.missing_count, 1);
    assert_int_equal(config.missing[0].absence, LS_ABSENCE_STOPPED);
}

static void test_other_cluster(void **state)
{
    struct ls_config first = {.format = LS_RECORD_FORMAT, .group.b = {2}};

    join(member("a", "x:1"));
    follow(&first, LS_ABSENCE_OUTAGE);
    assert_int_equal(config.missing_count, 0);
}

static void test_limit(void **state)
{
    char name[LS_NAME_SIZE], addr[LS_ADDR_SIZE];

    for (int i = 0; i < 2 * LS_MAX_MEMBERS; i++) {
        snprintf(name, sizeof(name), "%0*d", LS_NAME_SIZE - 1, i);
        snprintf(addr, sizeof(addr), "%0*d", LS_ADDR_SIZE - 1, i);
        leave(join(member(name, addr)), LS_ABSENCE_FAILED);
    }
    assert_int_equal(config.missing_count, LS_MAX_MEMBERS);
    assert_string_equal(config.missing[LS_MAX_MEMBERS - 1].name, name);
}

/* The number is that of docs/guarantees.md. */
static void test_member_limit(void **state)
{
    struct ls_member more = member("more", "y:1");

    while (config.count < 32) {
        join(member("node", "x:1"));
    }
    assert_false(ls_config_add(&config, &more));
    assert_int_equal(config.count, 32);
}

static void test_role_and_site_are_kept(void **state)
{
    struct ls_member m = member("a", "x:1");

    strcpy(config.primary_site, LS_SITE_DEFAULT);
    m.role = LS_MEMBER_LEARNER;
    m.state = LS_NODE_SYNCED;
    m.replica = m.stays_replica = 1;
    assert_true(ls_site_parse("West-2", m.site));
    m = join(m);
    assert_true(ls_config_find(&config, &m.id)->replica);
    assert_string_equal(ls_config_find(&config, &m.id)->site, "west-2");
    leave(m, LS_ABSENCE_FAILED);
    assert_true(config.missing[0].replica && config.missing[0].stays_replica);
    assert_string_equal(config.missing[0].site, "west-2");
    assert_string_equal(config.primary_site, LS_SITE_DEFAULT);
}

static void test_site_names(void **state)
{
    char site[LS_SITE_SIZE];

    assert_true(ls_site_parse("Default", site));
    assert_string_equal(site, "");
    assert_true(ls_site_parse("12345678901234567890123456789012", site));
    assert_false(ls_site_parse("123456789012345678901234567890123", site));
    assert_false(ls_site_parse("new york", site));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_histories),
        cmocka_unit_test_setup(test_reused_address, begin),
        cmocka_unit_test_setup(test_shared_name, begin),
        cmocka_unit_test_setup(test_guest, begin),
        cmocka_unit_test_setup(test_other_cluster, begin),
        cmocka_unit_test_setup(test_role_and_site_are_kept, begin),
        cmocka_unit_test(test_site_names),
        cmocka_unit_test_setup(test_limit, begin),
        cmocka_unit_test_setup(test_member_limit, begin),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
