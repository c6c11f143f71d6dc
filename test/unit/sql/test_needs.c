/* The statements that a plain server's applier refuses. */
#include "plugin/sql/needs.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define TEXT(string) (&(struct ls_sql_text){string, strlen(string), 0})

static void sequences_need_a_cache_and_an_increment(void **state)
{
    assert_true(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE s")));
    assert_true(ls_needs_cached_sequence(TEXT("create or replace sequence d.s cache 10 start 0")));
    assert_true(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE s INCREMENT BY -10 CACHE=05")));
    assert_true(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE nocache COMMENT 'NOCACHE'")));
    assert_true(ls_needs_cached_sequence(TEXT("SET STATEMENT a=0 FOR CREATE SEQUENCE s CACHE")));
    assert_false(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE IF NOT EXISTS s NOCACHE")));
    assert_false(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE s CACHE = 00")));
    assert_false(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE s INCREMENT BY 0 CACHE 9")));
    assert_false(ls_needs_cached_sequence(TEXT("CREATE SEQUENCE s increment=-0")));
    assert_false(ls_needs_cached_sequence(TEXT("CREATE TEMPORARY SEQUENCE s")));
    assert_false(ls_needs_cached_sequence(TEXT("ALTER SEQUENCE s CACHE 10")));
    assert_false(ls_needs_cached_sequence(TEXT("")));
}

static void functions_need_trust_unless_declared_harmless(void **state)
{
    assert_true(ls_needs_trusted_creator(TEXT("CREATE FUNCTION f() RETURNS INT RETURN 'NO SQL'")));
    assert_true(
        ls_needs_trusted_creator(TEXT("CREATE FUNCTION f() RETURNS INT NOT DETERMINISTIC")));
    assert_true(ls_needs_trusted_creator(TEXT("ALTER FUNCTION f NO SQL MODIFIES SQL DATA")));
    assert_false(ls_needs_trusted_creator(TEXT("CREATE FUNCTION f() RETURNS INT DETERMINISTIC")));
    assert_false(ls_needs_trusted_creator(TEXT("CREATE FUNCTION f() RETURNS INT READS SQL DATA")));
    assert_false(ls_needs_trusted_creator(TEXT("CREATE FUNCTION f RETURNS STRING SONAME 'f.so'")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sequences_need_a_cache_and_an_increment),
        cmocka_unit_test(functions_need_trust_unless_declared_harmless),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
