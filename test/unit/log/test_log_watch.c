/* An open log whose files another program removes or shortens. */
#include "fixture.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define FIRST "lockstep-00000001.sst"
#define ENTRIES 40

static void fill(struct fixture *f)
{
    f->segment_bytes = 16384;
    fixture_open(f);
    for (int i = 0; i < ENTRIES; i++) {
        fixture_append(f, 1, 1500, 1);
        fixture_flush(f);
    }
}

static void shorten(const struct fixture *f, const char *name)
{
    char path[128];

    fixture_path(f, name, path);
    assert_int_equal(truncate(path, 0), 0);
}

static void test_removed_segments_are_written_again(void **state)
{
    struct fixture *f = *state;
    enum ls_rc rc = LS_E_BUSY;

    fill(f);
    fixture_wipe(f);
    for (int i = 0; i < ENTRIES && rc == LS_E_BUSY; i++) {
        rc = ls_log_watch(f->log, NULL);
    }
    assert_int_equal(rc, LS_OK);
    fixture_append(f, 1, 1500, 1);
    fixture_flush(f);
    fixture_check_reopened(f, ENTRIES + 1, 1);
}

static void test_a_shortened_segment_gives_no_wrong_bytes(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *small_pin, *large_pin;
    struct ls_entry small, large, again;

    f->segment_bytes = 1 << 20;
    fixture_open(f);
    fixture_append(f, 1, 1500, 1);
    fixture_append(f, 1, LS_LOG_COPY_BYTES + 1, 1);
    fixture_flush(f);
    assert_true(ls_log_get(f->log, 1, &small, &small_pin));
    assert_true(ls_log_get(f->log, 2, &large, &large_pin));
    assert_true(ls_log_secure(f->log, &small_pin, &small));
    assert_true(ls_log_secure(f->log, &large_pin, &large));
    ls_log_shed(small_pin);
    assert_true(ls_log_is_intact(large_pin));

    shorten(f, FIRST);
    assert_false(ls_log_get(f->log, 1, &again, NULL));
    small.payload = ls_log_regain(small_pin, small.payload);
    fixture_check_entry(&small, 1);
    assert_false(ls_log_is_intact(large_pin));
    assert_null(ls_log_regain(large_pin, large.payload));
    assert_int_equal(ls_log_watch(f->log, NULL), LS_E_CORRUPT);
    ls_log_unpin(small_pin);
    ls_log_unpin(large_pin);
}

static void test_the_archive_starts_after_a_shortened_segment(void **state)
{
    struct fixture *f = *state;

    f->max_bytes = 16384;
    fill(f);
    ls_log_set_limits(f->log, &(struct ls_log_limits){.bytes = 1 << 20});
    while (ls_log_purge(f->log, ENTRIES)) {
    }
    assert_int_equal(ls_log_base(f->log).index, 0);
    shorten(f, FIRST);
    assert_int_equal(ls_log_watch(f->log, NULL), LS_OK);
    assert_true(ls_log_base(f->log).index > 0);
}

static void test_a_fault_in_another_mapping_stays_fatal(void **state)
{
    struct fixture *f = *state;
    int status;
    pid_t child = fork();

    if (child == 0) {
        (void)signal(SIGBUS, SIG_DFL);
        fixture_open(f);
        const volatile char *map =
            mmap(NULL, 1, PROT_READ, MAP_SHARED, memfd_create("empty", 0), 0);
        _exit(*map);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGBUS);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_removed_segments_are_written_again),
        TEST(test_a_shortened_segment_gives_no_wrong_bytes),
        TEST(test_the_archive_starts_after_a_shortened_segment),
        TEST(test_a_fault_in_another_mapping_stays_fatal),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
