/* The rule of waiting, voting and leaving: a table of cases, and what holds for all inputs. */
#include "plugin/provider/apply/failure_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define LEAVE LS_STEP_LEAVE
#define PASS LS_STEP_PASS
#define ACCEPT LS_STEP_ACCEPT
#define REPEAT LS_STEP_REPEAT
#define VOTE LS_STEP_VOTE

/* Without further words it is an applier's rows, with an unknown error and no trace, on a patched
 * server, before any vote. */
static const struct {
    const char *name, *own, *others;
    enum ls_failure_step step;
} cases[] = {
    {"a missing row", "data", "", VOTE},
    {"that the other nodes have", "data", "applied", LEAVE},
    {"that they lack too", "data covered", "failed alike", ACCEPT},
    {"where they lack another", "data", "failed traceless", LEAVE},
    {"where they lack space", "data", "failed local traceless", ACCEPT},
    {"without quorum", "data", "cut-off", LEAVE},
    {"at a shutdown", "data", "closed", ACCEPT},

    {"no space", "system", "", REPEAT},
    {"an unknown error", "", "", REPEAT},
    {"that the origin has too", "", "origin", VOTE},
    {"in the origin's replay", "client", "", VOTE},
    {"which another node has applied", "client", "applied", REPEAT},
    {"which no node has", "client", "failed local traceless", ACCEPT},
    {"without quorum", "client", "cut-off", REPEAT},
    {"beside a duplicate on the other nodes", "system", "failed traceless", ACCEPT},
    {"after MyISAM rows with a key", "covered", "", REPEAT},
    {"that no node can finish", "covered", "failed alike local traceless", LEAVE},
    {"after MyISAM rows without a key", "left", "", LEAVE},
    {"without patches", "stored", "", VOTE},
    {"and the origin has them", "stored", "applied", LEAVE},
    {"and no node has them", "stored", "failed local traceless", ACCEPT},
    {"at a shutdown", "stored", "closed", LEAVE},
    {"a corrupt table", "damage", "applied", LEAVE},

    {"FLUSH LOGS", "ddl system immaterial", "", PASS},
    {"that has succeeded elsewhere", "ddl data immaterial", "applied", PASS},
    {"a table that exists", "ddl data", "", VOTE},
    {"on this node only", "ddl data", "applied", LEAVE},
    {"where they fail otherwise", "ddl data", "failed traceless", ACCEPT},
    {"after they have changed something", "ddl data", "failed", LEAVE},
    {"TRUNCATE in a read-only directory", "ddl system covered", "", VOTE},
    {"that has had its OK", "ddl system covered", "applied", REPEAT},
    {"without patches", "ddl system covered stored", "applied", LEAVE},
    {"on all nodes", "ddl system covered", "failed alike local", ACCEPT},
    {"without quorum", "ddl system covered", "cut-off", REPEAT},
    {"on its origin without quorum", "ddl system covered client", "cut-off", ACCEPT},
    {"DML as text that has stopped halfway", "ddl system left", "applied", LEAVE},
    {"ALTER without space anywhere", "ddl system", "failed local traceless", ACCEPT},
    {"DROP of two that has failed halfway elsewhere", "ddl system covered", "failed", REPEAT},
    {"for another shortage", "ddl system covered", "failed local", LEAVE},
    {"an unknown storage engine", "ddl", "applied", LEAVE},
    {"an error of the client's session", "ddl client", "applied", REPEAT},
    {"a mistake of no known class", "ddl left", "failed alike local", ACCEPT},
};

static bool has(const char *words, const char *word)
{
    return strstr(words, word) != NULL;
}

static struct ls_own_outcome own_of(const char *w)
{
    return (struct ls_own_outcome){.cause = has(w, "data")     ? LS_CAUSE_DATA
                                            : has(w, "damage") ? LS_CAUSE_DAMAGE
                                                               : LS_CAUSE_LOCAL,
                                   .is_of_system = has(w, "system"),
                                   .trace = has(w, "left")         ? LS_TRACE_LEFT
                                            : has(w, "covered")    ? LS_TRACE_COVERED
                                            : has(w, "immaterial") ? LS_TRACE_IMMATERIAL
                                                                   : LS_TRACE_NONE,
                                   .can_repeat = !has(w, "stored"),
                                   .is_statement = has(w, "ddl"),
                                   .has_client = has(w, "client")};
}

static struct ls_others others_of(const char *w)
{
    return (struct ls_others){.state = has(w, "origin")    ? LS_OTHERS_ORIGIN_FAILED
                                       : has(w, "cut-off") ? LS_OTHERS_CUT_OFF
                                       : has(w, "closed")  ? LS_OTHERS_CLOSED
                                       : has(w, "applied") ? LS_OTHERS_APPLIED
                                       : has(w, "failed")  ? LS_OTHERS_FAILED
                                                           : LS_OTHERS_PENDING,
                              .is_alike = has(w, "alike"),
                              .is_local = has(w, "local"),
                              .is_traceless = has(w, "traceless")};
}

static void test_cases(void **state)
{
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_own_outcome own = own_of(cases[i].own);
        const struct ls_others others = others_of(cases[i].others);
        const enum ls_failure_step step = ls_failure_rule(&own, &others);

        if (step != cases[i].step) {
            fail_msg("case %zu, %s: step %d, not %d", i, cases[i].name, step, cases[i].step);
        }
    }
}

/* Takes the next digit of *n in this base. */
static unsigned take(unsigned *n, unsigned base)
{
    const unsigned digit = *n % base;

    *n /= base;
    return digit;
}

static void check_promises(const struct ls_own_outcome *own, const struct ls_others *others)
{
    const enum ls_failure_step step = ls_failure_rule(own, others);

    assert_int_equal(step == PASS, own->trace == LS_TRACE_IMMATERIAL);
    if (step == REPEAT) { /* nothing takes effect twice */
        assert_true(own->can_repeat && own->trace != LS_TRACE_LEFT);
        assert_int_equal(own->cause, LS_CAUSE_LOCAL);
    }
    if (others->state == LS_OTHERS_APPLIED) { /* no node stays without the write-set */
        assert_int_not_equal(step, ACCEPT);
    }
    if (others->state >= LS_OTHERS_CUT_OFF) { /* a node votes once */
        assert_int_not_equal(step, VOTE);
    }
    if (others->state == LS_OTHERS_ORIGIN_FAILED) { /* no endless stall */
        assert_int_not_equal(step, REPEAT);
    }
    if (others->state == LS_OTHERS_FAILED && others->is_local) {
        assert_int_not_equal(step, REPEAT);
    }
}

static void test_all_inputs(void **state)
{
    for (unsigned i = 0; i < 3 * 4 * 6 << 7; i++) {
        struct ls_own_outcome own;
        struct ls_others others;
        bool *const flags[] = {&own.is_of_system,   &own.can_repeat,  &own.is_statement,
                               &own.has_client,     &others.is_alike, &others.is_local,
                               &others.is_traceless};
        unsigned n = i;

        own.cause = (enum ls_error_cause)take(&n, 3);
        own.trace = (enum ls_trace)take(&n, 4);
        others.state = (enum ls_others_state)take(&n, 6);
        for (size_t k = 0; k < sizeof(flags) / sizeof(flags[0]); k++) {
            *flags[k] = take(&n, 2) != 0;
        }
        check_promises(&own, &others);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cases),
        cmocka_unit_test(test_all_inputs),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
