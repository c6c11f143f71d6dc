/* The pure parts of reading the log: outcomes, times, and what a statement may have changed. */
#include "plugin/ctl/archive/log/outcome.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/provider/ddl/rules/outcomes.h"
#include "plugin/provider/order/ballot.h"
#include "plugin/records/clearances.h"
#include "plugin/sql/ddl_effect.h"
#include "wsrep/writeset/writeset.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define HELD (LS_WS_ISOLATION | LS_WS_HELD)
#define NOON_S 1772362800 /* 2026-03-01 12:00 in central Europe */

static enum ls_rc note(struct ls_fates *f, uint8_t type, const uint8_t *payload, size_t size)
{
    return ls_fates_note(
        f, &(struct ls_entry){.type = type, .payload = payload, .size = (uint32_t)size}, NULL);
}

static void cut(struct ls_fates *f, int64_t seqno)
{
    uint8_t bytes[16];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_cut_encode(seqno, &w);
    assert_int_equal(note(f, LS_ENTRY_CUT, bytes, (size_t)(w.pos - bytes)), LS_OK);
}

static void vote(struct ls_fates *f, int64_t seqno, bool is_result, uint64_t value)
{
    uint8_t bytes[64];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    ls_vote_encode(&(struct ls_vote){.is_result = is_result, .seqno = seqno, .value = value}, &w);
    assert_int_equal(note(f, LS_ENTRY_RECORD, bytes, (size_t)(w.pos - bytes)), LS_OK);
}

static void clear(struct ls_fates *f, int64_t seqno, enum ls_clearance_word word)
{
    uint8_t bytes[LS_CLEARANCE_SIZE];

    ls_clearance_encode(&(struct ls_clearance){seqno, word}, bytes);
    assert_int_equal(note(f, LS_ENTRY_RECORD, bytes, sizeof(bytes)), LS_OK);
}

/* Node 0 is the origin of every write-set. */
static void report(struct ls_fates *f, uint8_t node, struct ls_outcome o)
{
    uint8_t bytes[LS_OUTCOME_SIZE_MAX];
    struct ls_entry e = {.type = LS_ENTRY_RECORD, .payload = bytes};

    e.size = (uint32_t)ls_outcome_encode(&o, bytes);
    e.sub.origin.b[0] = node;
    assert_int_equal(ls_fates_note(f, &e, NULL), LS_OK);
}

static enum ls_fate decide(struct ls_fates *f, int64_t seqno, uint32_t flags, bool at_end)
{
    return ls_fates_decide(f, &(struct ls_entry){.seqno = seqno}, flags, at_end);
}

static void errors_count_up_to_the_cut(void **state)
{
    struct ls_fates f = {};

    report(&f, 1, (struct ls_outcome){LS_OUTCOME_FAILED, 5, 1051, ""});
    report(&f, 0, (struct ls_outcome){LS_OUTCOME_FAILED, 5, 1146, ""});
    report(&f, 1, (struct ls_outcome){LS_OUTCOME_FAILED, 6, 1050, ""});
    vote(&f, 7, true, LS_VOTE_SUCCESS);
    assert_int_equal(decide(&f, 5, LS_WS_ISOLATION, true), LS_FATE_OPEN);
    (void)ls_fates_note(
        &f, &(struct ls_entry){.type = LS_ENTRY_CONFIG, .flags = LS_EF_SEQNO, .seqno = 9}, NULL);
    cut(&f, 6);
    report(&f, 0, (struct ls_outcome){LS_OUTCOME_FAILED, 6, 1050, ""});
    report(&f, 2, (struct ls_outcome){LS_OUTCOME_MISMATCH, 6, 1050, ""});
    report(&f, 2, (struct ls_outcome){LS_OUTCOME_MISMATCH, 5, 1213, ""});
    report(&f, 2, (struct ls_outcome){LS_OUTCOME_RECOVERED, 9, 0, ""});
    assert_int_equal(decide(&f, 5, LS_WS_ISOLATION, false), LS_FATE_FAILED);
    struct ls_ending e = ls_fates_ending(&f, &(struct ls_entry){.seqno = 5});
    assert_true(e.origin_error == 1146 && e.other_error == 1051 && e.view == 9);
    assert_int_equal(decide(&f, 6, LS_WS_ISOLATION, false), LS_FATE_EXECUTED);
    assert_int_equal(decide(&f, 7, LS_WS_ISOLATION, false), LS_FATE_OPEN);
    assert_true(ls_fates_have_mismatch(&f, 6, &(struct ls_ending){.other_error = 1050}));
    assert_false(ls_fates_have_mismatch(&f, 5, &e));
    assert_true(ls_fates_have_recovery(&f, 7, 9));
    assert_false(ls_fates_have_recovery(&f, 7, 8) || ls_fates_have_recovery(&f, 9, 12));
    ls_fates_clear(&f);
}

