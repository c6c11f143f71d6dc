/* The encrypted write-set log: what its files show, nonces, wrong keys, rotation, on and off. */
#include "test/unit/log/long_fixture.h"

#include "gcomm/log/keys.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define HEX_A "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"
#define HEX_B "FFEEDDCCBBAA99887766554433221100FFEEDDCCBBAA99887766554433221100"
#define KEY_1 "1;" HEX_A "\n"
#define KEY_2 "2;" HEX_B "\n"
#define LARGE (3 * 1024 * 1024 + 5)

static const char *key_file(struct fixture *f, const char *text)
{
    static char path[128];

    fixture_write_file(f, "lockstep-keys", text, strlen(text));
    fixture_path(f, "lockstep-keys", path);
    assert_int_equal(chmod(path, 0600), 0);
    return path;
}

static struct ls_log_options with(struct fixture *f, const char *keys)
{
    return (struct ls_log_options){.key_file = keys != NULL ? key_file(f, keys) : NULL};
}

static bool files_contain(struct fixture *f, const void *bytes, size_t count)
{
    struct ls_file_list list;
    bool found = false;

    assert_int_equal(ls_file_list_dir(f->dir, "lockstep-", ".sst", &list, NULL), LS_OK);
    for (size_t i = 0; i < list.count && !found; i++) {
        size_t size;
        uint8_t *data = fixture_read_file(f, list.names[i], &size);

        found = memmem(data, size, bytes, count) != NULL;
        free(data);
    }
    ls_file_list_free(&list);
    return found;
}

static bool payload_is_visible(struct fixture *f, uint64_t index)
{
    uint8_t start[16];

    fixture_payload(index, 0, start, sizeof(start));
    return files_contain(f, start, sizeof(start));
}

static void await_keys(struct fixture *f, const char *wanted)
{
    char keys[64] = "";

    for (int tries = 0; tries < 60000 && strcmp(keys, wanted) != 0; tries++) {
        assert_int_equal(ls_log_tend(f->log, NULL), LS_OK);
        ls_log_describe_keys(f->log, keys, sizeof(keys));
        ls_thread_sleep(1000);
    }
    assert_string_equal(keys, wanted);
}

static void files_show_neither_payloads_nor_their_hashes(void **state)
{
    struct fixture *f = *state;
    struct ls_entry e;

    long_open(f, with(f, KEY_1));
    long_fill(f, 3, LS_VERDICT_PASS);
    fixture_append(f, 1, 0, 0);
    fixture_append(f, 1, 100, 0);
    long_check(f); /* the last ones from the buffer */
    fixture_append(f, 1, LARGE, 0);
    fixture_flush(f);
    fixture_check_all(f, f->tail.index, 0);
    long_open(f, with(f, KEY_1));
    assert_false(f->damaged);
    for (uint64_t i = 1; i <= f->tail.index; i++) {
        assert_true(ls_log_peek(f->log, i, &e));
        assert_false(payload_is_visible(f, i));
        assert_false(files_contain(f, &e.payload_hash, sizeof(e.payload_hash)));
        assert_false(files_contain(f, &e.chain, sizeof(e.chain)));
    }
    long_purge(f, f->tail.index + 1);
    assert_true(ls_log_recent_base(f->log).index == f->tail.index);
    long_check(f);
}

static void a_shed_payload_comes_back_unless_it_was_changed(void **state)
{
    struct fixture *f = *state;
    struct ls_log_pin *pin;
    struct ls_entry e;

    long_open(f, with(f, KEY_1));
    fixture_append(f, 3, LONG_PAYLOAD, 0);
    fixture_flush(f);
    assert_true(ls_log_get(f->log, 1, &e, &pin));
    ls_log_shed(pin);
    e.payload = ls_log_regain(pin, e.payload);
    fixture_check_entry(&e, 0);
    ls_log_shed(pin);
    long_flip(f, 1, 1000);
    assert_null(ls_log_regain(pin, e.payload));
    ls_log_unpin(pin);
    assert_int_equal(long_stats(f).pins, 0);
    assert_false(ls_log_get(f->log, 1, &e, &pin));
    long_open(f, with(f, KEY_1));
    assert_true(f->damaged);
}

/* Of the first entry in the first segment. */
static struct ls_entry_head first_head(struct fixture *f)
{
    struct ls_entry_head head;
    size_t size;
    uint8_t *data = fixture_read_file(f, long_segment(1), &size);

    memcpy(&head, data + ls_log_data_start(LS_LOG_FORMAT_ENCRYPTED, 0), sizeof(head));
    assert_int_equal(head.h.magic, LS_LOG_SEALED_MAGIC);
    free(data);
    return head;
}

