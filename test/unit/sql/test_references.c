/* The foreign keys that are read from a table's definition. */
#include "plugin/sql/references.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define FOUND_SIZE 256

static const char table[] =
    "CREATE TABLE `FOREIGN KEY` (\n"
    "  `a` int(11) COMMENT 'it''s \\\\ no FOREIGN KEY (`a`) REFERENCES `p` (`a`)',\n"
    "  CONSTRAINT `1` FOREIGN KEY (`a`) REFERENCES `p` (`x`) ON DELETE NO ACTION,\n"
    "  CONSTRAINT `2` FOREIGN KEY (`a`, `b\\`) REFERENCES `d`.`q``` (`x`, `y`) ON DELETE NO ACTION "
    "ON UPDATE SET NULL\n"
    ") ENGINE=InnoDB";

static void add_name(char *found, const struct ls_lexer *name, const char *then)
{
    char text[16] = "";

    if (name->size > 0) {
        (void)ls_lexer_unquote(name, text, sizeof(text));
    }
    snprintf(found + strlen(found), FOUND_SIZE - strlen(found), "%s%s", text, then);
}

static void describe(void *found, const struct ls_reference *r)
{
    for (size_t i = 0; i < r->count; i++) {
        add_name(found, &r->child_columns[i], "=");
        add_name(found, &r->parent_columns[i], " ");
    }
    add_name(found, &r->parent.db, ".");
    add_name(found, &r->parent.name, r->cascades ? " cascades;" : ";");
}

static void test_each_key_is_found_and_nothing_in_quotes(void **state)
{
    char found[FOUND_SIZE] = "";

    assert_true(ls_references_each(table, strlen(table), describe, found));
    assert_string_equal(found, "a=x .p;a=x b\\=y d.q` cascades;");
}

static void test_an_unknown_form_fails(void **state)
{
    static const char *const texts[] = {"(FOREIGN KEY (a) REFERENCES p (x) ON DELETE SET DEFAULT)",
                                        "(FOREIGN KEY (a) REFERENCES p (x) NOT ENFORCED)",
                                        "(FOREIGN KEY (a, b) REFERENCES p (x))",
                                        "(FOREIGN KEY (a) REFERENCES p)"};
    char found[FOUND_SIZE] = "";

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        assert_false(ls_references_each(texts[i], strlen(texts[i]), describe, found));
    }
    assert_string_equal(found, "");
}

static void test_a_cut_definition_fails(void **state)
{
    const size_t first = (size_t)(strchr(table, '(') - table) + 1;

    for (size_t len = first; len <= (size_t)(strrchr(table, ')') - table); len++) {
        char found[FOUND_SIZE] = "";

        assert_false(ls_references_each(table, len, describe, found));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_key_is_found_and_nothing_in_quotes),
        cmocka_unit_test(test_an_unknown_form_fails),
        cmocka_unit_test(test_a_cut_definition_fails),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
