/* Which texts the other nodes would read or execute differently. */
#include "plugin/sql/misread.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define TEXT(s) (&(struct ls_sql_text){s, strlen(s), 0})

static void quoting_counts_only_behind_a_new_mode(void **state)
{
    assert_true(ls_sql_changes_own_quoting(TEXT("SET STATEMENT sql_mode='' FOR DROP TABLE \"t\"")));
    assert_true(ls_sql_changes_own_quoting(
        TEXT("set statement a=1, `SQL_MODE`=0 for ALTER TABLE t COMMENT 'a\\b'")));
    assert_false(ls_sql_changes_own_quoting(
        TEXT("SET STATEMENT sql_mode=\"ANSI\" FOR ALTER TABLE `a\\\"` COMMENT '\"||'")));
    assert_false(ls_sql_changes_own_quoting(TEXT("SET STATEMENT a=1 FOR DROP TABLE \"sql_mode\"")));
}

static void a_dump_joins_no_words(void **state)
{
    assert_true(ls_sql_joins_words(TEXT("CREATE PROCEDURE p() INSERT/*!INTO*/t VALUES ()")));
    assert_true(ls_sql_joins_words(TEXT("CREATE PROCEDURE p() /*!INSERT*//*M!INTO */t SET a=1")));
    assert_false(ls_sql_joins_words(TEXT("CREATE PROCEDURE p() INSERT/* a */t SET a=/*!1*/+b")));
    assert_false(ls_sql_joins_words(
        TEXT("/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`b`*/ /*!50003 TRIGGER g BEFORE INSERT ON t "
             "FOR EACH ROW SET NEW.a = 1 */")));
}

static void which_clauses_remove_rows(void **state)
{
    assert_true(ls_sql_removes_partition_rows(TEXT("ALTER TABLE t WAIT 5 DROP PARTITION p0")));
    assert_true(ls_sql_removes_partition_rows(TEXT("ALTER TABLE t TRUNCATE PARTITION `all`")));
    assert_true(
        ls_sql_removes_partition_rows(TEXT("ALTER TABLE t CONVERT PARTITION p TO TABLE u")));
    assert_false(ls_sql_removes_partition_rows(TEXT("ALTER TABLE t TRUNCATE PARTITION ALL")));
    assert_false(ls_sql_removes_partition_rows(TEXT("ALTER TABLE t ADD PARTITION PARTITIONS 1")));
    assert_false(
        ls_sql_removes_partition_rows(TEXT("ALTER TABLE t DROP exchange PARTITION BY KEY ()")));
}

static void options_of_a_selected_table(void **state)
{
    assert_true(ls_sql_creates_from_query(TEXT("CREATE TABLE t (SELECT 1)")));
    assert_false(ls_sql_creates_from_query(TEXT("CREATE TEMPORARY TABLE t SELECT 1")));
    assert_false(ls_sql_creates_from_query(
        TEXT("CREATE TABLE t (a INT) PARTITION BY LIST (a) (PARTITION p VALUES IN (1))")));
    assert_false(ls_sql_gives_options(TEXT("CREATE TABLE t (a INT KEY) AS (SELECT 1 a)"), true));
    assert_false(ls_sql_gives_options(TEXT("CREATE TABLE t ENGINE=innodb SELECT 1"), false));
    assert_true(ls_sql_gives_options(TEXT("CREATE TABLE t SELECT 1"), false));
    assert_true(ls_sql_gives_options(TEXT("CREATE TABLE t (a SERIAL) SELECT 1"), true));
    assert_true(ls_sql_gives_options(TEXT("CREATE TABLE t COMMENT 'a' SELECT 1"), true));
}

static void a_value_is_repeatable_if_it_is_sent(void **state)
{
    const struct ls_sql_context none = {}, all = {true, true, true, true};
    const char *const sent[] = {"UPDATE t SET a = @v", "UPDATE t SET a = LAST_INSERT_ID()",
                                "UPDATE t SET a = RAND()", "UPDATE t SET a = NOW()"};
    const char *const unsent[] = {"UPDATE t SET a = @@port", "UPDATE t SET a = ?",
                                  "UPDATE t SET a = NEW.a", "DELETE FROM t LIMIT 1",
                                  "UPDATE t SET a = (SELECT a FROM u ORDER BY a LIMIT 1) LIMIT 1"};

    for (size_t i = 0; i < sizeof(sent) / sizeof(sent[0]); i++) {
        assert_non_null(ls_sql_find_unrepeatable(TEXT(sent[i]), &none));
        assert_null(ls_sql_find_unrepeatable(TEXT(sent[i]), &all));
    }
    for (size_t i = 0; i < sizeof(unsent) / sizeof(unsent[0]); i++) {
        assert_non_null(ls_sql_find_unrepeatable(TEXT(unsent[i]), &all));
    }
    assert_null(ls_sql_find_unrepeatable(
        TEXT("UPDATE t SET a = LAST_INSERT_ID(a + 1), b = '@ UUID()' ORDER BY a LIMIT 1"), &none));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(quoting_counts_only_behind_a_new_mode),
        cmocka_unit_test(a_dump_joins_no_words),
        cmocka_unit_test(which_clauses_remove_rows),
        cmocka_unit_test(options_of_a_selected_table),
        cmocka_unit_test(a_value_is_repeatable_if_it_is_sent),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
