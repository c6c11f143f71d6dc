/* The parts of a conflict's report: the keys' clear text, the victims, the ring, the decoding of
 * keys and .frm files, and rows that stay valid JSON. */
#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/order/key_names.h"
#include "plugin/provider/stats/rows.h"
#include "wsrep/base/cursor.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include <cmocka.h>

#define PIECE(literal) ((struct ls_piece){(literal), sizeof(literal) - 1})

static void assert_piece(struct ls_piece piece, const char *text)
{
    assert_int_equal(piece.len, strlen(text));
    assert_true(piece.len == 0 || memcmp(piece.data, text, piece.len) == 0);
}

static void test_key_names_of_alternating_tables(void **state)
{
    struct ls_key_names k = {};
    char row[8];

    for (size_t i = 0; i < 100; i++) {
        size_t len = (size_t)snprintf(row, sizeof(row), "%zu", i);
        ls_key_names_add(
            &k, 2 * i,
            &(struct ls_key_name){PIECE("d"), i % 2 ? PIECE("odd") : PIECE("even"), {row, len}});
    }
    for (size_t position = 0; position < 200; position++) {
        struct ls_key_name name = ls_key_names_find(&k, position);
        snprintf(row, sizeof(row), "%zu", position / 2);
        assert_piece(name.schema, "d");
        assert_piece(name.table, position / 2 % 2 ? "odd" : "even");
        assert_piece(name.row, row);
    }
    ls_key_names_reset(&k);
    assert_piece(ls_key_names_find(&k, 0).table, "");
    ls_key_names_free(&k);
}

static void test_key_names_are_bounded(void **state)
{
    struct ls_key_names k = {};
    size_t n = 0;

    while (n < LS_KEY_NAMES_ROW_BYTES / 8) {
        ls_key_names_add(&k, n++, &(struct ls_key_name){PIECE("d"), PIECE("t"), PIECE("row")});
    }
    assert_piece(ls_key_names_find(&k, 5).row, "row");
    assert_piece(ls_key_names_find(&k, n - 1).row, "");
    assert_piece(ls_key_names_find(&k, n - 1).table, "t");
    for (; n < LS_KEY_NAMES_ROW_BYTES / 2; n++) {
        ls_key_names_add(
            &k, n,
            &(struct ls_key_name){PIECE("d"), n % 2 ? PIECE("a") : PIECE("b"), PIECE("row")});
    }
    assert_piece(ls_key_names_find(&k, n - 1).table, "");
    assert_true(k.capacity <= 2 * LS_KEY_NAMES_ROW_BYTES);
    ls_key_names_free(&k);
}

static void test_victims(void **state)
{
    static struct ls_victims v;
    struct ls_victim got;

    ls_victims_init(&v);
    assert_false(ls_victims_take(&v, UINT64_MAX, &got));
    for (uint64_t id = 0; id < 100000; id++) { /* never released */
        ls_victims_add(&v, id, (struct ls_victim){1, 0, 0});
    }
    for (int64_t i = 0; i < 500; i++) { /* one DDL statement aborts many */
        ls_victims_add(&v, 200000 + 16 * (uint64_t)i, (struct ls_victim){2, i, 0});
    }
    ls_victims_add(&v, 200000, (struct ls_victim){3, -1, 0}); /* the first abort counts */
    for (int64_t i = 0; i < 500; i++) {
        assert_true(ls_victims_take(&v, 200000 + 16 * (uint64_t)i, &got));
        assert_true(got.winner_seqno == 2 && got.time_ms == i);
        assert_false(ls_victims_take(&v, 200000 + 16 * (uint64_t)i, &got));
    }
    ls_victims_destroy(&v);
}

static void add_count(void *ctx, const char *name, uint64_t n)
{
    uint64_t *sums = ctx;

    sums[0] += n;
    sums[1] += strlen(name);
}

static void test_ring_and_counts(void **state)
{
    static struct ls_conflicts all;
    static struct ls_conflict latest[LS_CONFLICTS_KEPT];
    struct ls_conflict c = {.schema = "d"};
    uint64_t sums[2] = {0, 0};

    ls_conflicts_init(&all);
    for (int i = 1; i <= 250; i++) {
        snprintf(c.table, sizeof(c.table), "%0150d", i);
        ls_conflicts_add(&all, &c);
    }
    assert_int_equal(ls_conflicts_latest(&all, latest), LS_CONFLICTS_KEPT);
    assert_true(latest[0].id == 151 && latest[LS_CONFLICTS_KEPT - 1].id == 250);
    assert_string_equal(latest[LS_CONFLICTS_KEPT - 1].table, c.table);
    ls_conflicts_each(&all, add_count, sums);
    assert_int_equal(sums[0], 250);
    assert_true(sums[1] <= LS_CONFLICTS_NAME_BYTES + strlen("other"));
    ls_conflicts_destroy(&all);
}

