/* When the writer moves, and where (rule 63). */
#include "gcomm/core/writer_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define LONG_US 60000000
#define SHORT_US 1000000

/* A node is words: its write ability; "new" if that has just changed; "checked"; "lately" if that
 * or its absence has just begun; "preferred", "limited", "weightless", "leads" and "ahead";
 * "restarted" if it has joined last, and the writer has the turn. Its syncs take 1 ms, or "20ms",
 * "200ms" or an "unmeasured" time. */
static const struct row {
    const char *name;
    const char *writer; /* NULL: none. With "young" it was appointed just now. With "again" or
                           "chased" it has moved for a stall once, or three times. */
    const char *others[2];
    enum ls_move_reason reason;
    uint32_t to;
} table[] = {
    {"all is well", "able", {"able leads ahead", "able"}, LS_MOVE_NONE, 0},
    {"a pause or a backup", "late", {"able leads", "able"}, LS_MOVE_NONE, 0},

    {"the first one", NULL, {"able ahead", "able leads"}, LS_MOVE_FIRST, 1},
    {"no node is Synced", NULL, {"none", "none leads"}, LS_MOVE_NONE, 0},
    {"a failure", "none young", {"able new", "able new ahead"}, LS_MOVE_FAILED, 1},
    {"a shutdown", "stopping young", {"able", "stopping"}, LS_MOVE_STOPPED, 0},
    {"read_only", "refuses young", {"refuses leads", "able"}, LS_MOVE_REFUSED, 1},
    {"able comes first", "none", {"late checked preferred leads", "able"}, LS_MOVE_FAILED, 1},
    {"then checked", "none", {"able preferred leads", "able checked"}, LS_MOVE_FAILED, 1},
    {"then preferred", "none", {"able leads", "able preferred"}, LS_MOVE_FAILED, 1},
    {"then a weight", "none", {"able weightless leads", "able"}, LS_MOVE_FAILED, 1},
    {"late is better than stalled", "none", {"stalled", "late"}, LS_MOVE_FAILED, 1},
    {"and that is better than none", "none", {"drained", "stalled"}, LS_MOVE_FAILED, 1},
    {"no successor", "none", {"drained", "refuses"}, LS_MOVE_NONE, 0},

    {"a stall", "stalled young", {"late", "able"}, LS_MOVE_STALLED, 1},
    {"no other node can commit", "stalled", {"late", "stalled"}, LS_MOVE_NONE, 0},
    {"DDL ends a moment earlier elsewhere", "stalled", {"able new", "late"}, LS_MOVE_NONE, 0},

    {"the next stall takes longer", "stalled new again", {"able", "able"}, LS_MOVE_NONE, 0},
    {"but is ended", "stalled again", {"able", "able"}, LS_MOVE_STALLED, 0},
    {"and a later one longer still", "stalled chased", {"able", "able"}, LS_MOVE_NONE, 0},
    {"a failure never does", "none new young chased", {"able", "able"}, LS_MOVE_FAILED, 0},

    {"a slow disk", "able 200ms", {"able", "able leads"}, LS_MOVE_STALLED, 1},
    {"for a moment", "able 200ms lately", {"able", "able"}, LS_MOVE_NONE, 0},
    {"that follows the writer", "able 200ms chased", {"able", "able"}, LS_MOVE_NONE, 0},
    {"of a preferred writer", "able 200ms preferred", {"able", "able"}, LS_MOVE_STALLED, 0},
    {"which does not get it back", "able", {"able", "able 20ms preferred"}, LS_MOVE_NONE, 0},
    {"a disk that is fast enough", "able 20ms", {"able", "able"}, LS_MOVE_NONE, 0},
    {"every quorum has a slow disk", "able 200ms", {"able 200ms", "able"}, LS_MOVE_NONE, 0},
    {"or needs this one", "able 200ms", {"none", "able"}, LS_MOVE_NONE, 0},
    {"unknown is not fast", "able 200ms", {"able unmeasured", "able"}, LS_MOVE_NONE, 0},
    {"no proxy checks the fast nodes", "able 200ms checked", {"able", "able"}, LS_MOVE_NONE, 0},
    {"a slow node comes last", "refuses", {"able 200ms leads", "able"}, LS_MOVE_REFUSED, 1},

    {"a drain", "drained", {"drained", "able new"}, LS_MOVE_DRAINED, 1},
    {"in a rolling restart", "drained", {"able leads ahead", "able restarted"}, LS_MOVE_DRAINED, 1},
    {"not to a late node", "drained", {"able", "late restarted"}, LS_MOVE_DRAINED, 0},
    {"of a new writer", "drained young", {"able", "able"}, LS_MOVE_NONE, 0},
    {"without a successor that can commit", "drained", {"late", "stalled"}, LS_MOVE_NONE, 0},

    {"a switchover", "able", {"able leads", "able preferred"}, LS_MOVE_PREFERRED, 1},
    {"from a new writer", "able young", {"able", "able preferred"}, LS_MOVE_NONE, 0},
    {"to a node that is just back", "able", {"able", "able new preferred"}, LS_MOVE_NONE, 0},
    {"to a late one", "able", {"able", "late preferred"}, LS_MOVE_NONE, 0},
    {"to an unchecked one", "able checked", {"late", "able preferred"}, LS_MOVE_NONE, 0},

    {"patches come before the leader", "none", {"able limited leads", "able"}, LS_MOVE_FAILED, 1},
    {"a writer without them", "able limited", {"able limited leads", "able"}, LS_MOVE_LIMITED, 1},
    {"beside others without them", "able limited", {"able limited", "late"}, LS_MOVE_NONE, 0},
    {"that the operator prefers", "able limited preferred", {"able", "able"}, LS_MOVE_NONE, 0},

    {"the proxy misses the writer", "able", {"able leads", "able checked"}, LS_MOVE_UNCHECKED, 1},
    {"also a preferred one", "able preferred", {"able checked", "able"}, LS_MOVE_UNCHECKED, 0},
    {"and reaches only a late node", "able", {"able", "late checked"}, LS_MOVE_NONE, 0},
    {"the proxy starts", "able", {"able checked lately", "able"}, LS_MOVE_NONE, 0},
    {"the proxy stops", "able lately", {"able checked", "able"}, LS_MOVE_NONE, 0},
    {"it checks all", "late checked", {"able checked", "able checked"}, LS_MOVE_NONE, 0},
};

