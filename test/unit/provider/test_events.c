/* What a write-set's summary shows and hides, and compressed query events. */
#include "plugin/binlog/ctas.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "wsrep/base/cursor.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <zlib.h>

#include <cmocka.h>

enum { QUERY = 2, TABLE_MAP = 19, WRITE = 23, UPDATE = 24, DELETE = 25, COMPRESSED = 165 };

static uint8_t events[4096];

static struct ls_writer begin(void)
{
    return ls_writer_init(events, sizeof(events));
}

static void put_header(struct ls_writer *w, uint8_t type, size_t body)
{
    ls_put_u32(w, 0);
    ls_put_u8(w, type);
    ls_put_u32(w, 1);
    ls_put_u32(w, (uint32_t)(19 + body));
    ls_put_u32(w, 0);
    ls_put_u16(w, 0);
}

static void put_query(struct ls_writer *w, uint8_t type, const char *statement)
{
    uint8_t packed[1024] = {0x82, (uint8_t)(strlen(statement) >> 8), (uint8_t)strlen(statement)};
    uLongf len = sizeof(packed) - 3;

    assert_int_equal(compress(packed + 3, &len, (const Bytef *)statement, strlen(statement)), Z_OK);
    len = type == QUERY ? strlen(statement) : len + 3;
    put_header(w, type, 13 + 2 + len);
    ls_put_u64(w, 0);
    ls_put_u8(w, 1);
    ls_put_u32(w, 0);
    ls_put_bytes(w, "d", 2);
    ls_put_bytes(w, type == QUERY ? (const void *)statement : packed, len);
}

static void put_rows(struct ls_writer *w, uint8_t type, uint8_t id, const char *table,
                     const char *rows)
{
    put_header(w, TABLE_MAP, 8 + 3 + 2 + strlen(table));
    ls_put_u64(w, id);
    ls_put_bytes(w, "\1d", 3);
    ls_put_u8(w, (uint8_t)strlen(table));
    ls_put_bytes(w, table, strlen(table) + 1);
    put_header(w, type, 8 + strlen(rows));
    ls_put_u64(w, id);
    ls_put_bytes(w, rows, strlen(rows));
}

static const char *summary(const struct ls_writer *w)
{
    static char text[LS_SUMMARY_SIZE];

    assert_false(w->failed);
    ls_summary_of(events, (size_t)(w->pos - events), text);
    return text;
}

static void test_statements(void **state)
{
    static const char *const cases[][2] = {
        {"create database if not exists shop", "CREATE DATABASE shop"},
        {"/*!40000 ALTER TABLE `t``x` DISABLE KEYS */", "ALTER TABLE d.`t``x`"},
        {"ALTER TABLE e.t ADD c TEXT DEFAULT 'secret'", "ALTER TABLE e.t"},
        {"CREATE TABLE /* secret */ t (i INT) CONNECTION='mysql://u:secret@h'", "CREATE TABLE d.t"},
        {"CREATE UNIQUE INDEX i ON t (c)", "CREATE INDEX ON d.t"},
        {"TRUNCATE TABLE größe", "TRUNCATE d.größe"},
        {"DROP TABLE `a\nb\xff`", "DROP TABLE d.`a?b?`"},
        {"CREATE DEFINER=user@host VIEW v AS SELECT 'secret'", "CREATE VIEW d.v"},
        {"CREATE USER secret IDENTIFIED BY 'secret'", "CREATE USER"},
        {"ALTER USER u IDENTIFIED BY 'x\\' TABLE secret'", "ALTER USER"},
        {"GRANT ALL ON TABLE t TO u IDENTIFIED BY 'secret'", "GRANT"},
        {"CREATE SERVER s FOREIGN DATA WRAPPER mysql OPTIONS (PASSWORD 'secret')", "CREATE SERVER"},
        {"SET PASSWORD = PASSWORD('secret')", "a statement"},
        {"INSERT INTO aria VALUES ('secret')", "INSERT"},
    };

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
        struct ls_writer w = begin();
        put_query(&w, i % 2 == 0 ? QUERY : COMPRESSED, cases[i / 2][0]);
        assert_string_equal(summary(&w), cases[i / 2][1]);
    }
}

static void test_rows_largest_first(void **state)
{
    struct ls_writer w = begin();

    (void)state;
    assert_string_equal(summary(&w), "a write-set");
    put_rows(&w, WRITE, 1, "a", "secret");
    put_rows(&w, DELETE, 2, "b", "1");
    put_rows(&w, DELETE, 2, "b", "2");
    assert_string_equal(summary(&w), "DELETE on d.b, INSERT on d.a");
    put_rows(&w, UPDATE, 1, "a", "123");
    put_rows(&w, WRITE, 3, "c", "1");
    assert_string_equal(summary(&w), "DELETE on d.b, INSERT on d.a, UPDATE on d.a and more");
}

static void test_a_long_name_is_cut_between_characters(void **state)
{
    char name[256] = "";
    struct ls_writer w = begin();

    (void)state;
    for (size_t i = 0; i < 80; i++) {
        memcpy(name + 3 * i, "€", 4);
    }
    put_rows(&w, WRITE, 1, name, "");
    size_t len = strlen(summary(&w));
    assert_in_range(len, LS_SUMMARY_SIZE - 3, LS_SUMMARY_SIZE - 1);
    assert_int_equal((len - strlen("INSERT on d.")) % 3, 0);
}

static void test_compressed_create_table_replaces(void **state)
{
    struct ls_writer w = begin();
    size_t size = 0;

    (void)state;
    put_query(&w, COMPRESSED, "CREATE TABLE `c` (`i` int)");
    uint8_t *checksum = w.pos - 1;
    put_rows(&w, WRITE, 1, "c", "rows");
    void *copy = ls_ctas_replacing(events, (size_t)(w.pos - events), &size);
    assert_non_null(copy);
    *checksum ^= 1;
    assert_null(ls_ctas_replacing(events, (size_t)(w.pos - events), &(size_t){}));

    w = begin();
    put_query(&w, QUERY, "CREATE OR REPLACE TABLE `c` (`i` int)");
    put_rows(&w, WRITE, 1, "c", "rows");
    assert_int_equal(size, w.pos - events);
    assert_memory_equal(copy, events, size);
    free(copy);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_statements),
        cmocka_unit_test(test_rows_largest_first),
        cmocka_unit_test(test_a_long_name_is_cut_between_characters),
        cmocka_unit_test(test_compressed_create_table_replaces),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
