/* Which statements of init_file and init_connect are known to write nothing. */
#include "plugin/sql/init_script.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_pass),
        cmocka_unit_test(all_else_may_write),
        cmocka_unit_test(programs_pass_only_where_their_rows_are_refused),
        cmocka_unit_test(a_script_may_leave_replication),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
