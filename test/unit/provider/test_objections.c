/* The table of refusals: each objection alone, and each one against all that rank below it. */
#include "plugin/provider/order/objections.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

struct row {
    struct ls_objections objections;
    wsrep_status_t status;
    enum ls_tell report;
    const char *words; /* in the text; NULL: there is none */
};

/* In the order of their rank. No two set the same field. */
static const struct row refusals[] = {
    {{.is_on_replica = true}, WSREP_CONN_FAIL, LS_TELL_NOTHING, NULL},
    {{.follows_failure = true}, WSREP_TRX_FAIL, LS_TELL_NOTHING, NULL},
    {{.append_rc = LS_E_TOOBIG}, WSREP_SIZE_EXCEEDED, LS_TELL_UNBUILT, NULL},
    {{.takes_back_sent = true}, WSREP_TRX_FAIL, LS_TELL_NOTHING, NULL},
    {{.returns_before_first = true}, WSREP_TRX_FAIL, LS_TELL_STREAM_LOG, "before its first write"},
    {{.is_cut = true}, WSREP_TRX_FAIL, LS_TELL_LOG, "cut its row events"},
    {{.applier_fault = "fault"}, WSREP_CONN_FAIL, LS_TELL_CLIENT, "fault"},
    {{.definition = "definition"}, WSREP_CONN_FAIL, LS_TELL_CLIENT, "definition"},
    {{.repeatable_ids = "ids"}, WSREP_CONN_FAIL, LS_TELL_CLIENT, "ids"},
    {{.unreserved = "sequence"}, WSREP_CONN_FAIL, LS_TELL_CLIENT, "sequence"},
    {{.difference = "rows"}, WSREP_CONN_FAIL, LS_TELL_DIFFERENCE, "rows"},
    {{.may_miss_conflict = true}, WSREP_TRX_FAIL, LS_TELL_CONFLICT, NULL},
    {{.is_inconsistent = true}, WSREP_NODE_FAIL, LS_TELL_NOTHING, NULL},
    {{.takes_no_commits = true}, WSREP_CONN_FAIL, LS_TELL_NOTHING, NULL},
    {{.is_xa = true}, WSREP_SIZE_EXCEEDED, LS_TELL_UNSUPPORTED, "XA transactions"},
    {{.may_not_stream = true}, WSREP_SIZE_EXCEEDED, LS_TELL_UNSUPPORTED, "does not stream"},
};
#define REFUSALS (sizeof(refusals) / sizeof(refusals[0]))

static const struct row others[] = {
    {{0}, WSREP_OK, LS_TELL_NOTHING, NULL},
    {{.reports_unsafe = true}, WSREP_OK, LS_TELL_NOTHING, NULL},
    {{.reports_unsafe = true, .difference = "rows"}, WSREP_OK, LS_TELL_WARNING, "rows"},
    {{.append_rc = LS_E_NOSPC}, WSREP_SIZE_EXCEEDED, LS_TELL_UNBUILT, NULL},
    {{.append_rc = LS_E_NOMEM}, WSREP_NODE_FAIL, LS_TELL_UNBUILT, NULL},
};

static void expect(const struct ls_objections *o, const struct row *wanted)
{
    const struct ls_write_refusal r = ls_objections_judge(o);

    assert_int_equal(r.status, wanted->status);
    assert_int_equal(r.report, wanted->report);
    assert_true(wanted->words == NULL ? r.text == NULL
                                      : r.text != NULL && strstr(r.text, wanted->words) != NULL);
}

/* The rows are static, so all their other bytes are zero. */
static void add(struct ls_objections *to, const struct row *row)
{
    for (size_t i = 0; i < sizeof(*to); i++) {
        ((unsigned char *)to)[i] |= ((const unsigned char *)&row->objections)[i];
    }
}

static void each_case_gets_its_answer(void **state)
{
    for (size_t i = 0; i < REFUSALS; i++) {
        expect(&refusals[i].objections, &refusals[i]);
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        expect(&others[i].objections, &others[i]);
    }
}

static void the_first_refusal_wins(void **state)
{
    struct ls_objections all = {};

    for (size_t i = REFUSALS; i-- > 0;) {
        add(&all, &refusals[i]);
        expect(&all, &refusals[i]);
    }
}

static void reporting_lets_only_a_difference_pass(void **state)
{
    for (size_t i = 0; i < REFUSALS; i++) {
        struct ls_objections o = {.reports_unsafe = true, .difference = "rows"};

        if (refusals[i].objections.difference == NULL) {
            add(&o, &refusals[i]);
            expect(&o, &refusals[i]);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_case_gets_its_answer),
        cmocka_unit_test(the_first_refusal_wins),
        cmocka_unit_test(reporting_lets_only_a_difference_pass),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
