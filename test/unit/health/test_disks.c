/* When a disk counts as low on space, and when it will be full. */
#include "gcomm/engine/disk_trend.h"
#include "plugin/problems/disk_rows.h"
#include "plugin/problems/disks.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define MIB (UINT64_C(1) << 20)
#define GIB (UINT64_C(1) << 30)

static void test_levels(void **state)
{
    static const struct {
        struct ls_report_disk disk;
        enum ls_disk_level level;
    } cases[] = {
        {{150 * MIB, 5 * GIB, .holds = LS_DISK_DATA}, LS_DISK_LOW},
        {{600 * MIB, 5 * GIB, .holds = LS_DISK_DATA}, LS_DISK_AMPLE},
        {{900 * MIB, 252 * GIB, .holds = LS_DISK_BINLOG}, LS_DISK_LOW},
        {{2 * GIB, 252 * GIB, .holds = LS_DISK_DATA}, LS_DISK_AMPLE},
        {{20 * GIB, 252 * GIB, .full_in_s = 80000}, LS_DISK_LOW},
        {{20 * GIB, 252 * GIB, .full_in_s = 90000}, LS_DISK_AMPLE},
        {{80 * GIB, 252 * GIB, .full_in_s = 3600}, LS_DISK_AMPLE},
        {{200 * MIB, 400 * MIB, .holds = LS_DISK_DATA}, LS_DISK_AMPLE},
        {{150 * MIB, 400 * MIB, .holds = LS_DISK_DATA}, LS_DISK_LOW},
        {{50 * MIB, 100 * MIB, .holds = LS_DISK_LOG}, LS_DISK_AMPLE},
        {{20 * MIB, 100 * MIB, .holds = LS_DISK_LOG}, LS_DISK_LOW},
        {{80 * MIB, 5 * GIB, .full = true, .path = "/\xff\n"}, LS_DISK_FULL},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        json_auto_t *row = json_object();

        ls_disk_rows_set(row,
                         &(struct ls_report_disks){
                             .count = 2, .at = {{5 * GIB, 900 * GIB, .path = "/"}, cases[i].disk}});
        assert_int_equal(ls_disk_level(ls_disks_worst(row)), cases[i].level);
    }
}

/* The free GiB of every tenth minute, up to a 0. */
static uint32_t minutes_left(const unsigned *samples)
{
    struct disk_trend t = {};
    uint32_t seconds = 0;

    for (int64_t minute = 0; samples[minute / 10] != 0; minute++) {
        seconds = engine_disk_trend_follow(&t, minute * 60000000, samples[minute / 10] * GIB);
    }
    return seconds / 60;
}

static void test_trend(void **state)
{
    assert_int_equal(minutes_left((unsigned[]){9, 8, 7, 0}), 0);
    assert_int_equal(minutes_left((unsigned[]){9, 8, 7, 6, 0}), 60);
    assert_int_equal(minutes_left((unsigned[]){90, 90, 6, 6, 0}), 0);
    assert_int_equal(minutes_left((unsigned[]){9, 8, 7, 20, 19, 0}), 190);
    assert_int_equal(minutes_left((unsigned[]){12, 11, 10, 9, 8, 7, 6, 6, 6, 6, 0}), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_levels), cmocka_unit_test(test_trend)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
