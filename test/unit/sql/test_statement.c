/* Which statements a server would refuse only after the others have executed them. */
#include "plugin/sql/statement.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static bool needs(const char *text)
{
    enum ls_statement_locks locks = ls_statement_locks(text, strlen(text));

    return locks == LS_LOCKS_FORBIDDEN || locks == LS_LOCKS_CREATED_BY_NAME;
}

static bool names(const char *text)
{
    return ls_statement_names_definer(text, strlen(text));
}

static void test_not_under_lock_tables(void **state)
{
    (void)state;
    assert_true(needs("DROP DATABASE shop"));
    assert_true(needs("  create schema if not exists x"));
    assert_true(needs("/* `ALTER TABLE` */ -- TABLE\n# INDEX\nRENAME TABLE a TO b"));
    assert_true(needs("CREATE TABLE a (i INT, INDEX (i))"));
    assert_true(needs("CREATE OR REPLACE TABLE a (i INT)"));
    assert_true(needs("CREATE DEFINER=`trigger`@'%' FUNCTION f() RETURNS INT RETURN 1"));
    assert_true(needs("/*!50003 DROP PROCEDURE IF EXISTS p */"));
    assert_true(needs("/*M!100301 DROP*/ /*!50001 VIEW v*/"));
    assert_true(needs("SET STATEMENT max_statement_time=1 FOR DROP DATABASE a"));
    assert_true(needs("SET PASSWORD = ''"));
    assert_true(needs("GRANT ALL ON *.* TO a"));
}

static void test_with_locked_tables(void **state)
{
    (void)state;
    assert_false(needs("ALTER TABLE t DISABLE KEYS"));
    assert_false(needs("/*!40000 ALTER TABLE `database` ENABLE KEYS */"));
    assert_false(needs("DROP TABLE IF EXISTS t"));
    assert_false(needs("DROP TABLES t, u"));
    assert_false(needs("CREATE UNIQUE INDEX view ON t (i)"));
    assert_false(
        needs("CREATE DEFINER=`view`@`%` TRIGGER t BEFORE INSERT ON t FOR EACH ROW SET @a=1"));
    assert_false(needs("SET STATEMENT lock_wait_timeout=1 FOR TRUNCATE t"));
    assert_false(needs("CREATE DEFINER = user@event.server TRIGGER t BEFORE INSERT ON t"));
    assert_false(needs("TRUNCATE t"));
    assert_false(needs("OPTIMIZE TABLE t"));
}

static void test_definer(void **state)
{
    (void)state;
    assert_true(names("CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER "
                      "VIEW v AS SELECT 1"));
    assert_true(names("ALTER DEFINER=root VIEW v AS SELECT 1"));
    assert_true(names(
        "CREATE OR REPLACE DEFINER = a@b TRIGGER t BEFORE INSERT ON t FOR EACH ROW SET @a=1"));
    assert_false(names("CREATE VIEW definer AS SELECT 1"));
    assert_false(names("CREATE TABLE t (definer INT, view INT)"));
    assert_false(names("DROP VIEW v"));
}

static void test_exchange(void **state)
{
    (void)state;
    const char *yes = "alter table a.`b` exchange partition p0 with table c";
    const char *no = "ALTER TABLE exchange ADD PARTITION (PARTITION p)";
    assert_true(ls_statement_exchanges(yes, strlen(yes)));
    const char *online = "ALTER ONLINE IGNORE TABLE b EXCHANGE PARTITION p0 WITH TABLE c";
    assert_true(ls_statement_exchanges(online, strlen(online)));
    assert_false(ls_statement_exchanges(no, strlen(no)));
    assert_false(ls_statement_exchanges(yes, strlen("alter table a.`b` exchange")));
}

static bool checks_other(const char *text)
{
    return ls_statement_checks_other_table(text, strlen(text));
}

