/* Row events that differ between the series: those that MariaDB 12.3 splits, and the row_end of a
 * current version. */
#include "plugin/binlog/split_rows.h"
#include "plugin/binlog/statement_time.h"
#include "plugin/binlog/version_ends.h"
#include "plugin/provider/client/whole_rows.h"
#include "plugin/provider/order/trx.h"
#include "wsrep/os/spill.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <zlib.h>

#include <cmocka.h>

struct bytes {
    uint8_t at[1024];
    size_t size;
};

static struct ls_piece piece_of(const struct bytes *b)
{
    return (struct ls_piece){b->at, b->size};
}

static void add(struct bytes *b, const void *more, size_t size)
{
    assert_true(size <= sizeof(b->at) - b->size);
    memcpy(b->at + b->size, more, size);
    b->size += size;
}

static void add_event(struct bytes *b, uint8_t type, const struct bytes *body)
{
    uint8_t header[LS_EVENT_HEADER] = {[LS_EVENT_TYPE_AT] = type};
    struct ls_writer size = ls_writer_init(header + LS_EVENT_SIZE_AT, sizeof(uint32_t));

    ls_put_u32(&size, (uint32_t)(sizeof(header) + body->size));
    add(b, header, sizeof(header));
    add(b, body->at, body->size);
}

/* The table d.t has two columns of TIMESTAMP(6). */
static void add_map(struct bytes *b)
{
    static const uint8_t map[] = {1, 0,   0, 0, 0,  0,  0, 0, 1, 'd', 0,
                                  1, 't', 0, 2, 17, 17, 2, 6, 6, 0};
    struct bytes body = {};

    add(&body, map, sizeof(map));
    add_event(b, LS_EVENT_TABLE_MAP, &body);
}

/* Adds an UPDATE. Each value of its images is the highest one, but for its first byte. */
static void add_update(struct bytes *b, const char *first_bytes, bool compresses)
{
    static const uint8_t head[] = {1, 0, 0, 0, 0, 0, LS_ROWS_STATEMENT_END, 0, 2, 3, 3};
    struct bytes body = {}, rows = {};
    uint8_t packed[256];
    uLongf size = sizeof(packed);

    for (size_t i = 0; first_bytes[i] != '\0'; i++) {
        add(&rows, "", i % 2 == 0); /* no value is NULL */
        add(&rows, (uint8_t[]){(uint8_t)first_bytes[i], 0xff, 0xff, 0xff, 0x0f, 0x42, 0x3f}, 7);
    }
    add(&body, head, sizeof(head));
    if (compresses) {
        assert_int_equal(compress(packed, &size, rows.at, rows.size), Z_OK);
        add(&body, (uint8_t[]){0x81, (uint8_t)rows.size}, 2);
        add(&body, packed, size);
    } else {
        add(&body, rows.at, rows.size);
    }
    add_event(b, (compresses ? LS_EVENT_WRITE_ROWS_COMPRESSED : LS_EVENT_WRITE_ROWS) + 1, &body);
}

static struct bytes statement(const char *first_bytes, bool compresses)
{
    struct bytes b = {};

    add_map(&b);
    add_update(&b, first_bytes, compresses);
    return b;
}

static int column_given(void *column, const struct ls_piece names[2])
{
    assert_memory_equal(names[1].data, "t", 1);
    return *(const int *)column;
}

/* wanted is NULL: there is no copy. */
static void check_ends(struct bytes sent, enum ls_version_end end, int column, const char *wanted)
{
    size_t size = 0;
    void *copy = ls_version_ends_set(piece_of(&sent), end, column_given, &column, &size);

    assert_int_equal(copy != NULL, wanted != NULL);
    if (wanted != NULL) {
        const struct bytes plain = statement(wanted, false);

        assert_int_equal(size, plain.size);
        assert_memory_equal(copy, plain.at, size);
    }
    ls_spill_free(copy);
}

