/* The archive of the write-set log: what a start reads, the limits, and corruption in old segments.
 */
#include "test/unit/log/long_fixture.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

#define SEGMENTS 30
#define PLAIN ((struct ls_log_options){})
#define IN_A_PAYLOAD 20000

static struct ls_log_options recent(int64_t position)
{
    return (struct ls_log_options){.recent_only = true, .position = position};
}

static size_t count_descriptors(void)
{
    struct ls_file_list list;

    assert_int_equal(ls_file_list_dir("/proc/self/fd", "", "", &list, NULL), LS_OK);
    size_t count = list.count;
    ls_file_list_free(&list);
    return count;
}

static struct fixture *filled(void **state)
{
    struct fixture *f = *state;

    long_open(f, PLAIN);
    long_fill(f, SEGMENTS, LS_VERDICT_PASS);
    return f;
}

static void old_segments_are_closed_and_still_read(void **state)
{
    size_t before = count_descriptors();
    struct fixture *f = filled(state);
    struct ls_log_pos pos;

    long_purge(f, f->tail.index);
    assert_int_equal(long_stats(f).segments, SEGMENTS);
    assert_int_equal(long_stats(f).recent_segments, 2);
    assert_int_equal(count_descriptors(), before + 3); /* with the directory's */
    assert_int_equal(ls_log_first_seqno(f->log), 1);
    long_check(f);
    for (int64_t seqno = 0; seqno < ls_log_recent_base(f->log).seqno; seqno += 37) {
        struct ls_entry next;

        assert_true(ls_log_find_archived(f->log, seqno, &pos));
        assert_int_equal(pos.seqno, seqno);
        assert_true(ls_log_get(f->log, pos.index + 1, &next, NULL));
        assert_int_equal(next.seqno, seqno + 1);
        assert_int_equal(next.verdict, LS_VERDICT_PASS);
    }
    for (int tries = 0; tries < 6000 && count_descriptors() > before + 3; tries++) {
        assert_int_equal(ls_log_tend(f->log, NULL), LS_OK);
        ls_thread_sleep(10000);
    }
    assert_int_equal(count_descriptors(), before + 3);
}

static void a_start_opens_what_the_position_needs(void **state)
{
    struct fixture *f = filled(state);
    int64_t last = f->tail.seqno;

    for (int64_t position = 0; position <= last; position += 13) {
        long_open(f, recent(position));
        int64_t base = ls_log_recent_base(f->log).seqno;

        assert_false(f->damaged);
        assert_true(base == 0 || base < position - LONG_CUT_LAG);
        assert_true(base > position - 100); /* two segments have 80 */
        assert_int_equal(ls_log_base(f->log).index, 0);
    }
    assert_true(long_stats(f).recent_segments <= 3);
    long_check(f);
    long_open(f, recent(-1));
    assert_in_range(long_stats(f).recent_segments, 3, 5);
    long_check(f);
}

static void lost_verdicts_make_a_start_go_further_back(void **state)
{
    struct fixture *f = filled(state);
    int64_t certified = f->tail.seqno;

    long_fill(f, SEGMENTS + 6, LS_VERDICT_UNKNOWN);
    long_open(f, recent(f->tail.seqno));
    assert_true(ls_log_recent_base(f->log).seqno < certified - LONG_CUT_LAG);
    assert_in_range(long_stats(f).recent_segments, 8, 9);
}

static void corruption_in_the_archive_shortens_the_log_when_it_is_read(void **state)
{
    struct fixture *f = filled(state);
    struct ls_entry e;
    uint64_t index = 1;

    fixture_close(f);
    long_flip(f, 5, IN_A_PAYLOAD);
    long_open(f, recent(f->tail.seqno));
    assert_false(f->damaged);
    assert_string_equal(long_logged, "");
    for (; ls_log_get(f->log, index, &e, NULL); index++) {
        assert_true(fixture_entry_is_good(&e));
    }
    assert_non_null(strstr(long_logged, "lockstep-00000005.sst is corrupt at offset"));
    assert_non_null(strstr(long_logged, "seqnos 1 to "));
    assert_in_range(ls_log_base(f->log).index, index, index + 60);
    assert_false(ls_log_get(f->log, 1, &e, NULL));
    long_check(f);
    long_purge(f, 0);
    assert_int_equal(fixture_count_files(f, "lockstep-0"), SEGMENTS - 5);
    fixture_append(f, 1, 10, 0);
    fixture_flush(f);
    fixture_check_reopened(f, f->tail.index, 0);
}

static void a_file_that_vanishes_or_shrinks_does_the_same(void **state)
{
    struct fixture *f = filled(state);
    struct ls_entry e;
    char path[128];
    size_t size;

    long_purge(f, f->tail.index);
    fixture_path(f, long_segment(1), path);
    assert_int_equal(ls_file_unlink(path, NULL), LS_OK);
    assert_false(ls_log_get(f->log, 1, &e, NULL));
    uint64_t base = ls_log_base(f->log).index;
    assert_true(base > 0);
    uint8_t *data = fixture_read_file(f, long_segment(2), &size);
    fixture_write_file(f, long_segment(2), data, 5000);
    free(data);
    assert_false(ls_log_get(f->log, base + 20, &e, NULL));
    assert_true(ls_log_base(f->log).index > base);
    long_check(f);
}

