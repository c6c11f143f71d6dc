/* The rules of plugin/problems, through the report of the health endpoint. */
#include "plugin/health/text.h"
#include "plugin/health/verdict.h"
#include "plugin/problems/list.h"
#include "plugin/problems/peers.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define ROW(n, name, more)                                                                         \
    " lockstep_member_row_0" #n "={\"name\":\"" name "\",\"role\":\"voter\",\"state\":\"Synced\"," \
    "\"reachable\":true,\"weight\":1,\"group_address\":\"" name ".lan:4567\"" more "}"
#define THREE ROW(0, "a", ",\"self\":true") ROW(1, "b", "") ROW(2, "c", "")
#define GALERA "wsrep_provider_name=Galera wsrep_local_index=0 wsrep_cluster_size=2 "

/* changes: "name=value name=value" over a node that is well. wanted: its problems, or its summary.
 */
static void check(const char *changes, const char *wanted)
{
    static const struct ls_health_policy policy = {};
    struct ls_health_sample *s = ls_health_sample_create();
    json_t *report = json_object(), *problem;
    char text[4000], got[1000] = "";
    size_t i;

    snprintf(text, sizeof(text),
             "%s wsrep_node_name=a wsrep_local_state=4 wsrep_cluster_status=Primary wsrep_ready=ON "
             "wsrep_cluster_size=3",
             changes);
    for (char *save, *p = strtok_r(text, " ", &save); p != NULL; p = strtok_r(NULL, " ", &save)) {
        char *equals = strchr(p, '=');
        *equals = '\0';
        ls_health_sample_add(s, p, equals + 1); /* of two alike the first counts */
    }
    ls_health_add_problems(report, s, &policy, false);
    json_array_foreach(json_object_get(report, "problems"), i, problem)
    {
        snprintf(got + strlen(got), sizeof(got) - strlen(got), "%s%s %s: %s", i > 0 ? "; " : "",
                 ls_problems_field(problem, "level"), ls_problems_field(problem, "code"),
                 ls_problems_field(problem, "title"));
    }
    const json_t *summary = json_object_get(report, "summary");
    if (summary != NULL) {
        snprintf(got, sizeof(got), "%s. %s", ls_problems_field(summary, "title"),
                 ls_problems_field(summary, "detail"));
    }
    assert_string_equal(got, wanted);
    assert_int_equal(json_is_true(json_object_get(report, "healthy")),
                     strstr(got, "error ") == NULL && strstr(got, "warning ") == NULL);
    json_decref(report);
    ls_health_sample_unref(s);
}

static void test_members(void **state)
{
    check("", "a is synced. The state of the other nodes is not known");
    check("lockstep_expected_size=5" THREE ROW(3, "d", "") ROW(4, "e", ""),
          "All 5 nodes are synced. The cluster keeps quorum if any 2 nodes fail");
    check("lockstep_version=1" THREE,
          "All 3 nodes are synced. The cluster keeps quorum if any one node fails. A missing node "
          "is noticed only if it is in wsrep_cluster_address, because this node has not joined a "
          "cluster");
    check(ROW(1, "b", ",\"drained\":true") ROW(2, "c", ",\"reachable\":false") THREE,
          "error unreachable: c is unreachable; note drained: b is drained; note single-failure: "
          "One failure can stop the cluster");
    check(ROW(2, "c", ",\"weight\":2") THREE,
          "note single-failure: One failure can stop the cluster");
    check(ROW(2, "c", ",\"role\":\"learner\"") THREE,
          "note single-failure: One failure can stop the cluster");
    check(ROW(2, "b", "") THREE, "warning same-name: b is the name of several nodes");
    check(THREE ROW(3, "b", ",\"stale\":true,\"reachable\":false,\"weight\":0"),
          "error unreachable: b is unreachable");
    check(ROW(2, "c", ",\"lag\":9000") THREE, "note lagging: c lags behind");
    check("lockstep_members_stale=ON" THREE,
          "note members-stale: a does not know the state of every member");
}

static void test_remembered(void **state)
{
    check(
        "lockstep_expected_size=5 lockstep_missing_row_00={\"name\":\"d\",\"reason\":\"stopped\"} "
        "lockstep_missing_row_01={\"name\":\"e\",\"reason\":\"failed\"}" THREE,
        "error missing: e is missing; warning missing: d is missing");
    check("lockstep_expected_size=3 wsrep_cluster_address=gcomm://a,b,c,removed" THREE,
          "All 3 nodes are synced. The cluster keeps quorum if any one node fails");
}

