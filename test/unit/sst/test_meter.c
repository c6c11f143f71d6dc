/* The progress of a state transfer: rate, time left and text; and the size of a data directory. */
#include "sst/transport/data_size.h"
#include "sst/transport/meter.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SECOND INT64_C(1000000)
#define MIB ((uint64_t)1 << 20)

static void assert_text(const struct ls_meter *m, const char *wanted)
{
    char text[LS_METER_TEXT_SIZE];

    assert_string_equal(ls_meter_text(m, text), wanted);
}

static void test_an_sst_from_start_to_end(void **state)
{
    struct ls_meter m = {};

    assert_text(&m, "");
    ls_meter_start(&m, LS_METER_WAITING, 0);
    assert_text(&m, "SST: waiting for a donor");
    strcpy(m.peer, "db2");
    assert_text(&m, "SST from db2: no progress reported yet");
    m.done = 50 * MIB;
    ls_meter_sample(&m, SECOND);
    assert_int_equal(m.phase, LS_METER_COPYING);
    assert_text(&m, "SST from db2: 50.0 MiB, 50.0 MiB/s");
    m.total = 2048 * MIB;
    assert_text(&m, "SST from db2: 50.0 MiB of about 2.0 GiB (2%), 50.0 MiB/s, 40 s left");
    m.total *= 10;
    assert_text(&m, "SST from db2: 50.0 MiB of about 20.0 GiB (0%), 50.0 MiB/s, 7 min left");
    m.total *= 100;
    m.sends = true;
    assert_text(&m, "SST to db2: 50.0 MiB of about 2.0 TiB (0%), 50.0 MiB/s, 11 h 22 min left");
    m.phase = LS_METER_PREPARING;
    assert_int_equal(ls_meter_total(&m), m.done);
    assert_int_equal(ls_meter_seconds_left(&m), -1);
}

static void test_a_low_estimate_never_exceeds_100_percent(void **state)
{
    struct ls_meter m;

    ls_meter_start(&m, LS_METER_COPYING, 0);
    m.total = MIB;
    m.done = 3 * MIB;
    ls_meter_sample(&m, SECOND);
    assert_text(&m, "SST: 3.0 MiB of about 3.0 MiB (100%), 3.0 MiB/s");
}

static void test_a_stalled_ist_has_no_time_left_and_logs_every_ten_seconds(void **state)
{
    struct ls_meter m;
    int lines = 0;

    ls_meter_start(&m, LS_METER_APPLYING, 0);
    m.total = 10000;
    m.done = 4000;
    ls_meter_sample(&m, 2 * SECOND);
    assert_text(&m, "IST: 4000 of 10000 write-sets (40%), 2000 write-sets/s, 4 s left");
    for (int s = 3; s <= 60; s++) {
        lines += ls_meter_sample(&m, s * SECOND);
    }
    assert_int_equal(lines, 6);
    assert_text(&m, "IST: 4000 of 10000 write-sets (40%), 0 write-sets/s");
}

static void test_a_prelude_and_a_pause_have_no_time_left(void **state)
{
    struct ls_meter m;

    ls_meter_start(&m, LS_METER_COPYING, 0);
    m.total = 2048 * MIB;
    m.done = 2048;
    ls_meter_sample(&m, SECOND);
    assert_int_equal(ls_meter_seconds_left(&m), -1);
    m.done = 1024 * MIB;
    ls_meter_sample(&m, 10 * SECOND);
    assert_in_range(ls_meter_seconds_left(&m), 9, 31);
    for (int s = 11; s <= 40; s++) {
        ls_meter_sample(&m, s * SECOND);
        assert_true(ls_meter_seconds_left(&m) < 300);
    }
}

static void shell(const char *dir, const char *commands)
{
    char line[1024];

    snprintf(line, sizeof(line), "cd %s && %s", dir, commands);
    assert_int_equal(system(line), 0); /* NOLINT(bugprone-command-processor): this file's own */
}

static void test_only_what_the_scripts_copy_is_counted(void **state)
{
    char dir[] = "/tmp/test_meter.XXXXXX";

    assert_non_null(mkdtemp(dir));
    shell(dir, "mkdir -p db .sst/db && truncate -s 1 ibdata1 && truncate -s 2 db/t.ibd && "
               "truncate -s 4 ib_logfile0 && truncate -s 8 .sst/db/t.ibd && "
               "truncate -s 16 lockstep-00000001.sst bin.000001 && touch -d @1000 db/t.ibd");
    assert_int_equal(ls_data_size_to_send(dir, "mariabackup"), 1 + 2);
    assert_int_equal(ls_data_size_to_send(dir, "rsync_wan"), 1 + 2 + 4);
    assert_int_equal(ls_data_size_received(dir, 2000000), 1 + 4 + 8);
    shell(dir, "rm -r \"$PWD\"");
    assert_int_equal(ls_data_size_received(dir, 0), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_sst_from_start_to_end),
        cmocka_unit_test(test_a_low_estimate_never_exceeds_100_percent),
        cmocka_unit_test(test_a_stalled_ist_has_no_time_left_and_logs_every_ten_seconds),
        cmocka_unit_test(test_a_prelude_and_a_pause_have_no_time_left),
        cmocka_unit_test(test_only_what_the_scripts_copy_is_counted),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
