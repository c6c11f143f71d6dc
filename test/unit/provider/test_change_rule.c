/* Rule 39: the bytes of its records, and what a node that only reads them does at each. */
#include "plugin/records/change_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define MEMBER                                                                                     \
    "0123456789abcdef"                                                                             \
    "\x09\0\0\0\0\0\0\0"
#define SEQNO_7 "\x07\0\0\0\0\0\0\0"
#define NOTE                                                                                       \
    "\x05\0"                                                                                       \
    "1a:2b"
#define NAMES                                                                                      \
    "\x08\0"                                                                                       \
    "d\0t\0e\0u\0"
#define STATEMENT                                                                                  \
    "\x03\0"                                                                                       \
    "A\0B"
#define NONE "\0\0"
#define DECODES(bytes) ls_change_decode(bytes, sizeof(bytes) - 1, &record)

static struct ls_change_record record;

static void test_bytes(void **state)
{
    static const char end[] = "\2\3\1\1" MEMBER "\3" SEQNO_7 NOTE NAMES STATEMENT;

    for (size_t size = 0; size <= sizeof(end); size++) {
        assert_int_equal(ls_change_decode(end, size, &record), size == sizeof(end) - 1);
    }
    assert_true(DECODES(end));
    assert_true(record.kind == LS_CHANGE_MADE && record.seqno == 7);
    assert_true(record.names_size == 8 && record.statement_size == 3);
    assert_memory_equal(record.names, "d\0t\0e\0u", 8);
    assert_memory_equal(record.statement, "A\0B", 3);

    assert_true(DECODES("\1\1\0\1" MEMBER SEQNO_7 NOTE NAMES NONE));
    assert_true(DECODES("\1\4\0\1" MEMBER SEQNO_7 NONE NONE NONE));
}

static void test_malformed(void **state)
{
    assert_false(DECODES("\3\1\0\0" SEQNO_7 NOTE NAMES NONE));
    assert_false(DECODES("\1\0\0\0" SEQNO_7 NOTE NAMES NONE));
    assert_false(DECODES("\1\6\0\0" SEQNO_7 NOTE NAMES NONE));
    assert_false(DECODES("\2\3\1\1" MEMBER "\4" SEQNO_7 NOTE NAMES STATEMENT));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 "\1\0\"" NAMES NONE));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 NOTE NONE NONE));
    assert_false(DECODES("\2\3\0\0" SEQNO_7 NOTE NONE NONE));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 NOTE "\2\0d\0" NONE));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 NOTE "\3\0d\0\0" NONE));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 NOTE "\5\0d\0t\0x" NONE));
    assert_false(DECODES("\1\1\0\0" SEQNO_7 NOTE "\xff\xff"));
}

/* Each record has the seqno 9, and belongs to the change that began at 7. */
static void test_verdicts(void **state)
{
    static const struct {
        enum ls_change_record_kind kind;
        bool has_statement;
        int64_t begun_at, ended_at;
        enum ls_change_verdict verdict;
    } cases[] = {
        {LS_CHANGE_BEGIN, true, 0, 10, LS_CHANGE_PASSES},
        {LS_CHANGE_BEGIN, true, 0, 0, LS_CHANGE_STOPS},
        {LS_CHANGE_BEGIN, true, 3, 5, LS_CHANGE_STOPS},
        {LS_CHANGE_OPEN, true, 7, 10, LS_CHANGE_PASSES},
        {LS_CHANGE_OPEN, true, 0, 0, LS_CHANGE_STOPS},
        {LS_CHANGE_MADE, true, 7, 9, LS_CHANGE_EXECUTES},
        {LS_CHANGE_MADE, false, 7, 9, LS_CHANGE_LEAVES},
        {LS_CHANGE_MADE, true, 0, 9, LS_CHANGE_LEAVES},
        {LS_CHANGE_MADE, true, 3, 9, LS_CHANGE_LEAVES},
        {LS_CHANGE_NOT_MADE, false, 7, 9, LS_CHANGE_PASSES},
        {LS_CHANGE_NOT_MADE, true, 0, 9, LS_CHANGE_LEAVES},
        {LS_CHANGE_ORPHANED, true, 7, 9, LS_CHANGE_LEAVES},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        record.kind = cases[i].kind;
        record.seqno = cases[i].kind == LS_CHANGE_BEGIN ? 0 : 7;
        record.names_size = record.statement_size = cases[i].has_statement ? 4 : 0;
        assert_int_equal(ls_change_judge(&record, 9, cases[i].begun_at, cases[i].ended_at),
                         cases[i].verdict);
    }
}

static void test_database_from_a_backup(void **state)
{
    static struct ls_config c = {.count = 4,
                                 .members = {{.id.b = {1}, .state = LS_NODE_JOINED},
                                             {.id.b = {2}, .state = LS_NODE_SYNCED},
                                             {.id.b = {3}, .state = LS_NODE_DONOR},
                                             {.id.b = {4}, .state = LS_NODE_SYNCED, .no_data = 1}}};
    const struct ls_uuid *self = &c.members[0].id;

    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){20, 0, 0, 20}), INT64_MAX);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 9, 0, 0}), INT64_MAX);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 9, 10, 0}), 10);
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), 20);
    c.members[1].state = LS_NODE_JOINER;
    c.members[2].state = LS_NODE_UNDEFINED;
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), INT64_MAX);
    c.members[2].state = LS_NODE_JOINER;
    assert_int_equal(ls_change_checked_at(10, &c, self, (int64_t[]){0, 30, 20, 0}), 10);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_bytes), cmocka_unit_test(test_malformed),
        cmocka_unit_test(test_verdicts), cmocka_unit_test(test_database_from_a_backup)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
