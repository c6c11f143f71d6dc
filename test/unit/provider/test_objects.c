/* Which definitions a statement touches, and which texts of SHOW CREATE count as equal. */
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/sql/definition_hash.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define LIST_SIZE 1024

static void append(void *list, const struct ls_object *o)
{
    char text[LS_OBJECT_TEXT_SIZE];
    size_t used = strlen(list);

    snprintf((char *)list + used, LIST_SIZE - used, "%s%s", used > 0 ? "; " : "",
             ls_object_text(o, text));
}

/* The default database is d, the note names the table n.t, and the session is me@here. */
static void check(const char *text, const char *wanted)
{
    const wsrep_buf_t parts[] = {{"n", 1}, {"t", 1}};
    struct ls_object_source s = {text, strlen(text), "d", "me", "here", NULL, 0};
    void *note = ls_note_make(&(wsrep_key_t){parts, 2}, 1, 0, &s.note_size);
    char list[LIST_SIZE] = "";

    s.note = note;
    ls_objects_of_text(&s, append, list);
    free(note);
    assert_string_equal(list, wanted);
}

static void test_tables_come_from_the_note(void **state)
{
    check("CREATE TABLE x (user INT)", "table n.t");
    check("/*!40000 ALTER TABLE x DISABLE KEYS */", "table n.t");
    check("create unique index i on x (a)", "table n.t");
    check("RENAME TABLES a TO b", "table n.t; triggers of n.t");
    check("ALTER TABLE a ADD (c INT), RENAME b",
          "table n.t; table d.b; triggers of d.b; triggers of n.t");
    check("ALTER TABLE a RENAME KEY i TO j, RENAME TO e.b",
          "table n.t; table e.b; triggers of e.b; triggers of n.t");
    check("ALTER TABLE `rename` COMMENT 'rename'", "table n.t");
    check("SET STATEMENT a=1 FOR SET STATEMENT b='FOR' FOR DROP SEQUENCE s", "table n.t");
    check("CREATE DEFINER=`view`@`table` TRIGGER g BEFORE INSERT ON x", "triggers of n.t");
}

static void test_rows_are_no_definition(void **state)
{
    check("TRUNCATE TABLE x", "");
    check("OPTIMIZE TABLE x", "");
    check("INSERT INTO x VALUES ('GRANT a TO b')", "");
    check("FLUSH PRIVILEGES", "");
    check("", "");
}

static void test_names_in_the_text(void **state)
{
    check("CREATE ALGORITHM=MERGE DEFINER=view@view SQL SECURITY DEFINER VIEW e.v AS SELECT 1",
          "table e.v");
    check("DROP VIEW IF EXISTS a, `b``c` , e . \"f\"", "table d.a; table d.b`c; table e.f");
    check("/*!50001 CREATE */ /*!50001 VIEW v AS SELECT a, b */", "table d.v");
    check("CREATE DATABASE /*!32312 IF NOT EXISTS*/ `e`", "database e");
    check("ALTER SCHEMA CHARACTER SET latin1", "database d");
    check("CREATE OR REPLACE AGGREGATE FUNCTION f RETURNS INT SONAME 'x'", "routine d.f");
    check("CREATE DEFINER=`a`@`h` PROCEDURE `p`() DO 1", "account a@h; routine d.p");
    check("DROP PACKAGE BODY IF EXISTS e.g", "routine e.g");
    check("ALTER EVENT a RENAME TO e.b DO RENAME TABLE x TO y", "event d.a; event e.b");
    check("CREATE EVENT a ON SCHEDULE EVERY 1 DAY DO RENAME TABLE x TO y", "event d.a");
    check("DROP SERVER IF EXISTS 's'", "server s");
    check("INSTALL SONAME 'ha_blackhole'", "plugin ha_blackhole");
    check("DROP VIEW \xff", "");
}

static void test_accounts_but_no_passwords(void **state)
{
    check("CREATE USER IF NOT EXISTS a IDENTIFIED BY 'x, y', 'b'@'Host.X' IDENTIFIED BY 'TO z'",
          "account a@%; account b@host.x");
    check("GRANT SELECT (a, b), INSERT ON `to`.* TO u@10.0.0.1, r WITH GRANT OPTION",
          "account u@10.0.0.1; account r@%");
    check("GRANT r TO CURRENT_USER() WITH ADMIN OPTION", "account me@here");
    check("REVOKE ALL PRIVILEGES, GRANT OPTION FROM ''@localhost", "account @localhost");
    check("RENAME USER a TO b, c@h TO d@h", "account a@%; account b@%; account c@h; account d@h");
    check("CREATE ROLE r WITH ADMIN a@h", "account r@%; account a@h");
    check("SET PASSWORD FOR 'a'@'h'='*00'", "account a@h");
    check("SET DEFAULT ROLE r", "account me@here");
    check("DROP USER 'it\\'s'", "account it's@%; account it\\@%");
}

static uint64_t hash_of(const char *columns, const char *options)
{
    char text[LIST_SIZE];
    bool sequence;

    snprintf(text, sizeof(text), "CREATE TABLE `t` (\n  %s\n) ENGINE=InnoDB%s", columns, options);
    uint64_t hash = ls_sql_definition_hash(text, strlen(text), &sequence);
    assert_int_equal(sequence, strcmp(options, " SEQUENCE=1") == 0);
    return hash;
}

static void test_what_is_shown(void **state)
{
    static const struct {
        bool equal;
        const char *a, *b;
    } cases[] = {
        {true, "`a` int(11) INVISIBLE DEFAULT 5", "`a` int(11) DEFAULT 5 INVISIBLE"},
        {false, "`a` int INVISIBLE, `b` int", "`a` int, `b` int INVISIBLE"},
        {true, "`a` binary(6) DEFAULT '\\0?''\\\\a\\n'", "`a` binary(6) DEFAULT x'00ff275c610a'"},
        {false, "`a` varbinary(2) DEFAULT 'a'", "`a` varbinary(2) DEFAULT x'62'"},
        {false, "`a` binary(1), `b` char(1) DEFAULT '?'", "`a` binary(1), `b` char(1) DEFAULT ''"},
        {false, "`a` int AUTO_INCREMENT", "`a` int"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_int_equal(hash_of(cases[i].a, "") == hash_of(cases[i].b, ""), cases[i].equal);
    }
    assert_true(hash_of("`a` int", " AUTO_INCREMENT=7 COMMENT='x'") ==
                hash_of("`a` int", " COMMENT='x'"));
    assert_true(hash_of("`a` int", " COMMENT=' AUTO_INCREMENT=7 SEQUENCE=1'") !=
                hash_of("`a` int", " COMMENT=' AUTO_INCREMENT=8 SEQUENCE=1'"));
    assert_true(hash_of("`a` int", " SEQUENCE=1") != hash_of("`a` int", ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_tables_come_from_the_note),
        cmocka_unit_test(test_rows_are_no_definition),
        cmocka_unit_test(test_what_is_shown),
        cmocka_unit_test(test_names_in_the_text),
        cmocka_unit_test(test_accounts_but_no_passwords),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
