/* See objects.h. */
#include "plugin/ctl/cmd/restore/objects.h"

#include "plugin/ctl/cmd/restore/stored_text.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/sql/lexer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- lists ---- */

/* Each query lacks only the database at its end. A `digest` covers all that CREATE sets, apart from
 * an event's status. */
static const struct {
    const char *select, *order;
} sources[] = {
    {"SELECT 'database' AS kind, SCHEMA_NAME AS db, '' AS name, DEFAULT_COLLATION_NAME AS "
     "collation,"
     " SCHEMA_COMMENT AS comment, CONCAT(DEFAULT_COLLATION_NAME, ' ', SCHEMA_COMMENT) AS digest"
     " FROM information_schema.SCHEMATA WHERE SCHEMA_NAME",
     "name"},
    {"SELECT IF(TABLE_TYPE = 'SEQUENCE', 'sequence', 'table') AS kind, TABLE_SCHEMA AS db,"
     " TABLE_NAME AS name FROM information_schema.TABLES"
     " WHERE TABLE_TYPE NOT IN ('VIEW', 'TEMPORARY', 'TEMPORARY SEQUENCE') AND TABLE_SCHEMA",
     "kind, BINARY name"},
    {"SELECT 'trigger' AS kind, TRIGGER_SCHEMA AS db, TRIGGER_NAME AS name,"
     " EVENT_OBJECT_TABLE AS `table`, MD5(CONCAT_WS(',', EVENT_OBJECT_TABLE, ACTION_TIMING,"
     " EVENT_MANIPULATION, DEFINER, SQL_MODE, CHARACTER_SET_CLIENT, COLLATION_CONNECTION,"
     " DATABASE_COLLATION, ACTION_STATEMENT)) AS digest"
     " FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA",
     "BINARY name"},
    {"SELECT LOWER(type) AS kind, db, name, sql_mode AS mode, character_set_client AS charset,"
     " collation_connection AS collation, db_collation, LENGTH(body) AS body_size,"
     " MD5(CONCAT_WS(',', BINARY definer, BINARY comment, BINARY sql_mode, BINARY security_type,"
     " BINARY is_deterministic, BINARY sql_data_access, BINARY aggregate,"
     " BINARY character_set_client, BINARY collation_connection, BINARY db_collation, param_list,"
     " returns, body)) AS digest FROM mysql.proc WHERE db",
     "type NOT LIKE 'PACKAGE%', kind, name"},
    {"SELECT 'view' AS kind, TABLE_SCHEMA AS db, TABLE_NAME AS name, VIEW_DEFINITION AS query,"
     " CHARACTER_SET_CLIENT AS charset, COLLATION_CONNECTION AS collation,"
     " '" LS_RESTORE_SQL_MODE "' AS mode FROM information_schema.VIEWS WHERE TABLE_SCHEMA",
     "BINARY name"},
    {"SELECT 'event' AS kind, db, name, sql_mode AS mode, character_set_client AS charset,"
     " collation_connection AS collation, db_collation, time_zone AS zone, status,"
     " LENGTH(body) AS body_size, on_completion,"
     " TIMESTAMPDIFF(SECOND, '1970-01-01', COALESCE(execute_at, ends)) AS ends_s,"
     " MD5(CONCAT_WS(',', BINARY definer, BINARY comment, BINARY sql_mode, BINARY time_zone,"
     " QUOTE(execute_at), QUOTE(starts), QUOTE(ends), interval_value, BINARY interval_field,"
     " BINARY on_completion, BINARY character_set_client, BINARY collation_connection,"
     " BINARY db_collation, body)) AS digest FROM mysql.event WHERE db",
     "name"},
};

bool ls_object_is(const json_t *o, const char *kind)
{
    return ls_ctl_json_is(o, "kind", kind);
}

bool ls_object_is_work_name(const char *name)
{
    static const char *const prefixes[] = {"_restoring_", "_replaced_", "_lockstep_"};
    bool found = false;

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        found = found || strncmp(name, prefixes[i], strlen(prefixes[i])) == 0;
    }
    return found;
}

static bool is_work(const json_t *o)
{
    return (ls_object_is(o, "table") || ls_object_is(o, "trigger")) &&
           (ls_object_is_work_name(ls_ctl_json_get(o, "name")) ||
            ls_object_is_work_name(ls_ctl_json_get(o, "table")));
}

