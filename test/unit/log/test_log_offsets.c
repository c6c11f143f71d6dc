/* Old segments keep a bounded number of offsets, and every entry in them is still found. */
#include "test/unit/log/fixture.h"

#include "gcomm/log/log_internal.h"

#include <fcntl.h>
#include <malloc.h>
#include <unistd.h>

#define SEGMENTS 8

static void fill(struct fixture *f)
{
    f->segment_bytes = 1 << 20;
    fixture_open(f);
    for (uint32_t size = 0; f->log->segment_count < SEGMENTS; size = (size + 7) % 90) {
        fixture_append(f, 50, size, 0);
        fixture_flush(f);
    }
}

static void check_thinned(const struct fixture *f)
{
    for (size_t i = 0; i + LS_OFFSETS_WHOLE_SEGMENTS < f->log->segment_count; i++) {
        assert_true(f->log->segments[i]->count > (size_t)4 * LS_OFFSETS_KEPT);
        assert_int_equal(f->log->segments[i]->offsets_capacity, LS_OFFSETS_KEPT);
    }
}

static void test_every_entry_is_found(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *pin;
    struct ls_log_pos pos;
    struct ls_entry e;

    fill(f);
    check_thinned(f);
    for (uint64_t index = 1; index <= f->tail.index; index++) {
        ls_log_set_verdict(f->log, index, index % 2 ? LS_VERDICT_PASS : LS_VERDICT_FAIL);
        assert_true(ls_log_get(f->log, index, &e, &pin));
        assert_true(fixture_entry_is_good(&e));
        assert_int_equal(e.verdict, index % 2 ? LS_VERDICT_PASS : LS_VERDICT_FAIL);
        ls_log_unpin(pin);
        assert_true(ls_log_find_seqno(f->log, e.seqno, &pos));
        assert_in_range(pos.index, index, index + 1);
    }
    fixture_check_reopened(f, f->tail.index, 0);
    fixture_close(f);
    fixture_open(f);
    check_thinned(f);
}

static void test_truncation_into_a_thinned_segment(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *pin;
    struct ls_entry e;

    fill(f);
    uint64_t last = f->log->segments[1]->base.index + 1234;
    assert_true(ls_log_get(f->log, last + 1, &e, &pin));
    assert_int_equal(ls_log_truncate(f->log, last + 1, NULL), LS_OK);
    assert_true(fixture_entry_is_good(&e));
    ls_log_unpin(pin);
    f->tail = ls_log_last(f->log);
    fixture_append(f, 3000, 20, 0);
    fixture_flush(f);
    fixture_check_all(f, last + 3000, 0);
    fixture_check_reopened(f, last + 3000, 0);
}

/* The entries behind it cannot be found up to the next offset, and nothing is written for them. */
static void test_corrupt_size(void **state)
{
    static const uint32_t sizes[] = {8, UINT32_MAX};
    struct fixture *f = *state;
    struct ls_entry e;

    fill(f);
    const struct ls_segment *s = f->log->segments[0];
    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        off_t at = (off_t)(s->data_start + offsetof(struct ls_entry_header, size));
        assert_int_equal(pwrite(s->fd, &sizes[i], sizeof(sizes[i]), at), sizeof(sizes[i]));
        uint64_t before = ls_hash64(s->map, s->used);
        for (uint64_t index = 2; index <= s->spacing; index++) {
            assert_false(ls_log_get(f->log, index, &e, NULL));
            ls_log_set_verdict(f->log, index, LS_VERDICT_PASS);
        }
        assert_int_equal(ls_hash64(s->map, s->used), before);
        assert_true(ls_log_get(f->log, s->spacing + 1, &e, NULL));
    }
}

/* A start reads each segment whole. The heap would keep that memory for good. */
static void test_a_start_leaves_no_segment_in_the_heap(void **state)
{
    struct fixture *f = *state;

    f->segment_bytes = 8 << 20;
    f->max_bytes = 64 << 20;
    fixture_open(f);
    while (f->log->segment_count < 4) {
        fixture_append(f, 10, 50000, 0);
        fixture_flush(f);
    }
    fixture_close(f);
    (void)malloc_trim(0);
    size_t before = mallinfo2().arena;
    fixture_open(f);
    assert_int_equal(f->log->segment_count, 4);
    assert_in_range(mallinfo2().arena, 0, before + f->segment_bytes / 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_every_entry_is_found, fixture_setup, fixture_teardown),
        cmocka_unit_test_setup_teardown(test_truncation_into_a_thinned_segment, fixture_setup,
                                        fixture_teardown),
        cmocka_unit_test_setup_teardown(test_corrupt_size, fixture_setup, fixture_teardown),
        cmocka_unit_test_setup_teardown(test_a_start_leaves_no_segment_in_the_heap, fixture_setup,
                                        fixture_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
