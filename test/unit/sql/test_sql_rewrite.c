/* The text that appliers get for a statement. */
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

struct row {
    const char *text, *wanted; /* NULL: it stays */
};

/* What is left out becomes blanks, whose number does not matter. */
static void squeeze(char *text)
{
    char *to = text;

    for (const char *at = text; *at != '\0'; at++) {
        if (*at != ' ' || (to > text && at[1] != ' ' && at[1] != '\0')) {
            *to++ = *at;
        }
    }
    *to = '\0';
}

static void check(const struct row *rows, size_t count,
                  const struct ls_sql_rewrite_session *session)
{
    for (const struct row *r = rows; r < rows + count; r++) {
        const struct ls_sql_text text = {r->text, strlen(r->text), 0};
        size_t len = 0;
        char *found = session != NULL ? ls_sql_rewrite_text(&text, session, &len)
                                      : ls_sql_rewrite_default_role(&text, &len);
        if (found != NULL) {
            assert_int_equal(len, strlen(found));
            squeeze(found);
        }
        assert_string_equal(found != NULL ? found : "stays",
                            r->wanted != NULL ? r->wanted : "stays");
        free(found);
    }
}

#define CHECK(rows, session) check(rows, sizeof(rows) / sizeof((rows)[0]), session)

static const struct ls_sql_rewrite_session usual = {.account = "`u`@`h`", .role = "`r`"};

static void test_waits_are_left_out(void **state)
{
    static const struct row rows[] = {
        {"ALTER TABLE t NOWAIT ADD x INT", "ALTER TABLE t ADD x INT"},
        {"alter online ignore table if exists d.`t` wait 0 force",
         "alter online ignore table if exists d.`t` force"},
        {"ALTER TABLE t WAIT 0.5e-1 FORCE", "ALTER TABLE t FORCE"},
        {"ALTER TABLE t /*M!100300 WAIT +3 */ FORCE", "ALTER TABLE t /*M!100300 */ FORCE"},
        {"ALTER TABLE nowait ADD wait INT, DROP nowait", NULL},
        {"ALTER TABLE .nowait NOWAIT", "ALTER TABLE .nowait"},
        {"CREATE OR REPLACE UNIQUE INDEX nowait ON t (a(3), wait) NOWAIT",
         "CREATE OR REPLACE UNIQUE INDEX nowait ON t (a(3), wait)"},
        {"DROP INDEX i ON t WAIT 1", "DROP INDEX i ON t"},
        {"DROP TABLES IF EXISTS nowait, wait NOWAIT", "DROP TABLES IF EXISTS nowait, wait"},
        {"RENAME TABLE a NOWAIT TO wait, b WAIT 2 TO nowait",
         "RENAME TABLE a TO wait, b TO nowait"},
        {"TRUNCATE t NOWAIT", "TRUNCATE t"},
        {"TRUNCATE TABLE nowait", NULL},
        {"OPTIMIZE TABLE a, [b c] NOWAIT", "OPTIMIZE TABLE a, [b c]"},
        {"CREATE TABLE nowait (wait INT) COMMENT 'NOWAIT'", NULL},
        {"", NULL},
    };

    (void)state;
    CHECK(rows, &usual);
}

