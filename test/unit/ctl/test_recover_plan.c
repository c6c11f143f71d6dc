/* When a recovery is refused, and which option overrides that. */
#include "plugin/ctl/cli/scope.h"
#include "plugin/ctl/cmd/recover/plan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static const struct {
    struct ls_recover_facts facts;
    enum ls_recover_action action;
    const char *says;
} rows[] = {
    {{.usable = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .only_mark = true}, LS_RECOVER_MARK, ""},
    {{.usable = true, .running = true, .takes_sql = true}, LS_RECOVER_FORCE_PRIMARY, ""},
    {{.former_data_kept = true, .force = true}, LS_RECOVER_REFUSE, "former data"},
    {{.sst_in_progress = true, .problem = "p", .force = true}, LS_RECOVER_REFUSE, "incomplete"},
    {{.usable = true, .sst_in_progress = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .may_differ = true}, LS_RECOVER_REFUSE, "may differ"},
    {{.usable = true, .may_differ = true, .force = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .better = "b"}, LS_RECOVER_REFUSE, "b has newer data"},
    {{.problem = "p", .better = "b"}, LS_RECOVER_REFUSE, "b has a position"},
    {{.usable = true, .better = "b", .force = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.superseded = true, .better = "b", .force = true}, LS_RECOVER_REFUSE, "To discard that data"},
    {{.problem = "p"}, LS_RECOVER_REFUSE, "Not recovering from a: p."},
    {{.problem = "p", .force = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .superseded = true}, LS_RECOVER_REFUSE, "has taken over"},
    {{.usable = true, .superseded = true, .force = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.takes_sql = true, .has_left = true, .force = true}, LS_RECOVER_REFUSE, "has left"},
    {{.usable = true, .quorum = true}, LS_RECOVER_REFUSE, "have a quorum"},
    {{.usable = true, .quorum = true, .force = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.has_arbitrator = true, .force = true}, LS_RECOVER_REFUSE, "cannot fetch"},
    {{.usable = true, .has_arbitrator = true, .can_vote = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .has_arbitrator = true, .keep_commits = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .has_arbitrator = true, .without_arbitrator = true},
     LS_RECOVER_BOOTSTRAP,
     ""},
    {{.usable = true, .has_arbitrator = true, .takes_sql = true}, LS_RECOVER_FORCE_PRIMARY, ""},
    {{.usable = true, .running = true, .force = true},
     LS_RECOVER_REFUSE,
     "accepts no SQL connections"},
    {{.usable = true, .running = true, .dry_run = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.usable = true, .running = true}, LS_RECOVER_REFUSE, "Stop it (halt)"},
    {{.usable = true, .running = true, .stops_server = true}, LS_RECOVER_BOOTSTRAP, ""},
    {{.problem = "p", .running = true, .stops_server = true}, LS_RECOVER_REFUSE, "Not recovering"},
};

static void test_plan(void **state)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_recover_facts facts = rows[i].facts;
        LS_AUTO char *refusal = NULL;

        facts.name = "a";
        facts.stop_command = "halt";
        enum ls_recover_action action = ls_recover_plan(&facts, &refusal);
        const char *text = refusal != NULL ? refusal : "";
        if (action != rows[i].action || strstr(text, rows[i].says) == NULL) {
            fail_msg("row %zu: action %d, '%s'", i, (int)action, text);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_plan)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
