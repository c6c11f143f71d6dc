/* When `lockstepctl remove` refuses. */
#include "plugin/ctl/cmd/remove/plan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <ctype.h>

/* A letter for each node, in lower case if it is missing: Voter, Arbitrator, Replica, Learner,
 * Joining, Stale, Heavy (weight 3), Zero weight, in a Far site, or a Twin by name of the first.
 * Their names are "0", "1" and so on. */
static struct ls_ctl_members nodes_of(const char *letters)
{
    json_t *members = json_array(), *missing = json_array();

    for (int i = 0; letters[i] != '\0'; i++) {
        int k = toupper(letters[i]);
        const char *role = k == 'A'   ? "arbitrator"
                           : k == 'R' ? "replica"
                           : k == 'L' ? "learner"
                                      : "voter";
        json_t *row =
            k == letters[i]
                ? json_pack("{s:s, s:s, s:b, s:b}", "role", role, "state",
                            k == 'J' ? "Joining" : "Synced", "reachable", true, "stale", k == 'S')
                : json_pack("{s:b, s:b}", "arbitrator", k == 'A', "replica", k == 'R');

        json_object_set_new(row, "name", json_sprintf("%d", k == 'T' ? 0 : i));
        json_object_set_new(row, "uuid", json_sprintf("uuid%d", i));
        json_object_set_new(row, "weight", json_integer(k == 'H' ? 3 : k != 'Z'));
        json_object_set_new(row, "site", json_string(k == 'F' || k == 'A' ? "far" : ""));
        json_array_append_new(k == letters[i] ? members : missing, row);
    }
    return ls_ctl_members_take(members, missing);
}

static void test_verdicts(void **state)
{
    static const struct {
        const char *nodes, *word;
        bool site_is_gone;
        enum ls_remove_verdict verdict;
    } cases[] = {
        {"VVV", "0", false, LS_REMOVE_EVICT},      {"VV", "1", false, LS_REMOVE_EVICT},
        {"VVV", "3", false, LS_REMOVE_UNKNOWN},    {"VVt", "0", false, LS_REMOVE_AMBIGUOUS},
        {"VVt", "uuid2", false, LS_REMOVE_FORGET}, {"V", "0", false, LS_REMOVE_LAST_DATA},
        {"VA", "0", false, LS_REMOVE_LAST_DATA},   {"VRL", "0", false, LS_REMOVE_LAST_DATA},
        {"VJS", "0", false, LS_REMOVE_LAST_DATA},  {"VVv", "0", false, LS_REMOVE_NO_QUORUM},
        {"VVS", "0", false, LS_REMOVE_NO_QUORUM},  {"VVRLv", "0", false, LS_REMOVE_NO_QUORUM},
        {"VVr", "0", false, LS_REMOVE_EVICT},      {"VVAv", "0", false, LS_REMOVE_EVICT},
        {"VVVh", "0", false, LS_REMOVE_NO_QUORUM}, {"VHvv", "0", false, LS_REMOVE_EVICT},
        {"VZZ", "0", false, LS_REMOVE_EVICT},      {"VZz", "0", false, LS_REMOVE_NO_QUORUM},
        {"VVv", "2", false, LS_REMOVE_FORGET},     {"VVf", "2", false, LS_REMOVE_SITE_MISSING},
        {"VVf", "2", true, LS_REMOVE_FORGET},      {"VFf", "2", false, LS_REMOVE_FORGET},
        {"VVa", "2", false, LS_REMOVE_FORGET},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        LS_AUTO_MEMBERS nodes = nodes_of(cases[i].nodes);
        struct ls_remove_plan p = ls_remove_plan(&nodes, cases[i].word, cases[i].site_is_gone);

        if (p.verdict != cases[i].verdict) {
            fail_msg("%s without %s: verdict %d", cases[i].nodes, cases[i].word, p.verdict);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_verdicts)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
