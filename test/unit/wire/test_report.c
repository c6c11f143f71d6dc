/* The REPORT frame in both wire versions: its bytes, later fields, limits, and invalid bodies. */
#include "gcomm/wire/report.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static const struct ls_report full = {
    .applied = 77,
    .calm_at = 78,
    .sync_us = 1400,
    .sql_port = 3306,
    .health_port = 9200,
    .format = 10,
    .drained = true,
    .no_replica = true,
    .split_writes = true,
    .restart = {.id.b = {1},
                .epoch = 2,
                .epoch_id.b = {3},
                .has_log = true,
                .fit = true,
                .holds = 4,
                .last_seqno = -1,
                .term = 6,
                .count = 2,
                .members = {7, 8},
                .choice.b = {9}},
    .version = "1.2.3",
    .transfer = {.phase = 2,
                 .sends = true,
                 .sst_faster = true,
                 .done = 5,
                 .total = 9,
                 .rate = 3,
                 .elapsed_s = 11,
                 .peer = "db2"},
    .job = "job",
    .job_size = 3,
    .has_lag = true,
    .lag_us = 81000,
    .disks = {.count = 1, .at = {{5, 9, 7, LS_DISK_LOG, true, "/log"}}},
    .has_connections = true,
    .connections = 151,
    .hooks = LS_HOOKS_LACKING,
    .patches = LS_PATCHING_DECLINED,
    .abilities = 0x80000018,
    .excerpt = "x=1",
    .excerpt_size = 3};

/* The whole frame of `full`, as release 0.8.0 writes it, and as version 11 began. */
static const char *const frames[] = {
    [10] = "574c014fd90000000000000072ac5acdc5db4b04201852da4d0000000000000078050000ea0cf0230a00"
           "0f0500312e322e334e000000000000000201050000000000000009000000000000000300000000000000"
           "0b000000030064623203006a6f62683c0100000000000100000000000000000000000000000002000000"
           "000000000300000000000000000000000000000001010400000000000000ffffffffffffffff06000000"
           "000000000207000000080000000900000000000000000000000000000001050000000000000009000000"
           "0000000007000000020104002f6c6f67970000000202180000800300783d31",
    [11] = "574c0b4fb40000000000000013fb91fe493d9c25e504b9d1089a01109c0118f80a20ea1928f047300a3a"
           "05312e322e334001480150015801621108021001180520092803300b3a036462326a4c0a100100000000"
           "000000000000000000000010021a1003000000000000000000000000000000200128013008380140064a"
           "08070000000800000052100900000000000000000000000000000072100805100918072002280132042f"
           "6c6f6778e8f8048001970188010290010298019880808008a201036a6f62aa0103783d31",
};

static uint8_t frame[LS_FRAME_HEADER_SIZE + LS_REPORT_BODY_MAX + 8];
static uint8_t *const body = frame + LS_FRAME_HEADER_SIZE;
static struct ls_report_texts texts;
static struct ls_report got;

/* Returns the size of the body. */
static size_t encode(const struct ls_report *r, uint8_t version)
{
    return ls_report_encode(r, version, frame) - LS_FRAME_HEADER_SIZE;
}

static bool decode(size_t size, uint8_t version)
{
    return ls_report_decode(body, size, version, &got, &texts);
}

static bool passes(const struct ls_report *r, uint8_t version)
{
    return decode(encode(r, version), version);
}

static void assert_is_full(const struct ls_report *r)
{
    static char hex[2 * LS_REPORT_FRAME_MAX + 1];
    uint8_t bytes[LS_REPORT_FRAME_MAX];

    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        const size_t size = ls_report_encode(r, v, bytes);

        for (size_t i = 0; i < size; i++) {
            snprintf(hex + 2 * i, 3, "%02x", bytes[i]);
        }
        assert_string_equal(hex, frames[v]);
    }
}

static void test_every_field(void **state)
{
    assert_is_full(&full);
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        assert_true(passes(&full, v));
        assert_is_full(&got);
    }
}

static void test_absent_is_not_zero(void **state)
{
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        assert_true(passes(&(struct ls_report){.applied = -1}, v));
        assert_true(got.applied == -1 && !got.has_lag && !got.has_connections);
        assert_true(got.job == NULL && got.excerpt == NULL && got.transfer.phase == 0);
        assert_true(got.disks.count == 0 && ls_uuid_is_zero(&got.restart.id));
        assert_true(passes(&(struct ls_report){.has_lag = true, .has_connections = true}, v));
        assert_true(got.has_lag && got.lag_us == 0 && got.has_connections && got.connections == 0);
    }
}

static void test_later_fields_are_skipped(void **state)
{
    static const uint8_t later[] = {0xa0, 0x06, 5, 0xaa, 0x06, 2, 'h', 'i'}; /* 100 and 101 */

    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        const size_t size = encode(&full, v);

        memcpy(body + size, later, sizeof(later));
        assert_true(decode(size + sizeof(later), v));
        assert_is_full(&got);
    }
}

