/* A log and an identity that one build writes and another one reads and extends.
 *
 *   test_log_exchange                  both steps in this process
 *   test_log_exchange write|read DIR   one step; scripts/test-aarch64 runs them on two
 * architectures
 *
 * DIR exists and is empty before the first step. The log has segments in clear and encrypted ones,
 * payloads of every alignment, and a large one. */
#include "test/unit/log/long_fixture.h"

#include "gcomm/log/identity.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEYS "200;ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100\n"
#define SMALL_ENTRIES 300
#define ENTRIES (2 * (SMALL_ENTRIES + 1))

/* Bytes above 127 and values above 32 bits, where signedness and width show. */
static const struct ls_identity identity = {.id = {.b = {0xff, 0x80, 1}},
                                            .incarnation = 0x8182838485868788,
                                            .term = 0x1000000ff,
                                            .vote = {.b = {0xfe}},
                                            .group = {.b = {0xfd}},
                                            .epoch = 0x200000080,
                                            .durable_index = ENTRIES,
                                            .ahead_seqno = 0x300000090};

static enum ls_verdict result_of(uint64_t index)
{
    return index % 2 == 0 ? LS_VERDICT_PASS : LS_VERDICT_FAIL;
}

static void append_entries(struct fixture *f)
{
    for (uint32_t i = 0; i <= SMALL_ENTRIES; i++) {
        fixture_append(f, 1, i < SMALL_ENTRIES ? 1 + 7 * i : LS_LOG_LARGE_BYTES + 3, 0);
        fixture_flush(f);
        ls_log_set_verdict(f->log, f->tail.index, result_of(f->tail.index));
    }
    assert_int_equal(ls_log_sync(f->log, NULL), LS_OK);
}

static void open_encrypted(struct fixture *f)
{
    char path[128];

    fixture_path(f, "lockstep-keys", path);
    long_open(f, (struct ls_log_options){.key_file = path});
    assert_false(f->damaged);
}

static void write_files(void **state)
{
    struct fixture *f = *state;
    struct ls_identity_file *file;
    struct ls_identity found;
    enum ls_rc found_rc;
    char path[128];

    long_open(f, (struct ls_log_options){});
    append_entries(f);
    fixture_write_file(f, "lockstep-keys", KEYS, strlen(KEYS));
    fixture_path(f, "lockstep-keys", path);
    assert_int_equal(chmod(path, 0600), 0);
    open_encrypted(f);
    append_entries(f);
    assert_true(long_stats(f).encrypted);
    fixture_close(f);

    assert_int_equal(ls_identity_open(f->dir, &file, &found, &found_rc, NULL), LS_OK);
    assert_int_equal(found_rc, LS_E_NOTFOUND);
    assert_int_equal(ls_identity_write(file, &identity, NULL), LS_OK);
    ls_identity_close(file);
}

static void read_files(void **state)
{
    struct fixture *f = *state;
    struct ls_identity found;
    struct ls_entry e;
    enum ls_rc found_rc;
    bool in_use;

    open_encrypted(f);
    assert_int_equal(ls_log_base(f->log).index, 0);
    assert_int_equal(f->tail.index, ENTRIES);
    long_check(f);
    for (uint64_t index = 1; index <= ENTRIES; index++) {
        assert_true(ls_log_get(f->log, index, &e, NULL));
        assert_int_equal(e.verdict, result_of(index));
    }
    append_entries(f);
    open_encrypted(f);
    assert_int_equal(f->tail.index, ENTRIES + SMALL_ENTRIES + 1);
    long_check(f);
    fixture_close(f);

    assert_int_equal(ls_identity_peek(f->dir, &found, &found_rc, &in_use, NULL), LS_OK);
    assert_int_equal(found_rc, LS_OK);
    assert_memory_equal(&found.id, &identity.id, sizeof(found.id));
    assert_memory_equal(&found.vote, &identity.vote, sizeof(found.vote));
    assert_memory_equal(&found.group, &identity.group, sizeof(found.group));
    assert_int_equal(found.incarnation, identity.incarnation);
    assert_int_equal(found.term, identity.term);
    assert_int_equal(found.epoch, identity.epoch);
    assert_int_equal(found.durable_index, identity.durable_index);
    assert_int_equal(found.ahead_seqno, identity.ahead_seqno);
}

static void write_then_read(void **state)
{
    write_files(state);
    read_files(state);
}

int main(int argc, char **argv)
{
    struct fixture here = {.dir = ".", .segment_bytes = 64 * 1024};
    const struct CMUnitTest both[] = {
        cmocka_unit_test_setup_teardown(write_then_read, fixture_setup, fixture_teardown)};
    const struct CMUnitTest writing[] = {cmocka_unit_test_prestate(write_files, &here)};
    const struct CMUnitTest reading[] = {cmocka_unit_test_prestate(read_files, &here)};

    if (argc == 1) {
        return cmocka_run_group_tests(both, NULL, NULL);
    }
    if (argc != 3 || (strcmp(argv[1], "write") != 0 && strcmp(argv[1], "read") != 0)) {
        fprintf(stderr, "usage: test_log_exchange [write|read DIR]\n");
        return 2;
    }
    if (chdir(argv[2]) != 0) {
        perror(argv[2]);
        return 2;
    }
    if (strcmp(argv[1], "write") == 0) {
        return cmocka_run_group_tests(writing, NULL, NULL);
    }
    return cmocka_run_group_tests(reading, NULL, NULL);
}
