/* What the clauses of a statement would fill, and the texts and events that appliers get. */
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/clauses.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define FOUND_SIZE 256
#define NO_BACKSLASH_ESCAPES (1ULL << 20)

static struct ls_sql_text text_of(const char *text)
{
    return (struct ls_sql_text){text, strlen(text), 0};
}

static bool note(void *ctx, const struct ls_fill *f)
{
    static const char *const kinds[] = {"other", "time", "random", "numbers", "gaps"};
    size_t used = strlen(ctx);

    snprintf((char *)ctx + used, FOUND_SIZE - used, "%s%.*s%s:%s", used > 0 ? " " : "",
             (int)f->column_len, f->column, f->if_missing ? "?" : "", kinds[f->kind]);
    return true;
}

static void assert_fills_in(uint64_t sql_mode, const char *statement, const char *wanted)
{
    const struct ls_sql_text text = {statement, strlen(statement), sql_mode};
    char found[FOUND_SIZE] = "";

    ls_clauses_each_fill(&text, note, found);
    assert_string_equal(found, wanted);
}

static void assert_fills(const char *statement, const char *wanted)
{
    assert_fills_in(0, statement, wanted);
}

static void test_spellings_of_a_call(void **state)
{
    (void)state;
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT `uuid`()", "a:other");
    assert_fills("ALTER TABLE t ADD [a b] TEXT DEFAULT [rand] ()", "[a b]:random");
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT `mariadb_schema`.uuid()", "a:other");
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT (2*/*'*/UUID())", "a:other");
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT ENCRYPT(LEFT(b, 1))", "a:other");
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT ENCRYPT(b, 'salt')", "");
    assert_fills("ALTER TABLE t ADD a INT DEFAULT UNIX_TIMESTAMP(b)", "");
    assert_fills("ALTER TABLE t ADD a INT DEFAULT (sysdate + t.nextval + `current_user`)", "");
    assert_fills_in(LS_MODE_ORACLE, "ALTER TABLE t ADD a DATE DEFAULT sysdate", "a:other");
    assert_fills_in(LS_MODE_ORACLE, "ALTER TABLE t ADD a INT DEFAULT s.\"nextval\"", "a:other");
}

static void test_existing_rows(void **state)
{
    (void)state;
    assert_fills("alter table t add c char(36) default (uuid ())", "c:other");
    assert_fills("ALTER TABLE d.t ADD COLUMN IF NOT EXISTS `a b` INT DEFAULT (1 + RAND())",
                 "`a b`?:random");
    assert_fills("ALTER TABLE t ADD (a DECIMAL(9, 2), b TEXT DEFAULT @v, c SERIAL), ADD d INT "
                 "AUTO_INCREMENT",
                 "b:other c:numbers d:numbers");
    assert_fills_in(LS_MODE_ORACLE,
                    "ALTER TABLE t ADD a INT DEFAULT NEXT VALUE FOR s, ADD b INT DEFAULT s.nextval",
                    "a:other b:other");
    assert_fills("ALTER TABLE t ADD a TEXT /*!100200 DEFAULT*/ CURRENT_USER", "a:other");
    assert_fills("ALTER TABLE t ADD a DATETIME DEFAULT CURRENT_TIMESTAMP ON UPDATE NOW()",
                 "a:time");
    assert_fills("ALTER TABLE t DROP modify, CHANGE a b INT AUTO_INCREMENT, MODIFY COLUMN c SERIAL",
                 "a:gaps c:gaps");
    assert_fills("ALTER TABLE t ADD a TEXT, ADD b TEXT, ALTER a SET DEFAULT (UUID()), MODIFY b "
                 "TEXT DEFAULT USER()",
                 "a?:other b?:other");
    assert_fills("ALTER TABLE modify ADD a INT AUTO_INCREMENT", "a:numbers");
    assert_fills("SET STATEMENT a = 1 FOR ALTER TABLE IF EXISTS t NOWAIT ADD a SERIAL, ORDER BY b",
                 "a:numbers");
    assert_fills("ALTER TABLE t ADD INDEX (a, b), ADD c INT DEFAULT (RAND() + @v)",
                 "c:other c:random");
}

static void test_harmless(void **state)
{
    (void)state;
    assert_fills("ALTER TABLE t ADD uuid UUID, ADD serial INT DEFAULT 1 AFTER serial", "");
    assert_fills(
        "ALTER TABLE t ADD a INT DEFAULT 0 REFERENCES user(id), ADD b INT REFERENCES d.serial (id)",
        "");
    assert_fills(
        "ALTER TABLE t ADD a TEXT DEFAULT 'uuid() \\' @' COMMENT 'rand()' /* DEFAULT UUID() */",
        "");
    assert_fills("ALTER TABLE t ADD a TEXT DEFAULT (user), ADD b TEXT AS (UUID()) VIRTUAL", "");
    assert_fills("ALTER TABLE t ALTER a SET DEFAULT (UUID()), MODIFY b TEXT DEFAULT UUID(), "
                 "AUTO_INCREMENT = 5",
                 "");
    assert_fills("ALTER TABLE t ADD CONSTRAINT serial FOREIGN KEY (a) REFERENCES user (id) ON "
                 "DELETE SET DEFAULT",
                 "");
}

static void test_sql_mode(void **state)
{
    struct ls_sql_text text = text_of("ALTER TABLE t ADD a TEXT DEFAULT '\\', ADD b INT DEFAULT ?");

    (void)state;
    assert_false(ls_clauses_have_parameter(&text));
    text.sql_mode = NO_BACKSLASH_ESCAPES;
    assert_true(ls_clauses_have_parameter(&text));
}

