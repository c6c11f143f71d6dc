/* What a node without patches reads from the text of a TOI statement. */
#include "plugin/sql/command.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define TEXT(string) (&(struct ls_sql_text){string, strlen(string), 0})

static void commands_and_their_settings(void **state)
{
    static const struct {
        const char *text;
        enum ls_command command;
        bool takes_settings;
    } cases[] = {
        {"create or replace table t (a int)", LS_COMMAND_CREATE_TABLE, true},
        {"SET STATEMENT a=1 FOR ALTER ONLINE TABLE t FORCE", LS_COMMAND_ALTER_TABLE, true},
        {"CREATE UNIQUE INDEX i ON t (a)", LS_COMMAND_ALTER_TABLE, true},
        {"/*!40000 ALTER TABLE `t` DISABLE KEYS */;", LS_COMMAND_ALTER_TABLE, false},
        {"ALTER TABLE t ENABLE KEYS, ADD b INT", LS_COMMAND_ALTER_TABLE, true},
        {"CREATE SEQUENCE s", LS_COMMAND_OTHER, true},
        {"DROP TABLE t", LS_COMMAND_PLAIN, false},
        {"CREATE SCHEMA d", LS_COMMAND_PLAIN, false},
        {"RENAME TABLES a TO b", LS_COMMAND_RENAME_TABLE, false},
        {"RENAME USER a TO b", LS_COMMAND_RENAME_USER, false},
        {"TRUNCATE t", LS_COMMAND_TRUNCATE, false},
        {"OPTIMIZE TABLE t", LS_COMMAND_MAINTAIN, false},
        {"DELETE FROM t", LS_COMMAND_ROWS, false},
        {"CREATE DEFINER=`table`@h VIEW v AS SELECT 1", LS_COMMAND_OTHER, false},
        {"", LS_COMMAND_OTHER, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_statement st = ls_statement_parse(TEXT(cases[i].text));

        assert_int_equal(ls_command_of(&st), cases[i].command);
        assert_int_equal(ls_command_takes_settings(&st), cases[i].takes_settings);
    }
}

static void definitions_before_a_query(void **state)
{
    static const struct {
        const char *text;
        bool has_fulltext, names_key;
    } cases[] = {
        {"CREATE TABLE t (s TEXT, FULLTEXT KEY f (s)) SELECT 'a' s", true, false},
        {"CREATE TABLE t (`fulltext` INT COMMENT 'fulltext') SELECT 1", false, false},
        {"CREATE TABLE t SELECT m.fulltext, m.constraint, m.references FROM m", false, false},
        {"CREATE TABLE t (CONSTRAINT k FOREIGN KEY (n) REFERENCES p (n)) SELECT 1 n", false, true},
        {"CREATE TABLE t (n INT CONSTRAINT k REFERENCES p (n)) SELECT 1 n", false, true},
        {"CREATE TABLE t (FOREIGN KEY k (n) REFERENCES p (n)) SELECT 1 n", false, true},
        {"CREATE TABLE t (FOREIGN KEY (n) REFERENCES p (n)) SELECT 1 n", false, false},
        {"CREATE TABLE t (CONSTRAINT k CHECK (n > 0)) SELECT 1 n", false, false},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_statement st = ls_statement_parse(TEXT(cases[i].text));

        assert_int_equal(ls_command_defines_fulltext(&st), cases[i].has_fulltext);
        assert_int_equal(ls_command_may_name_foreign_key(&st), cases[i].names_key);
    }
}

static bool may_copy_online(const char *text)
{
    const struct ls_statement st = ls_statement_parse(TEXT(text));

    return ls_command_may_copy_online(&st);
}

static void online_copies(void **state)
{
    assert_true(may_copy_online("ALTER TABLE t MODIFY v BIGINT"));
    assert_true(may_copy_online("ALTER TABLE t LOCK=SHARED, FORCE, LOCK NONE"));
    assert_true(may_copy_online("ALTER TABLE t REMOVE PARTITIONING"));
    assert_false(may_copy_online("ALTER TABLE t MODIFY v BIGINT, LOCK = SHARED"));
    assert_false(may_copy_online("CREATE INDEX i ON t (v) ALGORITHM INPLACE"));
    assert_false(may_copy_online("ALTER TABLE t DROP PARTITION p"));
    assert_false(may_copy_online("OPTIMIZE TABLE t"));
}

static bool sets_own_password(const char *text)
{
    const struct ls_statement st = ls_statement_parse(TEXT(text));

    return ls_command_sets_own_password(&st);
}

static void the_own_account(void **state)
{
    assert_true(ls_command_names_own_account(TEXT("ALTER USER CURRENT_USER() ACCOUNT LOCK")));
    assert_true(ls_command_names_own_account(TEXT("GRANT SELECT ON *.* TO current_role")));
    assert_false(ls_command_names_own_account(TEXT("CREATE USER 'CURRENT_USER'")));
    assert_false(ls_command_names_own_account(TEXT("CREATE VIEW v AS SELECT CURRENT_USER()")));
    assert_true(sets_own_password("SET PASSWORD = PASSWORD('a')"));
    assert_false(sets_own_password("SET PASSWORD FOR a = ''"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commands_and_their_settings), cmocka_unit_test(definitions_before_a_query),
        cmocka_unit_test(online_copies), cmocka_unit_test(the_own_account)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
