/* What a client writes never counts as part of the log, wherever it comes to lie: the checksums of
 * entries have a key. */
#include "test/unit/log/fixture.h"

#include "gcomm/log/format.h"
#include "gcomm/log/scan.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define FIRST "lockstep-00000001.sst"
#define FORGED_BYTES 1000u

/* Whole headers at all eight alignments, as a client can make them that knows the format but
 * neither positions nor the key: far above everything, and said to be durable. */
static void forge(uint8_t out[FORGED_BYTES])
{
    struct ls_entry e = {.index = UINT64_C(1) << 40,
                         .term = 9,
                         .seqno = 5,
                         .type = LS_ENTRY_WRITESET,
                         .payload_hash = ls_hash64("", 0)};
    struct ls_entry_header h;

    memset(out, 0, FORGED_BYTES);
    ls_entry_header_encode(&e, LS_LOG_GENERATION_CAP / 2 - 2, e.index, 0, &h);
    for (size_t i = 0; i < 8; i++) {
        memcpy(out + i * (sizeof(h) + 1), &h, sizeof(h));
    }
}

static enum ls_rc try_append_forged(struct fixture *f, uint32_t size)
{
    uint8_t payload[FORGED_BYTES];
    struct ls_piece piece = {.data = payload, .len = size};
    enum ls_rc rc;
    struct ls_entry e = {.index = f->tail.index + 1,
                         .term = 1,
                         .seqno = f->tail.seqno + 1,
                         .type = LS_ENTRY_WRITESET,
                         .flags = LS_EF_SEQNO,
                         .size = size};

    forge(payload);
    e.payload_hash = ls_hash64(payload, size);
    e.chain = ls_entry_chain(f->tail.chain, &e);
    rc = ls_log_append(f->log, &e, &piece, 1, NULL);
    f->tail = ls_entry_pos(&e);
    return rc;
}

static void append_forged(struct fixture *f)
{
    assert_int_equal(try_append_forged(f, FORGED_BYTES), LS_OK);
    fixture_flush(f);
}

/* A life that ends without a word: segments come round again several times. */
static void child_forges(struct fixture *f, unsigned count)
{
    struct ls_error err;

    if (fixture_try_open(f, &err) != LS_OK || f->damaged) {
        _exit(1);
    }
    for (unsigned i = 0; i < count; i++) {
        if (try_append_forged(f, FORGED_BYTES - i % 8) != LS_OK ||
            (i % 7 == 0 && ls_log_flush(f->log, NULL) != LS_OK)) {
            _exit(2);
        }
        if (i % 50 == 0 && ls_log_sync(f->log, NULL) == LS_OK) {
            ls_log_purge(f->log, f->tail.index - 20);
        }
    }
    _exit(ls_log_flush(f->log, NULL) == LS_OK && ls_log_sync(f->log, NULL) == LS_OK ? 0 : 3);
}

static void test_forged_behind_the_end(void **state)
{
    struct fixture *f = *state;
    uint64_t last = 0;

    f->max_bytes = 256 * 1024;
    for (unsigned round = 0; round < 12; round++) {
        unsigned count = 1000 + 37 * round; /* ends at other places each time */
        int status;
        pid_t pid = fork();

        if (pid == 0) {
            child_forges(f, count);
        }
        assert_true(pid > 0);
        assert_int_equal(waitpid(pid, &status, 0), pid);
        assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 0);
        f->rebooted = round % 2 == 1;
        fixture_open(f);
        assert_false(f->damaged);
        last += count;
        assert_int_equal(ls_log_last(f->log).index, last);
        assert_true(ls_log_durable(f->log) <= last);
        fixture_close(f);
    }
}

/* The newest entry's header is not on the disk yet when the power goes, its payload is. */
static void test_forged_in_torn_batch(void **state)
{
    struct fixture *f = *state;
    struct ls_entry e;
    uint8_t *image;
    size_t size;
    size_t at;

    fixture_open(f);
    fixture_append(f, 5, 100, 0);
    fixture_flush(f);
    assert_int_equal(ls_log_sync(f->log, NULL), LS_OK);
    append_forged(f);
    assert_true(ls_log_get(f->log, 6, &e, NULL));
    image = fixture_read_file(f, FIRST, &size);
    at = ls_log_data_start(LS_LOG_FORMAT_CURRENT, 0) + 5 * ls_log_entry_stride(100);
    assert_memory_equal(image + at + LS_ENTRY_HEADER_BYTES, e.payload, FORGED_BYTES);
    fixture_close(f);
    for (size_t cut = 0; cut < LS_ENTRY_HEADER_BYTES; cut += 8) {
        memset(image + at + cut, 0x6b, LS_ENTRY_HEADER_BYTES - cut);
        fixture_write_file(f, FIRST, image, size);
        f->rebooted = cut % 16 == 0;
        fixture_open(f);
        assert_false(f->damaged);
        fixture_check_all(f, 5, 0);
        fixture_close(f);
    }
    free(image);
}

