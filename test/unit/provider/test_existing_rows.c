/* What an ALTER TABLE needs to give all nodes the same rows, and the statements that provide it. */
#include "plugin/provider/ddl/rules/existing_rows.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define ALTER "ALTER TABLE t "
#define SEEDS "SET STATEMENT rand_seed1 = 1, rand_seed2 = 2 FOR "

static struct ls_column_facts columns[] = {
    {.name = "id", .type = "int", .counts = true},
    {.name = "n", .type = "int"},
    {.name = "a`%", .type = "float"},
    {.name = "v", .type = "int", .generated = true},
};

static const struct ls_table_facts keyed = {
    .is_innodb = true, .has_key = true, .columns = columns, .column_count = 4};
static const struct ls_table_facts keyless = {
    .name = {"d", "t"}, .is_innodb = true, .columns = columns + 1, .column_count = 3};
static const struct ls_table_facts other_engine = {
    .is_local = true, .has_key = true, .columns = columns, .column_count = 4};

static struct ls_sql_text text_of(const char *text)
{
    return (struct ls_sql_text){text, strlen(text), 0};
}

static void test_needs(void **state)
{
    static const struct {
        const struct ls_table_facts *table;
        const char *statement, *wanted;
    } cases[] = {
        {&keyed, ALTER "MODIFY ID BIGINT AUTO_INCREMENT", ""},
        {&keyed, ALTER "CHANGE id old INT, DROP PRIMARY KEY, ADD id SERIAL", "counter "},
        {&keyed, ALTER "MODIFY id INT, MODIFY n SERIAL", "counter "},
        {&keyed, ALTER "MODIFY id INT, ADD k SERIAL, DROP KEY id", "counter "},
        {&keyed, ALTER "MODIFY id INT, ADD k SERIAL COMMENT 'AUTO_INCREMENT=5'", "counter "},
        {&keyed, ALTER "MODIFY id INT, ADD k SERIAL, AUTO_INCREMENT 5", ""},
        {&keyed, ALTER "DROP COLUMN IF EXISTS `id`, ADD k SERIAL", ""},
        {&keyed, "ALTER IGNORE TABLE t ADD UNIQUE (n)", ""},
        {&keyed, ALTER "ADD r INT DEFAULT RAND()", "seeds "},
        {&keyed, SEEDS ALTER "ADD r INT DEFAULT RAND(), ALGORITHM COPY", ""},
        {&keyed, SEEDS ALTER "ALGORITHM=COPY, ADD r INT DEFAULT RAND(), ALGORITHM=NOCOPY",
         "seeds "},
        {&keyed,
         "SET STATEMENT rand_seed1 = 1, rand_seed2 = 2 + @v FOR " ALTER
         "ADD r INT DEFAULT RAND(), ALGORITHM=COPY",
         "seeds "},
        {&keyed, ALTER "ADD u UUID DEFAULT UUID()", "UUID"},
        {&keyed, ALTER "ADD IF NOT EXISTS n UUID DEFAULT UUID(), ADD t DATE DEFAULT NOW()", ""},
        {&keyed, ALTER "DROP n, ADD n UUID, ALTER n SET DEFAULT UUID()", "UUID"},
        {&keyless, ALTER "ADD id SERIAL", "order() "},
        {&keyless, ALTER "ADD id SERIAL, ORDER BY n", "order() "},
        {&keyless, ALTER "ADD id SERIAL, ORDER BY lockstep_row_order", ""},
        {&keyless, ALTER "MODIFY n SERIAL", "order(n) "},
        {&keyless, ALTER "ADD k INT, MODIFY k SERIAL", "order() "},
        {&keyless, "ALTER IGNORE TABLE t MODIFY n SERIAL", "order() "},
        {&keyless, ALTER "ADD r INT DEFAULT RAND()", "seeds order() "},
        {&keyless, ALTER "ADD PRIMARY KEY (n)", ""},
        {&other_engine, ALTER "ADD u UUID DEFAULT UUID()", ""},
        {&other_engine, ALTER "ENGINE=InnoDB", "rows "},
        {&other_engine, ALTER "COMMENT 'x' engine 'INNOBASE'", "rows "},
        {&other_engine, ALTER "ENGINE=Aria, COMMENT 'ENGINE=InnoDB'", ""},
        {&other_engine, ALTER "PARTITION BY KEY () (PARTITION p ENGINE = InnoDB)", "rows "},
        {&other_engine, ALTER "ENGINE=InnoDB, ADD u UUID DEFAULT UUID()", "rows UUID"},
        {&other_engine, "ALTER IGNORE TABLE t ENGINE=InnoDB, ADD UNIQUE (n)", "rows order() "},
        {&keyed, ALTER "ENGINE=InnoDB", ""},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_sql_text text = text_of(cases[i].statement);
        const struct ls_needs n = ls_existing_rows_needs(&text, cases[i].table, true);
        char found[512], order[256];

        snprintf(order, sizeof(order), "order(%s) ", n.gaps);
        snprintf(found, sizeof(found), "%s%s%s%s%s", n.rows ? "rows " : "",
                 n.counter ? "counter " : "", n.seeds ? "seeds " : "", n.order ? order : "",
                 n.source != NULL ? n.source : "");
        if (strcmp(found, cases[i].wanted) != 0) {
            fail_msg("%s needs '%s'", cases[i].statement, found);
        }
        assert_true(found[0] == '\0' || ls_existing_rows_may_need(&text, true));
    }
}

static void assert_completed(const char *statement, const char *wanted)
{
    const struct ls_sql_text text = text_of(statement);
    const struct ls_needs needs = ls_existing_rows_needs(&text, &keyed, true);
    struct ls_sql_text complete = {};
    char *copy = ls_existing_rows_complete(&text, &needs, 31, (uint64_t)2 << 32, &complete.len);

    complete.at = copy;
    assert_string_equal(copy, wanted);
    const struct ls_needs left = ls_existing_rows_needs(&complete, &keyed, true);
    assert_false(left.counter || left.seeds);
    free(copy);
}

static void test_complete(void **state)
{
    (void)state;
    assert_completed("ALTER TABLE IF EXISTS d . `t` WAIT 5 /*!1 ADD k SERIAL */ -- end",
                     "ALTER TABLE IF EXISTS d . `t` WAIT 5 AUTO_INCREMENT=31, /*!1 ADD k SERIAL */ "
                     "-- end");
    assert_completed("ALTER TABLE`t`ADD r INT DEFAULT RAND()",
                     "SET STATEMENT rand_seed1=8, rand_seed2=2 FOR ALTER TABLE`t` "
                     "ALGORITHM=COPY,ADD r INT DEFAULT RAND()");
}

static void test_sort(void **state)
{
    char *begin = ls_existing_rows_sort_begin(&keyless),
         *end = ls_existing_rows_sort_end(&keyless, &(struct ls_needs){});

    (void)state;
    assert_non_null(strstr(begin, "CAST(`a``%` AS DOUBLE)"));
    assert_null(strstr(begin, "`v`"));
    assert_string_equal(strstr(end, "ALTER"),
                        "ALTER TABLE `d`.`t` DROP COLUMN lockstep_sort, ALGORITHM=COPY, "
                        "ORDER BY `n`, lockstep_sort");
    assert_false(ls_existing_rows_is_sort(begin, strlen(begin)));
    assert_true(ls_existing_rows_is_sort(end, strlen(end)));
    free(begin);
    free(end);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_needs),
        cmocka_unit_test(test_complete),
        cmocka_unit_test(test_sort),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