static void test_ends_of_versions(void **state)
{
    for (int compresses = 0; compresses < 2; compresses++) {
        const struct bytes older = statement("\x7f\x7f\x7f\x7f\x7f\x7f\x7f\x60", compresses);

        check_ends(older, LS_ENDS_IN_2106, 1, "\x7f\xff\x7f\xff\x7f\xff\x7f\x60");
        check_ends(older, LS_ENDS_IN_2106, 0, "\xff\x7f\xff\x7f\xff\x7f\xff\x60");
        check_ends(older, LS_ENDS_IN_2038, 1, NULL);
        check_ends(older, LS_ENDS_IN_2106, LS_NO_END_COLUMN, NULL);
        check_ends(older, LS_ENDS_IN_2106, 2, NULL);
        check_ends(statement("\xff\xff\x60\xff", compresses), LS_ENDS_IN_2038, 1,
                   "\xff\x7f\x60\x7f");
    }
    struct bytes cut = statement("\x7f\x7f\x7f\x7f", false);
    cut.size--;
    check_ends(cut, LS_ENDS_IN_2106, 1, NULL);
}

static void test_end_in_a_key(void **state)
{
    static const uint8_t key[] = {0, 1, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0x0f, 0x42, 0x3f};

    assert_int_equal(ls_version_end_find((struct ls_piece){key, 12}, LS_ENDS_IN_2038), 5);
    assert_int_equal(ls_version_end_find((struct ls_piece){key, 12}, LS_ENDS_IN_2106), 12);
    assert_int_equal(ls_version_end_find((struct ls_piece){key, 11}, LS_ENDS_IN_2038), 11);
}

/* Adds the event in three parts, but for the one with the number `omitted`. */
static void add_parts(struct bytes *b, const struct bytes *event, uint32_t omitted)
{
    const size_t cuts[] = {0, 32, 40, event->size};

    for (uint32_t number = 1; number <= 3; number++) {
        struct bytes body = {};

        add(&body, (uint8_t[]){3, 0, 0, 0, (uint8_t)number, 0, 0, 0, number == 1}, 9);
        add(&body, (uint8_t[8]){(uint8_t)event->size}, number == 1 ? 8 : 0);
        add(&body, event->at + cuts[number - 1], cuts[number] - cuts[number - 1]);
        if (number != omitted) {
            add_event(b, LS_EVENT_ROWS_PART, &body);
        }
    }
}

static void test_parts_are_joined(void **state)
{
    struct bytes rows = {}, split = {}, whole = {};
    struct ls_statement_time times[3];
    struct ls_trx_settings settings[3];
    struct ls_trx trx = {
        .builder = ls_ws_builder_create(),
        .rows = {.times = times, .time_count = 3, .settings = settings, .settings_count = 3}};

    add_update(&rows, "abcd", false);
    for (size_t i = 0; i < 3; i++) {
        times[i].at = split.size;
        add_map(&split);
        settings[i].at = split.size;
        add_parts(&split, &rows, 0);
        add_map(&whole);
        add(&whole, rows.at, rows.size);
    }
    assert_int_equal(ls_ws_add_data(trx.builder, split.at, split.size, true), LS_OK);
    assert_int_equal(ls_whole_rows_join(&trx), LS_OK);
    assert_int_equal(ls_ws_ordered_data(trx.builder).len, whole.size);
    assert_memory_equal(ls_ws_ordered_data(trx.builder).data, whole.at, whole.size);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(times[i].at, i * whole.size / 3);
        assert_int_equal(settings[i].at, (i + 1) * whole.size / 3 - rows.size);
    }
    ls_ws_builder_destroy(trx.builder);
}

static void test_incomplete_parts_stay(void **state)
{
    struct bytes rows = {}, longer = {};
    struct ls_split_rows found;

    add_update(&rows, "abcd", false);
    for (uint32_t omitted = 1; omitted <= 3; omitted++) {
        struct bytes split = {};

        add_parts(&split, &rows, omitted);
        assert_false(ls_split_rows_find(piece_of(&split), 0, &found));
    }
    add(&rows, "x", 1);
    add_parts(&longer, &rows, 0);
    assert_false(ls_split_rows_find(piece_of(&longer), 0, &found));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ends_of_versions),
        cmocka_unit_test(test_end_in_a_key),
        cmocka_unit_test(test_parts_are_joined),
        cmocka_unit_test(test_incomplete_parts_stay),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
