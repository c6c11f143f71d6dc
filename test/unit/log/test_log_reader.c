/* The reader beside a log that is being written, and the copy that is made from it. */
#include "test/unit/log/fixture.h"

#include "gcomm/log/copy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SIZE 70000 /* more than the reader's buffer */

struct view {
    struct ls_log_files files;
    struct ls_log_reader *reader;
};

static struct ls_log_reader *open_view(struct view *v, const char *dir, const char *key_file)
{
    assert_int_equal(ls_log_files_list(dir, key_file, &v->files, NULL), LS_OK);
    v->reader = ls_log_reader_create(&v->files);
    assert_int_equal(ls_log_reader_seek(v->reader, 0, NULL), LS_OK);
    return v->reader;
}

static void close_view(struct view *v)
{
    ls_log_reader_destroy(v->reader);
    ls_log_files_free(&v->files);
}

static void append(struct fixture *f, uint64_t count, uint8_t variant, bool delivered)
{
    for (uint64_t i = 0; i < count; i++) {
        fixture_append(f, 1, SIZE - (uint32_t)f->tail.index, variant);
        fixture_flush(f);
        if (delivered) {
            ls_log_set_verdict(f->log, f->tail.index, LS_VERDICT_PASS);
        }
    }
}

/* Reads on until the reader stops, which must be for this reason and after this index. */
static void read_until(struct ls_log_reader *r, enum ls_rc reason, uint64_t last, uint8_t variant)
{
    static uint8_t payload[SIZE];
    struct ls_entry e;
    enum ls_rc rc;

    while ((rc = ls_log_reader_next(r, &e, NULL)) == LS_OK) {
        assert_int_equal(ls_log_reader_read(r, payload, e.size, NULL), LS_OK);
        assert_int_equal(ls_log_reader_finish(r, NULL), LS_OK);
        e.payload = payload;
        fixture_check_entry(&e, variant);
    }
    assert_int_equal(rc, reason);
    assert_int_equal(ls_log_reader_pos(r).index, last);
}

static void a_truncated_tail_is_never_read(void **state)
{
    struct fixture *f = *state;
    struct view v;

    fixture_open(f);
    append(f, 20, 1, true);
    append(f, 30, 2, false);
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);
    read_until(r, LS_E_NOTFOUND, 20, 1);
    assert_int_equal(ls_log_reader_check_end(r, NULL), LS_OK);
    assert_int_equal(ls_log_truncate(f->log, 21, NULL), LS_OK);
    f->tail = ls_log_last(f->log);
    read_until(r, LS_E_NOTFOUND, 20, 1);
    append(f, 40, 3, true);
    read_until(r, LS_E_NOTFOUND, 60, 3);
    close_view(&v);
}

/* As an SST does, after a crash. */
static void a_log_that_is_removed_is_not_waited_for(void **state)
{
    struct fixture *f = *state;
    struct view v;

    f->segment_bytes = 1 << 20;
    fixture_open(f);
    append(f, 2, 1, true);
    append(f, 2, 1, false);
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);
    read_until(r, LS_E_NOTFOUND, 2, 1);
    fixture_close(f);
    char *path = ls_log_files_path(&v.files, v.files.parts[0].number);
    assert_int_equal(remove(path), 0);
    read_until(r, LS_E_CLOSED, 2, 1);
    close_view(&v);
    free(path);
}

static void a_missing_result_is_not_guessed(void **state)
{
    struct fixture *f = *state;
    struct view v;

    fixture_open(f);
    append(f, 2, 1, true);
    append(f, 2, 1, false); /* a commit cut, which needs none, and a write-set */
    append(f, 1, 1, true);
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);
    read_until(r, LS_E_BUSY, 3, 1);
    ls_log_set_verdict(f->log, 4, LS_VERDICT_FAIL);
    read_until(r, LS_E_NOTFOUND, 5, 1);
    close_view(&v);
}

static void a_corrupt_head_is_not_the_end(void **state)
{
    struct fixture *f = *state;
    struct view v;
    size_t size;

    f->segment_bytes = 1 << 20;
    fixture_open(f);
    append(f, 5, 1, true);
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);
    assert_int_equal(ls_log_reader_seek_index(r, 3, NULL), LS_OK);
    struct ls_log_place place = ls_log_reader_place(r);
    char *path = ls_log_files_path(&v.files, place.number), *name = strrchr(path, '/') + 1;
    close_view(&v);
    fixture_close(f);
    uint8_t *bytes = fixture_read_file(f, name, &size);
    bytes[place.offset] ^= 1;
    fixture_write_file(f, name, bytes, size);
    r = open_view(&v, f->dir, NULL);
    read_until(r, LS_E_NOTFOUND, 2, 1);
    assert_int_equal(ls_log_reader_check_end(r, NULL), LS_E_CORRUPT);
    close_view(&v);
    free(bytes);
    free(path);
}