/* The same entry, at the same offset and with the same data key: after a truncation, after one that
 * copies the segment, and in copies of the files, which is also what a crash can leave. */
static void no_nonce_is_used_twice(void **state)
{
    struct fixture *f = *state;
    struct ls_entry_head heads[12];
    struct ls_log_pin *pin = NULL;
    struct ls_entry e;
    size_t size;

    long_open(f, with(f, KEY_1));
    uint8_t *empty = fixture_read_file(f, long_segment(1), &size);
    for (size_t i = 0; i < 12; i++) {
        fixture_append(f, 2, 100, 0);
        fixture_flush(f);
        fixture_check_all(f, 2, 0);
        heads[i] = first_head(f);
        for (size_t k = 0; k < i; k++) {
            assert_memory_not_equal(heads[i].nonce, heads[k].nonce, sizeof(heads[i].nonce));
        }
        if (i % 3 == 2) {
            fixture_close(f);
            fixture_write_file(f, long_segment(1), empty, size);
            long_open(f, with(f, KEY_1));
            continue;
        }
        assert_true(i % 3 == 0 || ls_log_get(f->log, 1, &e, &pin));
        assert_int_equal(ls_log_truncate(f->log, 1, NULL), LS_OK);
        f->tail = ls_log_last(f->log);
        if (i % 3 == 1) {
            fixture_check_entry(&e, 0);
            ls_log_unpin(pin);
        }
    }
    free(empty);
}

static void nonces_differ_within_a_batch(void **state)
{
    struct fixture *f = *state;
    struct ls_entry_head second;
    size_t size;

    long_open(f, with(f, KEY_1));
    fixture_append(f, 2, 96, 0);
    fixture_flush(f);
    uint8_t *data = fixture_read_file(f, long_segment(1), &size);
    memcpy(&second, data + ls_log_data_start(LS_LOG_FORMAT_ENCRYPTED, 0) + ls_log_stride(true, 96),
           sizeof(second));
    free(data);
    struct ls_entry_head first = first_head(f);
    assert_int_equal(second.h.index, 2);
    assert_memory_not_equal(first.nonce, second.nonce, sizeof(first.nonce));
}

static void a_torn_tail_is_no_corruption(void **state)
{
    struct fixture *f = *state;
    size_t size;

    long_open(f, with(f, KEY_1));
    fixture_append(f, 5, LONG_PAYLOAD, 0);
    fixture_flush(f);
    uint8_t *data = fixture_read_file(f, long_segment(1), &size);
    size_t end =
        ls_log_data_start(LS_LOG_FORMAT_ENCRYPTED, 0) + 5 * ls_log_stride(true, LONG_PAYLOAD);
    for (size_t lost = 8; lost <= ls_log_stride(true, LONG_PAYLOAD); lost += 24) {
        fixture_close(f);
        memset(data + end - lost, 0, lost);
        fixture_write_file(f, long_segment(1), data, size);
        long_open(f, with(f, KEY_1));
        assert_false(f->damaged);
        fixture_check_all(f, 4, 0);
    }
    free(data);
}

static void expect_refusal(struct fixture *f, struct ls_log_options how, const char *words)
{
    struct ls_error err = {};

    fixture_close(f);
    uint64_t hash = long_hash_files(f);
    assert_int_equal(long_try_open(f, how, &err), LS_E_INVAL);
    if (strstr(err.text, words) == NULL) {
        fail_msg("'%s' lacks '%s'", err.text, words);
    }
    assert_int_equal(long_hash_files(f), hash);
}

static void a_missing_or_wrong_key_changes_nothing(void **state)
{
    struct fixture *f = *state;

    long_open(f, with(f, KEY_1));
    long_fill(f, 3, LS_VERDICT_PASS);
    uint64_t last = f->tail.index;
    expect_refusal(f, with(f, NULL), "key 1, but log.key_file is not set");
    expect_refusal(f, with(f, KEY_2), "key 1, but the key file has no key with this ID");
    expect_refusal(f, with(f, "1;" HEX_B), "key 1, but the key file has another key");
    expect_refusal(f, with(f, "1;abc"), "line 1: key 1 is not 64 hex digits");
    expect_refusal(f, (struct ls_log_options){.key_file = "/nonexistent/keys"},
                   "/nonexistent/keys");
    long_open(f, with(f, KEY_1));
    fixture_check_all(f, last, 0);
}

