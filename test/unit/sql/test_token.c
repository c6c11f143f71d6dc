/* Tests the SQL tokenizer against MariaDB's lexical rules. */
#include "plugin/sql/token.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

/* Each token as the letter of its kind, a '?' if it is unclosed, and its text in brackets. */
static const char *tokens_of(const char *text, enum ls_sql_backslash backslash)
{
    static char out[512];
    const char *end = text + strlen(text);
    size_t used = 0;

    out[0] = '\0';
    while (text < end) {
        struct ls_sql_token t = ls_sql_token_at(text, end, backslash);

        assert_in_range(t.size, 1, (size_t)(end - text));
        used += (size_t)snprintf(out + used, sizeof(out) - used, "%c%s[%.*s]", "-bcxwqm"[t.kind],
                                 t.unclosed ? "?" : "", (int)t.size, text);
        text += t.size;
    }
    assert_int_equal(ls_sql_token_at(end, end, backslash).kind, LS_SQL_END);
    return out;
}

static void text_is_split(void **state)
{
    static const char *const cases[][2] = {
        {"a$1 \t\xc3\xa9_.(", "w[a$1]b[ \t]w[\xc3\xa9_]m[.]m[(]"},
        {"`a``b`'c''d'\"\"", "q[`a``b`]q['c''d']q[\"\"]"},
        {"'a\\'b'`c\\`", "q['a\\'b']q[`c\\`]"},
        {"'a''", "q?['a'']"},
        {"'a\\", "q?['a\\]"},
        {"1--1", "w[1]m[-]m[-]w[1]"},
        {"--\ta\n#b\n--", "c[--\ta]b[\n]c[#b]b[\n]c[--]"},
        {"/*/ ' */2*/**/", "c[/*/ ' */]w[2]m[*]c[/**/]"},
        {"/* a", "c?[/* a]"},
        {"/*!50001a*//*M!b", "x[/*!50001]w[a]m[*]m[/]x[/*M!]w[b]"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_string_equal(tokens_of(cases[i][0], LS_SQL_BACKSLASH_ESCAPES), cases[i][1]);
    }
    assert_string_equal(tokens_of("'a\\'b", LS_SQL_BACKSLASH_PLAIN), "q['a\\']w[b]");
}

static void nothing_past_the_end_counts(void **state)
{
    const char *quoted = "'a''b'", *comment = "/*!";

    (void)state;
    assert_false(ls_sql_token_at(quoted, quoted + 3, LS_SQL_BACKSLASH_PLAIN).unclosed);
    assert_int_equal(ls_sql_token_at(comment, comment + 1, LS_SQL_BACKSLASH_PLAIN).kind,
                     LS_SQL_MARK);
    assert_true(ls_sql_token_at(comment, comment + 2, LS_SQL_BACKSLASH_PLAIN).unclosed);
}

static void quotes_are_removed(void **state)
{
    static const char *const cases[][2] = {
        {"plain", "plain"},
        {"`a``b\\n`", "a`b\\n"},
        {"\"a\"\"b``\"", "a\"b``"},
        {"'a\\'b\\_'", "a'b\\_"},
        {"``", ""},
        {"`", ""},
    };
    char out[16];

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        size_t length = ls_sql_unquote(cases[i][0], strlen(cases[i][0]), LS_SQL_BACKSLASH_ESCAPES,
                                       out, sizeof(out));
        assert_string_equal(out, cases[i][1]);
        assert_int_equal(length, strlen(cases[i][1]));
    }
    assert_int_equal(ls_sql_unquote("'a\\bc'", 6, LS_SQL_BACKSLASH_PLAIN, out, 3), 4);
    assert_string_equal(out, "a\\");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(text_is_split),
        cmocka_unit_test(quotes_are_removed),
        cmocka_unit_test(nothing_past_the_end_counts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
