/* A script gives the same statements wherever it is cut into pieces. */
#include "plugin/sql/client_script.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct ls_client_script script;

/* `wanted` has LINE:STATEMENT| for each, and then an unfinished one. */
static void assert_splits(const char *text, const char *wanted)
{
    const size_t len = strlen(text);

    for (size_t step = 1; step <= len; step += 7) {
        char found[512] = "", *end = found;

        memset(&script, 0, offsetof(struct ls_client_script, text));
        for (size_t taken = 0, given = 0; given < len;) {
            given = given + step < len ? given + step : len;
            do {
                taken += ls_client_script_feed(&script, text + taken, given - taken, given == len);
                if (script.is_complete) {
                    end += sprintf(end, "%" PRIu64 ":%.200s|", script.first_line, script.text);
                }
            } while (script.is_complete);
        }
        memcpy(end, script.text, script.len);
        end[script.len] = '\0';
        assert_string_equal(found, wanted);
    }
}

static void quotes_and_comments_hide_delimiters(void **)
{
    assert_splits("DO 'a;\\';', \"b;\n\", `c\\`;;\nDO 'it''s;'; DO 1--1;",
                  "1:DO 'a;\\';', \"b;\n\", `c\\`|3:DO 'it''s;'|3:DO 1--1|");
    assert_splits("-----it's\n# it's;\n/* it's;\n*/ DO/*;*/1 -- it's;\n; /*!40101 SET a=1 */;",
                  "4:DO 1  \n|5:/*!40101 SET a=1 */|");
    assert_splits("DO 1; DO 'is cut short; and ends here, in a quote\\",
                  "1:DO 1|DO 'is cut short; and ends here, in a quote\\");
}

static void commands_end_with_their_line(void **)
{
    assert_splits(
        "\xef\xbb\xbf/*M!999999\\- enable the sandbox mode */\r\nuse a\r\nDelimiter ;;\r\n"
        "BEGIN DO 1; END;;\r\nDELIMITER ;\r\nUSE b; DO 2;\r\nsource c.sql",
        "2:use a\r|4:BEGIN DO 1; END|6:USE b|6:DO 2|7:source c.sql|");
}

static void only_the_start_of_a_long_statement_is_kept(void **)
{
    const size_t len = LS_SCRIPT_KEPT_MAX + 100;
    char *text = malloc(len);

    memset(text, 'x', len);
    text[0] = text[len - 2] = '\'';
    text[len - 1] = ';';
    memset(&script, 0, sizeof(script));
    assert_int_equal(ls_client_script_feed(&script, text, len, true), len);
    assert_true(script.is_complete);
    assert_int_equal(script.size, len - 1);
    assert_int_equal(strlen(script.text), LS_SCRIPT_KEPT_MAX);
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(quotes_and_comments_hide_delimiters),
        cmocka_unit_test(commands_end_with_their_line),
        cmocka_unit_test(only_the_start_of_a_long_statement_is_kept),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