static void rotation_frees_the_old_key(void **state)
{
    struct fixture *f = *state;
    struct ls_error err = {};

    long_open(f, with(f, KEY_1));
    long_fill(f, 8, LS_VERDICT_PASS);
    long_purge(f, 200);
    assert_int_equal(ls_log_set_keys(f->log, key_file(f, KEY_2), false, &err), LS_E_INVAL);
    assert_non_null(strstr(err.text, "still uses key 1"));
    assert_int_equal(ls_log_set_keys(f->log, key_file(f, "1;" HEX_B), false, NULL), LS_E_INVAL);
    assert_int_equal(ls_log_set_keys(f->log, NULL, false, NULL), LS_E_INVAL);
    assert_int_equal(ls_log_set_keys(f->log, key_file(f, KEY_1 KEY_2), false, NULL), LS_OK);
    await_keys(f, "1,2");
    fixture_append(f, 5, 100, 0);
    expect_refusal(f, with(f, KEY_2), "encrypted with key 1"); /* stopped halfway */
    struct ls_log_options how = with(f, KEY_1 KEY_2);
    how.recent_only = true;
    how.position = f->tail.seqno;
    long_open(f, how);
    await_keys(f, "2");
    assert_int_equal(ls_log_set_keys(f->log, key_file(f, KEY_2), false, NULL), LS_OK);
    long_check(f);
    long_open(f, with(f, KEY_2));
    assert_false(f->damaged);
    assert_int_equal(ls_log_base(f->log).index, 0);
    long_check(f);
}

static void encryption_is_turned_on_and_off(void **state)
{
    struct fixture *f = *state;

    long_open(f, with(f, NULL));
    ls_log_set_limits(f->log, &(struct ls_log_limits){});
    long_fill(f, 6, LS_VERDICT_PASS);
    (void)ls_log_reserve_next(f->log, true, NULL);
    long_purge(f, f->tail.index);
    uint64_t clear = f->tail.index;
    assert_true(payload_is_visible(f, clear));
    assert_int_equal(ls_log_set_keys(f->log, key_file(f, KEY_1), false, NULL), LS_OK);
    await_keys(f, "none,1");
    long_fill(f, 6, LS_VERDICT_PASS);
    assert_false(payload_is_visible(f, clear + 1));
    long_check(f);
    long_purge(f, f->tail.index);
    await_keys(f, "1");
    for (uint64_t i = 1; i <= f->tail.index; i++) {
        assert_false(payload_is_visible(f, i)); /* in the spare neither */
    }

    struct ls_log_options how = with(f, KEY_1);
    how.decrypt_only = true;
    long_open(f, how);
    ls_log_set_limits(f->log, &(struct ls_log_limits){});
    await_keys(f, "none,1");
    long_fill(f, 6, LS_VERDICT_PASS);
    long_check(f);
    long_purge(f, f->tail.index);
    await_keys(f, "none");
    long_open(f, with(f, NULL));
    assert_false(f->damaged);
    long_check(f);
}

static void key_files_read_as_people_save_them(void **state)
{
    static const char saved[] =
        "\xef\xbb\xbf# keys\r\n\r\n 7 ; " HEX_B " # new\r\n\t3;" HEX_A "\r\n";
    static const char *const invalid[] = {
        "",        "# none\n",  HEX_A,          "0;" HEX_A,       "4294967297;" HEX_A,
        ";" HEX_A, "-1;" HEX_A, "1;" HEX_A "0", KEY_1 "1;" HEX_B, "1;" HEX_A ";",
    };
    struct ls_log_keys keys;
    struct ls_error err;

    assert_int_equal(ls_log_keys_parse(saved, strlen(saved), &keys, NULL), LS_OK);
    assert_int_equal(keys.count, 2);
    assert_int_equal(keys.newest, 7);
    assert_int_equal(ls_log_keys_find(&keys, 7)->bytes[1], 0xee);
    assert_int_equal(ls_log_keys_find(&keys, 3)->bytes[31], 0x1f);
    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        assert_int_equal(ls_log_keys_parse(invalid[i], strlen(invalid[i]), &keys, &err),
                         LS_E_INVAL);
        assert_null(strstr(err.text, "0a0b0c"));
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(files_show_neither_payloads_nor_their_hashes),
        TEST(a_shed_payload_comes_back_unless_it_was_changed),
        TEST(no_nonce_is_used_twice),
        TEST(nonces_differ_within_a_batch),
        TEST(a_torn_tail_is_no_corruption),
        TEST(a_missing_or_wrong_key_changes_nothing),
        TEST(rotation_frees_the_old_key),
        TEST(encryption_is_turned_on_and_off),
        TEST(key_files_read_as_people_save_them),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
