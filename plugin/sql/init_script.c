/* See init_script.h. */
#include "plugin/sql/init_script.h"

#include "plugin/sql/edit.h"

#include <stdlib.h>
#include <string.h>

/* ---- what may write ---- */

#define LEAVES_REPLICATION                                                                         \
    "SET wsrep_on = OFF|SET wsrep_on = 0|SET SESSION wsrep_on = OFF|SET SESSION wsrep_on = 0"
#define SETS_MORE "SET PASSWORD|SET DEFAULT ROLE|SET STATEMENT"
#define HARMLESS                                                                                   \
    "SET|USE|SELECT|DO|SHOW|FLUSH|CACHE INDEX|LOAD INDEX|CHANGE MASTER|START|STOP|COMMIT|"         \
    "CREATE TEMPORARY|DROP TEMPORARY|UPDATE performance_schema . ? SET|"                           \
    "INSERT INTO performance_schema .|DELETE FROM performance_schema . ? WHERE"
#define CHANGES_SEQUENCE "NEXTVAL|SETVAL|NEXT VALUE"

static bool has(struct ls_lexer s, const char *pattern)
{
    return ls_lexer_seek(&s, pattern);
}

/* Without a default database, only a qualified name can be that of a stored function. */
static bool is_harmless(const struct ls_lexer *s, bool allows_programs, bool has_database)
{
    if (allows_programs && ls_lexer_is(s, "CALL")) {
        return true;
    }
    return ls_lexer_is(s, HARMLESS) && !ls_lexer_is(s, SETS_MORE) && !has(*s, CHANGES_SEQUENCE) &&
           (allows_programs || !ls_lexer_is(s, "SET|SELECT|DO|CREATE") ||
            !has(*s, has_database ? "(" : ". ? ("));
}

/* Takes each semicolon for the end of a statement. The parts of a compound one are then unknown. */
struct ls_lexer ls_init_script_find_write(const struct ls_sql_text *text, bool allows_programs)
{
    bool has_database = false;

    for (struct ls_lexer s = ls_lexer_begin(text);
         s.size > 0 && !ls_lexer_is(&s, LEAVES_REPLICATION); ls_lexer_next(&s)) {
        const struct ls_lexer first = s;

        if (ls_lexer_is_mark(&s, ';')) {
            continue;
        }
        const struct ls_lexer statement =
            ls_lexer_seek(&s, ";") ? ls_lexer_until(&first, s.at) : first;
        if (!is_harmless(&statement, allows_programs, has_database)) {
            return statement;
        }
        has_database |= ls_lexer_is(&statement, "USE");
    }
    return (struct ls_lexer){};
}

bool ls_init_script_needs_replication(const struct ls_sql_text *text)
{
    return ls_init_script_find_write(text, false).size > 0 ||
           has(ls_lexer_begin(text), "SET wsrep_on = ON|SET wsrep_on = 1|SESSION wsrep_on = ON|"
                                     "SESSION wsrep_on = 1");
}

/* ---- the statements of an init_file ---- */

#define BOM "\xef\xbb\xbf"
#define REPEATABLE "INSERT|UPDATE|DELETE|REPLACE|SELECT|COMMIT ;"
/* These commit an open transaction. */
#define REPEATABLE_FIRST                                                                           \
    "BEGIN ;|BEGIN WORK|START TRANSACTION|CREATE|ALTER|DROP|RENAME|TRUNCATE|GRANT|REVOKE"
#define SETS_VARIABLE ": =|INTO @"

struct ls_init_script ls_init_script_begin(const struct ls_sql_text *text)
{
    const bool has_bom = text->len >= strlen(BOM) && memcmp(text->at, BOM, strlen(BOM)) == 0;

    return (struct ls_init_script){.at = text->at + (has_bom ? strlen(BOM) : 0),
                                   .end = text->at + text->len,
                                   .delimiter = {";", 1}};
}

/* Returns the next line without its trailing blanks. */
static struct ls_sql_text take_line(struct ls_init_script *s)
{
    const char *newline = memchr(s->at, '\n', (size_t)(s->end - s->at));
    struct ls_sql_text line = {s->at, 0, 0};

    s->at = newline != NULL ? newline + 1 : s->end;
    s->lines++;
    line.len = strnlen(line.at, (size_t)(s->at - line.at));
    while (line.len > 0 && (line.at[line.len - 1] == ' ' ||
                            (line.at[line.len - 1] >= '\t' && line.at[line.len - 1] <= '\r'))) {
        line.len--;
    }
    return line;
}

static bool has_at(const struct ls_sql_text *line, size_t offset, const char *word)
{
    return line->len - offset >= strlen(word) && memcmp(line->at + offset, word, strlen(word)) == 0;
}

/* Follows a DELIMITER, and returns whether the line belongs to a statement. */
static bool is_sql(struct ls_init_script *s, const struct ls_sql_text *line)
{
    const char *blank = has_at(line, 0, "DELIMITER") ? memrchr(line->at, ' ', line->len) : NULL;
    size_t indent = 0;

    if (blank != NULL) {
        s->delimiter = (struct ls_piece){blank + 1, (size_t)(line->at + line->len - blank - 1)};
    }
    while (has_at(line, indent, " ")) {
        indent++;
    }
    return blank == NULL && line->len > 0 && !has_at(line, 0, "#") && !has_at(line, indent, "--");
}

/* A temporary table may be in a storage engine without rollback. */
static void judge(struct ls_init_script *s, const char *statement, bool in_transaction)
{
    const struct ls_lexer first = ls_lexer_of(statement);

    s->has_temporary_tables |= has(first, "TEMPORARY");
    s->can_repeat = (ls_lexer_is(&first, REPEATABLE)
                         ? s->can_repeat || !in_transaction
                         : ls_lexer_is(&first, REPEATABLE_FIRST) && !in_transaction) &&
                    !s->has_temporary_tables && !has(first, SETS_VARIABLE);
}

char *ls_init_script_next(struct ls_init_script *s, bool in_transaction)
{
    struct ls_edit statement = {};

    while (s->at < s->end) {
        const struct ls_sql_text line = take_line(s);

        if (!is_sql(s, &line)) {
            continue;
        }
        const size_t size = s->delimiter.len;
        const bool is_last =
            line.len >= size && memcmp(line.at + line.len - size, s->delimiter.data, size) == 0;

        s->first_line = statement.text == NULL ? s->lines : s->first_line;
        ls_edit_append(&statement, line.at, is_last ? line.len - size : line.len);
        ls_edit_append(&statement, is_last ? ";" : "\n", 1);
        if (is_last) {
            judge(s, statement.text, in_transaction);
            return statement.text;
        }
    }
    s->is_cut_short = statement.text != NULL;
    free(statement.text);
    return NULL;
}
