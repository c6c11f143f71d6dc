/* What `diagnose` keeps of a log, and the blockers of graphs that a cluster rarely shows. */
#include "plugin/ctl/cmd/diagnose/blockers.h"
#include "plugin/ctl/cmd/diagnose/calm.h"
#include "plugin/ctl/cmd/diagnose/log_filter.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define NOTE "2027-01-05 20:00:00 7 [Note] "

static void assert_filtered(const char *lines, const char *wanted)
{
    static const char provider[] = "Cannot apply seqno %lld on %s: %s\0the disk has only %u MiB\0"
                                   "Duplicate entry '%s' in %s\0Synced\0"
                                   "a constant without an enShifting to %s (TO: %lld)\0"
                                   "4711\0rolled back by %s%s";
    static const char server[] = "WSREP: Server status change \0INSERT INTO %s VALUES (%llu\0"
                                 "%s WHERE id = %d\0pending";
    LS_AUTO_BY(ls_log_filter_free) struct ls_log_filter *f = ls_log_filter_new();
    LS_AUTO char *copy = ls_ctl_format("%s", lines);
    LS_AUTO_BUF struct ls_ctl_buf out = {};

    ls_log_filter_learn(f, provider, sizeof(provider), true);
    ls_log_filter_learn(f, server, sizeof(server), false);
    ls_log_filter_add_name(f, "db1");
    ls_log_filter_lines(f, copy, &out);
    assert_string_equal(ls_ctl_buf_text(&out), wanted);
}

static void test_log_keeps_own_words(void **state)
{
    static const char lines[] =
        NOTE "WSREP: Cannot apply seqno 12 on db1: the disk has only 3 MiB\n"
             "/usr/sbin/mariadbd(handle_fatal_signal+0x409)[0x55d0c0de]\n";

    assert_filtered(lines, lines);
    assert_filtered(NOTE "Cannot apply seqno 1 on 0.0 (db1): db1:7",
                    NOTE "Cannot apply seqno 1 on 0.0 (db1): db1:7\n");
    assert_filtered(NOTE "rolled back by ced",
                    NOTE "rolled back by ced\n"); /* the end of a string */
    assert_filtered(NOTE "Shifting to Synced (TO: 3)", NOTE "Shifting to Synced (TO: 3)\n");
    assert_filtered(NOTE "WSREP: Server status change a -> b",
                    NOTE "WSREP: Server status change ?\n");
}

static void test_log_loses_values(void **state)
{
    assert_filtered(NOTE "Cannot apply seqno 1 on 4711: pending",
                    NOTE "Cannot apply seqno 1 on ?: ?\n");
    assert_filtered(NOTE "Cannot apply seqno 1 on 4711 (x): x:4711",
                    NOTE "Cannot apply seqno 1 on ?: ?\n");
    assert_filtered(NOTE "Duplicate entry 'Synced' in Synced",
                    NOTE "Duplicate entry '?' in Synced\n");
    assert_filtered(NOTE "rolled back by a BF abort, key 4711", NOTE "rolled back by ?\n");
    assert_filtered(NOTE "Cannot apply seqno 1 on db1: INSERT INTO t VALUES (4711)",
                    NOTE "Cannot apply seqno 1 on db1: ?\n");
    assert_filtered(NOTE "rolled back by Shifting to Synced (TO: 4711)", NOTE "rolled back by ?\n");
    assert_filtered(NOTE "SQL: DELETE FROM t WHERE id = 4711\n 0: len 4; hex 80001267;\nsecret",
                    NOTE "?\n(2 lines left out)\n");
}

/* The answer is written with ' for ". */
static void assert_blockers(const char *answer, const char *wanted)
{
    LS_AUTO char *text = ls_ctl_format("%s", answer);
    LS_AUTO_BUF struct ls_ctl_buf found = {};
    json_auto_t *all = json_array();

    for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    json_auto_t *parsed = json_loads(text, 0, NULL);
    assert_non_null(parsed);
    ls_blockers_add(all, "db1", parsed);
    LS_EACH_JSON (b, all) {
        ls_ctl_buf_add(&found, "%d%s blocks %d: %s;", (int)ls_ctl_json_number(b, "connection", 0),
                       ls_ctl_json_true(b, "certain") ? "" : " maybe",
                       (int)ls_ctl_json_number(b, "waiters", 0), ls_ctl_json_get(b, "kill"));
    }
    assert_string_equal(ls_ctl_buf_text(&found), wanted);
}

