/* Which names of a definition get the new name of its database. */
#include "plugin/sql/db_names.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* A # in the text stands for the database, which must become a ~. */
static void check(const char *db, const char *marked, uint64_t mode, bool has_doubt)
{
    char text[400] = "", wanted[400] = "";
    size_t size = 0;

    for (size_t i = 0; marked[i] != '\0'; i++) {
        const bool is_db = marked[i] == '#';

        wanted[i] = is_db ? '~' : marked[i];
        memcpy(text + size, is_db ? db : &marked[i], is_db ? strlen(db) : 1);
        size += is_db ? strlen(db) : 1;
    }
    const struct ls_lexer name = ls_lexer_of(db);
    char from[40];

    (void)ls_lexer_unquote(&name, from, sizeof(from));
    const struct ls_db_changed c = ls_db_names_change(&(struct ls_sql_text){text, size, mode},
                                                      &(struct ls_db_change){from, "~", false});
    if ((c.doubt != NULL) != has_doubt) {
        fail_msg("%s: doubt %d", text, c.doubt != NULL);
    }
    assert_string_equal(c.text != NULL ? c.text : text, wanted);
    free(c.text);
}

static void test_only_a_database(void **state)
{
    check("shop", "SELECT #.f(1), #.t.c, #.t.* FROM a, # . t /* shop.t */ WHERE 'shop.t'", 0,
          false);
    check("shop", "SELECT @shop.t, x.shop.c, shops.t, SHOP.t, \"shop\" FROM #.t", 0, false);
    check("shop", "BEGIN DROP TEMPORARY TABLE IF EXISTS #.a, #.b; END", 0, false);
    check("`a``.b`", "(`id` int DEFAULT nextval(#.`s`))", 0, false);
    check("\"shop\"", "SELECT 'a\\' FROM #.t", LS_MODE_ANSI_QUOTES | LS_MODE_NO_BACKSLASH_ESCAPES,
          false);
}

static void test_also_a_table(void **state)
{
    static const char *const texts[] = {
        "SELECT shop.a, shop.b, #.shop.c, #.f(shop.d) FROM #.shop, #.t WHERE shop.a IN (1, shop.b)",
        "SELECT 1 FROM ((#.t shop JOIN #.u ON (shop.a = 1)) STRAIGHT_JOIN #.v), #.w",
        "SELECT STRAIGHT_JOIN shop.a FROM (SELECT shop.a, shop.b FROM shop) x ORDER BY 1, shop.a",
        "SELECT EXTRACT(DAY FROM shop.a), REPLACE(shop.a, shop.b, '') FROM shop GROUP BY 1, shop.a",
        "UPDATE IGNORE #.shop, #.t SET shop.a = 1, shop.b = NEXT VALUE FOR #.s",
        "INSERT INTO #.shop SELECT 1 FROM #.t ON DUPLICATE KEY UPDATE shop.a = 1, shop.b = 2",
        "BEGIN DECLARE shop ROW TYPE OF #.t; SELECT 1, 2 INTO shop.a, shop.b; CALL #.p; END",
        "BEGIN DELETE FROM shop USING #.shop, #.t; REPLACE #.t SET a = 1; TRUNCATE #.t; END",
        "(`shop` int DEFAULT nextval(#.`s`), b int DEFAULT setval(#.s, 1))",
    };

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        check("shop", texts[i], 0, false);
    }
    check("old", "IF old.a THEN INSERT INTO #.t VALUES (old.a, old.b); END IF", 0, false);
}

static void test_doubts(void **state)
{
    check("shop", "BEGIN EXECUTE IMMEDIATE 'DELETE FROM shop.t'; END", 0, true);
    check("shop", "BEGIN SET @d = 'shop'; PREPARE s FROM CONCAT('DROP TABLE ', @d); END", 0, true);
    check("shop", "CALL run('DELETE FROM\\n`shop`.t')", 0, true);
    check("shop", "CALL log('shop closed', 'me@shop.example')", 0, false);
    check("shop", "BEGIN EXECUTE IMMEDIATE 'DELETE FROM workshop.t'; END", 0, false);
    check("shop", "BEGIN DROP DATABASE shop; END", 0, true);
    check("shop", "BEGIN CREATE TABLE shop LIKE shop.t; END", 0, true);
    check("shop", "AS shop INT; BEGIN shop.p; END", LS_MODE_ORACLE, true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_only_a_database),
                                       cmocka_unit_test(test_also_a_table),
                                       cmocka_unit_test(test_doubts)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
