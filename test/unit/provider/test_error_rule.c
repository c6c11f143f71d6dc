/* Which errors of an applier go to the vote. */
#include "plugin/provider/apply/error_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static void test_errors(void **state)
{
    static const struct {
        unsigned code;
        enum ls_error_cause cause;
        const char *message;
    } rows[] = {
        {1062, LS_CAUSE_DATA, "Duplicate entry 'x, Error_code: 1114;' for key 'PRIMARY'"},
        {1032, LS_CAUSE_DATA, "Can't find record in 't'"},
        {1452, LS_CAUSE_DATA, "Cannot add or update a child row"},
        {1146, LS_CAUSE_DATA, "Table 'd.t' doesn't exist"},
        {1064, LS_CAUSE_DATA, "You have an error in your SQL syntax"},
        {1067, LS_CAUSE_DATA, "Invalid default value for 'c'"},
        {1291, LS_CAUSE_DATA, "Column 'c' has duplicated value '?' in ENUM"},
        {4038, LS_CAUSE_DATA, "Syntax error in JSON text in argument 1"},
        {1286, LS_CAUSE_LOCAL, "Unknown storage engine 'ARCHIVE'"},
        {1273, LS_CAUSE_LOCAL, "Unknown collation: 'utf8mb4_0900_ai_ci'"},
        {1296, LS_CAUSE_DATA, "Got error 193 '`d`.`t1`, CONSTRAINT `k28`' from InnoDB"},
        {1005, LS_CAUSE_DATA, "Can't create table `d`.`t28` (errno: 150 \"Foreign key\")"},
        {1005, LS_CAUSE_LOCAL, "Can't create table `d`.`t150` (errno: 28 \"No space left\")"},
        {1030, LS_CAUSE_LOCAL, "Got error 28 \"No space left on device\" from storage engine Aria"},
        {1030, LS_CAUSE_LOCAL, "Got error 29 \"Illegal seek\" from storage engine MyISAM"},
        {1030, LS_CAUSE_LOCAL, "Got error 168 \"Unknown (generic) error\" from storage engine"},
        {1180, LS_CAUSE_LOCAL, "Got error 6 \"No such device or address\" during COMMIT"},
        {1180, LS_CAUSE_LOCAL, ""},
        {1105, LS_CAUSE_LOCAL, "Unknown error"},
        {1969, LS_CAUSE_LOCAL, "Query execution was interrupted (max_statement_time exceeded)"},
        {1205, LS_CAUSE_LOCAL, "Lock wait timeout exceeded"},
        {1213, LS_CAUSE_LOCAL, "Deadlock found when trying to get lock"},
        {1114, LS_CAUSE_LOCAL, "The table 't' is full"},
        {9999, LS_CAUSE_LOCAL, "an error of a later server"},
        {1030, LS_CAUSE_DAMAGE, "Got error 194 \"Tablespace is missing\" from storage engine"},
        {29, LS_CAUSE_LOCAL, "File 'ML_2' not found (Errcode: 28 \"No space left on device\")"},
        {29, LS_CAUSE_DAMAGE, "File 't28.MYD' not found (Errcode: 2 \"No such file\")"},
        {1712, LS_CAUSE_DAMAGE, "Index k is corrupted"},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (ls_error_cause_of(rows[i].code, rows[i].message) != rows[i].cause) {
            fail_msg("error %u: %s", rows[i].code, rows[i].message);
        }
    }
}

static void test_shortages(void **state)
{
    assert_true(ls_error_is_shortage(1114, "The table 't' is full"));
    assert_true(ls_error_is_shortage(1030, "Got error 28 from storage engine Aria"));
    assert_false(ls_error_is_shortage(1030, "Got error 5 from storage engine Aria"));
    assert_false(ls_error_is_shortage(1105, "Unknown error"));
}

static void test_ddl(void **state)
{
    assert_true(ls_error_is_of_system(1878, "Temporary file write failure"));
    assert_true(ls_error_is_of_system(1005, "Can't create table `d`.`t150` (errno: 24)"));
    assert_true(ls_error_is_of_system(1030, "Got error 168 \"Unknown\" from storage engine"));
    assert_true(ls_error_is_of_system(6, "Error on delete of './d/t.frm'"));
    assert_true(ls_error_is_of_system(1025, "Error on rename of 'a' (errno: 28 \"No space\")"));
    assert_true(ls_error_is_of_system(1004, "Kann Datei 't' nicht (Fehler: 13 \"Denied\")"));
    assert_false(ls_error_is_of_system(1025, "Error on rename of 'a' (errno: 150 \"Key\")"));
    assert_false(ls_error_is_of_system(1133, "Can't find any matching row in the user table"));
    assert_false(ls_error_is_of_system(1286, "Unknown storage engine 'a28 \"b'"));
}

static enum ls_error_cause cause_of(const char *report)
{
    return ls_error_cause_of_report(report, strlen(report));
}

static void test_reports(void **state)
{
    assert_int_equal(cause_of("Column 1 cannot be converted, Error_code: 1677;"), LS_CAUSE_DATA);
    assert_int_equal(cause_of(" a, Error_code: 1032; b, Error_code: 1026;"), LS_CAUSE_LOCAL);
    assert_int_equal(cause_of(" a, Error_code: 1712; b, Error_code: 1032;"), LS_CAUSE_DAMAGE);
    assert_int_equal(cause_of("random bytes"), LS_CAUSE_LOCAL);
    assert_int_equal(cause_of("cut off, Error_code: "), LS_CAUSE_LOCAL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_errors),
        cmocka_unit_test(test_shortages),
        cmocka_unit_test(test_ddl),
        cmocka_unit_test(test_reports),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