static void test_only_literal_settings_stay(void **state)
{
    static const struct row rows[] = {
        {"SET STATEMENT lock_wait_timeout=0 FOR DROP TABLE t NOWAIT", "DROP TABLE t"},
        {"SET STATEMENT a=1, b='x,y' FOR DROP TABLE t", NULL},
        {"SET STATEMENT `MAX_STATEMENT_TIME`=0.1, a=1 FOR DO 1", "SET STATEMENT a=1 FOR DO 1"},
        {"SET STATEMENT a=1, b=@b, c=IF(1, 2, 3), d=DEFAULT FOR DO 1",
         "SET STATEMENT a=1 FOR DO 1"},
        {"SET STATEMENT a=1, b=@@b, c=-1 FOR DO 1", "SET STATEMENT a=1, c=-1 FOR DO 1"},
        {"SET STATEMENT a=@a FOR SET STATEMENT b=@b FOR DO 1", "DO 1"},
        {"/*M!100102 SET STATEMENT a=@a FOR */ DO 1", "/*M!100102 */ DO 1"},
        {"SET STATEMENT a=@", ""},
        {"SET STATEMENT a=1 FOR SET STATEMENT lock_wait_timeout=1 FOR DO 1", "DO 1"},
        {"SET STATEMENT max_statement_time=1.5FOR DO 1", "DO 1"},
        {"SET STATEMENT a=@for, b=@\xc3\xa0 FOR DO 1", "DO 1"},
    };
    static const struct row ignored[] = {
        {"SET STATEMENT a=1, rand_seed1=2 FOR DO 1", "SET STATEMENT rand_seed1=2 FOR DO 1"}};

    (void)state;
    CHECK(ignored, &(struct ls_sql_rewrite_session){.ignores_settings = true});

    static const struct row sent[] = {
        {"SET STATEMENT of_a_later_release=1, sql_mode='', auto_increment_offset=2 FOR DO 1",
         "SET STATEMENT sql_mode='' FOR DO 1"}};
    CHECK(sent, &(struct ls_sql_rewrite_session){.sends_settings = true});
    CHECK(rows, &usual);
}

static void test_accounts_are_named(void **state)
{
    static const struct row rows[] = {
        {"GRANT x TO CURRENT_USER()", "GRANT x TO `u`@`h`"},
        {"revoke current_role from current_user ( ), v", "revoke `r` from `u`@`h` , v"},
        {"GRANT SELECT (a) ON d.current_user TO 'CURRENT_USER'@current_role", NULL},
        {"ALTER USER CURRENT_USER ACCOUNT LOCK", "ALTER USER `u`@`h` ACCOUNT LOCK"},
        {"CREATE ROLE admin, CURRENT_ROLE WITH ADMIN CURRENT_ROLE",
         "CREATE ROLE admin, CURRENT_ROLE WITH ADMIN `r`"},
        {"CREATE USER CURRENT_USER", NULL},
        {"CREATE VIEW v AS SELECT CURRENT_USER()", NULL},
        {"ALTER TABLE user ADD a TEXT DEFAULT CURRENT_USER", NULL},
    };
    static const struct row without_role[] = {{"GRANT x TO CURRENT_ROLE", "GRANT x TO `NONE`"}};

    (void)state;
    CHECK(rows, &usual);
    CHECK(without_role, &(struct ls_sql_rewrite_session){.account = "`u`@`h`"});
}

static void test_a_default_role_is_quoted(void **state)
{
    static const struct row rows[] = {
        {"SET DEFAULT ROLE 'r' FOR 'u'@'%'", NULL},
        {"SET DEFAULT ROLE 'NONE' FOR 'o'b`'@'%'", "SET DEFAULT ROLE `NONE` FOR `o'b```@`%`"},
        {"SET DEFAULT ROLE 'a\\b' FOR ''@''", "SET DEFAULT ROLE `a\\b` FOR ``@``"},
        {"SET DEFAULT ROLE '' FOR '", NULL},
    };

    (void)state;
    CHECK(rows, NULL);
}

static void assert_view(const char *written, const char *sent, const char *wanted)
{
    size_t len = 0;
    char *found = ls_sql_rewrite_view(&(struct ls_sql_text){written, strlen(written), 0},
                                      &(struct ls_sql_text){sent, strlen(sent), 0}, &len);

    assert_string_equal(found != NULL ? found : "stays", wanted);
    free(found);
}

