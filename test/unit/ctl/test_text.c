/* Quoting for SQL and the shell, and text made safe for terminals and JSON. */
#include "plugin/ctl/cli/text.h"

#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void expect_text(struct ls_ctl_buf *b, const char *wanted)
{
    assert_string_equal(ls_ctl_buf_text(b), wanted);
    ls_ctl_buf_free(b);
}

static void test_sql_escapes_by_context(void **state)
{
    const char *name = "a`b'c\\%s";
    struct ls_ctl_buf b = {};

    ls_ctl_buf_sql(&b, "`%s` '%s' %s", name, name, "x = 'y'");
    expect_text(&b, "`a``b'c\\%s` 'a`b''c\\\\%s' x = 'y'");
    ls_ctl_buf_sql(&b, "'it\\'s `%s`' `'%s'` '\\\\' %s", "'`", "'`", "'");
    expect_text(&b, "'it\\'s `''``' `''``'` '\\\\' '");
    ls_ctl_buf_sql(&b, "%d %lld %zu %.1f '%s%%'", -1, 1LL << 40, (size_t)7, 0.5, "'");
    expect_text(&b, "-1 1099511627776 7 0.5 '''%'");
    ls_ctl_buf_hex(&b, "\0\xff", 2);
    expect_text(&b, "X'00FF'");
}

static void test_shell_words(void **state)
{
    struct ls_ctl_buf b = {};

    ls_ctl_buf_shell(&b, "/var/lib/mysql");
    expect_text(&b, "/var/lib/mysql");
    ls_ctl_buf_shell(&b, "it's $(x)");
    expect_text(&b, "'it'\\''s $(x)'");
    ls_ctl_buf_shell(&b, "");
    expect_text(&b, "''");
}

static void test_safe_for_a_terminal(void **state)
{
    static const char *const cases[][2] = {
        {"n\xc3\xa4 \xf0\x9f\x98\x80", "n\xc3\xa4 \xf0\x9f\x98\x80"},
        {"\033[2J\n\x7f", "\\x1b[2J\\x0a\\x7f"},
        {"n\xe4", "n\\xe4"},                 /* Latin-1 */
        {"\xc2\x9b", "\\xc2\\x9b"},          /* the 8-bit escape */
        {"\xc0\xaf", "\\xc0\\xaf"},          /* overlong */
        {"\xed\xa0\x80", "\\xed\\xa0\\x80"}, /* a surrogate */
        {"\xe2\x82", "\\xe2\\x82"},          /* cut short */
    };
    struct ls_ctl_buf b = {};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        ls_ctl_buf_safe(&b, cases[i][0], strlen(cases[i][0]));
        expect_text(&b, cases[i][1]);
    }
}

static void test_any_bytes_become_json(void **state)
{
    json_t *text = ls_ctl_json_text("\xc3\xa4\xe4\n");

    assert_string_equal(json_string_value(text), "\xc3\xa4\\xe4\n");
    assert_true(json_is_null(ls_ctl_json_text(NULL)));
    json_decref(text);
}

static void test_numbers(void **state)
{
    json_t *o =
        json_loads("{\"a\":\"-12\",\"b\":\"18446744073709551615\",\"c\":\"\",\"d\":1e30}", 0, NULL);

    assert_int_equal(ls_ctl_json_number(o, "a", 5), -12);
    assert_int_equal(ls_ctl_json_number(o, "b", 5), 5);
    assert_int_equal(ls_ctl_json_number(o, "c", 5), 5);
    assert_int_equal(ls_ctl_json_number(o, "d", 5), 5);
    assert_string_equal(ls_ctl_bytes(1536).text, "1.5 KiB");
    assert_string_equal(ls_ctl_duration(185000000).text, "3 min 5 s");
    json_decref(o);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_sql_escapes_by_context),
        cmocka_unit_test(test_shell_words),
        cmocka_unit_test(test_safe_for_a_terminal),
        cmocka_unit_test(test_any_bytes_become_json),
        cmocka_unit_test(test_numbers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
