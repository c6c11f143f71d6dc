/* Which segments leave the page cache: those of a burst, once no reader needs them. */
#include "test/unit/log/long_fixture.h"

#include "wsrep/os/file.h"

#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

#define SEGMENTS 6 /* of which max_bytes covers the last three */

static int64_t wall_ms = 1700000000000;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's name */
int64_t __wrap_ls_clock_wall_ms(void);
int64_t __wrap_ls_clock_wall_ms(void)
{
    return wall_ms;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static bool is_cached(struct fixture *f, uint64_t number)
{
    const uint8_t *map;
    unsigned char page;
    char path[128];
    int fd;

    fixture_path(f, long_segment(number), path);
    assert_int_equal(ls_file_open(path, LS_FILE_READ, &fd, NULL), LS_OK);
    assert_int_equal(ls_file_map(fd, 1, &map, path, NULL), LS_OK);
    assert_int_equal(mincore((void *)map, 1, &page), 0);
    ls_file_unmap(map, 1);
    ls_file_close(fd);
    return (page & 1) != 0;
}

static int evict_all(struct fixture *f, uint64_t keep_from)
{
    struct ls_log_pin *pin;
    int count = 0;

    while (ls_log_has_burst(f->log) && (pin = ls_log_take_burst(f->log, keep_from)) != NULL) {
        ls_log_evict(pin);
        count++;
    }
    return count;
}

static void test_a_burst_is_evicted_and_stays_readable(void **state)
{
    struct fixture *f = *state;
    struct statfs fs;

    long_open(f, (struct ls_log_options){});
    long_fill(f, SEGMENTS, LS_VERDICT_PASS);
    long_check(f); /* maps the pages */
    assert_int_equal(evict_all(f, UINT64_MAX), 3);
    assert_false(ls_log_has_burst(f->log));
    assert_int_equal(long_stats(f).pins, 0);
    assert_int_equal(statfs(f->dir, &fs), 0);
    assert_true(fs.f_type == TMPFS_MAGIC || !is_cached(f, 3));
    assert_true(is_cached(f, 4));
    long_check(f);
}

static void test_what_is_needed_stays(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *pin;
    struct ls_entry e;

    long_open(f, (struct ls_log_options){});
    long_fill(f, 2, LS_VERDICT_PASS);
    uint64_t second = f->tail.index + 1;
    long_fill(f, SEGMENTS, LS_VERDICT_PASS);
    assert_int_equal(evict_all(f, second - 1), 0);
    wall_ms += 3600000; /* applying it takes long */
    assert_int_equal(evict_all(f, second), 1);
    assert_true(ls_log_get(f->log, second, &e, &pin));
    assert_int_equal(evict_all(f, UINT64_MAX), 0);
    ls_log_unpin(pin);
    assert_int_equal(evict_all(f, UINT64_MAX), 2);
}

static void test_ordinary_load_is_left_to_the_kernel(void **state)
{
    struct fixture *f = *state;

    long_open(f, (struct ls_log_options){});
    for (uint64_t segments = 2; segments <= SEGMENTS; segments++) {
        wall_ms += 20000;
        long_fill(f, segments, LS_VERDICT_PASS);
        assert_false(ls_log_has_burst(f->log));
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_burst_is_evicted_and_stays_readable),
        TEST(test_what_is_needed_stays),
        TEST(test_ordinary_load_is_left_to_the_kernel),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