json_t *ls_objects_list(struct ls_ctl_node *n, const char *db)
{
    json_auto_t *list = json_array();

    for (size_t i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
        json_auto_t *rows =
            ls_ctl_rows(n, "%s = '%s' ORDER BY %s", sources[i].select, db, sources[i].order);

        if (rows == NULL) {
            return NULL;
        }
        LS_EACH_JSON (o, rows) {
            if (ls_ctl_json_is(o, "db", db) && !is_work(o)) {
                json_object_set(o, "old_db", json_object_get(o, "db"));
                json_array_append(list, o);
            }
        }
    }
    return json_incref(list);
}

static const char *name_space(const json_t *o)
{
    return ls_object_is(o, "view") || ls_object_is(o, "sequence") ? "table"
                                                                  : ls_ctl_json_get(o, "kind");
}

json_t *ls_objects_find(const json_t *list, const json_t *o)
{
    LS_EACH_JSON (other, list) {
        if (ls_ctl_json_is(other, "name", ls_ctl_json_get(o, "name")) &&
            ls_ctl_json_is(other, "db", ls_ctl_json_get(o, "db")) &&
            strcmp(name_space(other), name_space(o)) == 0) {
            return other;
        }
    }
    return NULL;
}

char *ls_object_label(const json_t *o)
{
    return ls_ctl_format("%s%s%s", ls_ctl_json_get(o, "db"), ls_object_is(o, "database") ? "" : ".",
                         ls_ctl_json_get(o, "name"));
}

bool ls_object_is_same(struct ls_object_servers s, const json_t *then, const json_t *now)
{
    const char *name = ls_ctl_json_get(then, "name");
    const struct ls_verify_object old = {"table", ls_ctl_json_get(then, "old_db"), name},
                                  o = {"table", ls_ctl_json_get(then, "db"), name};

    if (!ls_object_is(now, ls_ctl_json_get(then, "kind"))) {
        return false;
    }
    if (json_object_get(then, "digest") != NULL) {
        return ls_ctl_json_true(then, "is_reworded") ||
               ls_ctl_json_is(now, "digest", ls_ctl_json_get(then, "digest"));
    }
    /* A view's text leaves out the name of the session's database. */
    if (!ls_ctl_exec(s.from, "USE information_schema") ||
        !ls_ctl_exec(s.to, "USE information_schema")) {
        return false;
    }
    json_auto_t *wanted = ls_verify_definition(s.from, &old),
                *found = ls_verify_definition(s.to, &o);
    if (s.renaming != NULL && json_is_string(wanted)) {
        LS_AUTO char *text =
            ls_renaming_apply(s.renaming, s.to, NULL, true, json_string_value(wanted), NULL);

        json_string_set(wanted, text != NULL ? text : "");
    }
    return json_is_string(wanted) && json_equal(wanted, found) &&
           strcmp(ls_ctl_json_get(now, "collation"), ls_ctl_json_get(then, "collation")) == 0;
}

/* ---- statements ---- */

static bool fail_reading(struct ls_object_servers s)
{
    snprintf(s.to->error, sizeof(s.to->error), "cannot read it in the backup: %.600s",
             s.from->error);
    return false;
}

/* The server prints a program's body as it was written, but the whole head of an event, and the
 * comment of a routine, in UTF-8. Returns where that part begins; `body` if there is none. */
static size_t find_utf8(const json_t *o, const char *text, size_t body)
{
    static const char comment[] = "\n    COMMENT '";
    size_t found = body;

    for (const char *at = text; (at = strstr(at, comment)) != NULL && at < text + body; at++) {
        found = (size_t)(at - text);
    }
    return ls_object_is(o, "event") ? 0 : found;
}

/* Replaces what follows ON COMPLETION, up to the comment or the body. */
static bool add_disabled(struct ls_ctl_buf *sql, const char *head, bool preserves)
{
    struct ls_lexer s = ls_lexer_of(head);

    if (!ls_lexer_seek(&s, "ON COMPLETION")) {
        return false;
    }
    ls_ctl_buf_bytes(sql, head, (size_t)(s.at - head));
    ls_lexer_seek(&s, "COMMENT|DO");
    ls_ctl_buf_add(sql, "ON COMPLETION %sPRESERVE DISABLE %s", preserves ? "" : "NOT ", s.at);
    return s.size > 0;
}

