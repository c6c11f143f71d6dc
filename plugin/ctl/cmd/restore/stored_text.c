/* See stored_text.h. */
#include "plugin/ctl/cmd/restore/stored_text.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/sql/db_names.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool ls_stored_is_utf8(const json_t *context)
{
    return strncmp(ls_ctl_json_get(context, "charset"), "utf8", strlen("utf8")) == 0;
}

/* Executes a statement that cleans up, and keeps the error of what has failed before it. */
static bool clean_up(struct ls_ctl_node *n, bool done, const char *sql)
{
    const unsigned number = n->error_number;
    char error[sizeof(n->error)];

    memcpy(error, n->error, sizeof(error));
    const bool cleaned = ls_ctl_exec(n, "%s", sql);
    if (!done) {
        memcpy(n->error, error, sizeof(error));
        n->error_number = number;
    }
    return cleaned;
}

char *ls_stored_read(struct ls_ctl_node *n, const char *kind, const char *db, const char *name,
                     unsigned column)
{
    LS_AUTO_RESULT MYSQL_RES *result =
        ls_ctl_exec(n, "SET character_set_results = binary")
            ? ls_ctl_query(n, "SHOW CREATE %s `%s`.`%s`", kind, db, name)
            : NULL;

    if (!clean_up(n, result != NULL, "SET character_set_results = utf8mb4") || result == NULL) {
        return NULL;
    }
    MYSQL_ROW row = mysql_num_fields(result) > column ? mysql_fetch_row(result) : NULL;
    if (row == NULL || row[column] == NULL ||
        strlen(row[column]) != mysql_fetch_lengths(result)[column]) {
        snprintf(n->error, sizeof(n->error), "its definition is hidden, or has a NUL byte");
        return NULL;
    }
    return ls_ctl_format("%s", row[column]);
}

char *ls_stored_encode(struct ls_ctl_node *n, const json_t *context, const char *text)
{
    return ls_stored_is_utf8(context)
               ? ls_ctl_format("%s", text)
               : ls_ctl_value(n, "SELECT CAST(CONVERT('%s' USING `%s`) AS BINARY)", text,
                              ls_ctl_json_get(context, "charset"));
}

static bool execute(struct ls_ctl_node *n, const json_t *context, const char *sql)
{
    const char *zone = ls_ctl_json_get(context, "zone");
    const bool done =
        ls_ctl_exec(n,
                    "SET sql_mode = '%s', collation_connection = '%s',"
                    " character_set_client = '%s', time_zone = '%s'",
                    ls_ctl_json_get(context, "mode"), ls_ctl_json_get(context, "collation"),
                    ls_ctl_json_get(context, "charset"), zone[0] != '\0' ? zone : "+00:00") &&
        ls_ctl_exec(n, "%s", sql);

    return clean_up(n, done,
                    "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '" LS_RESTORE_SQL_MODE
                    "'") &&
           done;
}

/* A program's variables get the default that its database had when it was created. Only ALTER
 * DATABASE can set that. */
bool ls_stored_execute(struct ls_ctl_node *n, const json_t *context, const char *sql)
{
    const char *wanted = ls_ctl_json_get(context, "db_collation");
    LS_AUTO_BUF struct ls_ctl_buf back = {};

    if (wanted[0] == '\0') {
        return execute(n, context, sql);
    }
    json_auto_t *rows =
        ls_ctl_rows(n, "SELECT DATABASE() AS db, DEFAULT_COLLATION_NAME AS collation"
                       " FROM information_schema.SCHEMATA"
                       " WHERE BINARY SCHEMA_NAME = BINARY DATABASE()");
    const json_t *now = json_array_get(rows, 0);
    if (now == NULL || ls_ctl_json_is(now, "collation", wanted)) {
        return rows != NULL && execute(n, context, sql);
    }
    const char *db = ls_ctl_json_get(now, "db");
    ls_ctl_buf_sql(&back, "ALTER DATABASE `%s` COLLATE '%s'", db,
                   ls_ctl_json_get(now, "collation"));
    const bool done =
        ls_ctl_exec(n, "ALTER DATABASE `%s` COLLATE '%s'", db, wanted) && execute(n, context, sql);
    if (!clean_up(n, done, back.text)) {
        ls_ctl_warn("The database %s may have the default collation %s now. Run: %s", db, wanted,
                    back.text);
        return false;
    }
    return done;
}

/* ---- a copy under another name ---- */

