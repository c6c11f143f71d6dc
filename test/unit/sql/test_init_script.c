/* Which statements of init_file and init_connect are known to write nothing, how an init_file is
 * split, and which of its transactions may be repeated. */
#include "plugin/sql/init_script.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* wanted: how the statement that may write begins; NULL: there is none. */
static void check(const char *script, bool allows_programs, const char *wanted)
{
    const struct ls_lexer s = ls_init_script_find_write(
        &(struct ls_sql_text){script, strlen(script), 0}, allows_programs);

    assert_int_equal(s.size > 0, wanted != NULL);
    if (wanted != NULL) {
        assert_memory_equal(s.at, wanted, strlen(wanted));
    }
}

static void settings_pass(void **state)
{
    check("", false, NULL);
    check("SET NAMES utf8mb4;; SET GLOBAL sql_mode = CONCAT(@@sql_mode, ';INSERT')", false, NULL);
    check("-- DROP\nUPDATE performance_schema.setup_consumers SET ENABLED = 'YES';", false, NULL);
    check("FLUSH PRIVILEGES; CACHE INDEX d.t IN hot; START SLAVE", false, NULL);
}

static void all_else_may_write(void **state)
{
    check("SET a = 1; insert INTO d.t VALUES (1)", true, "insert");
    check("/*!ALTER USER u ACCOUNT LOCK */", true, "ALTER");
    check("SET PASSWORD FOR u = ''", true, "SET PASSWORD");
    check("SET STATEMENT a = 1 FOR DELETE FROM d.t", true, "SET STATEMENT");
    check("UPDATE performance_schema.setup_actors, d.t SET t.v = 1", true, "UPDATE");
    check("DO NEXT VALUE FOR d.s", true, "DO");
    check("EXECUTE IMMEDIATE 'DO 0'", true, "EXECUTE");
}

static void programs_pass_only_where_their_rows_are_refused(void **state)
{
    check("CALL d.p(); SET @a = d.f()", true, NULL);
    check("CALL d.p()", false, "CALL");
    check("SET @a = d.f()", false, "SET");
    check("USE d; DO f()", false, "DO");
}

static void a_script_may_leave_replication(void **state)
{
    check("SET SESSION wsrep_on = OFF; DROP USER u", false, NULL);
    check("DROP USER u; SET wsrep_on = 0", false, "DROP");
    check("SET wsrep_on = ON; DROP USER u", false, "DROP");
}

static bool needs_replication(const char *file)
{
    return ls_init_script_needs_replication(&(struct ls_sql_text){file, strlen(file), 0});
}

static void a_file_may_return_to_replication(void **state)
{
    assert_false(needs_replication("SET GLOBAL a = 1; SET wsrep_on = OFF; DROP USER u;"));
    assert_true(needs_replication("SET wsrep_on = OFF; SET wsrep_on = ON; DROP USER u;"));
}

static struct ls_init_script script_of(const char *file)
{
    return ls_init_script_begin(&(struct ls_sql_text){file, strlen(file), 0});
}

static void check_next(struct ls_init_script *s, unsigned line, const char *wanted)
{
    char *found = ls_init_script_next(s, false);

    assert_string_equal(found, wanted);
    assert_int_equal(s->first_line, line);
    free(found);
}

static void a_statement_ends_with_a_line(void **state)
{
    struct ls_init_script s = script_of("\xef\xbb\xbf# a;\r\nDO 1; DO\r\n\r\n  --b;\r\n 2; \r\n"
                                        "DELIMITER $$\nDO 3;\n$$\nDO 4;");

    check_next(&s, 2, "DO 1; DO\n 2;");
    check_next(&s, 7, "DO 3;\n;");
    assert_null(ls_init_script_next(&s, false));
    assert_true(s.is_cut_short);

    s = script_of("DO 1;\n-- end");
    check_next(&s, 1, "DO 1;");
    assert_null(ls_init_script_next(&s, false));
    assert_false(s.is_cut_short);
}

/* The first statement opens a transaction, which stays open. */
static bool can_repeat(const char *file)
{
    struct ls_init_script s = script_of(file);
    char *statement;

    for (bool is_open = false; (statement = ls_init_script_next(&s, is_open)) != NULL;
         is_open = true) {
        free(statement);
    }
    return s.can_repeat;
}

static void only_what_a_rollback_undoes_is_repeated(void **state)
{
    assert_true(can_repeat("UPDATE t SET v = @a;"));
    assert_true(can_repeat("BEGIN;\nDELETE FROM t;\nCOMMIT;"));
    assert_false(can_repeat("CALL p();"));
    assert_false(can_repeat("BEGIN NOT ATOMIC DO 0; END;"));
    assert_false(can_repeat("BEGIN;\nDELETE FROM t;\nBEGIN;\nDELETE FROM u;"));
    assert_false(can_repeat("BEGIN;\nCOMMIT AND CHAIN;\nDELETE FROM t;"));
    assert_false(can_repeat("BEGIN;\nUPDATE t SET v = (@n := @n + 1);\nCOMMIT;"));
    assert_false(can_repeat("CREATE TEMPORARY TABLE t (v INT);\nINSERT INTO t VALUES (1);"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_pass),
        cmocka_unit_test(all_else_may_write),
        cmocka_unit_test(programs_pass_only_where_their_rows_are_refused),
        cmocka_unit_test(a_script_may_leave_replication),
        cmocka_unit_test(a_file_may_return_to_replication),
        cmocka_unit_test(a_statement_ends_with_a_line),
        cmocka_unit_test(only_what_a_rollback_undoes_is_repeated),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