static void copy_range(const struct fixture *f, const char *to, const char *key_file,
                       uint64_t after, uint64_t last, bool commits)
{
    struct ls_log_copy *copy;
    struct ls_entry e;
    struct view v;
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);

    assert_int_equal(ls_log_copy_open(to, key_file, &copy, NULL), LS_OK);
    assert_int_equal(ls_log_reader_seek_index(r, after, NULL), LS_OK);
    while (ls_log_reader_pos(r).index < last) {
        assert_int_equal(ls_log_reader_next(r, &e, NULL), LS_OK);
        assert_int_equal(ls_log_copy_append(copy, r, &e, NULL), LS_OK);
    }
    if (commits) {
        assert_int_equal(ls_log_copy_commit(copy, NULL), LS_OK);
        assert_int_equal(ls_log_copy_append(copy, r, &e, NULL), LS_E_INVAL); /* a double */
    }
    ls_log_copy_close(copy);
    close_view(&v);
}

static void a_copy_resumes_and_can_become_encrypted(void **state)
{
    static const char key[] =
        "1;000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";
    struct fixture *f = *state, *to;
    char key_file[128];
    struct view v;

    assert_int_equal(fixture_setup((void **)&to), 0);
    fixture_write_file(to, "lockstep-keys", key, strlen(key));
    fixture_path(to, "lockstep-keys", key_file);
    f->segment_bytes = 1 << 20;
    fixture_open(f);
    append(f, 50, 1, true);
    copy_range(f, to->dir, NULL, 0, 2, true);
    copy_range(f, to->dir, NULL, 2, 9, false);
    read_until(open_view(&v, to->dir, NULL), LS_E_NOTFOUND, 2, 1);
    close_view(&v);
    copy_range(f, to->dir, NULL, 2, 20, true);
    copy_range(f, to->dir, key_file, 20, 35, true);
    copy_range(f, to->dir, key_file, 35, 50, true);
    read_until(open_view(&v, to->dir, key_file), LS_E_NOTFOUND, 50, 1);
    close_view(&v);
    read_until(open_view(&v, to->dir, NULL), LS_E_INVAL, 20, 1);
    close_view(&v);
    fixture_teardown((void **)&to);
}

static void a_copy_that_is_cut_in_a_payload_resumes_before_it(void **state)
{
    struct fixture *f = *state, *to;
    struct view v;
    size_t size;

    assert_int_equal(fixture_setup((void **)&to), 0);
    f->segment_bytes = 1 << 20;
    fixture_open(f);
    append(f, 5, 1, true);
    copy_range(f, to->dir, NULL, 0, 4, true);
    uint8_t *bytes = fixture_read_file(to, "lockstep-00000001.seg", &size);
    fixture_write_file(to, "lockstep-00000001.seg", bytes, size - 8);
    copy_range(f, to->dir, NULL, 3, 5, true);
    read_until(open_view(&v, to->dir, NULL), LS_E_NOTFOUND, 5, 1);
    close_view(&v);
    free(bytes);
    fixture_teardown((void **)&to);
}

static void an_excerpt_is_read_like_a_log(void **state)
{
    static const char key[] =
        "1;000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";
    struct fixture *f = *state;
    char key_file[128], path[128];
    struct ls_log_copy *c;
    struct ls_entry e;
    struct view v;

    fixture_write_file(f, "lockstep-keys", key, strlen(key));
    fixture_path(f, "lockstep-keys", key_file);
    fixture_path(f, "lockstep-excerpt", path);
    f->segment_bytes = 1 << 20;
    fixture_open(f);
    append(f, 50, 1, true);
    struct ls_log_reader *r = open_view(&v, f->dir, NULL);
    assert_int_equal(ls_log_excerpt_open(path, key_file, &c, NULL), LS_OK);
    assert_int_equal(ls_log_excerpt_finish(c, NULL), LS_E_INVAL);
    while (ls_log_reader_next(r, &e, NULL) == LS_OK) {
        assert_int_equal(e.index % 20 == 0 ? ls_log_excerpt_append(c, r, &e, NULL) : LS_OK, LS_OK);
    }
    assert_int_equal(ls_log_excerpt_finish(c, NULL), LS_OK);
    ls_log_copy_close(c);
    close_view(&v);

    r = open_view(&v, path, key_file);
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(ls_log_reader_next(r, &e, NULL), LS_OK);
        assert_int_equal(ls_log_reader_finish(r, NULL), LS_OK);
        assert_true(i < 2 ? e.size == SIZE - 19 - 20 * i : e.type == LS_ENTRY_CUT);
    }
    assert_int_equal(ls_log_reader_next(r, &e, NULL), LS_E_NOTFOUND);
    close_view(&v);
    assert_int_equal(ls_log_files_list(path, NULL, &v.files, NULL), LS_OK);
    v.reader = ls_log_reader_create(&v.files);
    assert_int_equal(ls_log_reader_seek(v.reader, 0, NULL), LS_E_INVAL);
    close_view(&v);
    assert_int_equal(ls_log_files_list(key_file, NULL, &v.files, NULL), LS_E_CORRUPT);
    ls_log_files_free(&v.files);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_truncated_tail_is_never_read),
        TEST(a_log_that_is_removed_is_not_waited_for),
        TEST(a_missing_result_is_not_guessed),
        TEST(a_corrupt_head_is_not_the_end),
        TEST(a_copy_that_is_cut_in_a_payload_resumes_before_it),
        TEST(a_copy_resumes_and_can_become_encrypted),
        TEST(an_excerpt_is_read_like_a_log),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