static void test_other_table(void **state)
{
    (void)state;
    assert_true(checks_other("alter table a rename o.b"));
    assert_true(checks_other("ALTER TABLE a RENAME COLUMN x TO y, RENAME TO b"));
    assert_true(checks_other("ALTER TABLE a RENAME key.b"));
    assert_true(checks_other("ALTER TABLE a RENAME index$"));
    assert_true(checks_other("ALTER TABLE a RENAME /*!999999 COLUMN */ b"));
    assert_true(checks_other("ALTER TABLE a COMMENT 'it\\'s', /*!50000RENAME`b`*/"));
    assert_true(checks_other("ALTER TABLE a WAIT 1e1RENAME b"));
    assert_true(checks_other("ALTER TABLE a ADD x INT DEFAULT \\NREFERENCES b (x)"));
    assert_true(checks_other("ALTER TABLE a CONVERT PARTITION p TO TABLE b"));
    assert_true(checks_other("ALTER TABLE a CONVERT TABLE b TO PARTITION p DEFAULT"));
    assert_false(checks_other("ALTER TABLE a RENAME COLUMN x TO y, rename\n key i TO j"));
    assert_false(checks_other("ALTER TABLE a RENAME INDEX `i` TO j, DROP FOREIGN KEY f"));
    assert_false(checks_other("ALTER TABLE a CONVERT TO CHARACTER SET utf8mb4"));
    assert_false(checks_other("ALTER TABLE preferences ADD renamed INT, ADD to_convert INT"));
}

static bool is_near(const char *text)
{
    return ls_statement_checks_only_near_parents(text, strlen(text));
}

static void test_near_parents(void **state)
{
    (void)state;
    assert_true(is_near("ALTER TABLE a ADD FOREIGN KEY (x) REFERENCES `b` (x) ON DELETE CASCADE"));
    assert_true(is_near("ALTER TABLE a RENAME COLUMN x TO y, ADD z INT REFERENCES b (x)"));
    assert_false(is_near("ALTER TABLE a ADD x INT REFERENCES o /* db */ . b (x)"));
    assert_false(
        is_near("ALTER TABLE a ADD x INT REFERENCES b (x), ADD y INT REFERENCES `o`.`b` (x)"));
    assert_false(is_near("ALTER TABLE a ADD x INT REFERENCES b (x), RENAME TO c"));
    assert_false(is_near("ALTER TABLE a CONVERT PARTITION p TO TABLE b"));
}

/* Text that ends anywhere. */
static void test_cut_off(void **state)
{
    static const char text[] = "/*!50001 CREATE*/ /* x */ DEFINER=`a`@'b' -- x\n TRIGGER";

    (void)state;
    for (size_t i = 0; i < sizeof(text) - 1; i++) {
        assert_int_equal(ls_statement_locks(text, i), LS_LOCKS_ANY);
        assert_false(ls_statement_names_definer(text, i));
    }
}

static void assert_creates(const char *text, const char *db, const char *table)
{
    struct ls_table_name name;

    assert_int_equal(ls_statement_created_name(text, strlen(text), &name), table != NULL);
    if (table != NULL) {
        assert_string_equal(name.db, db);
        assert_string_equal(name.table, table);
    }
}

static void test_created_name(void **state)
{
    (void)state;
    assert_creates("create or replace table t select 1", "", "t");
    assert_creates("CREATE OR REPLACE TABLE d . t(i INT) SELECT 1", "d", "t");
    assert_creates("CREATE OR REPLACE TABLE -- a\n `a.``b`.\"c d\" SELECT 1", "a.`b", "c d");
    assert_creates("SET STATEMENT a=1 FOR CREATE /*!100100 OR REPLACE*/ TABLE $1 AS", "", "$1");
    assert_creates("CREATE OR REPLACE TABLE [d].[a]]b] SELECT 1", "d", "a]b");
    assert_creates("CREATE OR REPLACE TABLE .t SELECT 1", "", "t");
    assert_creates("CREATE OR REPLACE TABLE [t", NULL, NULL);
    assert_creates("CREATE OR REPLACE TEMPORARY TABLE t SELECT 1", NULL, NULL);
    assert_creates("CREATE TABLE t SELECT 1", "", "t");
    assert_creates("CREATE TABLE IF NOT EXISTS d.t SELECT 1", "d", "t");
    assert_creates("CREATE OR REPLACE TABLE d.", NULL, NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_not_under_lock_tables),
        cmocka_unit_test(test_with_locked_tables),
        cmocka_unit_test(test_definer),
        cmocka_unit_test(test_exchange),
        cmocka_unit_test(test_other_table),
        cmocka_unit_test(test_near_parents),
        cmocka_unit_test(test_cut_off),
        cmocka_unit_test(test_created_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
