/* The REPORT frame: its round trip, later fields, and invalid bodies. */
#include "gcomm/wire/report.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static const struct ls_report sent = {.applied = 77,
                                      .calm_at = 78,
                                      .sync_us = 1400,
                                      .sql_port = 3306,
                                      .health_port = 9200,
                                      .format = 3,
                                      .drained = true,
                                      .no_replica = true,
                                      .version = "1.2.3"};

/* The bytes of the empty fields that follow each field. */
enum {
    AFTER_ABILITIES = 2,
    AFTER_HOOKS = AFTER_ABILITIES + 5,
    AFTER_CONNECTIONS = AFTER_HOOKS + 1,
    AFTER_DISKS = AFTER_CONNECTIONS + 4,
    AFTER_STATEMENT = AFTER_DISKS + 1,
    AFTER_LAG = AFTER_STATEMENT + 83,
    AFTER_JOB = AFTER_LAG + 8,
    AFTER_TRANSFER = AFTER_JOB + 2,
    AFTER_CALM = AFTER_TRANSFER + 32,
};

/* Returns the size of a body that ends early, as wire version 9 sends it. */
static size_t encode_without(const struct ls_report *r, uint8_t *frame, size_t tail)
{
    return ls_report_encode(r, frame) - LS_FRAME_HEADER_SIZE - tail;
}

static void test_round_trip_with_later_fields(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX] = {};
    struct ls_report got;
    struct ls_frame f;
    size_t size = ls_report_encode(&sent, frame);

    assert_int_equal(ls_frame_open(frame, &f, NULL), LS_OK);
    assert_int_equal(f.type, LS_FRAME_REPORT);
    assert_int_equal(ls_frame_total(&f), size);
    for (size_t more = 0; more < 9; more += 8) {
        assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, f.body_size + more, &got));
        assert_true(got.applied == 77 && got.calm_at == 78 && got.sync_us == 1400 &&
                    got.sql_port == 3306 && got.health_port == 9200 && got.format == 3 &&
                    got.drained && got.no_replica && !got.transfer.sst_faster);
        assert_string_equal(got.version, "1.2.3");
    }
}

static void test_statement(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX] = {};
    struct ls_report with = sent, got;

    with.restart = (struct ls_restart_statement){
        .id = {.b = {1}}, .fit = true, .holds = 9, .count = LS_RESTART_MEMBERS_MAX};
    with.restart.members[LS_RESTART_MEMBERS_MAX - 1] = 5;
    with.restart.choice = with.restart.id;
    size_t size = encode_without(&with, frame, AFTER_STATEMENT);
    assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size, &got));
    assert_true(got.restart.fit && !got.restart.has_log && got.restart.holds == 9 &&
                got.restart.members[LS_RESTART_MEMBERS_MAX - 1] == 5 &&
                ls_uuid_equal(&got.restart.choice, &with.restart.id) && !got.has_lag);
    assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size - 1, &got));
    assert_true(ls_uuid_is_zero(&got.restart.id));
}

static void test_invalid(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX];
    const uint8_t *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = sent, got;
    size_t size = encode_without(&r, frame, AFTER_CALM);

    for (size_t cut = 0; cut < size; cut++) {
        assert_false(ls_report_decode(body, cut, &got));
    }
    assert_true(ls_report_decode(body, size, &got));
    assert_int_equal(got.calm_at, 78);
    r.version[1] = '\n';
    ls_report_encode(&r, frame);
    assert_false(ls_report_decode(body, size, &got));
    r = sent;
    r.applied = -2;
    ls_report_encode(&r, frame);
    assert_false(ls_report_decode(body, size, &got));
}

static void test_longest_version(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX];
    struct ls_report r = sent, got;

    memset(r.version, 'v', sizeof(r.version) - 1);
    size_t size = ls_report_encode(&r, frame) - LS_FRAME_HEADER_SIZE;
    assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size, &got));
    assert_string_equal(got.version, r.version);
}

static void test_transfer(void **state)
{
    struct ls_report r = sent, got;
    uint8_t frame[LS_REPORT_FRAME_MAX];

    r.transfer = (struct ls_report_transfer){.phase = 2, .done = 5, .total = 9, .rate = 3};
    memset(r.version, 'v', sizeof(r.version) - 1);
    memset(r.transfer.peer, 'p', sizeof(r.transfer.peer) - 1);
    size_t size = encode_without(&r, frame, AFTER_TRANSFER);
    assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size, &got));
    assert_int_equal(got.transfer.done * 100 + got.transfer.total * 10 + got.transfer.rate, 593);
    assert_string_equal(got.transfer.peer, r.transfer.peer);
    assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size - 1, &got));
    assert_int_equal(got.transfer.phase, 0);
}

