/* The size limit of a log without gcache.size. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "gcomm/engine/retention.h"

#define GB UINT64_C(1000000000)
#define GIB (UINT64_C(1) << 30)

static void the_limit_does_not_depend_on_how_much_of_it_is_used(void **state)
{
    assert_int_equal(engine_retention_share(0, 500 * GB, 1000 * GB, 20), 100 * GB);
    assert_int_equal(engine_retention_share(100 * GB, 400 * GB, 1000 * GB, 20), 100 * GB);
}

static void the_log_gives_way_to_other_files(void **state)
{
    assert_int_equal(engine_retention_share(100 * GB, 100 * GB, 1000 * GB, 20), 40 * GB);
    assert_int_equal(engine_retention_share(40 * GB, 70 * GB, 1000 * GB, 20), 10 * GB);
    assert_int_equal(engine_retention_share(10 * GB, 80 * GB, 1000 * GB, 20), 0);
}

static void a_small_disk_keeps_a_gibibyte_free(void **state)
{
    assert_int_equal(engine_retention_share(0, 2 * GIB, 2 * GIB, 90), GIB);
    assert_int_equal(engine_retention_share(0, GIB, 2 * GIB, 90), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_limit_does_not_depend_on_how_much_of_it_is_used),
        cmocka_unit_test(the_log_gives_way_to_other_files),
        cmocka_unit_test(a_small_disk_keeps_a_gibibyte_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