struct shown {
    char first[LS_CONFLICTS_NAME_SIZE];
    uint64_t sum, other;
};

static void note_shown(void *ctx, const char *name, uint64_t n)
{
    struct shown *s = ctx;

    if (s->sum == 0) {
        snprintf(s->first, sizeof(s->first), "%s", name);
    }
    s->sum += n;
    s->other = strcmp(name, "other") == 0 ? n : 0;
}

/* Each conflict of the hot table is followed by those of 300 tables that never come again. */
static void test_hottest_table_is_named(void **state)
{
    static struct ls_conflicts all;
    struct ls_conflict c = {.schema = "d"};
    struct shown before = {};

    ls_conflicts_init(&all);
    for (int i = 1; i <= 6000; i++) {
        struct shown now = {};

        snprintf(c.table, sizeof(c.table), i > 3000 && i % 300 == 0 ? "hot" : "t%d", i);
        ls_conflicts_add(&all, &c);
        ls_conflicts_each(&all, note_shown, &now);
        assert_int_equal(now.sum, i);
        assert_true(now.other >= before.other); /* it is a counter of the metrics */
        before = now;
    }
    assert_string_equal(before.first, "d.hot");
    ls_conflicts_destroy(&all);
}

static void test_deadlock_gets_table_of_its_like(void **state)
{
    static struct ls_conflicts all;
    static struct ls_conflict latest[LS_CONFLICTS_KEPT];
    struct ls_conflict c = {.kind = LS_CONFLICT_DEADLOCK,
                            .schema = "d",
                            .table = "t",
                            .loser_account = "a@h",
                            .loser_statement = "DELETE FROM t"};

    ls_conflicts_init(&all);
    ls_conflicts_add(&all, &c);
    c.schema[0] = c.table[0] = '\0';
    ls_conflicts_add(&all, &c);
    c.loser_account[0] = 'b';
    ls_conflicts_add(&all, &c);
    assert_int_equal(ls_conflicts_latest(&all, latest), 3);
    assert_string_equal(latest[1].table, "t");
    assert_string_equal(latest[2].table, "");
    assert_int_equal(ls_conflicts_deadlocks(&all), 3);
    ls_conflicts_destroy(&all);
}

static void test_deadlock_report(void **state)
{
    static const char text[] =
        "\nLATEST DETECTED DEADLOCK\n---\n2027-01-05 0x7f\n*** (1) TRANSACTION:\nTRANSACTION 25\n"
        "MariaDB thread id 5, OS thread handle 1, query id 20 web1 10.0.0.4 app Updating\n"
        "UPDATE a SET v = 'x\ny' WHERE id = 1\n*** WAITING FOR THIS LOCK TO BE GRANTED:\n"
        "RECORD LOCKS space id 5 index PRIMARY of table `d`.`a` trx id 25\n 0: len 4; asc row;;\n"
        "*** (2) TRANSACTION:\nTRANSACTION 26\n"
        "MariaDB thread id 6, OS thread handle 2, query id 21 ::1 job Updating\n"
        "DELETE FROM b\n*** WAITING FOR THIS LOCK TO BE GRANTED:\n"
        "RECORD LOCKS space id 6 index by k of table `d`.`b``c` /* Partition `p0` */ trx id 26\n"
        "*** WE ROLL BACK TRANSACTION (2)\n";
    struct ls_deadlock_report r;

    assert_true(ls_deadlock_report_parse(text, sizeof(text) - 1, &r));
    assert_true(r.loser.connection == 6 && r.loser.query == 21 && r.winner.connection == 5);
    assert_string_equal(r.loser.account, "job@::1");
    assert_string_equal(r.winner.account, "app@web1");
    assert_string_equal(r.winner.statement, "UPDATE a SET v = ? WHERE id = ?");
    assert_string_equal(r.table, "b`c");
    assert_string_equal(r.index, "by k");
    for (size_t cut = 0; cut < sizeof(text) - strlen("2)\n"); cut++) {
        assert_false(ls_deadlock_report_parse(text, cut, &r));
    }
}