static void test_a_view_loses_no_clause(void **state)
{
    (void)state;
    assert_view("ALTER DEFINER=`u`@`h` VIEW `v` AS SELECT 1", "alter view v as SELECT 1",
                "alter view v as SELECT 1");
    assert_view("CREATE DEFINER=`view`@`h` VIEW `v` AS SELECT 1",
                "create view if not exists v as SELECT 1",
                "CREATE DEFINER=`view`@`h` VIEW IF NOT EXISTS `v` AS SELECT 1");
    assert_view("CREATE VIEW `if` AS SELECT 1", "CREATE VIEW `if` AS SELECT 1", "stays");
    assert_view("ALTER TABLE view FORCE", "ALTER TABLE view FORCE", "stays");
}

static bool needs_session(const char *text)
{
    return ls_sql_needs_session(&(struct ls_sql_text){text, strlen(text), 0});
}

static bool has_verb(const char *text, const char *verb)
{
    struct ls_lexer s = ls_statement_of(text, strlen(text)).at_verb;

    ls_sql_pass_with_clause(&s);
    return ls_lexer_is(&s, verb);
}

static void test_verb_behind_with(void **state)
{
    assert_true(
        has_verb("WITH c (a) AS (SELECT 1), d AS (SELECT 2) UPDATE t, c SET b = a", "UPDATE"));
    assert_true(has_verb("WITH c AS (SELECT 1 FOR UPDATE) DELETE FROM t", "DELETE"));
    assert_true(has_verb("WITH c AS (SELECT 1) SELECT * FROM c FOR UPDATE", "WITH"));
    assert_true(has_verb("WITH c AS (SELECT 1) (SELECT * FROM c) FOR UPDATE", "WITH"));
    assert_true(has_verb("INSERT t VALUES (1) ON DUPLICATE KEY UPDATE a = 1", "INSERT"));
}

static void test_what_needs_the_session(void **state)
{
    (void)state;
    assert_true(needs_session("CREATE DEFINER=`u`@`h` EVENT do ON SCHEDULE AT @t DO DO 1"));
    assert_true(needs_session("ALTER EVENT e ON SCHEDULE EVERY ? DAY"));
    assert_false(needs_session("CREATE DEFINER=`u`@`h` EVENT e ON SCHEDULE EVERY 1 DAY DO DO @a"));
    assert_false(needs_session("ALTER DEFINER=`u`@`h` EVENT e DO UPDATE schedule SET a = RAND()"));
    assert_false(needs_session("CREATE VIEW v AS SELECT RAND()"));
}

static void test_utf8_is_spelt_out(void **state)
{
    static const struct row rows[] = {
        {"CREATE TABLE utf8 (a TEXT CHARACTER SET 'utf8') COLLATE=utf8_bin",
         "CREATE TABLE utf8 (a TEXT CHARACTER SET 'utf8mb4') COLLATE=utf8mb4_bin"},
        {"ALTER DATABASE d CHARSET UTF8", "ALTER DATABASE d CHARSET utf8mb4"},
        {"ALTER DATABASE CHARSET utf8", "ALTER DATABASE CHARSET utf8mb4"},
        {"ALTER TABLE t CHANGE charset utf8_name TEXT, CHANGE COLUMN charset utf8 TEXT", NULL},
        {"CREATE TABLE t (charset TEXT CHECK (charset = 'utf8'))", NULL},
        {"ALTER TABLE t ADD a TEXT DEFAULT _utf8'a'",
         "ALTER TABLE t ADD a TEXT DEFAULT _utf8mb4'a'"},
        {"ALTER TABLE t CHARSET utf8mb3", NULL},
        {"CREATE PROCEDURE p(a TEXT CHARSET utf8) DO 1", NULL},
    };

    (void)state;
    CHECK(rows, &(struct ls_sql_rewrite_session){.utf8_is_mb4 = true});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_waits_are_left_out),
        cmocka_unit_test(test_only_literal_settings_stay),
        cmocka_unit_test(test_accounts_are_named),
        cmocka_unit_test(test_a_default_role_is_quoted),
        cmocka_unit_test(test_a_view_loses_no_clause),
        cmocka_unit_test(test_what_needs_the_session),
        cmocka_unit_test(test_verb_behind_with),
        cmocka_unit_test(test_utf8_is_spelt_out),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
