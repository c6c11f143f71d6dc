/* Which writes are simple. */
#include "plugin/sql/simple_write.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static bool is_simple(const char *text, uint64_t sql_mode)
{
    return ls_write_is_simple(&(struct ls_sql_text){text, strlen(text), sql_mode});
}

static void check(bool wanted, const char *const *texts)
{
    for (; *texts != NULL; texts++) {
        if (is_simple(*texts, 0) != wanted) {
            fail_msg("%s", *texts);
        }
    }
}

static void what_drivers_send(void **state)
{
    check(true,
          (const char *const[]){
              "INSERT INTO t VALUES (1, 'a')",
              "insert t (a, b) value (-1, NULL), (2.5e-3, DEFAULT);",
              "INSERT INTO `d`.`t` (`a`) VALUES (_binary'\\0\\'', x'00', 0xff, \"b\", ?)",
              "INSERT INTO t () VALUES ()", "INSERT INTO t SET a = 1, b = NOW(6), c = UUID()",
              "/* app */ UPDATE t SET k=k+1 WHERE id=?",
              "UPDATE `t` SET `t`.`a` = CONCAT(a, ',', LOWER('X')) WHERE `t`.`id` = 1 AND v <=> 3",
              "update item i1_0 set i1_0.n=(i1_0.n-?) where i1_0.id=? and i1_0.gone is not null",
              "UPDATE t AS u SET at = CURRENT_TIMESTAMP WHERE (id = 1) AND n >= 2 AND n != 5",
              "DELETE FROM `t` WHERE `t`.`id` IN (7) -- one row", NULL});
}

static void other_rows(void **state)
{
    check(false,
          (const char *const[]){"INSERT INTO t SELECT 1",
                                "INSERT INTO t (SELECT a FROM u)",
                                "INSERT INTO t VALUES ((SELECT MAX(a) FROM u))",
                                "INSERT INTO t VALUES ((SELECT * FROM .u))",
                                "INSERT INTO t VALUES ((WITH c AS (SELECT 1) SELECT * FROM c))",
                                "INSERT IGNORE INTO t VALUES (1)",
                                "INSERT IGNORE VALUES (1)",
                                "INSERT DELAYED t VALUES (1)",
                                "REPLACE INTO t VALUES (1)",
                                "INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE a = 2",
                                "UPDATE IGNORE t SET a = 1 WHERE id = 1",
                                "UPDATE t SET a = 1",
                                "UPDATE t, u SET a = 1 WHERE id = 1",
                                "UPDATE t JOIN u SET a = 1 WHERE id = 1",
                                "UPDATE t SET a = 1 WHERE id = 1 OR id = 2",
                                "UPDATE t SET a = 1 WHERE id = 1 || id = 2",
                                "UPDATE t SET a = 1 WHERE id IN (1, 2)",
                                "UPDATE t SET a = 1 WHERE k = 1 ORDER BY id LIMIT 1",
                                "DELETE FROM t",
                                "DELETE FROM t WHERE k = 1 LIMIT 1",
                                "DELETE FROM t USING t, u WHERE id = 1",
                                "DELETE FROM t WHERE id = 1 AND EXISTS (SELECT 1 FROM u)",
                                NULL});
}

static void traces(void **state)
{
    check(false, (const char *const[]){"INSERT INTO t VALUES (@a := 1)",
                                       "INSERT INTO t VALUES (@@warning_count)",
                                       "INSERT INTO t VALUES (NEXT VALUE FOR s)",
                                       "INSERT INTO t VALUES (NEXTVAL(s))",
                                       "INSERT INTO t VALUES (GET_LOCK('a', 1))",
                                       "INSERT INTO t VALUES (RAND())",
                                       "INSERT INTO t VALUES (LAST_INSERT_ID(3))",
                                       "INSERT INTO t VALUES (SLEEP(1))",
                                       "INSERT INTO t VALUES (ROW_COUNT())",
                                       "INSERT INTO t VALUES (f(1))",
                                       "INSERT INTO t VALUES (d.lower(1))",
                                       "INSERT INTO t VALUES (lower.f(1))",
                                       "INSERT INTO t VALUES (`now`())",
                                       "INSERT INTO t VALUES (1) RETURNING a",
                                       "DELETE FROM t WHERE id = 1 RETURNING a",
                                       "ANALYZE DELETE FROM t WHERE id = 1",
                                       "SET STATEMENT a = 1 FOR DELETE FROM t WHERE id = 1",
                                       "DELETE FROM t WHERE id = 1 /*!999999 AND a = 2 */",
                                       "DELETE FROM t WHERE id = 1; DELETE FROM u",
                                       NULL});
    assert_true(is_simple("INSERT INTO t VALUES (s.nextval)", 0));
    assert_false(is_simple("INSERT INTO t VALUES (s.nextval)", LS_MODE_ORACLE));
}

static void broken_texts(void **state)
{
    static const char whole[] = "INSERT INTO t (a) VALUES (CONCAT('a', (1 + 2)))";

    for (size_t len = 0; len < strlen(whole); len++) {
        assert_false(ls_write_is_simple(&(struct ls_sql_text){whole, len, 0}));
    }
    assert_true(is_simple(whole, 0));
    assert_false(is_simple("INSERT INTO t VALUES (1) /* open", 0));
    assert_false(is_simple("INSERT INTO t VALUES (1))", 0));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(what_drivers_send),
                                       cmocka_unit_test(other_rows), cmocka_unit_test(traces),
                                       cmocka_unit_test(broken_texts)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