static void assert_stripped(const char *text, const char *wanted)
{
    char found[LS_LITERALS_SHOWN_SIZE];

    ls_literals_strip(text, strlen(text), found);
    assert_string_equal(found, wanted);
    for (size_t cut = 0; cut < strlen(text); cut++) {
        ls_literals_strip(text, cut, found);
        assert_null(strstr(found, "secret"));
    }
}

static void test_literals(void **state)
{
    char name[2 * LS_LITERALS_SHOWN_SIZE] = "DO ";

    assert_stripped("UPDATE `t 1`\n SET a1 = 'secret', b=\"secret\" /* secret */ WHERE c = -1.5",
                    "UPDATE `t 1` SET a1 = ?, b=? WHERE c = -?");
    assert_stripped("DO 0x7365, x'73', a IN (1, 'secret', 3) -- secret", "DO ?, x?, a IN (?, ...)");
    assert_stripped("SET PASSWORD = PASSWORD('it''s secret')", "SET PASSWORD = PASSWORD(?)");
    assert_stripped("DO 'a\\', ' secret '", "DO ?...");
    assert_stripped("DO 1, 'a\\', ' secret '", "DO ?, ?...");
    assert_stripped("DO '\xbf\\\\' secret '", "DO ?...");
    assert_stripped("SELECT a\xbf`, ' ` secret '", "SELECT a\xbf?...");
    assert_stripped("SELECT [it's], ' secret '", "SELECT ?, ...");
    assert_stripped("DO /*!999999 it's */ ' secret '", "DO it?...");
    memset(name + strlen(name), 'a', LS_LITERALS_SHOWN_SIZE);
    assert_stripped(name, "DO...");
}

static const char *text_of(struct ls_index_part part, struct ls_piece key)
{
    static char text[LS_KEY_TEXT_SIZE];

    ls_key_text((struct ls_uca_tables){}, &(struct ls_index){.part_count = 1, .parts = {part}}, key,
                text);
    return text;
}

static void test_key_texts(void **state)
{
    const struct ls_index_part bigint = {.type = 8, .bytes = 8, .is_signed = true};
    const struct ls_index_part nullable = {.type = 1, .bytes = 1, .nullable = true};
    const struct ls_index_part money = {.type = 246, .bytes = 3, .width = 6, .scale = 2};
    const struct ls_index_part text = {.type = 15, .collation = 46};
    char long_key[900];

    assert_string_equal(text_of(bigint, PIECE("\0\0\0\0\0\0\0\x80")), "-9223372036854775808");
    assert_string_equal(text_of(bigint, PIECE("\1\0\0\0")), "0x01000000"); /* it was altered */
    assert_string_equal(text_of(nullable, PIECE("\1\0")), "NULL");
    assert_string_equal(text_of(nullable, PIECE("\0\xff")), "255");
    assert_string_equal(text_of(money, PIECE("\x80\0\5")), "0.05");
    assert_string_equal(text_of(text, PIECE("\1\xf6\0\0\0\\")), "'\xf0\x9f\x98\x80\\\\'");
    assert_string_equal(text_of(text, PIECE("\0\0\n")), "0x00000a");
    for (size_t i = 0; i < sizeof(long_key); i++) {
        long_key[i] = "\0\x20\xac"[i % 3];
    }
    const char *cut = text_of(text, (struct ls_piece){long_key, sizeof(long_key)});
    assert_string_equal(cut + strlen(cut) - 6, "\xe2\x82\xac...");
}

/* One nullable, signed INT, and a unique index on it. */
static size_t make_frm(uint8_t frm[512])
{
    static const uint8_t indexes[] = {1, 1, 0, 0, 0, 0, 0, 0, 4, 0,    1,   0,   0,   0,
                                      1, 0, 0, 0, 0, 0, 0, 4, 0, 0xff, 'b', 'y', 0xff};
    const size_t form = 128, column = form + 288;

    memset(frm, 0, 512);
    frm[0] = 0xfe;
    frm[1] = 1;
    frm[6] = 68;
    frm[64] = (uint8_t)form;
    memcpy(frm + 68, indexes, sizeof(indexes));
    frm[form + 258] = 1;
    frm[column + 8] = 1;
    frm[column + 9] = 0x80;
    frm[column + 13] = 3;
    return column + 17;
}