static void test_by_address(void **state)
{
    static const char well[] = "a is synced. The state of the other nodes is not known";

    check("lockstep_cluster_address=gcomm://a,b.lan,c,d" THREE,
          "warning missing: d:4567 is missing");
    check(GALERA "wsrep_incoming_addresses=x:3306,z:3306 wsrep_cluster_address=gcomm://x,y,z",
          "warning missing: y:4567 is missing");
    check(GALERA "wsrep_incoming_addresses=x:3306,z:3306 wsrep_cluster_address=gcomm://y,z",
          "warning missing: y:4567 is missing");
    check(GALERA "wsrep_incoming_addresses=x:3306,z:3306 wsrep_cluster_address=gcomm://p,q,r",
          "warning missing: 1 of p:4567, q:4567, r:4567 is missing");
    check(GALERA "wsrep_incoming_addresses=x:3306,z:3306 wsrep_cluster_address=gcomm://p,q", well);
    check(GALERA "wsrep_incoming_addresses=x:3306, wsrep_cluster_address=gcomm://x,garb",
          "note expected-unknown: Cannot tell whether a node is missing at garb:4567");
    check(GALERA "wsrep_cluster_address=junk", well);
}

#define AT(address) ",\"group_address\":\"" address "\""
#define TWO_AT(port)                                                                               \
    ROW(0, "a", ",\"self\":true" AT("10.0.0.1:" port)) ROW(1, "b", AT("10.0.0.2:" port))
#define TWO TWO_AT("4567")
#define GARB(address) ROW(2, "garb", ",\"role\":\"arbitrator\"" AT(address))
#define LISTS "lockstep_version=1 wsrep_cluster_address=gcomm://"

static void test_unlisted_member_hides_no_node(void **state)
{
    static const char third[] = "warning missing: 10.0.0.3:4567 is missing";

    check(LISTS "10.0.0.1,10.0.0.2,10.0.0.3" TWO GARB("10.0.0.9:4567"), third);
    check(LISTS "10.0.0.2,10.0.0.3" TWO GARB("10.0.0.9:4567"),
          "note expected-unknown: Cannot tell whether a node is missing at 10.0.0.3:4567");
    check(LISTS "10.0.0.1,10.0.0.2,10.0.0.3" TWO GARB("10.0.0.3:4444"), third);
    check(LISTS "a,b,c" TWO GARB("10.0.0.9:4567"),
          "note expected-unknown: Cannot tell whether a node is missing at c:4567");
}

static void test_whole_cluster_raises_no_alarm(void **state)
{
    static const char well[] =
        "All 3 nodes are synced. The cluster keeps quorum if any one node fails. A missing node is "
        "noticed only if it is in wsrep_cluster_address, because this node has not joined a "
        "cluster";

    check(LISTS "10.0.0.1,10.0.0.2" TWO GARB("10.0.0.9:4567"), well);
    check(LISTS "10.0.0.1,10.0.0.2,10.0.0.9" TWO GARB("10.0.0.9:4567"), well);
    check(LISTS "10.0.0.1,10.0.0.2,10.0.0.9" TWO_AT("5000") GARB("10.0.0.9:5000"), well);
    check(LISTS "a,b,garb" TWO GARB("10.0.0.9:4567"), well);
    check(LISTS "10.1.0.1,10.1.0.2,10.1.0.3" TWO ROW(2, "c", AT("10.0.0.3:4567")), well);
    check(LISTS "10.0.0.1,10.0.0.2,10.1.0.3" TWO ROW(2, "c", AT("10.0.0.3:4567")),
          "note expected-unknown: Cannot tell whether a node is missing at 10.1.0.3:4567");
    check(LISTS "10.0.0.1,10.0.0.2,witness" TWO GARB("10.0.0.9:4567"),
          "note expected-unknown: Cannot tell whether a node is missing at witness:4567");
}

static void test_fence(void **state)
{
    check("lockstep_fenced_by=root@db wsrep_cluster_status=non-Primary" ROW(
              1, "b", ",\"reachable\":false") THREE,
          "error fenced: a rejects queries, because root@db has begun a migration to Galera");
    check(GALERA "wsrep_reject_queries=ALL", "error fenced: a rejects all queries");
    check("wsrep_reject_queries=ALL",
          "note rejects-queries: a rejects queries (wsrep_reject_queries)");
}

#define PEER(state, more)                                                                          \
    "lockstep_peer_row_00={\"uuid\":\"B\",\"wsrep_local_state\":\"" state "\","                    \
    "\"wsrep_cluster_status\":\"Primary\",\"wsrep_ready\":\"ON\"" more "}"