static void a_corrupt_old_header_costs_only_older_segments(void **state)
{
    struct fixture *f = filled(state);
    uint64_t last = f->tail.index;

    fixture_close(f);
    long_flip(f, 7, 40);
    long_open(f, recent(f->tail.seqno));
    assert_false(f->damaged);
    assert_non_null(strstr(long_logged, "lockstep-00000008.sst is missing or corrupt"));
    assert_int_equal(f->tail.index, last);
    assert_int_equal(fixture_count_files(f, "lockstep-0"), SEGMENTS - 7);
    long_check(f);
}

static void corruption_in_what_a_start_needs_is_still_found(void **state)
{
    struct fixture *f = filled(state);

    fixture_close(f);
    long_flip(f, 20, IN_A_PAYLOAD);
    long_open(f, recent(f->tail.seqno / 2));
    assert_true(f->damaged);
}

static void the_size_limit_spares_what_is_needed(void **state)
{
    struct fixture *f = filled(state);

    long_purge(f, f->tail.index);
    ls_log_set_limits(f->log, &(struct ls_log_limits){.bytes = 10 * f->segment_bytes});
    while (ls_log_purge_archive(f->log, 200)) {
    }
    assert_in_range(ls_log_base(f->log).index, 140, 199);
    long_purge(f, f->tail.index);
    assert_int_equal(long_stats(f).segments, 10);
    ls_log_set_limits(f->log, &(struct ls_log_limits){.bytes = 0});
    long_purge(f, f->tail.index);
    assert_int_equal(long_stats(f).segments, 2);
    long_check(f);
}

static void the_time_limit_stops_at_the_floor_unless_it_is_strict(void **state)
{
    uint32_t before_s = (uint32_t)(ls_clock_wall_ms() / 1000);
    struct fixture *f = filled(state);
    struct ls_log_limits limits = {.bytes = UINT64_MAX, .expired_s = before_s - 1};

    fixture_append(f, 1, 10, 0);
    fixture_flush(f);
    long_open(f, recent(f->tail.seqno));
    assert_in_range(long_stats(f).begun_s, before_s, ls_clock_wall_ms() / 1000);
    ls_log_set_limits(f->log, &limits);
    long_purge(f, UINT64_MAX);
    assert_int_equal(long_stats(f).segments, SEGMENTS);
    limits.expired_s = UINT32_MAX;
    ls_log_set_limits(f->log, &limits);
    long_purge(f, UINT64_MAX);
    assert_int_equal(long_stats(f).segments, 2);
    limits.strict = true;
    limits.end_s = UINT32_MAX;
    ls_log_set_limits(f->log, &limits);
    assert_int_equal(ls_log_tend(f->log, NULL), LS_OK);
    assert_int_equal(ls_log_tend(f->log, NULL), LS_OK); /* an empty segment does not end */
    assert_int_equal(long_stats(f).segments, 3);
    long_purge(f, UINT64_MAX);
    assert_int_equal(ls_log_base(f->log).index, f->tail.index);
}

static void a_reset_ends_the_archive(void **state)
{
    struct fixture *f = filled(state);
    struct ls_log_pos base = {.index = 500, .term = 9, .seqno = 400};
    struct ls_entry e;

    long_purge(f, f->tail.index);
    assert_int_equal(ls_log_reset(f->log, &base, NULL, 0, NULL), LS_OK);
    assert_int_equal(ls_log_base(f->log).index, 500);
    assert_false(ls_log_get(f->log, 100, &e, NULL));
    assert_true(ls_log_purge_archive(f->log, 0));
    long_open(f, recent(400)); /* before all of it was removed */
    assert_int_equal(ls_log_base(f->log).index, 500);
    assert_int_equal(fixture_count_files(f, "lockstep-0"), 1);
}

static void reading_only_changes_no_file(void **state)
{
    struct ls_log_options reading = {.read_only = true};
    struct fixture *f = *state;

    assert_int_equal(long_try_open(f, reading, NULL), LS_E_NOTFOUND);
    assert_int_equal(fixture_count_files(f, "lockstep-"), 0);
    uint64_t last = filled(state)->tail.index;
    fixture_close(f);
    long_flip(f, 20, IN_A_PAYLOAD);
    uint64_t hash = long_hash_files(f);
    long_open(f, reading);
    assert_true(f->damaged);
    assert_true(f->tail.index < last);
    long_check(f);
    assert_int_equal(fixture_try_append(f, 10, 0, NULL), LS_E_INVAL);
    fixture_close(f);
    assert_int_equal(long_hash_files(f), hash);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(old_segments_are_closed_and_still_read),
        TEST(a_start_opens_what_the_position_needs),
        TEST(lost_verdicts_make_a_start_go_further_back),
        TEST(corruption_in_the_archive_shortens_the_log_when_it_is_read),
        TEST(a_file_that_vanishes_or_shrinks_does_the_same),
        TEST(a_corrupt_old_header_costs_only_older_segments),
        TEST(corruption_in_what_a_start_needs_is_still_found),
        TEST(the_size_limit_spares_what_is_needed),
        TEST(the_time_limit_stops_at_the_floor_unless_it_is_strict),
        TEST(a_reset_ends_the_archive),
        TEST(reading_only_changes_no_file),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
