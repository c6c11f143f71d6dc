/* How lockstepctl alter reads a change and a table's name. */
#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cmd/alter/change.h"
#include "plugin/sql/charsets.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static void finds_renamed_and_dropped_columns(void **state)
{
    static const char *const cases[][2] = {
        {"change a b int, DROP c", "[[\"a\",\"b\"],[\"c\"]]"},
        {"CHANGE COLUMN IF EXISTS `a``,` `to` INT", "[[\"a`,\",\"to\"]]"},
        {"RENAME COLUMN IF EXISTS a TO b,DROP COLUMN IF EXISTS t.c", "[[\"a\",\"b\"],[\"c\"]]"},
        {"DROP `key`, DROP period, DROP system", "[[\"key\"],[\"period\"],[\"system\"]]"},
        {"DROP KEY a, DROP PRIMARY KEY, DROP CONSTRAINT c, DROP PERIOD FOR p", "[]"},
        {"ALTER a DROP DEFAULT, RENAME INDEX a TO b", "[]"},
        {"ADD x ENUM('a\\', DROP b', \"''\", ') , DROP c') /* , DROP d */ # , DROP e", "[]"},
        {"ADD x INT DEFAULT (1--1), DROP y", "[[\"y\"]]"},
        {"DROP", "[[\"\"]]"},
        {"CHANGE a.", "[[\"a\",\"\"]]"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct ls_alter_change c;
        const char *why;
        assert_int_equal(ls_alter_change_read(cases[i][0], &c, &why), LS_ALTER_READ);
        char *found = json_dumps(c.columns, JSON_COMPACT);
        assert_string_equal(found, cases[i][1]);
        free(found);
        ls_alter_change_free(&c);
    }
}

static void sorts_the_clauses(void **state)
{
    struct ls_alter_change c;
    const char *why;

    assert_int_equal(
        ls_alter_change_read("\xef\xbb\xbf DROP INDEX i ,ADD a\r\n INT/**/COMMENT 'x  y',"
                             "DROP FOREIGN KEY f, AUTO_INCREMENT=5 -- note\r\n"
                             "PARTITION BY KEY (a, b);\r\n",
                             &c, &why),
        LS_ALTER_READ);
    assert_string_equal(c.text.text, "DROP INDEX i, ADD a INT COMMENT 'x  y', DROP FOREIGN KEY f, "
                                     "AUTO_INCREMENT=5 PARTITION BY KEY (a, b)");
    assert_string_equal(c.index_drops.text, "DROP INDEX i");
    assert_string_equal(c.rest.text, "ADD a INT COMMENT 'x  y', AUTO_INCREMENT=5");
    assert_null(strstr(c.for_copy.text, "FOREIGN"));
    assert_true(c.partitions && c.sets_counter);
    ls_alter_change_free(&c);

    assert_int_equal(ls_alter_change_read("MODIFY id INT AUTO_INCREMENT FIRST", &c, &why),
                     LS_ALTER_READ);
    assert_false(c.partitions || c.sets_counter);
    ls_alter_change_free(&c);
}

static void assert_reading(const char *text, enum ls_alter_reading wanted)
{
    struct ls_alter_change c;
    const char *why = NULL;

    if (ls_alter_change_read(text, &c, &why) != wanted || why == NULL) {
        fail_msg("%s: %s", text, why != NULL ? why : "accepted");
    }
    ls_alter_change_free(&c);
}

static void rejects_what_is_no_list_of_clauses(void **state)
{
    static const char *const cases[] = {"",
                                        " ; ",
                                        "ADD a INT,",
                                        ",FORCE",
                                        "FORCE; DROP TABLE t",
                                        "ADD a CHAR(1",
                                        ")(",
                                        "COMMENT '",
                                        "COMMENT '\\",
                                        "DROP `a",
                                        "FORCE /*",
                                        "/*! RENAME TO u */",
                                        "/*M! */",
                                        "ALTER TABLE t FORCE",
                                        "NOWAIT RENAME TO u"};

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_reading(cases[i], LS_ALTER_INVALID);
    }
}

