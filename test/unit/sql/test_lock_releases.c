/* The table of statements that only release named locks. */
#include "plugin/sql/lock_releases.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static const struct row {
    const char *text;
    const char *calls; /* [name], ? for a parameter, ! for a computed name, * for all locks */
    uint64_t sql_mode;
} rows[] = {
    {"SELECT RELEASE_LOCK('job')", "[job]", 0},
    {"/* app */ select release_lock ( \"a b\" ) as `r` ;", "[a b]", 0},
    {"SELECT RELEASE_LOCK('a') done, RELEASE_LOCK(12) FROM DUAL -- end", "[a][12]", 0},
    {"SELECT RELEASE_LOCK('a') INTO @r", "[a]", 0},
    {"DO RELEASE_LOCK('a'); DROP TABLE t", "[a]", 0},
    {"SET @a = RELEASE_LOCK('a'), @b := RELEASE_ALL_LOCKS()", "[a]*", 0},
    {"DO RELEASE_LOCK('App\\\\Job''s')", "[App\\Job's]", 0},
    {"DO RELEASE_LOCK('a\\n')", "[a\\n]", LS_MODE_NO_BACKSLASH_ESCAPES},
    {"SELECT RELEASE_LOCK(?)", "?", 0},
    {"DO RELEASE_LOCK('?')", "[?]", 0},
    {"DO RELEASE_LOCK('a\\n')", "!", 0},
    {"DO RELEASE_LOCK(\"a\")", "!", LS_MODE_ANSI_QUOTES},
    {"DO RELEASE_LOCK('a' 'b'), RELEASE_LOCK(007), RELEASE_LOCK(1.5), RELEASE_LOCK(1e3)", "!!!!",
     0},
    {"DO RELEASE_LOCK(@name), RELEASE_LOCK(CONCAT('a', (?))), RELEASE_LOCK('b')", "!![b]", 0},
    {"SELECT RELEASE_LOCK('a') AS `v` LIMIT 1", "[a]", 0},
    {"SELECT SQL_NO_CACHE RELEASE_LOCK('a') LIMIT 1", "[a]", 0},
    {"SET STATEMENT max_statement_time=5 FOR SELECT RELEASE_LOCK(?)", "?", 0},
    {"SELECT COALESCE(RELEASE_LOCK('a'), 0) = 1 ok, @r := RELEASE_LOCK('b') > 0", "[a][b]", 0},
    {"SELECT CAST(IFNULL(RELEASE_LOCK(MD5('a')), 0) AS SIGNED), (RELEASE_LOCK('b'))", "![b]", 0},
    {"SELECT IF(RELEASE_LOCK('a') = 1, 'yes', 'no')", "[a]", 0},
    {"SELECT IF(RELEASE_LOCK('a'), RELEASE_LOCK('b'), 0)", "", 0},
    {"SELECT COALESCE(RELEASE_LOCK(?), ?)", "", 0},
    {"SELECT COALESCE(RELEASE_LOCK('a'), 0", "", 0},
    {"SELECT RELEASE_LOCK('a') LIMIT 1, 1", "", 0},
    {"SELECT RELEASE_LOCK('a') LIMIT 1 OFFSET 1", "", 0},
    {"SET STATEMENT a = 1; SELECT 1 FOR DO RELEASE_LOCK('a')", "", 0},
    {"SELECT RELEASE_LOCK('a') FROM t", "", 0},
    {"SELECT RELEASE_LOCK('a') FROM DUAL WHERE 0", "", 0},
    {"SELECT RELEASE_LOCK('a') LIMIT 0", "", 0},
    {"SELECT IF(@done, RELEASE_LOCK('a'), 0)", "", 0},
    {"SELECT GET_LOCK('b', 9), RELEASE_LOCK('a')", "", 0},
    {"SELECT d.RELEASE_LOCK('a')", "", 0},
    {"SELECT 'RELEASE_LOCK(1)'", "", 0},
    {"COMMIT; DO RELEASE_LOCK('a')", "", 0},
    {"DO /*!999999 RELEASE_LOCK('a'), */ RELEASE_LOCK('b')", "", 0},
    {"DO RELEASE_LOCK('a", "", 0},
    {"DO RELEASE_LOCK(", "", 0},
    {"", "", 0},
};

static void each_statement_has_its_calls(void **state)
{
    static const char *const marks[] = {
        [LS_RELEASE_PARAMETER] = "?", [LS_RELEASE_COMPUTED] = "!", [LS_RELEASE_ALL] = "*"};

    for (const struct row *r = rows; r < rows + sizeof(rows) / sizeof(rows[0]); r++) {
        struct ls_lock_release calls[LS_LOCK_RELEASES_MAX];
        const size_t count = ls_lock_releases_read(
            &(struct ls_sql_text){r->text, strlen(r->text), r->sql_mode}, calls);
        char found[512] = "", *end = found;

        for (size_t i = 0; i < count; i++) {
            end += calls[i].kind == LS_RELEASE_NAMED ? sprintf(end, "[%s]", calls[i].name)
                                                     : sprintf(end, "%s", marks[calls[i].kind]);
        }
        if (strcmp(found, r->calls) != 0) {
            fail_msg("%s: %s", r->text, found);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_statement_has_its_calls)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