constexpr size_t NAME_SIZE = 260;

bool ls_renaming_begin(struct ls_renaming *r, struct ls_ctl_node *n)
{
    json_auto_t *rows =
        ls_ctl_rows(n, "SELECT SCHEMA_NAME AS db FROM information_schema.SCHEMATA WHERE SCHEMA_NAME"
                       " NOT IN ('information_schema', 'performance_schema', 'sys')");

    r->others = json_object();
    LS_EACH_JSON (row, rows) {
        if (!ls_ctl_json_is(row, "db", r->from) && !ls_ctl_json_is(row, "db", r->to)) {
            json_object_set_new(r->others, ls_ctl_json_get(row, "db"), json_true());
        }
    }
    return rows != NULL;
}

static uint64_t mode_of(const json_t *context)
{
    const char *mode = ls_ctl_json_get(context, "mode");

    return (strstr(mode, "ANSI_QUOTES") != NULL ? LS_MODE_ANSI_QUOTES : 0) |
           (strstr(mode, "ORACLE") != NULL ? LS_MODE_ORACLE : 0) |
           (strstr(mode, "NO_BACKSLASH_ESCAPES") != NULL ? LS_MODE_NO_BACKSLASH_ESCAPES : 0);
}

static void note_others(const struct ls_renaming *r, const struct ls_sql_text *text, json_t *uses)
{
    json_auto_t *tried = json_object();
    char name[NAME_SIZE];

    for (struct ls_lexer s = ls_lexer_begin(text); ls_lexer_seek(&s, "? ."); ls_lexer_next(&s)) {
        (void)ls_lexer_unquote(&s, name, sizeof(name));
        if (json_object_get(r->others, name) != NULL && json_object_get(tried, name) == NULL) {
            LS_AUTO char *changed =
                ls_db_names_change(text, &(struct ls_db_change){name, "", false}).text;

            json_object_set_new(tried, name, json_true());
            if (changed != NULL) {
                json_object_set_new(uses, name, json_true());
            }
        }
    }
}

/* In these, the second byte of a character can look like a backslash or a backtick. */
static bool may_be_misread(const char *charset, const char *text)
{
    bool found = false;

    if (ls_is_among(charset, "big5 cp932 gbk sjis")) {
        for (const char *at = text; !found && *at != '\0'; at++) {
            found =
                !isascii((unsigned char)at[0]) && (at[1] == '\\' || at[1] == '`' || at[1] == '[');
        }
    }
    return found;
}

static size_t count_question_marks(const char *text)
{
    size_t count = 0;

    for (; *text != '\0'; text++) {
        count += *text == '?';
    }
    return count;
}

char *ls_renaming_apply(const struct ls_renaming *r, struct ls_ctl_node *n, const json_t *context,
                        bool is_utf8, const char *text, json_t *uses)
{
    const struct ls_sql_text sql = {text, strlen(text), mode_of(context)};
    const char *charset = is_utf8 ? "utf8mb4" : ls_ctl_json_get(context, "charset");
    json_auto_t *encoding = json_pack("{s:s}", "charset", charset);
    LS_AUTO_BUF struct ls_ctl_buf quoted = {};

    ls_ctl_buf_sql(&quoted, "`%s`", r->to);
    LS_AUTO char *from = ls_stored_encode(n, encoding, r->from);
    LS_AUTO char *to = from != NULL ? ls_stored_encode(n, encoding, quoted.text) : NULL;
    if (to == NULL) {
        return NULL;
    }
    const bool ignores_case = strcmp(ls_ctl_variable(n, "lower_case_table_names"), "0") != 0;
    struct ls_db_changed changed =
        ls_db_names_change(&sql, &(struct ls_db_change){from, to, ignores_case});

    if (may_be_misread(charset, text) && strcasestr(text, from) != NULL) {
        changed.doubt = "its character set hides where its names end";
    } else if (changed.text != NULL &&
               count_question_marks(to) != count_question_marks(quoted.text)) {
        changed.doubt = "its character set cannot spell the new name";
    }
    if (changed.doubt != NULL) {
        snprintf(n->error, sizeof(n->error), "it could still use %s, since %s", r->from,
                 changed.doubt);
        free(changed.text);
        return NULL;
    }
    if (uses != NULL) {
        note_others(r, &sql, uses);
    }
    return changed.text != NULL ? changed.text : ls_ctl_format("%s", text);
}