static void test_largest(void **state)
{
    static char text[LS_REPORT_JOB_SIZE];
    struct ls_report r = full;

    memset(text, 't', sizeof(text));
    r.job = r.excerpt = text;
    r.job_size = LS_REPORT_JOB_SIZE - 1;
    r.excerpt_size = LS_REPORT_EXCERPT_SIZE - 1;
    memset(r.version, 'v', sizeof(r.version) - 1);
    memset(r.transfer.peer, 'p', sizeof(r.transfer.peer) - 1);
    r.restart.count = LS_RESTART_MEMBERS_MAX;
    memset(r.restart.members, 0xff, sizeof(r.restart.members));
    for (r.disks.count = 0; r.disks.count < LS_REPORT_DISKS; r.disks.count++) {
        r.disks.at[r.disks.count] = (struct ls_report_disk){.free_bytes = INT64_MAX};
        memset(r.disks.at[r.disks.count].path, '/', LS_REPORT_PATH_SIZE - 1);
    }
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        /* Each of some 40 numbers can grow to ten bytes. */
        assert_true(LS_FRAME_HEADER_SIZE + encode(&r, v) + 400 <= LS_REPORT_FRAME_MAX);
        assert_true(passes(&r, v));
        assert_true(got.job_size == r.job_size && got.excerpt_size == r.excerpt_size);
        assert_memory_equal(got.job, text, r.job_size);
        assert_string_equal(got.version, r.version);
        assert_string_equal(got.transfer.peer, r.transfer.peer);
        assert_string_equal(got.disks.at[2].path, r.disks.at[2].path);
        assert_memory_equal(got.restart.members, r.restart.members, sizeof(r.restart.members));
    }
}

static void test_parts_out_of_range(void **state)
{
    static const char text[LS_REPORT_JOB_SIZE] = {};
    struct ls_report r = full;

    r.transfer.total = UINT64_MAX;
    r.disks.at[0].free_bytes = UINT64_MAX;
    r.lag_us = INT64_MAX;
    r.hooks = LS_HOOKS_LACKING + 1;
    r.job = r.excerpt = text;
    r.job_size = LS_REPORT_JOB_SIZE;
    r.excerpt_size = LS_REPORT_EXCERPT_SIZE;
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        assert_true(passes(&r, v));
        assert_true(got.transfer.phase == 0 && got.transfer.sst_faster && got.disks.count == 0);
        assert_true(!got.has_lag && got.hooks == LS_HOOKS_UNKNOWN);
        assert_true(got.job_size == 0 && got.excerpt_size == 0);
        assert_true(got.applied == 77 && got.restart.count == 2 && got.connections == 151);
    }
}

/* A repeated message is merged into the first, so these bytes change fields of `full`. */
static void test_wider_protocol_buffer(void **state)
{
    static const uint8_t wider[] = {
        0x20, 0x80, 0x80, 0x05,          /* sql_port: 81920 */
        0x72, 0,    0x72, 0,    0x72, 0, /* three more disks */
        0x6a, 3,    0x0a, 1,    1,       /* a statement's id of one byte */
    };
    const size_t size = encode(&full, LS_FORMAT_11);

    memcpy(body + size, wider, sizeof(wider));
    assert_true(decode(size + sizeof(wider), LS_FORMAT_11));
    assert_true(got.sql_port == 0 && got.disks.count == LS_REPORT_DISKS);
    assert_true(ls_uuid_is_zero(&got.restart.id) && got.restart.count == 0);
}

static void test_invalid(void **state)
{
    for (uint8_t v = LS_WIRE_VERSION_MIN; v <= LS_WIRE_VERSION_MAX; v++) {
        struct ls_report r = full;

        assert_false(decode(encode(&r, v) - 1, v));
        r.version[1] = '\n';
        assert_false(passes(&r, v));
        assert_false(passes(&(struct ls_report){.applied = -2}, v));
    }
    for (size_t size = encode(&full, 10); size-- > 0;) {
        assert_false(decode(size, 10));
    }
    for (size_t i = 0; i < LS_REPORT_BODY_MAX + 2; i += 2) {
        memcpy(body + i, "\x72", 2); /* an empty disk */
    }
    assert_true(decode(LS_REPORT_BODY_MAX, LS_FORMAT_11));
    assert_false(decode(LS_REPORT_BODY_MAX + 2, LS_FORMAT_11));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_field),
        cmocka_unit_test(test_absent_is_not_zero),
        cmocka_unit_test(test_later_fields_are_skipped),
        cmocka_unit_test(test_largest),
        cmocka_unit_test(test_parts_out_of_range),
        cmocka_unit_test(test_wider_protocol_buffer),
        cmocka_unit_test(test_invalid),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