/* The whole statement in the client's character set, for free(). */
static char *encode_program(struct ls_ctl_node *to, const json_t *o, const char *text,
                            bool disables)
{
    const size_t size = strlen(text), body_size = (size_t)ls_ctl_json_number(o, "body_size", 0);
    const size_t body = body_size <= size ? size - body_size : 0, start = find_utf8(o, text, body);
    LS_AUTO char *part = ls_ctl_format("%.*s", (int)(body - start), text + start);
    LS_AUTO_BUF struct ls_ctl_buf disabled = {};

    const bool is_over = ls_ctl_json_true(o, "is_over");

    if ((is_over || disables) &&
        !add_disabled(&disabled, part, is_over || ls_ctl_json_is(o, "on_completion", "PRESERVE"))) {
        snprintf(to->error, sizeof(to->error), "its definition has an unknown form");
        return NULL;
    }
    LS_AUTO char *encoded = ls_stored_encode(to, o, disabled.size > 0 ? disabled.text : part);
    return encoded != NULL ? ls_ctl_format("%.*s%s%s", (int)start, text, encoded, text + body)
                           : NULL;
}

/* Takes the text, and returns it for the object's present database; for free(). */
static char *reword(struct ls_object_servers s, json_t *o, char *text)
{
    if (s.renaming == NULL || text == NULL) {
        return text;
    }
    json_object_set_new(o, "uses", json_object());
    char *reworded =
        ls_renaming_apply(s.renaming, s.to, o, false, text, json_object_get(o, "uses"));

    json_object_set_new(o, "is_reworded",
                        json_boolean(reworded != NULL && strcmp(reworded, text) != 0));
    free(text);
    return reworded;
}

static bool create_stored(struct ls_object_servers s, json_t *o, bool replaces)
{
    const char *db = ls_ctl_json_get(o, "db");
    const bool is_view = ls_object_is(o, "view");
    const unsigned column = is_view ? 1 : ls_object_is(o, "event") ? 3 : 2;
    LS_AUTO char *text =
        ls_stored_read(s.from, ls_ctl_json_get(o, "kind"), ls_ctl_json_get(o, "old_db"),
                       ls_ctl_json_get(o, "name"), column);

    if (text == NULL) {
        return fail_reading(s);
    }
    LS_AUTO char *encoded = reword(
        s, o,
        is_view ? ls_ctl_format("%s", text)
                : encode_program(s.to, o, text, s.renaming != NULL && ls_object_is(o, "event")));
    if (encoded == NULL) {
        return false;
    }
    LS_AUTO char *sql =
        ls_ctl_format("CREATE%s%s", replaces ? " OR REPLACE" : "", encoded + strcspn(encoded, " "));
    return ls_ctl_exec(s.to, "USE `%s`", db) && ls_stored_execute(s.to, o, sql);
}

bool ls_object_raise_sequence(struct ls_object_servers s, const json_t *o)
{
    const char *db = ls_ctl_json_get(o, "db"), *name = ls_ctl_json_get(o, "name");
    LS_AUTO char *arguments = ls_ctl_value(
        s.from,
        "SELECT CONCAT_WS(', ', LEAST(GREATEST(next_not_cached_value, minimum_value), "
        "maximum_value),"
        " next_not_cached_value NOT BETWEEN minimum_value AND maximum_value, cycle_count)"
        " FROM `%s`.`%s`",
        ls_ctl_json_get(o, "old_db"), name);

    return arguments != NULL
               ? ls_ctl_exec(s.to, "SELECT SETVAL(`%s`.`%s`, %s)", db, name, arguments)
               : fail_reading(s);
}

bool ls_object_create(struct ls_object_servers s, json_t *o, bool replaces)
{
    const char *db = ls_ctl_json_get(o, "db"), *name = ls_ctl_json_get(o, "name");
    const bool is_sequence = ls_object_is(o, "sequence");

    if (!is_sequence && !ls_object_is(o, "database")) {
        return create_stored(s, o, replaces);
    }
    if (!is_sequence) {
        const char *comment = ls_ctl_json_get(o, "comment");
        LS_AUTO_BUF struct ls_ctl_buf sql = {};

        ls_ctl_buf_sql(&sql, "%s DATABASE `%s` COLLATE '%s'", replaces ? "ALTER" : "CREATE", db,
                       ls_ctl_json_get(o, "collation"));
        if (replaces || comment[0] != '\0') {
            ls_ctl_buf_sql(&sql, " COMMENT '%s'", comment);
        }
        return ls_ctl_exec(s.to, "%s", sql.text);
    }
    json_auto_t *rows =
        ls_ctl_rows(s.from, "SHOW CREATE SEQUENCE `%s`.`%s`", ls_ctl_json_get(o, "old_db"), name);

    if (rows == NULL) {
        return fail_reading(s);
    }
    return ls_ctl_exec(s.to, "USE `%s`", db) &&
           ls_ctl_exec(s.to, "%s", ls_ctl_json_get(json_array_get(rows, 0), "Create Table"));
}
