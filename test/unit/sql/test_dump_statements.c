/* Which statements of a dump are left out. */
#include "plugin/sql/dump_statements.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static enum ls_dump_statement kind(const char *db, const char *text)
{
    struct ls_table_name object;

    return ls_dump_statement_of(db, text, strlen(text), &object);
}

static void each_statement_on_an_own_object_is_found(void **state)
{
    static const char *const texts[] = {
        "/*!40000 DROP DATABASE IF EXISTS `mysql`*/",
        "--\r\n-- Table structure\r\n--\r\nDROP TABLE IF EXISTS `wsrep_cluster`",
        "DROP TABLE IF EXISTS `mysql`.`wsrep_streaming_log`;\n",
        "CREATE TABLE \"wsrep_allowlist\" (\"ip\" char(64) COMMENT 'a;b')",
        "LOCK TABLES `lockstep_settings` WRITE",
        "/*!40000 ALTER TABLE `gtid_slave_pos` DISABLE KEYS */",
        "INSERT  IGNORE INTO lockstep_events VALUES ('it\\'s; DO 1')",
        "REPLACE INTO `innodb_index_stats` VALUES (1),(2);",
        "/*!50001 DROP VIEW IF EXISTS `lockstep_admin_login`*/",
        ("/*!50001 CREATE ALGORITHM=UNDEFINED */\n/*!50013 DEFINER=`root`@`localhost` SQL SECURITY "
         "INVOKER */\n/*!50001 VIEW `lockstep_admin_login` AS select 'a' AS `user` */"),
        "INSTALL PLUGIN `lockstep` /*M!100401 IF NOT EXISTS */ SONAME 'lockstep_status.so'",
        "/*M!100401 UNINSTALL PLUGIN IF EXIST `lockstep_guard` */",
    };

    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        if (kind("mysql", texts[i]) != LS_DUMP_REPLACES_OWN) {
            fail_msg("not found: %s", texts[i]);
        }
    }
}

static void nothing_else_is_left_out(void **state)
{
    static const char *const texts[] = {
        "",
        "LOCK TABLES",
        "DROP TABLE IF EXISTS `global_priv`",
        "DROP TABLE wsrep_cluster, own",
        "DROP TABLE shop.wsrep_cluster",
        "DROP TEMPORARY TABLE wsrep_cluster",
        "DROP PROCEDURE wsrep_cluster",
        "DROP DATABASE IF EXISTS shop",
        "DROP DATABASE mysql",
        "DROP TABLE wsrep_cluster; DROP TABLE own",
        "INSERT INTO wsrep_allowlist VALUES ('a'); INSERT INTO own VALUES (1)",
        "INSERT INTO wsrep_allowlist VALUES ('a",
        "REPLACE INTO mysql.lockstep_settings VALUES (1)",
        "ALTER TABLE innodb_table_stats FORCE",
        "LOCK TABLES wsrep_cluster WRITE, own WRITE",
        "LOCK TABLES own READ",
        "SELECT * FROM wsrep_cluster",
        "INSTALL PLUGIN other SONAME 'lockstep_status'",
    };

    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        if (kind("mysql", texts[i]) != LS_DUMP_OTHER) {
            fail_msg("found: %s", texts[i]);
        }
    }
    assert_int_equal(kind("shop", "DROP TABLE wsrep_cluster"), LS_DUMP_OTHER);
}

static void a_lock_names_its_table(void **state)
{
    static const char text[] = "LOCK TABLES `a``b` WRITE";
    struct ls_table_name object;

    (void)state;
    assert_int_equal(ls_dump_statement_of("shop", text, strlen(text), &object),
                     LS_DUMP_LOCKS_TABLE);
    assert_string_equal(object.db, "shop");
    assert_string_equal(object.table, "a`b");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_statement_on_an_own_object_is_found),
        cmocka_unit_test(nothing_else_is_left_out),
        cmocka_unit_test(a_lock_names_its_table),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