#define B(more) ROW(1, "b", ",\"uuid\":\"B\"" more) THREE

static void test_peers(void **state)
{
    check(PEER("4", ",\"lockstep_write_obstacle\":\"wsrep_on\"") B(""),
          "error no-provider: b does not replicate");
    check(PEER("4", ",\"lockstep_refused_full\":\"ON\",\"lockstep_writer_name\":\"b\"") B(""),
          "error refuses-connections: b refuses new connections");
    check(PEER("4", ",\"lockstep_certificate_days\":\"3\"") B(""),
          "warning certificate: b needs a new certificate");
    /* A node's own word replaces its row. */
    check(PEER("3", ",\"lockstep_flow_control_left\":\"ON\",\"lockstep_apply_stalled\":\"ON\"")
              B(",\"state\":\"Donor/Desynced\",\"stalled\":true"),
          "error stalled: b is stalled; warning slow: b applies too slowly");
    check("lockstep_peer_row_00={\"uuid\":\"B\"}" B(",\"stalled\":true"),
          "error member-not-synced: b is stalled");
    check("lockstep_flow_control_by=c,2s " PEER("4", ",\"lockstep_flow_control_by\":\"c,1s\"")
              B(""),
          "warning flow-control: Flow control pauses writes");
    check("lockstep_expected_size=3 " PEER("2", "") THREE,
          "All 3 nodes are synced. The cluster keeps quorum if any one node fails");
}

static void test_excerpt(void **state)
{
    json_auto_t *well = json_pack("{s:s, s:s, s:s}", "wsrep_local_state", "4",
                                  "wsrep_cluster_status", "Primary", "wsrep_ready", "ON");
    json_auto_t *all = json_pack("{s:s, s:s, s:s}", "lockstep_apply_stalled", "OFF",
                                 "lockstep_certificate_days", "300", "lockstep_term", "7");
    uint64_t before, after;

    json_object_update(all, well);
    json_auto_t *none = ls_peers_excerpt(all, "a", &before);
    assert_true(json_is_object(none) && json_object_size(none) == 0);
    json_object_set_new(well, "lockstep_stuck", json_string("its disk"));
    json_object_update(all, well);
    json_auto_t *needed = ls_peers_excerpt(all, "a", &after);
    assert_true(json_equal(needed, well));
    assert_true(before != after);
    json_object_set_new(all, "lockstep_write_obstacle", json_string("wsrep_on"));
    json_auto_t *off = ls_peers_excerpt(all, "a", &after);
    assert_string_equal(ls_problems_field(off, "wsrep_local_state"), "4");
}

static void test_advice_without_quorum(void **state)
{
    check("wsrep_cluster_status=non-Primary",
          "error no-quorum: a has no quorum, and commits nothing; note recover: Start the missing "
          "nodes. If they are lost for good, see 'lockstepctl recover --help'");
    check("wsrep_cluster_status=non-Primary lockstep_stopping=ON",
          "error disconnected: a is disconnected from the cluster");
    check("wsrep_cluster_status=non-Primary lockstep_transfer=IST:1 wsrep_local_state=1 "
          "wsrep_local_state_comment=Joining",
          "warning not-synced: a is Joining, not Synced");
}

static void test_figures(void **state)
{
    char *text = ls_health_text_without_figures(
        "db-1 at 10.0.0.4: seqno 77 waits 1.5 s (60%) for connection 9, error 1040. KILL 9 or "
        "ddl.dismiss=5 of 12.");

    assert_string_equal(text, "db-1 at 10.0.0.4: seqno N waits N s (N%) for connection 9, error "
                              "1040. KILL 9 or ddl.dismiss=5 of N.");
    free(text);
}

static void test_every_code_has_a_name(void **state)
{
    for (enum ls_problem_code code = 0; code < LS_PROBLEM_CODES; code++) {
        assert_non_null(ls_problem_code_name(code));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_members),
        cmocka_unit_test(test_remembered),
        cmocka_unit_test(test_by_address),
        cmocka_unit_test(test_unlisted_member_hides_no_node),
        cmocka_unit_test(test_whole_cluster_raises_no_alarm),
        cmocka_unit_test(test_fence),
        cmocka_unit_test(test_peers),
        cmocka_unit_test(test_excerpt),
        cmocka_unit_test(test_advice_without_quorum),
        cmocka_unit_test(test_figures),
        cmocka_unit_test(test_every_code_has_a_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
