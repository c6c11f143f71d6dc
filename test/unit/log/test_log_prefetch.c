/* Reading for other nodes: what the writer's thread reads itself, and what the batches hold. */
#include "test/unit/log/long_fixture.h"

#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>

#define KEYS "1;000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n"
#define LARGE (3 * LS_LOG_LARGE_BYTES + 5)
#define IN_A_PAYLOAD 20000

static thread_local bool is_writer;
static atomic_uint writer_reads;
static bool corrupt;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(ls_file_read_at) __real_ls_file_read_at, __wrap_ls_file_read_at;

enum ls_rc __wrap_ls_file_read_at(int fd, void *buf, size_t size, uint64_t offset, size_t *got,
                                  const char *what, struct ls_error *err)
{
    writer_reads += is_writer;
    return __real_ls_file_read_at(fd, buf, size, offset, got, what, err);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void age(struct fixture *f)
{
    ls_log_age(f->log);
    ls_log_age(f->log);
    corrupt = false;
}

static void await_read(struct fixture *f, uint64_t delivered)
{
    for (int tries = 0; !ls_log_collect(f->log, delivered, &corrupt); tries++) {
        assert_true(tries < 600000);
        ls_thread_sleep(100);
    }
}

static void prepare(struct fixture *f, struct ls_need need, uint64_t delivered)
{
    while (!ls_log_prepare(f->log, &need)) {
        await_read(f, delivered);
    }
}

static struct ls_need payload_of(uint64_t index)
{
    return (struct ls_need){.kind = LS_NEED_PAYLOAD, .index = index, .size = LONG_PAYLOAD};
}

static void get_prepared(struct fixture *f, uint64_t index, struct ls_entry *e)
{
    struct ls_log_loan loan;

    prepare(f, (struct ls_need){.kind = LS_NEED_ENTRY, .index = index}, 0);
    assert_true(ls_log_peek(f->log, index, e));
    prepare(f, (struct ls_need){.kind = LS_NEED_PAYLOAD, .index = index, .size = e->size}, 0);
    if (e->size <= LS_LOG_LARGE_BYTES) {
        assert_true(ls_log_get(f->log, index, e, NULL));
        assert_true(fixture_entry_is_good(e));
        return;
    }
    assert_true(ls_log_lend(f->log, index, &loan));
    assert_int_equal(ls_log_tend(f->log, NULL), LS_OK); /* the loan outlives its batch */
    e->payload = loan.payload;
    assert_true(fixture_entry_is_good(e));
    loan.release(loan.ctx, loan.payload);
}

/* Half of the log is archived, and each half has a large entry. */
static void check_whole_log(struct fixture *f, struct ls_log_options how)
{
    struct ls_log_pos pos;
    struct ls_entry e;

    long_open(f, how);
    for (uint64_t segments = 4; segments <= 16; segments += 4) {
        fixture_append(f, 1, LARGE, 0);
        long_fill(f, segments, LS_VERDICT_PASS);
    }
    long_purge(f, f->tail.index / 2);
    assert_true(ls_log_recent_base(f->log).index > 1);
    age(f);
    writer_reads = 0;
    for (int64_t seqno = f->tail.seqno; seqno >= 0; seqno -= 7) {
        prepare(f, (struct ls_need){.kind = LS_NEED_SEQNO, .seqno = seqno}, 0);
        assert_true(ls_log_find_prepared(f->log, seqno, &pos));
        assert_int_equal(pos.seqno, seqno);
        if (pos.index < f->tail.index) {
            get_prepared(f, pos.index + 1, &e);
            assert_int_equal(e.seqno, seqno + 1);
        }
    }
    for (uint64_t index = 1; index <= f->tail.index; index++) {
        get_prepared(f, index, &e);
        assert_int_equal(e.index, index);
    }
    assert_int_equal(writer_reads, 0);
    assert_false(corrupt);
}

static void other_threads_read_a_log_in_clear(void **state)
{
    check_whole_log(*state, (struct ls_log_options){});
}

static void other_threads_read_an_encrypted_log(void **state)
{
    char path[128];

    fixture_write_file(*state, "lockstep-keys", KEYS, strlen(KEYS));
    fixture_path(*state, "lockstep-keys", path);
    assert_int_equal(chmod(path, 0600), 0);
    check_whole_log(*state, (struct ls_log_options){.key_file = path});
}

static void segments_with_few_offsets_are_read(void **state)
{
    struct fixture *f = *state;
    struct ls_entry e;

    f->segment_bytes = 512 << 10;
    long_open(f, (struct ls_log_options){});
    for (int i = 0; i < 60; i++) {
        fixture_append(f, 500, 8, 0);
        fixture_flush(f);
    }
    assert_true(long_stats(f).recent_segments > 5);
    age(f);
    for (uint64_t index = 8000; index > 1; index -= 421) {
        get_prepared(f, index, &e);
        assert_int_equal(e.index, index);
    }
    assert_false(corrupt);
}

static struct fixture *filled(void **state, enum ls_verdict verdict)
{
    long_open(*state, (struct ls_log_options){});
    long_fill(*state, 3, verdict);
    return *state;
}

static void fresh_entries_need_no_read(void **state)
{
    struct fixture *f = filled(state, LS_VERDICT_PASS);
    struct ls_need need = payload_of(5);
    struct ls_log_pos pos;

    ls_log_age(f->log);
    assert_true(ls_log_prepare(f->log, &need));
    for (int64_t seqno = 0; seqno <= f->tail.seqno; seqno++) {
        struct ls_log_pos expected;

        assert_true(ls_log_find_prepared(f->log, seqno, &pos));
        assert_true(ls_log_find_seqno(f->log, seqno, &expected));
        assert_int_equal(pos.index, expected.index);
    }
    need.later = true;
    assert_false(ls_log_prepare(f->log, &need));
}

static void a_result_stored_after_the_read_is_not_missed(void **state)
{
    struct fixture *f = filled(state, LS_VERDICT_UNKNOWN);
    struct ls_entry e;

    age(f);
    prepare(f, payload_of(5), 0);
    ls_log_set_verdict(f->log, 5, LS_VERDICT_FAIL);
    (void)ls_log_collect(f->log, 5, &corrupt);
    prepare(f, payload_of(5), 5);
    assert_true(ls_log_get(f->log, 5, &e, NULL));
    assert_int_equal(e.verdict, LS_VERDICT_FAIL);
}

static void a_truncation_drops_batches_and_reads(void **state)
{
    struct fixture *f = filled(state, LS_VERDICT_PASS);
    struct ls_need running = payload_of(f->tail.index);
    struct ls_entry e;

    age(f);
    prepare(f, payload_of(4), 0);
    assert_false(ls_log_prepare(f->log, &running));
    assert_int_equal(ls_log_truncate(f->log, 5, NULL), LS_OK);
    f->tail = ls_log_last(f->log);
    fixture_append(f, 3, 500, 1);
    fixture_flush(f);
    age(f);
    prepare(f, payload_of(5), 0);
    assert_true(ls_log_get(f->log, 5, &e, NULL));
    fixture_check_entry(&e, 1);
}

static void a_corrupt_payload_is_never_prepared(void **state)
{
    struct fixture *f = filled(state, LS_VERDICT_PASS);
    struct ls_need need = payload_of(0);
    struct ls_entry e;

    long_flip(f, 1, IN_A_PAYLOAD);
    age(f);
    prepare(f, payload_of(1), 0);
    do {
        need.index++;
    } while (ls_log_prepare(f->log, &need));
    assert_false(corrupt);
    await_read(f, 0);
    assert_true(corrupt);
    assert_non_null(strstr(long_logged, "lockstep-00000001.sst is corrupt at offset"));
    assert_false(ls_log_prepare(f->log, &need));
    get_prepared(f, need.index + 1, &e);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(other_threads_read_a_log_in_clear),
        TEST(other_threads_read_an_encrypted_log),
        TEST(segments_with_few_offsets_are_read),
        TEST(fresh_entries_need_no_read),
        TEST(a_result_stored_after_the_read_is_not_missed),
        TEST(a_truncation_drops_batches_and_reads),
        TEST(a_corrupt_payload_is_never_prepared),
    };

    is_writer = true;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
