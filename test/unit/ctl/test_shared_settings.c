/* The rules for the settings that all nodes share. */
#include "plugin/settings/rules.h"

#include "gcomm/options/option_table.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void values_are_judged(void **state)
{
    static const struct {
        const char *name, *value;
        bool is_valid;
    } cases[] = {
        {"max_connections", "500", true},
        {"sql_mode", "", true},
        {"time_zone", "America/Port-au-Prince", true},
        {"optimizer_switch", "mrr=on,index_merge=off", true},
        {"max_statement_time", "0.000000", true},
        {"log.retention", "P3D", true},
        {"evs.suspect_timeout", "PT4.5S", true},
        {"performance_schema", "ON", true},
        {"max_statement_time", "0.001", false},
        {"max_allowed_packet", "1024", false},
        {"wsrep_sync_wait", "0", false},
        {"wsrep_sync_wait", "*", false},
        {"evs.suspect_timeout", "PT0.1S", false},
        {"log.retention", "P3D;log.sync=none", false},
        {"ack.level", "some", false},
        {"read.mode", "lease", false},
        {"back_log", "60.5", false},
        {"back_log", "", false},
        {"performance_schema", "ON --user=root", false},
        {"time_zone", "x'", false},
        {"time_zone", "x\\", false},
        {"time_zone", "x\ny", false},
        {"optimizer_x=1, GLOBAL read_only", "ON", false},
        {"log_slow_query_file", "x", false},
        {"init_connect", "", false},
        {"fc.other", "1", false},
        {"", "", false},
    };
    struct ls_error err;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        if ((ls_shared_check(cases[i].name, cases[i].value, &err) == LS_OK) != cases[i].is_valid) {
            fail_msg("%s=%s", cases[i].name, cases[i].value);
        }
    }
}

static void each_shared_option_is_as_its_table_says(void **state)
{
    struct ls_error err;

    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];

        if (ls_shared_is_allowed(def->name)) {
            assert_int_not_equal(def->type, LS_OPT_STRING);
            assert_int_equal(def->flags & (LS_OPT_TRIGGER | LS_OPT_UNUSED), 0);
            assert_int_equal(ls_shared_kind_of(def->name) == LS_SHARED_LIVE,
                             (def->flags & LS_OPT_DYNAMIC) != 0);
            assert_int_equal(ls_shared_check(def->name, def->initial, &err), LS_OK);
        }
    }
}

static void only_buffers_are_held_against_the_memory(void **state)
{
    struct ls_error err;

    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "900", 1000, &err), LS_OK);
    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "901", 1000, &err),
                     LS_E_INVAL);
    assert_int_equal(ls_shared_check_memory("innodb_buffer_pool_size", "901", 0, &err), LS_OK);
    assert_int_equal(ls_shared_check_memory("wait_timeout", "28800", 1000, &err), LS_OK);
}

static void spellings_of_one_value_are_the_same(void **state)
{
    assert_true(ls_shared_is_same("log.retention", "P3D", "PT259200.000000S"));
    assert_true(ls_shared_is_same("cert.log_conflicts", "yes", "ON"));
    assert_true(ls_shared_is_same("long_query_time", "0.5", "0.500000"));
    assert_false(ls_shared_is_same("log.retention", "P3D", "P2D"));
    assert_false(ls_shared_is_same("sql_mode", "", "ANSI_QUOTES"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_are_judged),
        cmocka_unit_test(each_shared_option_is_as_its_table_says),
        cmocka_unit_test(only_buffers_are_held_against_the_memory),
        cmocka_unit_test(spellings_of_one_value_are_the_same),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