static void refuses_what_must_not_run_on_a_copy(void **state)
{
    static const char *const cases[] = {"EXCHANGE PARTITION p WITH TABLE u",
                                        "CONVERT TABLE u TO PARTITION p VALUES IN (1)",
                                        "CONVERT PARTITION p TO TABLE u",
                                        "drop/**/partition p",
                                        "TRUNCATE PARTITION ALL",
                                        "DISCARD TABLESPACE",
                                        "FORCE, RENAME u",
                                        "RENAME TO u",
                                        "ORDER BY a",
                                        "FORCE, ALGORITHM=COPY",
                                        "ADD (a INT REFERENCES u (id))",
                                        "ADD SYSTEM VERSIONING",
                                        "PARTITION BY KEY () (PARTITION p DATA DIRECTORY '/x')"};

    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_reading(cases[i], LS_ALTER_UNSUPPORTED);
    }
}

static void splits_names(void **state)
{
    static const char *const good[][3] = {
        {"a.b", "a", "b"}, {"`a.``b`.c d", "a.`b", "c d"}, {"my-db.`.`", "my-db", "."}};
    static const char *const bad[] = {"", "a", "a.", ".b", "a.b.c", "`a.b", "`a`b.c", "``.b"};
    char *db, *table;

    for (size_t i = 0; i < COUNT(good); i++) {
        assert_true(ls_ctl_split_table_name(good[i][0], &db, &table));
        assert_string_equal(db, good[i][1]);
        assert_string_equal(table, good[i][2]);
        free(db);
        free(table);
    }
    for (size_t i = 0; i < COUNT(bad); i++) {
        assert_false(ls_ctl_split_table_name(bad[i], &db, &table));
    }
}

static void spells_out_utf8(void **state)
{
    static const char *const cases[][2] = {
        {"ADD utf8 TEXT CHARSET UTF8 COLLATE utf8_bin", "ADD utf8 TEXT CHARSET @ COLLATE @_bin"},
        {"ADD (a TEXT char set 'utf8')", "ADD (a TEXT char set '@')"},
        {"CONVERT TO CHARACTER SET `utf8`", "CONVERT TO CHARACTER SET `@`"},
        {"DEFAULT CHARSET = utf8 COLLATE=\"utf8_bin\"", "DEFAULT CHARSET = @ COLLATE=\"@_bin\""},
        {"ADD CHECK (CONVERT(a USING utf8) > _utf8'')", "ADD CHECK (CONVERT(a USING @) > _@'')"},
        {"ADD CHECK (charset = 'utf8'), CHARSET=utf8", "ADD CHECK (charset = 'utf8'), CHARSET=@"},
        {"CHARSET utf8mb3 COLLATE utf8mb3_bin COMMENT 'CHARSET utf8'", NULL},
        {"CHANGE charset utf8 INT, CHANGE COLUMN charset utf8 INT", NULL},
        {"CHANGE IF EXISTS charset utf8 INT, CHANGE t.collate utf8_bin INT", NULL},
        {"ADD `_utf8` SET('utf8') DEFAULT 'utf8', DROP t._utf8", NULL},
        {"COLLATE '", NULL},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ls_lexer s = ls_lexer_of(cases[i][0]);
        struct ls_edit c = {.upto = cases[i][0]};

        ls_charsets_spell_utf8(&c, s, "@");
        char *changed = ls_edit_finish(&c, s.end, &(size_t){});
        assert_string_equal(changed != NULL ? changed : cases[i][0], cases[i][cases[i][1] != NULL]);
        free(changed);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(finds_renamed_and_dropped_columns),
        cmocka_unit_test(sorts_the_clauses),
        cmocka_unit_test(rejects_what_is_no_list_of_clauses),
        cmocka_unit_test(refuses_what_must_not_run_on_a_copy),
        cmocka_unit_test(splits_names),
        cmocka_unit_test(spells_out_utf8),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
