/* What a write may do without its causal wait. */
#include "certification/order/unwaited.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* The calls are letters, in the order of enum ls_unwaited_call. */
static bool is_proved(const char *calls)
{
    static const char letters[] = "ofci";
    enum ls_unwaited_phase phase = LS_UNWAITED_UNTOUCHED;

    for (; *calls != '\0'; calls++) {
        phase = ls_unwaited_step(phase, (enum ls_unwaited_call)(strchr(letters, *calls) - letters));
    }
    return ls_unwaited_is_provable(phase);
}

static void only_listed_calls(void **state)
{
    assert_false(is_proved(""));
    for (unsigned len = 1; len <= 4; len++) {
        for (unsigned number = 0; number < 1U << 2 * len; number++) {
            char calls[5] = "";

            for (unsigned i = 0; i < len; i++) {
                calls[i] = "ofci"[number >> 2 * i & 3];
            }
            assert_int_equal(is_proved(calls),
                             strcmp(calls, "fc") == 0 || strspn(calls, "i") == len);
        }
    }
}

static void nothing_follows_a_failure(void **state)
{
    assert_false(ls_unwaited_is_provable(LS_UNWAITED_DOUBTFUL));
    for (enum ls_unwaited_call call = LS_UNWAITED_OTHER; call <= LS_UNWAITED_INSERT; call++) {
        assert_int_equal(ls_unwaited_step(LS_UNWAITED_DOUBTFUL, call), LS_UNWAITED_NONE);
    }
}

static void tables(void **state)
{
    const struct ls_table_traits plain = {.has = LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY,
                                          .links.known = true};
    static const uint32_t odd[] = {LS_TRAIT_PRIMARY_KEY, LS_TRAIT_INNODB, LS_TRAIT_HASH_KEY,
                                   LS_TRAIT_INEXACT_KEY, LS_TRAIT_PERIOD, LS_TRAIT_VERSIONED,
                                   LS_TRAIT_SEQUENCE,    LS_TRAIT_UNKNOWN};
    struct ls_table_traits t = plain;

    assert_true(ls_unwaited_fits(&plain));
    for (size_t i = 0; i < sizeof(odd) / sizeof(odd[0]); i++) {
        t.has = plain.has ^ odd[i];
        assert_false(ls_unwaited_fits(&t));
    }
    t = plain;
    t.links.to_parents = LS_LINK_TO_UNIQUE;
    assert_false(ls_unwaited_fits(&t));
    t.links = (struct ls_table_links){};
    assert_false(ls_unwaited_fits(&t));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_listed_calls),
                                       cmocka_unit_test(nothing_follows_a_failure),
                                       cmocka_unit_test(tables)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