static void test_job(void **state)
{
    char job[LS_REPORT_JOB_SIZE - 1];
    uint8_t frame[LS_REPORT_FRAME_MAX];
    struct ls_report r = sent, got;

    memset(job, 'j', sizeof(job));
    memset(r.version, 'v', sizeof(r.version) - 1);
    memset(r.transfer.peer, 'p', sizeof(r.transfer.peer) - 1);
    r.job = job;
    r.job_size = sizeof(job);
    for (r.transfer.phase = 0; r.transfer.phase < 2; r.transfer.phase++) {
        size_t size = encode_without(&r, frame, AFTER_JOB);

        assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size, &got));
        assert_int_equal(got.transfer.phase, r.transfer.phase);
        assert_int_equal(got.job_size, sizeof(job));
        assert_memory_equal(got.job, job, sizeof(job));
        assert_true(ls_report_decode(frame + LS_FRAME_HEADER_SIZE, size - 1, &got));
        assert_int_equal(got.job_size, 0);
    }
}

static void test_lag(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.has_lag = true, .lag_us = 81000}, got;
    size_t size = encode_without(&r, frame, AFTER_LAG);

    assert_true(ls_report_decode(body, size, &got));
    assert_true(got.has_lag && got.lag_us == 81000 && got.job == NULL && got.transfer.phase == 0);
    assert_true(ls_report_decode(body, size - 1, &got));
    assert_false(got.has_lag);
    r.lag_us = -1;
    assert_true(ls_report_decode(body, ls_report_encode(&r, frame) - LS_FRAME_HEADER_SIZE, &got));
    assert_false(got.has_lag);
}

static void test_disks(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.disks.count = LS_REPORT_DISKS}, got;

    r.disks.at[2] = (struct ls_report_disk){5, 9, 7, LS_DISK_LOG, true, "/log"};
    size_t size = encode_without(&r, frame, AFTER_DISKS);
    const struct ls_report_disk *d = &got.disks.at[2];
    assert_true(ls_report_decode(body, size, &got));
    assert_true(d->free_bytes == 5 && d->size_bytes == 9 && d->full_in_s == 7 && d->full &&
                d->holds == LS_DISK_LOG && !got.has_lag && ls_uuid_is_zero(&got.restart.id));
    assert_string_equal(d->path, "/log");
    assert_true(ls_report_decode(body, size - 1, &got));
    assert_int_equal(got.disks.count, 0);
}

static void test_connections(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.has_connections = true, .connections = 151}, got;
    size_t size = encode_without(&r, frame, AFTER_CONNECTIONS);

    assert_true(ls_report_decode(body, size, &got));
    assert_true(got.has_connections && got.connections == 151 && got.disks.count == 0);
    assert_true(ls_report_decode(body, size - sizeof(uint32_t), &got));
    assert_false(got.has_connections);
}

static void test_hooks(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.hooks = LS_HOOKS_LACKING}, got;
    size_t size = encode_without(&r, frame, AFTER_HOOKS);

    assert_true(ls_report_decode(body, size, &got));
    assert_true(got.hooks == LS_HOOKS_LACKING && !got.has_connections);
    assert_true(ls_report_decode(body, size - 1, &got));
    assert_int_equal(got.hooks, LS_HOOKS_UNKNOWN);
    body[size - 1] = LS_HOOKS_LACKING + 1;
    assert_true(ls_report_decode(body, size, &got));
    assert_int_equal(got.hooks, LS_HOOKS_UNKNOWN);
}

static void test_abilities(void **state)
{
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.patches = LS_PATCHING_DECLINED, .abilities = 0x80000018}, got;
    size_t size = encode_without(&r, frame, AFTER_ABILITIES);

    assert_true(ls_report_decode(body, size, &got));
    assert_true(got.patches == LS_PATCHING_DECLINED && got.abilities == r.abilities);
    assert_true(got.hooks == LS_HOOKS_UNKNOWN && !got.has_connections);
    assert_true(ls_report_decode(body, size - 1, &got));
    assert_true(got.patches == LS_PATCHING_UNKNOWN && got.abilities == 0);
}

static void test_excerpt(void **state)
{
    static char text[LS_REPORT_EXCERPT_SIZE];
    uint8_t frame[LS_REPORT_FRAME_MAX], *body = frame + LS_FRAME_HEADER_SIZE;
    struct ls_report r = {.abilities = 7, .excerpt = text, .excerpt_size = sizeof(text) - 1}, got;

    memset(text, 'x', sizeof(text));
    size_t size = encode_without(&r, frame, 0);
    assert_true(ls_report_decode(body, size, &got));
    assert_int_equal(got.excerpt_size, r.excerpt_size);
    assert_memory_equal(got.excerpt, text, r.excerpt_size);
    assert_true(ls_report_decode(body, size - 1, &got));
    assert_true(got.excerpt_size == 0 && got.abilities == 7);
    r.excerpt_size++;
    assert_true(ls_report_decode(body, encode_without(&r, frame, 0), &got));
    assert_int_equal(got.excerpt_size, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_transfer),    cmocka_unit_test(test_round_trip_with_later_fields),
        cmocka_unit_test(test_job),         cmocka_unit_test(test_lag),
        cmocka_unit_test(test_disks),       cmocka_unit_test(test_statement),
        cmocka_unit_test(test_invalid),     cmocka_unit_test(test_longest_version),
        cmocka_unit_test(test_connections), cmocka_unit_test(test_hooks),
        cmocka_unit_test(test_abilities),   cmocka_unit_test(test_excerpt),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