static bool has(const char *words, const char *word)
{
    return strstr(words, word) != NULL;
}

static struct ls_writer_node node_of(const char *words)
{
    static const char *const write_abilities[] = {"none",    "able",    "late",    "stalled",
                                                  "drained", "refuses", "stopping"};
    int write_ability = 0;

    while (strncmp(words, write_abilities[write_ability], strlen(write_abilities[write_ability])) !=
           0) {
        write_ability++;
    }
    return (struct ls_writer_node){.write_ability = (enum ls_write_ability)write_ability,
                                   .write_ability_us = has(words, "new") ? SHORT_US : LONG_US,
                                   .checked = has(words, "checked"),
                                   .checked_us = has(words, "lately") ? SHORT_US : LONG_US,
                                   .preferred = has(words, "preferred"),
                                   .limited = has(words, "limited"),
                                   .weight = !has(words, "weightless"),
                                   .sync_grade = ls_sync_grade(has(words, "200ms")        ? 200000
                                                               : has(words, "20ms")       ? 20000
                                                               : has(words, "unmeasured") ? 0
                                                                                          : 1000),
                                   .joined_index = has(words, "restarted"),
                                   .leads = has(words, "leads"),
                                   .applied = has(words, "ahead")};
}

static void test_table(void **state)
{
    for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
        const struct row *r = &table[i];
        const char *writer = r->writer != NULL ? r->writer : "none";
        struct ls_writer_facts f = {.has_writer = r->writer != NULL,
                                    .writer = node_of(writer),
                                    .tenure_us = has(writer, "young") ? SHORT_US : LONG_US,
                                    .stall_us = LS_WRITER_STALL_US,
                                    .backoff = has(writer, "chased") ? 3 : has(writer, "again"),
                                    .count = 2,
                                    .others = {node_of(r->others[0]), node_of(r->others[1])}};

        f.slow_us = !ls_writer_is_slow(&f) ? 0 : has(writer, "lately") ? SHORT_US : LONG_US;
        struct ls_writer_move move = ls_writer_decide(&f);

        if (move.reason != r->reason || (move.reason != LS_MOVE_NONE && move.to != r->to)) {
            fail_msg("%s: reason %d, to %u", r->name, move.reason, move.to);
        }
    }
}

static void test_each_reason_has_a_text(void **state)
{
    struct ls_appointment a = {.former = "db1"};
    char text[LS_MOVE_TEXT_SIZE];

    for (int reason = LS_MOVE_FIRST; reason <= LS_MOVE_MAX; reason++) {
        a.reason = (uint8_t)reason;
        assert_true(strlen(ls_move_text(&a, LS_CAUSE_UNKNOWN, text)) > strlen("db1"));
        assert_int_equal(has(text, "db1"), a.reason > LS_MOVE_RAISED);
    }
    for (int cause = LS_CAUSE_SLOW_SYNCS; cause <= LS_CAUSE_SILENT; cause++) {
        a.reason = LS_MOVE_FAILED;
        assert_true(has(ls_move_text(&a, (enum ls_move_cause)cause, text), "db1 "));
    }
}

static void test_history(void **state)
{
    struct ls_writer_history h = {};
    int64_t now_us = LONG_US;

    for (int i = 0; i < 20; i++) { /* rolling restarts */
        ls_writer_note_move(&h, i % 2 != 0 ? LS_MOVE_DRAINED : LS_MOVE_PREFERRED, now_us);
    }
    for (uint32_t i = 0; i < 5; i++) {
        assert_int_equal(ls_writer_backoff(&h, now_us), i < 3 ? i : 3);
        assert_int_equal(ls_writer_frequent_moves(&h, now_us), i < 3 ? 0 : i);
        ls_writer_note_move(&h, LS_MOVE_STALLED, now_us += SHORT_US);
    }
    now_us += LS_WRITER_MEMORY_US;
    assert_int_equal(ls_writer_frequent_moves(&h, now_us), 0);
    assert_int_equal(ls_writer_backoff(&h, now_us), 2);
    now_us += INT64_C(2) * LS_WRITER_MEMORY_US;
    for (uint32_t i = 0; i < 6; i++) {
        assert_int_equal(ls_writer_backoff(&h, now_us), 0);
        assert_int_equal(ls_writer_frequent_moves(&h, now_us), i < 4 ? 0 : i);
        ls_writer_note_move(&h, LS_MOVE_FAILED, now_us += SHORT_US);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_history),
        cmocka_unit_test(test_each_reason_has_a_text),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
