/* See stored_text.h. */
#include "plugin/ctl/cmd/restore/stored_text.h"

#include "plugin/ctl/cli/output.h"

#include <stdio.h>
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