static void assert_collated(const char *statement, const char *wanted)
{
    static const char *const collations[] = {"utf16le_x", "utf8mb3_y", "utf8mb4_z"};
    const struct ls_sql_text text = text_of(statement);
    size_t len = 0;
    char *copy = ls_charsets_add_collations(&text, collations, 3, &len);

    assert_string_equal(copy != NULL ? copy : "", wanted);
    assert_int_equal(len, strlen(wanted));
    assert_true(copy == NULL || ls_charsets_may_default(&text));
    free(copy);
}

static void test_collations(void **state)
{
    (void)state;
    assert_collated("CREATE DATABASE d /*!40100 DEFAULT CHARACTER SET 'UTF8'*/",
                    "CREATE DATABASE d /*!40100 DEFAULT CHARACTER SET 'UTF8' COLLATE utf8mb3_y */");
    assert_collated(
        "CREATE TABLE t (a CHAR(1) COLLATE latin1_bin) CHARSET=utf8mb4",
        "CREATE TABLE t (a CHAR(1) COLLATE latin1_bin) CHARSET=utf8mb4 COLLATE utf8mb4_z ");
    assert_collated(
        "CREATE TABLE t (a ENUM('a', 'b') CHAR SET utf8mb4, b TEXT COLLATE x) COLLATE y",
        "CREATE TABLE t (a ENUM('a', 'b') CHAR SET utf8mb4 COLLATE utf8mb4_z , b TEXT COLLATE x) "
        "COLLATE y");
    assert_collated(
        "ALTER TABLE t ADD a TEXT COLLATE x, CONVERT TO CHARSET utf8mb4",
        "ALTER TABLE t ADD a TEXT COLLATE x, CONVERT TO CHARSET utf8mb4 COLLATE utf8mb4_z ");
    assert_collated("CREATE TABLE t (a INT) COLLATE utf8mb4_bin, CHARSET utf8mb4", "");
    assert_collated(
        "CREATE TABLE t (a TEXT BINARY CHARSET utf8mb4, b TEXT CHARSET utf8 NOT NULL COLLATE x)",
        "");
    assert_collated("ALTER TABLE t CHANGE charset utf8 TEXT, ADD CHECK (charset = 'utf8')", "");
    assert_collated("CREATE TABLE t (charset TEXT COMMENT 'CHARSET utf8mb4') CHARSET utf16", "");
}

static void assert_set(const char *statement, const char *wanted)
{
    const struct ls_sql_text text = text_of(statement);
    size_t len = 0;
    char *copy = ls_clauses_add_settings(&text, "a=1", &len);

    assert_string_equal(copy, wanted);
    free(copy);
}

static void test_settings(void **state)
{
    (void)state;
    assert_set("SET STATEMENT b=2 FOR SET STATEMENT c=3 FOR ALTER",
               "SET STATEMENT b=2 FOR SET STATEMENT a=1, c=3 FOR ALTER");
    assert_set("/* x */ CREATE TABLE t", "SET STATEMENT a=1 FOR /* x */ CREATE TABLE t");
    assert_set("/* x */ set statement b=2 FOR ALTER", "/* x */ set statement a=1, b=2 FOR ALTER");
}

/* An older server stops at the collations, so they must come after the character sets. */
static void test_variables(void **state)
{
    static const uint8_t own[] = {131, 1, 45, 0, 0, 9, 4, 8, 0, 8, 0, 8, 0};
    static const uint8_t wanted[] = {128, 3,   2, 1,  4, 8, 0, 8, 0,  8,
                                     0,   131, 1, 45, 0, 0, 9, 0, 'x'};
    const size_t head = LS_EVENT_HEADER + 13;
    uint8_t event[LS_EVENT_HEADER + 13 + sizeof(own) + 2] = {[LS_EVENT_TYPE_AT] = LS_EVENT_QUERY};
    struct ls_rewrite_query query;
    size_t size = 0;

    (void)state;
    event[LS_EVENT_SIZE_AT] = sizeof(event);
    event[head - 2] = sizeof(own);
    memcpy(event + head, own, sizeof(own));
    event[sizeof(event) - 1] = 'x';
    uint8_t *copy = ls_rewrite_variables(
        event, sizeof(event), &(struct ls_rewrite_variables){true, 0x010203, {"\0", 1}}, &size);
    assert_int_equal(size, head + sizeof(wanted));
    assert_memory_equal(copy + head, wanted, sizeof(wanted));
    assert_true(ls_rewrite_read(copy, size, &query));
    assert_int_equal(query.text.len, 1);
    assert_int_equal(query.session.defaults[0], 2304);
    free(copy);
}

static void test_seeds(void **state)
{
    const struct ls_sql_text highest = text_of(
        "SET STATEMENT rand_seed1 = 18446744073709551615, rand_seed2 = 2 FOR ALTER TABLE t FORCE");
    const struct ls_sql_text beyond = text_of(
        "SET STATEMENT rand_seed1 = 18446744073709551616, rand_seed2 = 2 FOR ALTER TABLE t FORCE");
    struct ls_alter alter;

    assert_true(ls_clauses_read_alter(&highest, &alter));
    assert_true(alter.sets_seeds);
    assert_int_equal(alter.seeds[0], UINT64_MAX);
    assert_true(ls_clauses_read_alter(&beyond, &alter));
    assert_false(alter.sets_seeds);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_existing_rows),       cmocka_unit_test(test_harmless),
        cmocka_unit_test(test_spellings_of_a_call), cmocka_unit_test(test_sql_mode),
        cmocka_unit_test(test_collations),          cmocka_unit_test(test_settings),
        cmocka_unit_test(test_variables),           cmocka_unit_test(test_seeds),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
