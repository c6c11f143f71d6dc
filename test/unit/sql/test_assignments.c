/* Which variables a text assigns, and in which scope. */
#include "plugin/sql/assignments.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define FOUND_SIZE 256

static void note(void *found, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    const size_t used = strlen(found);
    const char *letter = scope == LS_SET_SESSION     ? "s"
                         : scope == LS_SET_GLOBAL    ? "g"
                         : scope == LS_SET_STATEMENT ? "t"
                                                     : "p";

    snprintf((char *)found + used, FOUND_SIZE - used, "%s:%.*s ", letter, (int)name->size,
             name->at);
}

static void names_and_scopes(void **state)
{
    static const struct {
        const char *text;
        bool is_one;
        const char *found;
    } cases[] = {
        {"set a = 1, `b` := f(c, d), @e = @@f", true, "s:a s:b "},
        {"/*!40101 SET GLOBAL a = 1, b = 2, SESSION c = 3, d = 4 */", true, "g:a g:b s:c s:d "},
        {"SET @@global.a = 1, b = 2, @@c = 3, @@LOCAL.`d` = 4, @@GLOBAL . e = 5", true,
         "g:a s:b s:c s:d g:e "},
        {"SET STATEMENT a = 1, b = 2 FOR UPDATE t SET c = 3, d = 4", true, "t:a t:b "},
        {"SET STATEMENT a = 1 FOR SELECT b, c", true, "t:a "},
        {"SET STATEMENT a = 1 FOR CALL p()", true, "p:a "},
        {"SET STATEMENT a = 1 FOR SET b = 2", true, "t:a s:b "},
        {"DO ';SET a = 1'; SET b = 2; SET c = 3;", false, "s:b s:c "},
        {"BEGIN NOT ATOMIC DO 0; SET GLOBAL a = 1; END", true, ""},
        {"UPDATE t SET a = 1", false, ""},
        {"SET", false, ""},
        {"SET @@", false, ""},
        {"SET STATEMENT a = (", false, "p:a "},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char found[FOUND_SIZE] = "";

        ls_assignments_each(&(struct ls_sql_text){cases[i].text, strlen(cases[i].text), 0},
                            cases[i].is_one, note, found);
        assert_string_equal(found, cases[i].found);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(names_and_scopes)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
