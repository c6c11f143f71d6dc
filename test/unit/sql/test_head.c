/* The cursor over tokens, and the head of a statement. */
#include "plugin/sql/head.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static void assert_tokens(const char *text, const char *wanted)
{
    char found[256] = "";

    for (struct ls_lexer s = ls_lexer_of(text); s.size > 0; ls_lexer_next(&s)) {
        const size_t used = strlen(found);
        snprintf(found + used, sizeof(found) - used, "%.*s|", (int)s.size, s.at);
    }
    assert_string_equal(found, wanted);
}

static void tokens_depend_on_their_context(void **state)
{
    assert_tokens(" /* a */ # b\n/*!50001 c*/ 2*/*d*/3", "c|2|*|3|");
    assert_tokens("1.0FOR 1e-1a .5b 1.c 1e d.1e1x", "1.0|FOR|1e-1|a|.5|b|1.|c|1e|d|.|1e1x|");
    assert_tokens("u@10.0.0.1, [a]]'b] \x83[", "u|@|10.0.0.1|,|[a]]'b]|\x83|[|");
}

static void patterns_match_only_keywords(void **state)
{
    struct ls_lexer s = ls_lexer_of("t.key @key `key` (key) key = 1 x");

    assert_true(ls_lexer_seek_outer(&s, "KEY"));
    assert_false(ls_lexer_skip(&s, "KEY = 2|KEY ? ? ? ?"));
    assert_true(ls_lexer_skip(&s, "KEY x|KEY = ?|KEY"));
    assert_string_equal(s.at, "x");
}

static void assert_head(const char *text, const char *wanted)
{
    const struct ls_statement st = ls_statement_of(text, strlen(text));
    char found[256];

    snprintf(found, sizeof(found), "%s|%s|%.*s|%.*s|%s", st.verb_word, st.target_word,
             (int)st.object.db.size, st.object.db.at, (int)st.object.name.size, st.object.name.at,
             st.body.at);
    assert_string_equal(found, wanted);
}

static void the_head_ends_behind_the_name(void **state)
{
    assert_head("alter online table if exists d /**/ . `t` force", "ALTER|TABLE|d|`t`|force");
    assert_head("CREATE UNIQUE INDEX i USING BTREE ON t (a)", "CREATE|INDEX||t|(a)");
    assert_head("CREATE DEFINER=user@event.server VIEW v AS", "CREATE|VIEW||v|AS");
    assert_head("CREATE DEFINER=u@ VIEW v AS", "CREATE|VIEW||v|AS");
    assert_head("DROP PACKAGE BODY p", "DROP|PACKAGE||p|");
    assert_head("ALTER SCHEMA CHARSET utf8", "ALTER|SCHEMA|||CHARSET utf8");
    assert_head("REPLACE DELAYED user (a)", "REPLACE|||user|(a)");
    assert_head("DROP USER u", "DROP|USER|||u");
    assert_head("\xa0"
                "DROP\xa0TABLE t\xa0",
                "DROP|TABLE||t\xa0|");
    assert_head("", "||||");
}

static void settings_are_passed(void **state)
{
    assert_head("SET STATEMENT a=1 FOR SET STATEMENT b=' FOR ' FOR TRUNCATE t", "TRUNCATE|||t|");
    assert_head("SET STATEMENT a=SUBSTR(1 FROM 1 FOR 1), b=@for FOR TRUNCATE t", "TRUNCATE|||t|");
    assert_head("/*!SET STATEMENT a=1.FOR*/ TRUNCATE t", "TRUNCATE|||t|");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tokens_depend_on_their_context),
        cmocka_unit_test(patterns_match_only_keywords),
        cmocka_unit_test(the_head_ends_behind_the_name),
        cmocka_unit_test(settings_are_passed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