#define SESSIONS                                                                                   \
    "'sessions': [{'Id': '1', 'User': 'a', 'Time': '9'}, {'Id': '2', 'User': 'a', 'Time': '5'},"   \
    "{'Id': '3', 'User': 'a', 'Time': '3'}],"
#define ROW_WAIT                                                                                   \
    "'transactions': [{'id': '10', 'connection': '1', 'age': '9', 'locked': '2'},"                 \
    "{'id': '20', 'connection': '2', 'age': '5', 'locked': '2', 'wanted': 'w', 'waited': '5'}],"   \
    "'waits': [{'wanted': 'w', 'holder': '10'}],"

static void test_chain_of_both_kinds(void **state)
{
    assert_blockers("{" SESSIONS ROW_WAIT "'activity': [{'kind': 'commits'},"
                    "{'kind': 'metadata', 'holder': 2, 'waiters': [3]}]}",
                    "1 blocks 2: KILL 1;");
}

static void test_cycle_of_both_kinds(void **state)
{
    assert_blockers("{" SESSIONS ROW_WAIT "'activity': [{'kind': 'commits'},"
                    "{'kind': 'metadata', 'holder': 2, 'waiters': [1]}]}",
                    "1 blocks 1: KILL 1;");
}

static void test_no_kill_for_a_commit(void **state)
{
    assert_blockers("{" SESSIONS ROW_WAIT "'activity': [{'kind': 'commits', 'connections': [1]}]}",
                    "1 blocks 1: ;");
}

static void test_readers_share_an_id(void **state)
{
    assert_blockers("{" SESSIONS "'transactions': [{'id': '0', 'connection': '1', 'locked': '2'},"
                    "{'id': '0', 'connection': '2', 'locked': '2'},"
                    "{'id': '30', 'connection': '3', 'locked': '2', 'wanted': 'w'}],"
                    "'waits': [{'wanted': 'w', 'holder': '0'}], 'activity': [{'kind': 'commits'}]}",
                    "1 maybe blocks 1: KILL 1;2 maybe blocks 1: KILL 2;");
}

/* Each case changes one member of a node under light load. */
static void test_calm_only_without_a_cause(void **state)
{
    static const struct {
        const char *change;
        bool is_calm;
    } cases[] = {
        {"{}", true},
        {"{\"commits\": {\"in_flight\": 0}}", true},
        {"{\"commits\": {\"in_flight\": 0.02}}", true},
        {"{\"commits\": {\"in_flight\": 1}}", false},
        {"{\"commits\": {\"ms_each\": 150}}", false},
        {"{\"commits\": {\"ms_each\": 2, \"flow_control\": true}}", false},
        {"{\"sessions\": {\"row_waits\": 1}}", false},
        {"{\"sessions\": {\"metadata_waits\": 1}}", false},
        {"{\"sessions\": {\"longest\": {}}}", false},
        {"{\"waits\": [\"no quorum answers it\"]}", false},
        {"{\"receive_queue\": 500}", false},
        {"{\"error\": \"is missing\"}", false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_t *node = json_pack("{s:{s:f, s:f}, s:i}", "commits", "ms_each", 2.0, "in_flight", 0.9,
                                 "receive_queue", 1);

        assert_int_equal(json_object_update_new(node, json_loads(cases[i].change, 0, NULL)), 0);
        json_auto_t *diagnosis = json_pack("{s:[], s:[o]}", "blockers", "nodes", node);
        if (ls_diagnose_is_calm(diagnosis) != cases[i].is_calm) {
            fail_msg("%s", cases[i].change);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_log_keeps_own_words),
        cmocka_unit_test(test_log_loses_values),
        cmocka_unit_test(test_chain_of_both_kinds),
        cmocka_unit_test(test_cycle_of_both_kinds),
        cmocka_unit_test(test_no_kill_for_a_commit),
        cmocka_unit_test(test_readers_share_an_id),
        cmocka_unit_test(test_calm_only_without_a_cause),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