/* The entries of an image count under its own number and under no other. */
static void check_earlier_life(const uint8_t *image, size_t size, uint64_t number)
{
    struct ls_segment_header h;
    struct ls_scan s;
    struct ls_entry e;
    size_t at;

    assert_int_equal(ls_segment_header_decode(image, size, &h, NULL), LS_OK);
    assert_true(h.log_key != 0);
    ls_scan_init(&s, image, size, &h);
    assert_true(ls_scan_next(&s, &e, &at));
    ls_scan_init(&s, image, size, &h);
    assert_true(ls_scan_behind(&s, image, size, s.offset) > 0);
    h.number = number;
    ls_scan_init(&s, image, size, &h);
    assert_false(ls_scan_next(&s, &e, &at));
    assert_int_equal(ls_scan_behind(&s, image, size, s.offset), 0);
    assert_int_equal(s.durable, h.durable);
}

/* Genuine entries that a file holds from an earlier life do not count either, nor those of another
 * log: neither the number nor the log key is the same. */
static void test_earlier_life(void **state)
{
    struct fixture *f = *state;
    struct ls_segment_header a;
    struct ls_segment_header b;
    uint8_t *image;
    size_t size;

    fixture_open(f);
    fixture_append(f, 5, 100, 0);
    fixture_flush(f);
    image = fixture_read_file(f, FIRST, &size);
    check_earlier_life(image, size, 2);
    check_earlier_life(image, size, UINT64_C(1) << 32);
    assert_int_equal(ls_segment_header_decode(image, size, &a, NULL), LS_OK);
    free(image);
    fixture_close(f);
    fixture_wipe(f);
    fixture_open(f);
    image = fixture_read_file(f, FIRST, &size);
    assert_int_equal(ls_segment_header_decode(image, size, &b, NULL), LS_OK);
    free(image);
    assert_true(a.log_key != b.log_key);
}

/* Two segments of 5 entries each, the header of the second one overwritten. */
static void lose_second_header(struct fixture *f, bool synced)
{
    char name[] = "lockstep-00000002.sst";
    uint8_t *image;
    size_t size;

    f->segment_bytes = 4096;
    f->rebooted = false;
    fixture_open(f);
    fixture_append(f, 5, 700, 0);
    fixture_flush(f);
    assert_int_equal(ls_log_sync(f->log, NULL), LS_OK);
    fixture_append(f, 2, 700, 0);
    fixture_flush(f);
    if (synced) {
        assert_int_equal(ls_log_sync(f->log, NULL), LS_OK);
        fixture_append(f, 1, 10, 0); /* it says what is synced */
        fixture_flush(f);
    } else {
        append_forged(f);
    }
    image = fixture_read_file(f, name, &size);
    fixture_close(f);
    memset(image, 0, LS_SEGMENT_HEADER_BYTES);
    fixture_write_file(f, name, image, size);
    free(image);
}

/* A segment whose own header is gone is searched with the key that its neighbour tells. */
static void test_lost_header(void **state)
{
    struct fixture *f = *state;

    for (int i = 0; i < 4; i++) {
        bool synced = i % 2 == 1;

        lose_second_header(f, synced);
        f->rebooted = i < 2;
        fixture_open(f);
        assert_int_equal(f->damaged, synced || !f->rebooted);
        fixture_check_all(f, 5, 0);
        fixture_close(f);
        fixture_wipe(f);
    }
}

/* Format 1 had no key. Its log is refused for its version, and not taken for a corrupt one. */
static void test_format_without_key_is_refused(void **state)
{
    struct ls_segment_header h = {.format = 1, .needs = 1, .number = 1};
    uint8_t data[4096] = {0};

    (void)state;
    h.data_start = ls_log_data_start(h.format, 0);
    ls_segment_header_encode(&h, "", data);
    assert_int_equal(ls_segment_header_decode(data, sizeof(data), &h, NULL), LS_E_VERSION);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
    const struct CMUnitTest tests[] = {
        T(test_forged_behind_the_end), T(test_forged_in_torn_batch),          T(test_earlier_life),
        T(test_lost_header),           T(test_format_without_key_is_refused),
    };
    return cmocka_run_group_tests_name("log_key", tests, NULL, NULL);
}
