/* Tests what the text of an ordered write shows. */
#include "plugin/sql/ordered_writes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define TEXT(string) (&(struct ls_sql_text){string, strlen(string), 0})
#define EACH(text, ...)                                                                            \
    for (const char *const *text = (const char *const[]){__VA_ARGS__, NULL}; *text != NULL; text++)

static void only_known_parts_are_repeatable(void **state)
{
    EACH(t, "REPLACE user (a) VALUES (1)", "INSERT IGNORE version (a) VALUES (NOW())",
         "UPDATE t SET a = '?' /* ? */", "INSERT INTO user (rand) VALUES ('a@b'), (@id)",
         "DELETE FROM db WHERE User='root' AND (Host NOT IN('a', 'b')) OR EXISTS (SELECT 1)",
         "UPDATE t SET p = json_set(p, '$.a', PASSWORD('x')) ORDER BY id LIMIT 1",
         "INSERT t VALUES (1) ON DUPLICATE KEY UPDATE a = VALUES(a) + CAST(b AS DECIMAL(3, 1))")
    {
        assert_null(ls_ordered_write_find_unrepeatable(TEXT(*t), true));
    }
    EACH(t, "UPDATE t SET a = uuid ()", "INSERT t VALUES (ENCRYPT('a'))",
         "INSERT t VALUES (NEXTVAL(s))", "INSERT t VALUES (NEXT VALUE FOR s)",
         "INSERT t VALUES (LOAD_FILE('f'))", "INSERT t VALUES (CURRENT_USER)",
         "INSERT t VALUES (`rand`())", "INSERT t VALUES (@@port)", "INSERT t VALUES (?)",
         "INSERT t VALUES (loadable (1))", "INSERT t VALUES (d.concat(1))",
         "INSERT t VALUES (COMPRESS('a'))", "UPDATE t SET a = (@n := @n + 1)",
         "INSERT t VALUES (@`a``b`)", "INSERT t VALUES (@caf\xc3\xa9)", "DELETE FROM t LIMIT 1",
         "LOAD DATA INFILE 'f' INTO TABLE t", "WITH c AS (SELECT UUID() u) UPDATE t, c SET a = u")
    {
        assert_non_null(ls_ordered_write_find_unrepeatable(TEXT(*t), true));
    }
    assert_string_equal(ls_ordered_write_find_unrepeatable(TEXT("UPDATE t SET a = NOW()"), false),
                        "NOW");
}

static void variables_are_named_as_the_server_does(void **state)
{
    struct ls_lexer s = ls_lexer_of("VALUES (@a.b$, '@no', @`c d`+@'e', @1)");
    char name[LS_USER_VARIABLE_SIZE];

    EACH(wanted, "a.b$", "c d", "e", "1")
    {
        assert_true(ls_ordered_write_next_variable(&s, name));
        assert_string_equal(name, *wanted);
    }
    assert_false(ls_ordered_write_next_variable(&s, name));
}

static void joins_may_write_several_tables(void **state)
{
    EACH(t, "UPDATE a, b SET x = 1", "UPDATE a JOIN b SET x = 1", "DELETE a, b FROM a JOIN b",
         "DELETE QUICK FROM a, b USING a JOIN b")
    {
        assert_false(ls_ordered_write_has_one_target(TEXT(*t)));
    }
    EACH(t, "UPDATE a SET x = 1, y = 2",
         "DELETE FROM a WHERE x IN (SELECT x FROM b JOIN c USING (x))",
         "INSERT a SELECT * FROM b, c")
    {
        assert_true(ls_ordered_write_has_one_target(TEXT(*t)));
    }
}

static void some_queries_need_an_order(void **state)
{
    EACH(t, "UPDATE IGNORE a SET x = 1", "REPLACE a SELECT * FROM b",
         "INSERT IGNORE a (SELECT * FROM b)",
         "INSERT a SELECT * FROM b ON DUPLICATE KEY UPDATE x = 1")
    {
        assert_true(ls_ordered_write_depends_on_order(TEXT(*t), false));
    }
    EACH(t, "REPLACE a (x) VALUES ((SELECT 1))", "INSERT a SET x = 1",
         "INSERT a SELECT * FROM b ORDER BY x", "UPDATE a SET x = 1", "DELETE FROM a",
         "INSERT a SELECT 1", "REPLACE a SELECT 1 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM b)")
    {
        assert_false(ls_ordered_write_depends_on_order(TEXT(*t), true));
    }
    assert_true(ls_ordered_write_depends_on_order(TEXT("INSERT a SELECT * FROM b"), true));
    assert_false(ls_ordered_write_depends_on_order(TEXT("INSERT a SELECT * FROM b"), false));
}

static void each_node_has_its_own_state_of_events(void **state)
{
    assert_true(
        ls_ordered_write_uses_event_state(TEXT("DELETE FROM event WHERE event.`Status` = 1")));
    assert_false(ls_ordered_write_uses_event_state(TEXT("UPDATE event SET definer = 'status'")));
    assert_false(ls_ordered_write_uses_event_state(TEXT("INSERT event (status) VALUES (1)")));
}

static void counting_tables_are_known_by_name(void **state)
{
    assert_true(ls_ordered_write_is_counting("seq_1_to_9"));
    assert_true(ls_ordered_write_is_counting("seq_1_to_9_step_2"));
    assert_false(ls_ordered_write_is_counting("seq_1_to_9_old"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_known_parts_are_repeatable),
        cmocka_unit_test(variables_are_named_as_the_server_does),
        cmocka_unit_test(joins_may_write_several_tables),
        cmocka_unit_test(some_queries_need_an_order),
        cmocka_unit_test(each_node_has_its_own_state_of_events),
        cmocka_unit_test(counting_tables_are_known_by_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