static void test_frm_of_any_bytes(void **state)
{
    char text[LS_KEY_TEXT_SIZE];
    uint8_t good[512];
    size_t size = make_frm(good);
    struct ls_frm frm;

    assert_true(ls_frm_parse(good, size, 0, &frm) && frm.has_index && frm.has_unique);
    assert_string_equal(frm.index.name, "by");
    ls_key_text((struct ls_uca_tables){}, &frm.index, PIECE("\0\xfe\xff\xff\xff"), text);
    assert_string_equal(text, "-2");
    assert_true(ls_frm_parse(good, size, 1, &frm) && !frm.has_index);
    for (size_t cut = 0; cut < size; cut++) {
        assert_false(ls_frm_parse(good, cut, 0, &frm));
    }
    uint8_t *bad = malloc(size); /* of the exact size, for the address sanitizer */
    for (size_t i = 0; i < size * 256; i++) {
        memcpy(bad, good, size);
        bad[i / 256] = (uint8_t)i;
        if (ls_frm_parse(bad, size, 0, &frm) && frm.has_index) {
            ls_key_text((struct ls_uca_tables){}, &frm.index, PIECE("\0\xfe\xff\xff\xff"), text);
            assert_true(text[0] != '\0' && strchr(text, '\n') == NULL);
        }
    }
    free(bad);
}

static void assert_subject(const char *sql, const char *wanted)
{
    uint8_t event[256] = {[4] = 2, [19 + 8] = 1, [19 + 13] = 'd'};
    size_t head = 19 + 13 + 2, size = head + strlen(sql);
    char found[3 * LS_SUMMARY_SIZE];
    struct ls_subject s;

    memcpy(event + head, sql, strlen(sql) + 1);
    event[9] = (uint8_t)(size + 4);
    for (unsigned time = 0; time < 50; time++) { /* many checksums, some of which are letters */
        struct ls_writer w = ls_writer_init(event + size, 4);
        event[0] = (uint8_t)time;
        ls_put_u32(&w, (uint32_t)crc32_z(0, event, size));
        ls_subject_of(event, size + 4, &s);
        snprintf(found, sizeof(found), "%s|%s|%s", s.statement, s.schema, s.table);
        assert_string_equal(found, wanted);
    }
}

static void test_subjects(void **state)
{
    assert_subject("optimize table t", "OPTIMIZE TABLE|d|t");
    assert_subject("TRUNCATE s.t", "TRUNCATE|s|t");
    assert_subject("ALTER TABLE `a.``b`.\"c d\" COMMENT 'x'", "ALTER TABLE|a.`b|c d");
    assert_subject("CREATE UNIQUE INDEX i ON `t`(a)", "CREATE INDEX|d|t");
    assert_subject("DROP DATABASE s", "DROP DATABASE||");
    assert_subject("CREATE USER u IDENTIFIED BY 'secret'", "CREATE USER||");
    assert_subject("SET PASSWORD = 'secret'", "a statement||");
}

static void keep_row(void *ctx, const char *name, const char *value)
{
    snprintf(ctx, 100, "%s=%s", name, value);
}

static void test_rows(void **state)
{
    char found[100], huge[500];
    struct ls_status_rows rows = {.fn = keep_row, .ctx = found, .prefix = "r"};
    json_t *row = json_object();

    memset(huge, 0xe4, sizeof(huge) - 1);
    huge[sizeof(huge) - 1] = '\0';
    ls_rows_set_text(row, "huge", huge);
    ls_rows_set_text(row, "latin1", "\"\xf6");
    ls_rows_set_text(row, "utf8", "\xc3\xb6");
    ls_rows_set_text(row, "unknown", "");
    ls_rows_set_number(row, "unknown", -1);
    ls_rows_add(&rows, row);
    assert_string_equal(found, "r_00={\"latin1\":\"\\\"\\u00F6\",\"utf8\":\"\\u00F6\"}");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_key_names_of_alternating_tables),
        cmocka_unit_test(test_key_names_are_bounded),
        cmocka_unit_test(test_victims),
        cmocka_unit_test(test_ring_and_counts),
        cmocka_unit_test(test_hottest_table_is_named),
        cmocka_unit_test(test_deadlock_gets_table_of_its_like),
        cmocka_unit_test(test_deadlock_report),
        cmocka_unit_test(test_literals),
        cmocka_unit_test(test_key_texts),
        cmocka_unit_test(test_frm_of_any_bytes),
        cmocka_unit_test(test_subjects),
        cmocka_unit_test(test_rows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
