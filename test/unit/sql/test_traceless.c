/* Which writes and triggers leave no trace when they are rolled back. */
#include "plugin/provider/mariadb/formats/trigger_file.h"
#include "plugin/sql/traceless.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define TRIGGER "CREATE DEFINER=`root`@`localhost` TRIGGER g BEFORE INSERT ON t FOR EACH ROW "

struct row {
    bool is_traceless;
    const char *text;
    uint64_t sql_mode;
};

/* Stands for a view, a sequence or a MyISAM table. */
static bool is_not_odd(void *ctx, const struct ls_sql_name *name)
{
    const struct ls_lexer bare = ls_lexer_bare(&name->name);

    return bare.size != 3 || memcmp(bare.at, "odd", 3) != 0;
}

static const struct ls_name_judge judge = {is_not_odd, NULL};

static void check_rows(const struct row *rows, size_t count, typeof(ls_write_is_traceless) *is)
{
    for (const struct row *r = rows; r < rows + count; r++) {
        if (is(&(struct ls_sql_text){r->text, strlen(r->text), r->sql_mode}, &judge) !=
            r->is_traceless) {
            fail_msg("%s", r->text);
        }
    }
}

static void writes(void **state)
{
    static const struct row rows[] = {
        {true, "INSERT INTO d.t (a, b) VALUES (1, 'x'), (0x1f, NOW(6)), (-1.5e3, DEFAULT);", 0},
        {true, "insert ignore `t`(a) select max(a) from u where b in (1) and not (c)", 0},
        {true, "INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = n + VALUES(n)", 0},
        {true, "/* app */ UPDATE t SET j = JSON_SET(j, '$.a', @v), d = CAST(a AS DECIMAL(9))", 0},
        {true, "DELETE t.* FROM t JOIN u USING (id) WHERE s = 'odd RETURNING @a := f()'", 0},
        {true, "REPLACE t SET parent = LAST_INSERT_ID(), s = \"odd\", `returning` = UUID()", 0},
        {false, "REPLACE t SET s = \"odd\"", LS_MODE_ANSI_QUOTES},
        {true, "UPDATE t SET s = 'a\\', n = @n := 1 -- '", 0},
        {false, "UPDATE t SET s = 'a\\', n = @n := 1 -- '", LS_MODE_NO_BACKSLASH_ESCAPES},
        {false, "UPDATE t SET n = LAST_INSERT_ID(n + 1)", 0},
        {false, "UPDATE t SET n = @@warning_count", 0},
        {false, "UPDATE t SET n = ROW_COUNT() + 1", 0},
        {false, "UPDATE t SET n = SQL%ROWCOUNT", LS_MODE_ORACLE},
        {false, "UPDATE t SET n = odd.NEXTVAL", LS_MODE_ORACLE},
        {false, "UPDATE t SET n = RELEASE_LOCK('a')", 0},
        {false, "UPDATE t SET n = LASTVAL(s)", 0},
        {false, "UPDATE t SET n = NEXT VALUE FOR odd", 0},
        {false, "UPDATE t SET n = f ()", 0},
        {false, "UPDATE t SET n = line_total(n)", 0},
        {false, "UPDATE t SET n = d.abs(n)", 0},
        {false, "UPDATE t SET n = `now`()", 0},
        {false, "UPDATE t, d.odd SET n = 1", 0},
        {false, "INSERT INTO `odd` (a) VALUES (1)", 0},
        {false, "DELETE FROM t returning id", 0},
        {false, "DELETE FROM t /*!50000 LIMIT 1 */", 0},
        {false, "DELETE FROM t WHERE s = 'open", 0},
        {false, "DELETE FROM t; DO 1", 0},
        {false, "ANALYZE DELETE FROM t", 0},
        {false, "SET STATEMENT insert_id = 1 FOR DELETE FROM t", 0},
        {false, "LOAD DATA LOCAL INFILE 'f' INTO TABLE t", 0},
        {false, "CALL p", 0},
        {false, "", 0},
    };

    check_rows(rows, COUNT(rows), ls_write_is_traceless);
}

static void triggers(void **state)
{
    static const struct row rows[] = {
        {true, TRIGGER "SET NEW.a = UPPER(NEW.a), NEW.`b` := 1", 0},
        {true, TRIGGER "INSERT INTO audit (id, who) VALUES (NEW.id, CURRENT_USER())", 0},
        {true,
         TRIGGER "BEGIN DECLARE a, `b` VARCHAR(9); SELECT x, y INTO a, B FROM u LIMIT 1; "
                 "IF CASE WHEN a THEN 1 END THEN SET b = 1; ELSEIF (b) THEN UPDATE u SET x = a; "
                 "ELSE SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no'; END IF; END",
         0},
        {false, TRIGGER "SET NEW.a = 1, @b = 2", 0},
        {false, TRIGGER "SET time_zone = '+01:00'", 0},
        {false, TRIGGER "IF REPLACE(NEW.a, 1, 2) THEN SET sql_mode = ''; END IF", 0},
        {false, TRIGGER "SELECT 1 INTO @a", 0},
        {false, TRIGGER "SELECT 1 INTO OUTFILE 'f'", 0},
        {false, TRIGGER "INSERT INTO odd VALUES (1)", 0},
        {false, TRIGGER "BEGIN DECLARE CONTINUE HANDLER FOR NOT FOUND SET @a = 1; END", 0},
        {false, TRIGGER "BEGIN CREATE TEMPORARY TABLE x (a INT); END", 0},
        {false, TRIGGER "BEGIN DELETE FROM u; CALL p; END", 0},
        {false, "CREATE TRIGGER", 0},
    };

    check_rows(rows, COUNT(rows), ls_trigger_is_traceless);
}

static bool collect(void *texts, const struct ls_sql_text *definition)
{
    char *end = strchr(texts, '\0');

    memcpy(end, definition->at, definition->len);
    end[definition->len] = (char)('0' + definition->sql_mode);
    return true;
}

static void trigger_files(void **state)
{
    char texts[32] = "";
    char two[] = "TYPE=TRIGGERS\ntriggers='a \\'b\\'\\n\\\\' '\xc3\xa9'\nsql_modes=4 0\n"
                 "client_cs_names='sjis' 'utf8mb4'\n";
    char foreign[] = "TYPE=TRIGGERS\ntriggers='\x95\\\\'\nsql_modes=0\nclient_cs_names='sjis'\n";
    char cut[] = "TYPE=TRIGGERS\nsql_modes=0\nclient_cs_names='utf8mb4'\ntriggers='a\\";
    char no_mode[] = "TYPE=TRIGGERS\ntriggers='a'\nsql_modes=\nclient_cs_names='utf8mb4'\n";

    assert_true(ls_trigger_file_all(two, collect, texts));
    assert_false(ls_trigger_file_all(foreign, collect, texts));
    assert_false(ls_trigger_file_all(cut, collect, texts));
    assert_false(ls_trigger_file_all(no_mode, collect, texts));
    assert_string_equal(texts, "a 'b'\n\\4\xc3\xa9"
                               "0");
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(writes), cmocka_unit_test(triggers),
                                       cmocka_unit_test(trigger_files)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
