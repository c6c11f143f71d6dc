/* Which texts depend on the parser's settings, and the mark for the meaning of utf8. */
#include "plugin/sql/assignments.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/parser_settings.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define TEXT(string) (&(struct ls_sql_text){string, strlen(string), 0})

static bool matters(enum ls_parser_variable v, const char *before, const char *after,
                    const char *statement)
{
    struct ls_parser_change c = {.parsed.is_known = true, .executed.is_known = true};

    assert_true(ls_parser_settings_take(&c.parsed, v, before, strlen(before)));
    assert_true(ls_parser_settings_take(&c.executed, v, after, strlen(after)));
    return ls_parser_change_matters(&c, v, TEXT(statement));
}

static void modes_have_the_bits_of_query_events(void **state)
{
    static const char all[] =
        "ANSI_QUOTES,ORACLE,NO_BACKSLASH_ESCAPES,NO_AUTO_CREATE_USER,EMPTY_STRING_IS_NULL";
    struct ls_parser_settings s = {};

    assert_true(ls_parser_settings_take(&s, LS_PARSER_SQL_MODE, all, strlen(all)));
    assert_int_equal(s.of[LS_PARSER_SQL_MODE],
                     LS_MODE_ANSI_QUOTES | LS_MODE_ORACLE | LS_MODE_NO_BACKSLASH_ESCAPES |
                         LS_MODE_NO_AUTO_CREATE_USER | LS_MODE_EMPTY_STRING_IS_NULL);
    assert_false(ls_parser_settings_take(&s, LS_PARSER_SQL_MODE, "ANSI,NEW", strlen("ANSI,NEW")));
}

static void a_mode_matters_to_its_tokens(void **state)
{
    static const char plain[] =
        "CREATE VIEW IF NOT EXISTS v AS SELECT 'a', b FROM t WHERE c IS NOT NULL";
    static const char *const cases[][2] = {
        {"REAL_AS_FLOAT", "a REAL"},
        {"PIPES_AS_CONCAT", "a || b"},
        {"ANSI_QUOTES", "\"a\""},
        {"IGNORE_SPACE", "COUNT (a)"},
        {"ORACLE", "CONCAT(a, b)"},
        {"ORACLE", "a DATE"},
        {"ORACLE", "s.nextval"},
        {"MSSQL", "[a]"},
        {"MAXDB", "a TIMESTAMP"},
        {"NO_BACKSLASH_ESCAPES", "'a\\n'"},
        {"NO_ZERO_DATE", "DATE'0000-00-00'"},
        {"HIGH_NOT_PRECEDENCE", "NOT a = b"},
        {"EMPTY_STRING_IS_NULL", "''"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_true(matters(LS_PARSER_SQL_MODE, cases[i][0], "", cases[i][1]));
        assert_true(matters(LS_PARSER_SQL_MODE, "", cases[i][0], cases[i][1]));
        assert_false(matters(LS_PARSER_SQL_MODE, cases[i][0], "", plain));
        assert_false(matters(LS_PARSER_SQL_MODE, "STRICT_ALL_TABLES", "", cases[i][1]));
        assert_true(ls_parser_change_matters(&(struct ls_parser_change){}, LS_PARSER_SQL_MODE,
                                             TEXT(cases[i][1])));
    }
}

static void other_variables_matter_to_theirs(void **state)
{
    assert_true(matters(LS_PARSER_CLIENT_CHARSET, "latin1", "utf8mb4", "COMMENT '\xe4'"));
    assert_false(matters(LS_PARSER_CLIENT_CHARSET, "latin1", "latin1", "COMMENT '\xe4'"));
    assert_false(matters(LS_PARSER_CLIENT_CHARSET, "latin1", "utf8mb4", "COMMENT 'a'"));
    assert_true(matters(LS_PARSER_CONNECTION_COLLATION, "a", "b", "'a' COLLATE latin1_bin"));
    assert_true(matters(LS_PARSER_OLD_MODE, "UTF8_IS_UTF8MB3", "", "CHARSET utf8"));
    assert_false(matters(LS_PARSER_OLD_MODE, "UTF8_IS_UTF8MB3", "", "CHARSET utf8mb4"));
    assert_false(matters(LS_PARSER_OLD_MODE, "NO_PROGRESS_INFO", "", "CHARSET utf8"));
    assert_true(matters(LS_PARSER_TIMESTAMPS, "ON", "OFF", "a TIMESTAMP"));
    assert_false(matters(LS_PARSER_TIMESTAMPS, "ON", "OFF", "a DATETIME"));
}

static void assignments_are_found(void **state)
{
    assert_int_equal(ls_parser_settings_set_by(TEXT("SET @a = 1, @@old = 1"), LS_SET_SESSION),
                     1U << LS_PARSER_OLD_MODE);
    assert_int_not_equal(ls_parser_settings_set_by(TEXT("SET NAMES latin1"), LS_SET_SESSION), 0);
    assert_int_equal(ls_parser_settings_set_by(TEXT("SET GLOBAL sql_mode = 0"), LS_SET_SESSION), 0);
    assert_int_equal(ls_parser_settings_set_by(
                         TEXT("DO 1; SET STATEMENT sql_mode = 0 FOR EXECUTE s"), LS_SET_PROGRAM),
                     1U << LS_PARSER_SQL_MODE);
}

static void a_key_outlasts_parameters(void **state)
{
    const struct ls_parser_key whole = ls_parser_key_of(TEXT("DROP TABLE t"));

    assert_true(ls_parser_key_fits(whole, TEXT("DROP TABLE t")));
    assert_false(ls_parser_key_fits(whole, TEXT("DROP TABLE t2")));
    assert_true(ls_parser_key_fits(ls_parser_key_of(TEXT("ALTER TABLE t ADD a INT DEFAULT ?")),
                                   TEXT("ALTER TABLE t ADD a INT DEFAULT 17")));
}

static void the_origins_mark_counts(void **state)
{
    size_t len = 0;
    bool is_mb4 = false;
    char *inner = ls_charsets_add_mark(TEXT("CREATE VIEW v AS SELECT _utf8'a'"), false, &len);
    char *outer = ls_charsets_add_mark(TEXT(inner), true, &len);

    assert_true(ls_charsets_need_mark(TEXT(inner)));
    assert_false(ls_charsets_need_mark(TEXT("CREATE TABLE t (a TEXT) CHARSET utf8")));
    assert_false(ls_charsets_need_mark(TEXT("CREATE VIEW v AS SELECT utf8, 'utf8' FROM t")));
    assert_true(ls_charsets_read_mark(TEXT(inner), &is_mb4) && !is_mb4);
    assert_true(ls_charsets_read_mark(TEXT(outer), &is_mb4) && is_mb4);
    assert_false(ls_charsets_read_mark(TEXT("DO /* lockstep: utf8 is utf8mb4 */ 1"), &is_mb4));
    assert_true(ls_charsets_read_mark(
        TEXT("SET STATEMENT a=1 FOR /* lockstep: utf8 is utf8mb4 */ CREATE"), &is_mb4));
    free(inner);
    free(outer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(modes_have_the_bits_of_query_events),
        cmocka_unit_test(a_mode_matters_to_its_tokens),
        cmocka_unit_test(other_variables_matter_to_theirs),
        cmocka_unit_test(assignments_are_found),
        cmocka_unit_test(a_key_outlasts_parameters),
        cmocka_unit_test(the_origins_mark_counts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
