/* What the text of a CREATE TABLE ... SELECT says about the columns of its table. */
#include "plugin/sql/new_columns.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static char text[512], seen[512];

static struct ls_statement parse(const char *rest)
{
    snprintf(text, sizeof(text), "CREATE OR REPLACE TABLE t %s", rest);
    seen[0] = '\0';
    return ls_statement_parse(&(struct ls_sql_text){text, strlen(text), 0});
}

static void see(const char *kind, const char *bytes, size_t len)
{
    const size_t used = strlen(seen);

    snprintf(seen + used, sizeof(seen) - used, "%s%.*s;", kind, (int)len, bytes);
}

static bool see_literal(const struct ls_column_literal *l)
{
    see(l->is_binary ? "binary " : l->is_hex ? "hex " : "", l->bytes, l->len);
    return false;
}

static uint32_t see_formula(const char *formula, size_t len)
{
    see("", formula, len);
    return 1;
}

static bool see_source(void *ctx, const struct ls_sql_name *table)
{
    see(table->db.size > 0 ? "." : "", table->name.at, table->name.size);
    return false;
}

static void finds_defaults_and_members(void **state)
{
    static const char *const cases[][2] = {
        {"(e ENUM('a', 'b''') DEFAULT 'a' COMMENT 'c', s SET(\"d\")) SELECT 'e'", "a;b';a;d;"},
        {"(v TEXT DEFAULT (CONCAT('a', 0x62)) CHECK (v <> 'c')) SELECT 1", "a;"},
        {"(b VARBINARY(2) DEFAULT 0x6162, c CHAR DEFAULT x'63') SELECT 1", "binary ab;hex c;"},
        {"(i INT DEFAULT 0x61, b BLOB DEFAULT x'62', g TEXT AS ('c')) SELECT 1", ""},
        {"COMMENT 'a' SELECT DEFAULT(c), 'b' FROM s", ""},
        {"(SELECT DEFAULT(c), x, 'b' FROM s)", ""},
        {"(c CHAR DEFAULT x'", ""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_statement st = parse(cases[i][0]);

        assert_false(ls_new_columns_have_literal(&st, see_literal));
        assert_string_equal(seen, cases[i][1]);
    }
}

static void finds_formulas_whose_values_are_kept(void **state)
{
    static const struct {
        const char *text, *formulas;
        uint32_t traits;
    } cases[] = {
        {"(g INT AS (f(a) / 7)STORED, h INT) SELECT (1 / 3) AS a", "(f(a) / 7);", 1},
        {"(g INT GENERATED ALWAYS AS (a), KEY k (b, `G`)) SELECT 1 a", "(a);", 1},
        {"(g INT AS (a)UNIQUE) SELECT 1 a", "(a);", 1},
        {"(g INT AS (a), KEY g (a)) SELECT 1 a", "(a);", 0},
        {"(g INT DEFAULT (CAST(a AS CHAR)) UNIQUE) SELECT 1 a", "", 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct ls_statement st = parse(cases[i].text);

        assert_int_equal(ls_new_columns_kept_formulas(&st, see_formula), cases[i].traits);
        assert_string_equal(seen, cases[i].formulas);
    }
}

static void knows_which_columns_may_be_copied(void **state)
{
    static const char *const copying[] = {
        "SELECT * FROM s", "SELECT s.*, 1 FROM s", "SELECT id, `Mood` AS m FROM s",
        "(SELECT m FROM (SELECT s.mood m FROM s) d)", "SELECT (SELECT 1), mood FROM s"};
    static const char *const others[] = {
        "SELECT id, COUNT(*), 2 * id FROM s WHERE mood = 'a' GROUP BY id, mood",
        "SELECT MAX(mood), 'mood', moody FROM s", "(mood INT) SELECT 1",
        "SELECT id, y AS mood, CONCAT(mood, '') mood FROM s",
        "SELECT id, (SELECT mood FROM s) m FROM t WHERE EXISTS (SELECT * FROM s)"};

    for (size_t i = 0; i < sizeof(copying) / sizeof(copying[0]); i++) {
        assert_true(ls_new_columns_may_copy(parse(copying[i]).body, "mood", 4));
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        assert_false(ls_new_columns_may_copy(parse(others[i]).body, "mood", 4));
    }
}

static void finds_the_tables_of_a_query(void **state)
{
    const struct ls_statement st = parse("SELECT x, f(d.a.x) FROM (a JOIN d.b ON y), (SELECT * "
                                         "FROM `c`) e WHERE z IN (SELECT z FROM g)");

    assert_false(ls_new_columns_have_source(st.body, see_source, NULL));
    assert_string_equal(seen, "a;.b;`c`;");
}

static void finds_names_that_need_their_quotes(void **state)
{
    assert_true(ls_new_columns_may_be_misread(parse("(`1e1` INT) SELECT 1 a").body));
    assert_true(ls_new_columns_may_be_misread(parse("SELECT 1 AS '_utf8' FROM s").body));
    assert_true(ls_new_columns_may_be_misread(parse("SELECT 0x1f").body));
    assert_false(ls_new_columns_may_be_misread(
        parse("(f DOUBLE DEFAULT 1e1) SELECT 0x1f AS `1e`, _utf8 'a' b FROM s WHERE v = '1e1'")
            .body));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(finds_defaults_and_members),
        cmocka_unit_test(finds_formulas_whose_values_are_kept),
        cmocka_unit_test(knows_which_columns_may_be_copied),
        cmocka_unit_test(finds_the_tables_of_a_query),
        cmocka_unit_test(finds_names_that_need_their_quotes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