static void rows_wait_for_the_cut_or_a_vote(void **state)
{
    struct ls_fates f = {};

    assert_int_equal(decide(&f, 5, 0, false), LS_FATE_OPEN);
    assert_int_equal(decide(&f, 5, 0, true), LS_FATE_COMMITTED);
    vote(&f, 5, false, 9);
    cut(&f, 6);
    assert_int_equal(decide(&f, 5, 0, true), LS_FATE_OPEN);
    vote(&f, 5, true, 9);
    vote(&f, 5, true, LS_VOTE_SUCCESS);
    assert_int_equal(decide(&f, 5, 0, false), LS_FATE_FAILED);
    assert_int_equal(decide(&f, 6, 0, false), LS_FATE_COMMITTED);
    assert_int_equal(note(&f, LS_ENTRY_RECORD, (uint8_t[]){200, 0, 0}, 3), LS_E_VERSION);
    ls_fates_clear(&f);
}

static void a_statement_follows_its_first_clearance(void **state)
{
    struct ls_fates f = {};

    clear(&f, 5, LS_WORD_SKIP);
    clear(&f, 5, LS_WORD_EXECUTE);
    clear(&f, 6, LS_WORD_EXECUTE);
    clear(&f, 6, LS_WORD_SKIP);
    assert_int_equal(decide(&f, 5, HELD, false), LS_FATE_REFUSED);
    assert_int_equal(decide(&f, 6, HELD, true), LS_FATE_OPEN);
    cut(&f, 7);
    assert_int_equal(decide(&f, 6, HELD, false), LS_FATE_EXECUTED);
    assert_int_equal(decide(&f, 7, HELD, true), LS_FATE_OPEN);
    clear(&f, 7, LS_WORD_CONFIRM);
    clear(&f, 7, LS_WORD_WITHDRAW);
    assert_int_equal(decide(&f, 7, HELD | LS_WS_CONFIRMS, true), LS_FATE_OPEN);
    clear(&f, 7, LS_WORD_DROP);
    assert_int_equal(decide(&f, 7, HELD | LS_WS_CONFIRMS, true), LS_FATE_DROPPED);
    ls_fates_clear(&f);
}

/* Seconds after noon; INT64_MIN if it is refused. */
static int64_t moment(const char *text)
{
    int64_t s;

    return ls_moment_parse(text, NOON_S, &s, NULL) == LS_OK ? s - NOON_S : INT64_MIN;
}

static void times_are_read_as_people_type_them(void **state)
{
    static const char *const invalid[] = {"",
                                          "12",
                                          "25:00",
                                          "2026-02-30",
                                          "13 pm",
                                          "12:00 Mars",
                                          "2026-03-29 02:30",
                                          "2026-10-25 02:30"};

    assert_int_equal(moment(" now "), 0);
    assert_int_equal(moment("12:01"), 60);
    assert_int_equal(moment("Yesterday 1:00:05 PM"), -23 * 3600 + 5);
    assert_int_equal(moment("2026/03/01"), -12 * 3600);
    assert_int_equal(moment("2026-03-01T11:00:01.75Z"), 1);
    assert_int_equal(moment("2026-03-01 06:00 -0500"), 0);
    assert_int_equal(moment("1 hour 30 mins ago"), -5400);
    assert_int_equal(moment("10m"), -600);
    assert_int_equal(moment("@1772362801"), 1);
    assert_string_equal(ls_moment_text(NOON_S).text, "2026-03-01 12:00:00+01:00");
    assert_int_equal(moment(ls_moment_text(NOON_S).text), 0);
    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        assert_true(moment(invalid[i]) == INT64_MIN);
    }
}

static bool may_change(const char *db, const char *text, const char *table)
{
    return ls_words_may_change(&(struct ls_logged_sql){text, strlen(text), db}, "shop", table);
}

static void a_statement_counts_if_it_may_name_the_table(void **state)
{
    assert_true(may_change("shop", "alter table `ORDERS` add x int", "orders"));
    assert_true(may_change("", "RENAME TABLE a.b TO shop . orders", "orders"));
    assert_true(may_change("", "DROP SCHEMA shop", "orders"));
    assert_true(may_change("shop", "TRUNCATE caf\xe9", "caf\xc3\xa9"));
    assert_true(may_change("shop", "TRUNCATE `a``b`", "a`b"));
    assert_false(may_change("other", "DROP TABLE orders", "orders"));
    assert_false(may_change("shop", "DROP TABLE old_orders, orders2", "orders"));
    assert_false(may_change("shop", "ANALYZE TABLE orders", "orders"));
    assert_false(
        may_change("shop", "SET STATEMENT a=' FOR ', b='ERROR' FOR DROP TABLE t", "error"));
    assert_true(may_change("shop", "SET STATEMENT a='b' FOR DROP TABLE t", "t"));
    assert_true(may_change("shop", "SET STATEMENT a=1.0FOR ALTER TABLE t DROP PERIOD FOR p", "t"));
    assert_true(
        may_change("shop", "SET STATEMENT a='\\'' FOR ALTER TABLE t COMMENT ' FOR x'", "t"));
}

