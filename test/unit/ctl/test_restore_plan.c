/* Which directory a restore may fill, and which table it may replace. */
#include "plugin/ctl/cmd/restore/plan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static void test_dir(void **state)
{
    static const struct {
        struct ls_restore_dir_facts facts;
        enum ls_restore_action action;
        const char *refusal;
    } rows[] = {
        {{"/d", .exists = false}, .action = LS_RESTORE_CREATE},
        {{"/d", .exists = true}, .action = LS_RESTORE_FILL},
        {{"/d", .exists = true, .has_files = true}, .refusal = "/d is not empty"},
        {{"/d", .exists = true, .has_files = true, .unfinished = true}, .refusal = "unfinished"},
        {{"/d", .external_option = "o", .external_file = "/f"}, .refusal = "/f exists, where o"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        enum ls_restore_action action = LS_RESTORE_CREATE;
        struct ls_error err = {};
        enum ls_rc rc = ls_restore_plan_dir(&rows[i].facts, &action, &err);

        if (rows[i].refusal != NULL ? rc == LS_OK || strstr(err.text, rows[i].refusal) == NULL
                                    : rc != LS_OK || action != rows[i].action) {
            fail_msg("row %zu: action %d, '%s'", i, (int)action, err.text);
        }
    }
}

static void test_table(void **state)
{
    static const struct {
        struct ls_restore_table_facts facts;
        enum ls_restore_action action;
        const char *refusal;
    } rows[] = {
        {{"d", "t", .exists = false}, .action = LS_RESTORE_CREATE},
        {{"d", "t", .replace = true}, .action = LS_RESTORE_CREATE},
        {{"d", "t", .suspect = true}, .action = LS_RESTORE_CREATE},
        {{"d", "t", .exists = true}, .refusal = "d.t exists"},
        {{"d", "t", .exists = true, .replace = true}, .action = LS_RESTORE_REPLACE},
        {{"d", "t", .exists = true, .replace = true, .suspect = true}, .refusal = "cannot replace"},
        {{"d", "t", .exists = true, .replace = true, .is_view = true}, .refusal = "is a view"},
        {{"d", "t", .named_twice = true}, .refusal = "named twice"},
        {{"mysql", "t", .exists = true, .replace = true}, .refusal = "system database"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        enum ls_restore_action action = LS_RESTORE_CREATE;
        struct ls_error err = {};
        enum ls_rc rc = ls_restore_plan_table(&rows[i].facts, &action, &err);

        if (rows[i].refusal != NULL ? rc == LS_OK || strstr(err.text, rows[i].refusal) == NULL
                                    : rc != LS_OK || action != rows[i].action) {
            fail_msg("row %zu: action %d, '%s'", i, (int)action, err.text);
        }
    }
}

static void test_database(void **state)
{
    static const struct {
        struct ls_restore_database_facts facts;
        const char *refusal;
    } rows[] = {
        {{"d", .as = "e"}, nullptr},
        {{"d", .as = "e", .suspect = true}, nullptr},
        {{"d", .as = "e", .as_has_objects = true, .replace = true}, nullptr},
        {{"d", .as = "e", .as_has_objects = true}, "e exists"},
        {{"d", .as = "sys", .replace = true}, "sys is a system database"},
        {{"mysql", .as = "e"}, "mysql is a system database"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_error err = {};
        enum ls_rc rc = ls_restore_plan_database(&rows[i].facts, &err);

        if (rows[i].refusal != NULL ? rc == LS_OK || strstr(err.text, rows[i].refusal) == NULL
                                    : rc != LS_OK) {
            fail_msg("row %zu: '%s'", i, err.text);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_dir), cmocka_unit_test(test_table),
                                       cmocka_unit_test(test_database)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
