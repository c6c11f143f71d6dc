/* The thresholds of doctor's checks on counters, which take too long to reach on a real server. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

/* The checks that fire for a node with this status, separated by blanks. */
static void expect_findings(const char *status, const char *wanted)
{
    struct ls_ctl_node *n = ls_ctl_node_new("db1:3306");
    struct ls_ctl_cluster c = {.nodes = &n, .count = 1};
    struct ls_doctor d = {.cluster = &c, .findings = json_array()};
    struct ls_ctl_buf found = {};

    n->mysql = mysql_init(NULL);
    n->provider = LS_CTL_GALERA;
    n->status = json_loads(status, 0, NULL);
    n->variables = json_pack("{s:s,s:s}", "wsrep_slave_threads", "4", "wsrep_provider_options",
                             "gcache.size = 128M; ");
    assert_non_null(n->status);
    ls_doctor_run(&d, ls_doctor_speed_checks, &(struct ls_ctl_list){});
    for (size_t i = 0; i < json_array_size(d.findings); i++) {
        ls_ctl_buf_add(&found, "%s%s", i > 0 ? " " : "",
                       ls_ctl_json_get(json_array_get(d.findings, i), "check"));
    }
    assert_string_equal(ls_ctl_buf_text(&found), wanted);
    ls_ctl_buf_free(&found);
    json_decref(d.findings);
    ls_ctl_node_free(n);
}

static void conflicts_count_as_a_share(void **state)
{
    expect_findings("{\"wsrep_local_bf_aborts\": \"60\", \"wsrep_local_cert_failures\": \"60\","
                    "\"wsrep_local_commits\": \"1000\"}",
                    "conflicts");
    expect_findings("{\"wsrep_local_bf_aborts\": \"120\", \"wsrep_local_commits\": \"100000\"}",
                    "");
    expect_findings("{\"wsrep_local_bf_aborts\": \"3\", \"wsrep_local_commits\": \"3\"}", "");
}

static void flow_control_names_only_the_node_that_triggered_it(void **state)
{
    expect_findings("{\"wsrep_flow_control_paused\": \"0.3\", \"wsrep_flow_control_sent\": \"5\"}",
                    "flow-control");
    expect_findings("{\"wsrep_flow_control_paused\": \"0.3\", \"wsrep_flow_control_sent\": \"0\"}",
                    "");
    expect_findings(
        "{\"wsrep_flow_control_paused\": \"1e-05\", \"wsrep_flow_control_sent\": \"5\"}", "");
}

static void more_appliers_help_only_with_independent_write_sets(void **state)
{
    expect_findings("{\"wsrep_flow_control_sent\": \"50\", \"wsrep_local_recv_queue_avg\": \"9.5\","
                    "\"wsrep_cert_deps_distance\": \"40.2\"}",
                    "appliers");
    expect_findings("{\"wsrep_flow_control_sent\": \"50\", \"wsrep_local_recv_queue_avg\": \"9.5\","
                    "\"wsrep_cert_deps_distance\": \"1.5\"}",
                    "");
}

static void the_log_is_judged_by_the_write_rate(void **state)
{
    expect_findings("{\"wsrep_received_bytes\": \"900000000\", \"uptime\": \"7200\"}",
                    "log-retention");
    expect_findings("{\"wsrep_received_bytes\": \"900000000\", \"uptime\": \"720000\"}", "");
    expect_findings("{\"wsrep_received_bytes\": \"9000000\", \"uptime\": \"5\"}", "");
}

static void a_nearly_full_disk_is_found(void **state)
{
    expect_findings("{\"lockstep_data_disk_free_bytes\": \"200000000\"}", "disk-space");
    expect_findings("{\"lockstep_data_disk_free_bytes\": \"20000000000\"}", "");
    expect_findings("{\"lockstep_log_disk_full\": \"ON\"}", "disk-space");
}

static void missing_and_odd_values_find_nothing(void **state)
{
    expect_findings("{}", "");
    expect_findings("{\"wsrep_evs_repl_latency\": \"0/0/0/0/0\", \"lockstep_log_sync_ms\": \"\","
                    "\"wsrep_flow_control_paused\": \"-nan\", \"lockstep_member_row_00\": \"[\"}",
                    "");
    expect_findings("{\"wsrep_evs_repl_latency\": \"0.01/0.04/0.09/0.001/200\"}", "round-trip");
    expect_findings("{\"wsrep_evs_repl_latency\": \"0.01/0.22/0.43/0.2/2\"}", "");
}

static void an_unset_gcache_size_is_not_blamed(void **state)
{
    expect_findings("{\"lockstep_log_limit_bytes\": \"134217728\"}", "");
    expect_findings(
        "{\"lockstep_log_limit_bytes\": \"134217728\", \"lockstep_log_sized_by\": \"gcache.size\"}",
        "log-retention");
}

/* Between a node of 10.11, which lacks the variable, and one of 11.8. */
static size_t count_differences(const char *collations)
{
    struct ls_ctl_node *nodes[] = {ls_ctl_node_new("db1:3306"), ls_ctl_node_new("db2:3306")};
    struct ls_ctl_cluster c = {.nodes = nodes, .count = 2};
    struct ls_doctor d = {.cluster = &c, .findings = json_array()};
    size_t count = 0;

    for (size_t i = 0; i < c.count; i++) {
        nodes[i]->mysql = mysql_init(NULL);
        nodes[i]->provider = LS_CTL_GALERA;
    }
    nodes[1]->variables = json_pack("{s:s}", "character_set_collations", collations);
    ls_doctor_run(&d, ls_doctor_nodes_checks, &(struct ls_ctl_list){});
    for (size_t i = 0; i < json_array_size(d.findings); i++) {
        count += strstr(ls_ctl_json_get(json_array_get(d.findings, i), "fix"),
                        "character_set_collations=''") != NULL;
    }
    json_decref(d.findings);
    ls_ctl_node_free(nodes[0]);
    ls_ctl_node_free(nodes[1]);
    return count;
}

static void two_series_need_the_same_default_collations(void **state)
{
    assert_int_equal(count_differences("utf8mb4=utf8mb4_uca1400_ai_ci"), 1);
    assert_int_equal(count_differences(""), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(conflicts_count_as_a_share),
        cmocka_unit_test(flow_control_names_only_the_node_that_triggered_it),
        cmocka_unit_test(more_appliers_help_only_with_independent_write_sets),
        cmocka_unit_test(the_log_is_judged_by_the_write_rate),
        cmocka_unit_test(an_unset_gcache_size_is_not_blamed),
        cmocka_unit_test(two_series_need_the_same_default_collations),
        cmocka_unit_test(a_nearly_full_disk_is_found),
        cmocka_unit_test(missing_and_odd_values_find_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