static void only_known_statements_keep_the_columns(void **state)
{
    static const struct {
        bool changes;
        const char *text;
    } cases[] = {
        {false, "CREATE TABLE bak LIKE user"},
        {false, "/* x */ create or replace table other.user AS SELECT * FROM shop.user"},
        {false, "CREATE ALGORITHM=MERGE VIEW v AS SELECT * FROM user"},
        {false, "ALTER USER app ACCOUNT LOCK"},
        {false, "RENAME USER a TO b"},
        {false, "DROP INDEX i ON user"},
        {false, "ALTER TABLE `user` ADD KEY (a, b) COMMENT ', DROP c', LOCK=NONE"},
        {false, "ALTER TABLE log ADD user INT REFERENCES user (id)"},
        {false, "SET STATEMENT a='b' FOR ALTER TABLE shop.user ADD PARTITION PARTITIONS 2"},
        {true, "CREATE OR REPLACE TABLE user LIKE bak"},
        {true, "CREATE OR REPLACE SEQUENCE user"},
        {true, "CREATE OR REPLACE DATABASE shop"},
        {true, "ALTER TABLE IF EXISTS shop . /* */ user ADD `index` INT"},
        {true, "ALTER TABLE .user DROP a"},
        {true, "ALTER TABLE user ADD KEY (a), MODIFY b INT UNSIGNED"},
        {true, "ALTER TABLE user ADD KEY (a) /*!, DROP b */"},
        {true, "ALTER TABLE user COMMENT '\\'', DROP b, COMMENT '\\''"},
        {true, "ALTER TABLE user ADD CONSTRAINT c CHECK (a > 0)"},
        {true, "ALTER TABLE user COMMENT 'x' WITH SYSTEM VERSIONING"},
        {true, "ALTER TABLE user DROP PARTITION p"},
        {true, "ALTER IGNORE TABLE user ADD UNIQUE (a)"},
        {true, "ALTER TABLE bak RENAME user"},
        {true, "ALTER TABLE bak EXCHANGE PARTITION p WITH TABLE user"},
        {true, "RENAME TABLE user TO bak"},
        {true, "TRUNCATE user"},
        {true, "DROP TABLE bak, user"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ls_logged_sql sql = {cases[i].text, strlen(cases[i].text), "shop"};

        if (ls_ddl_may_change_columns(&sql, "shop", "user") != cases[i].changes) {
            fail_msg("%s", cases[i].text);
        }
    }
}

static void assert_masked(const char *text, const char *wanted)
{
    struct ls_ctl_buf b = {};

    ls_words_add_masked(&b, &(struct ls_logged_sql){text, strlen(text), ""}, 60);
    assert_string_equal(b.text, wanted);
    ls_ctl_buf_free(&b);
}

static void passwords_are_masked(void **state)
{
    assert_masked("GRANT ALL ON *.* TO 'a' identified by \"x\"",
                  "GRANT ALL ON *.* TO 'a' identified by <masked>");
    assert_masked("SET PASSWORD = PASSWORD('a\\'b')", "SET PASSWORD = PASSWORD(<masked>");
    assert_masked("CREATE USER a /*!50001IDENTIFIED BY 'x'*/",
                  "CREATE USER a /*!50001IDENTIFIED BY <masked>");
    assert_masked("UPDATE u SET password='a WHERE b' where name='c'",
                  "UPDATE u SET password=<masked> where name='c'");
    assert_masked("UPDATE u SET password='a' WHERE password='b'",
                  "UPDATE u SET password=<masked> WHERE password=<masked>");
    assert_masked("UPDATE u SET password='a\\' WHERE b' WHERE id=1",
                  "UPDATE u SET password=<masked>");
    assert_masked("UPDATE u SET a='b' WHERE id=1", "UPDATE u SET a='b' WHERE id=1");
    assert_masked("ALTER TABLE t ADD password TEXT", "ALTER TABLE t ADD password TEXT");
}

static void a_statement_is_cut_between_characters(void **state)
{
    assert_masked("ALTER TABLE t COMMENT '12345678901234567890123456789012345😀'",
                  "ALTER TABLE t COMMENT '12345678901234567890123456789012345...");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_wait_for_the_cut_or_a_vote),
        cmocka_unit_test(errors_count_up_to_the_cut),
        cmocka_unit_test(a_statement_follows_its_first_clearance),
        cmocka_unit_test(times_are_read_as_people_type_them),
        cmocka_unit_test(a_statement_counts_if_it_may_name_the_table),
        cmocka_unit_test(only_known_statements_keep_the_columns),
        cmocka_unit_test(passwords_are_masked),
        cmocka_unit_test(a_statement_is_cut_between_characters),
    };

    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
