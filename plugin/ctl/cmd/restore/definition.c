/* See definition.h. */
#include "plugin/ctl/cmd/restore/definition.h"

#include "plugin/ctl/cmd/restore/stored_text.h"
#include "plugin/ctl/cmd/restore/versions.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORK_NAME "_replaced_"
#define ALTER_NAME "_lockstep_"
#define NAME_STEM_MAX 60 /* of 64 characters; the rest is for a number */

/* ---- exact defaults and members ---- */

/* SHOW CREATE TABLE has ? for a character beyond utf8mb3 in a default or in a member of an ENUM or
 * SET. This reads those values from the table. A temporary table with only one column keeps its
 * members and its default, which a row then shows. */

#define PROBE "`%s`.`_restoring_`"
constexpr size_t NAME_SIZE = 256;

struct rewrite {
    struct ls_ctl_node *node;
    const struct ls_ctl_layout *table;
    const struct ls_table_column *column; /* whose definition is being read; or NULL */
    const struct ls_table_column *probed; /* that the temporary table has */
    const char *copied;                   /* `out` has the text up to here */
    struct ls_ctl_buf *out;
};

/* What the column holds once it is given `value`, in hexadecimal digits; for free(). */
static char *read_back(struct rewrite *r, const char *value)
{
    const char *db = r->table->db, *name = r->column->name;
    struct ls_ctl_node *n = r->node;

    if (r->probed != r->column && !ls_ctl_exec(n,
                                               "CREATE OR REPLACE TEMPORARY TABLE " PROBE
                                               " ENGINE=InnoDB SELECT `%s` FROM `%s`.`%s` LIMIT 0",
                                               db, name, db, r->table->name)) {
        return NULL;
    }
    r->probed = r->column;
    if (!ls_ctl_exec(n, "DELETE FROM " PROBE, db) ||
        !ls_ctl_exec(n, "INSERT INTO " PROBE " (`%s`) VALUES (%s)", db, name, value)) {
        return NULL;
    }
    char *found = ls_ctl_value(n, "SELECT HEX(`%s`) FROM " PROBE, name, db);
    if (found == NULL && n->error_number == 0) {
        snprintf(n->error, sizeof(n->error), "a value of the column %s cannot be read", name);
    }
    return found;
}

/* Puts the result of read_back() in place of the token. A column takes a hexadecimal literal as
 * bytes of its own character set. */
static bool replace(struct rewrite *r, const struct ls_lexer *s, const char *value)
{
    LS_AUTO char *exact = read_back(r, value);

    if (exact == NULL) {
        return false;
    }
    ls_ctl_buf_bytes(r->out, r->copied, (size_t)(s->at - r->copied));
    ls_ctl_buf_add(r->out, "X'%s'", exact);
    r->copied = s->at + s->size;
    return true;
}

/* Whether the token is a string with a ?, or with bytes that need not be UTF-8. */
static bool is_doubtful(const struct ls_table_column *c, const struct ls_lexer *s)
{
    const bool is_binary = c->charset[0] == '\0' || strcmp(c->charset, "binary") == 0;
    bool found = false;

    for (size_t i = 0; i < s->size && s->at[0] == '\''; i++) {
        found = found || s->at[i] == '?' || (is_binary && (unsigned char)s->at[i] > 0x7f);
    }
    return found;
}

/* Moves from the type to the end of its members. */
static bool replace_members(struct rewrite *r, struct ls_lexer *s)
{
    const bool is_set = ls_lexer_is(s, "SET");
    bool done = true;

    ls_lexer_next(s);
    for (unsigned place = 0; done && ls_lexer_is(s, "(|,"); place++) {
        LS_AUTO char *value =
            is_set ? ls_ctl_format("1 << %u", place) : ls_ctl_format("%u", place + 1);

        ls_lexer_next(s);
        done = !is_doubtful(r->column, s) || replace(r, s, value);
        ls_lexer_next(s);
    }
    return done;
}

/* s is the token after DEFAULT. An expression stays, as does any default of a TEXT or BLOB: the
 * server itself stores those as text. */
static bool replace_default(struct rewrite *r, const struct ls_lexer *s)
{
    const char *value = r->column->default_value;
    const bool is_constant = ls_lexer_of(value).size == strlen(value) &&
                             ls_is_among(r->column->type, "char varchar binary varbinary enum set");

    return !is_constant || !is_doubtful(r->column, s) || replace(r, s, "DEFAULT");
}

/* The column whose definition begins here; NULL for a key or a constraint. */
static const struct ls_table_column *column_at(const struct rewrite *r, const struct ls_lexer *s)
{
    char name[NAME_SIZE];

    if (s->size == 0 || s->at[0] != '`') {
        return NULL;
    }
    (void)ls_lexer_unquote(s, name, sizeof(name));
    return ls_column_named(&r->table->columns, name);
}

/* `body` is that text of the table on n, from its first parenthesis on. Adds it to `out` with the
 * exact values. It writes to a temporary table on n. False: see n->error. */
static bool exact_values_add(struct ls_ctl_node *n, const struct ls_ctl_layout *table,
                             const char *body, struct ls_ctl_buf *out)
{
    struct rewrite r = {.node = n, .table = table, .copied = body, .out = out};
    bool done = true;

    for (struct ls_lexer s = ls_lexer_of(body); done && s.depth > 0 && s.size > 0;
         ls_lexer_next(&s)) {
        const struct ls_lexer next = ls_lexer_peek(&s);

        if (s.depth > 1) {
            continue;
        }
        if (ls_lexer_is(&s, "(|,")) {
            r.column = column_at(&r, &next);
        } else if (r.column != NULL && ls_lexer_is(&s, "ENUM (|SET (")) {
            done = replace_members(&r, &s);
        } else if (r.column != NULL && ls_lexer_is(&s, "DEFAULT")) {
            done = replace_default(&r, &next);
        }
    }
    ls_ctl_buf_add(out, "%s", r.copied);
    return done;
}

/* ---- reading ---- */

/* Moves to the pattern or to the end, and returns that place. */
static const char *seek(struct ls_lexer *s, const char *pattern)
{
    ls_lexer_seek(s, pattern);
    return s->at;
}

static void set_span(json_t *object, const char *key, const char *from, const char *to)
{
    json_object_set_new(object, key, json_stringn_nocheck(from, (size_t)(to - from)));
}

/* The listed key whose quoted name is at hand; or NULL. */
static json_t *find_key(const struct ls_blueprint *b, const struct ls_lexer *s)
{
    json_t *found = NULL;

    LS_EACH_JSON (key, b->keys) {
        LS_AUTO_BUF struct ls_ctl_buf quoted = {};

        ls_ctl_buf_sql(&quoted, "`%s`", ls_ctl_json_get(key, "name"));
        found = quoted.size == s->size && memcmp(quoted.text, s->at, s->size) == 0 ? key : found;
    }
    return found;
}

/* Cuts out each ", CONSTRAINT name FOREIGN KEY (columns) REFERENCES parent (columns) rules". */
static bool split_table(struct ls_blueprint *b, const char *text)
{
    struct ls_lexer s = ls_lexer_of(text);

    ls_lexer_seek(&s, "(");
    for (size_t count = 0;; count++) {
        const char *from = s.at;

        ls_ctl_buf_bytes(&b->body, from, (size_t)(seek(&s, ", CONSTRAINT ? FOREIGN KEY") - from));
        if (s.size == 0) {
            return count == json_array_size(b->keys);
        }
        ls_lexer_next(&s);
        ls_lexer_next(&s);
        json_t *key = find_key(b, &s);
        if (key == NULL) {
            return false;
        }
        from = seek(&s, "(");
        set_span(key, "columns", from, seek(&s, "REFERENCES"));
        from = seek(&s, "(");
        ls_lexer_seek(&s, ")");
        ls_lexer_next(&s);
        set_span(key, "rest", from, seek(&s, ",|)"));
    }
}

/* Leaves the names out of "head TRIGGER name when ON table FOR EACH ROW body". From MariaDB 12.0
 * on, `when` may have several events, in any order. */
static bool split_trigger(json_t *trigger, const char *text)
{
    struct ls_lexer s = ls_lexer_of(text);

    set_span(trigger, "head", text, seek(&s, "TRIGGER"));
    const char *from = seek(
        &s, "BEFORE INSERT|BEFORE UPDATE|BEFORE DELETE|AFTER INSERT|AFTER UPDATE|AFTER DELETE");
    set_span(trigger, "when", from, seek(&s, "ON"));
    ls_lexer_seek(&s, "FOR EACH ROW");
    ls_lexer_next(&s);
    ls_lexer_next(&s);
    set_span(trigger, "body", s.at + s.size, s.end);
    return s.size > 0;
}

/* In UTF-8. The server's conversion would lose what is beyond utf8mb3 in a table's expressions, and
 * what a client of utf8mb3 has sent beyond that. */
static char *show_create(struct ls_ctl_node *n, const char *db, const char *name,
                         const json_t *trigger)
{
    if (trigger == NULL) {
        return ls_stored_read(n, "TABLE", db, name, 1);
    }
    if (ls_stored_is_utf8(trigger)) {
        return ls_stored_read(n, "TRIGGER", db, name, 2);
    }
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "SHOW CREATE TRIGGER `%s`.`%s`", db, name);
    MYSQL_ROW row = result != NULL ? mysql_fetch_row(result) : NULL;

    return result != NULL ? ls_ctl_format("%s", row != NULL ? row[2] : "") : NULL;
}

/* Of the table, or of one of its triggers. */
static bool read_text(struct ls_ctl_node *n, struct ls_blueprint *b, json_t *trigger)
{
    const char *name = trigger != NULL ? ls_ctl_json_get(trigger, "name") : b->layout.name;
    LS_AUTO char *text = show_create(n, b->layout.db, name, trigger);
    bool split = text != NULL && text[0] != '\0' &&
                 (trigger != NULL ? split_trigger(trigger, text) : split_table(b, text));

    if (text != NULL && !split) {
        snprintf(n->error, sizeof(n->error), "the definition of %s has an unknown form", name);
    }
    return split;
}

static bool read_parts(struct ls_ctl_node *n, struct ls_blueprint *b, const char *db,
                       const char *name)
{
    b->db_collation = ls_ctl_value(
        n,
        "SELECT DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = '%s'",
        db);
    b->keys = b->db_collation == NULL ? NULL : ls_foreign_keys_read(n, LS_KEYS_OF, db, name);
    b->triggers =
        b->keys == NULL
            ? NULL
            : ls_ctl_rows(
                  n,
                  "SELECT TRIGGER_NAME AS name, SQL_MODE AS mode, DATABASE_COLLATION AS db_had,"
                  " COLLATION_CONNECTION AS collation, CHARACTER_SET_CLIENT AS charset"
                  " FROM information_schema.TRIGGERS"
                  " WHERE EVENT_OBJECT_SCHEMA = '%s' AND EVENT_OBJECT_TABLE = '%s' ORDER "
                  "BY ACTION_ORDER",
                  db, name);
    bool read = b->triggers != NULL && read_text(n, b, NULL);
    for (size_t i = 0; read && i < json_array_size(b->triggers); i++) {
        read = read_text(n, b, json_array_get(b->triggers, i));
    }
    return read;
}

enum ls_rc ls_blueprint_read(struct ls_ctl_node *n, const char *db, const char *name,
                             struct ls_blueprint *out, struct ls_error *err)
{
    *out = (struct ls_blueprint){};
    LS_AUTO char *kind = NULL;
    const bool found = ls_versions_layout(n, db, name, &out->layout, &kind);

    if (!found && n->error_number == ER_NO_SUCH_TABLE) {
        return ls_error_set(err, LS_E_INVAL, "there was no table %s.%s at that point", db, name);
    }
    if (found && strcmp(kind, "InnoDB") != 0) {
        return ls_error_set(err, LS_E_INVAL, "%s.%s is no plain InnoDB table (%s). %s", db, name,
                            kind,
                            ls_is_among(kind, "VIEW SEQUENCE") ? "--table 'DB.*' restores it"
                            : strcmp(kind, LS_VERSIONS_BY_ID) == 0
                                ? "Its history has a meaning only on its own server. Restore with "
                                  "--datadir, and read it there"
                                : "Restore with --datadir, and dump it from there");
    }
    return found && read_parts(n, out, db, name)
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot read the restored %s.%s: %.300s", db, name,
                              n->error);
}

void ls_blueprint_drop_alter_triggers(struct ls_blueprint *b)
{
    for (size_t i = json_array_size(b->triggers); i-- > 0;) {
        if (strncmp(ls_ctl_json_get(json_array_get(b->triggers, i), "name"), ALTER_NAME,
                    strlen(ALTER_NAME)) == 0) {
            json_array_remove(b->triggers, i);
        }
    }
}

void ls_blueprint_keep_db_collation(struct ls_blueprint *b)
{
    LS_EACH_JSON (trigger, b->triggers) {
        json_object_set(trigger, "db_collation", json_object_get(trigger, "db_had"));
    }
}

void ls_blueprint_free(struct ls_blueprint *b)
{
    ls_ctl_layout_free(&b->layout);
    ls_ctl_buf_free(&b->body);
    json_decref(b->keys);
    json_decref(b->triggers);
    free(b->db_collation);
}

/* ---- creating ---- */

/* From MariaDB 12.1 on, each table numbers its keys from 1. Other names stay unique, as a member of
 * an older series needs them. */
#define KEY_NAMES                                                                                  \
    "REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = DATABASE() "                                \
    "/*M!120100 AND CONSTRAINT_NAME NOT REGEXP '^[0-9]+$' */ AND CONSTRAINT_NAME"
#define TRIGGER_NAMES "TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE() AND TRIGGER_NAME"

/* Sets the part's new_name. For the table `old`, orders_ibfk_1 becomes old_ibfk_1, and audit
 * becomes old_audit. */
static bool choose_name(const struct ls_blueprint *b, struct ls_ctl_node *n, json_t *part,
                        const char *named_for, const char *names)
{
    const char *name = ls_ctl_json_get(part, "name"), *table = b->layout.name;
    bool keeps = strcmp(table, named_for) == 0;
    LS_AUTO char *stem = keeps ? ls_ctl_format("%s", name)
                         : strncmp(name, table, strlen(table)) == 0
                             ? ls_ctl_format("%s%s", named_for, name + strlen(table))
                             : ls_ctl_format("%s_%s", named_for, name);
    LS_AUTO char *chosen = NULL;
    int number = 1;

    do {
        chosen =
            ls_ctl_value(n,
                         "SELECT name FROM (SELECT IF(%d = 1, LEFT('%s', 64), CONCAT(LEFT('%s', "
                         "%d), '_', %d)) AS name) wanted"
                         " WHERE NOT EXISTS (SELECT 1 FROM information_schema.%s = wanted.name)",
                         number, stem, stem, NAME_STEM_MAX, number, names);
        number++;
    } while (chosen == NULL && n->error_number == 0);
    json_object_set_new(part, "new_name", ls_ctl_json_text(chosen));
    return n->error_number == 0;
}

/* replaced is the name of a key that goes in the same statement, or NULL. */
static bool add_key(struct ls_ctl_node *n, const char *table, const json_t *key,
                    const char *replaced)
{
    LS_AUTO_BUF struct ls_ctl_buf parent = {}, drop = {};

    if (replaced != NULL) {
        ls_ctl_buf_sql(&drop, "DROP FOREIGN KEY `%s`, ", replaced);
    }
    if (ls_ctl_json_number(key, "to_itself", 0) != 0) {
        ls_ctl_buf_sql(&parent, "`%s`", table);
    } else {
        ls_ctl_buf_sql(&parent, "`%s`.`%s`", ls_ctl_json_get(key, "parent_db"),
                       ls_ctl_json_get(key, "parent"));
    }
    return ls_ctl_exec(n, "ALTER TABLE `%s` %sADD CONSTRAINT `%s` FOREIGN KEY %s REFERENCES %s %s",
                       table, ls_ctl_buf_text(&drop), ls_ctl_json_get(key, "new_name"),
                       ls_ctl_json_get(key, "columns"), parent.text, ls_ctl_json_get(key, "rest"));
}

/* It is sent in the character set that it was written in, whose bytes a literal such as
 * _utf8mb4'...' takes as they are. rest follows FOR EACH ROW. */
static bool add_trigger(struct ls_ctl_node *n, const char *table, const json_t *t, const char *rest)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    ls_ctl_buf_sql(&sql, "%sTRIGGER `%s` %sON `%s` FOR EACH ROW%s", ls_ctl_json_get(t, "head"),
                   ls_ctl_json_get(t, "new_name"), ls_ctl_json_get(t, "when"), table, rest);
    LS_AUTO char *text = ls_stored_encode(n, t, sql.text);
    return text != NULL && ls_stored_execute(n, t, text);
}

bool ls_blueprint_create(const struct ls_blueprint *b, struct ls_ctl_node *from,
                         struct ls_ctl_node *to, const char *table)
{
    LS_AUTO_BUF struct ls_ctl_buf body = {};

    if (!exact_values_add(from, &b->layout, b->body.text, &body)) {
        snprintf(to->error, sizeof(to->error), "cannot read its definition in the backup: %.400s",
                 from->error);
        return false;
    }
    return ls_ctl_exec(to, "CREATE TABLE `%s` %s", table, body.text);
}

bool ls_blueprint_attach(struct ls_blueprint *b, struct ls_ctl_node *n, const char *table,
                         const char *named_for)
{
    bool done = true;

    LS_EACH_JSON (part, b->keys) {
        done =
            done && choose_name(b, n, part, named_for, KEY_NAMES) && add_key(n, table, part, NULL);
    }
    LS_EACH_JSON (part, b->triggers) {
        done = done && choose_name(b, n, part, named_for, TRIGGER_NAMES) &&
               add_trigger(n, table, part, ls_ctl_json_get(part, "body"));
    }
    return done;
}

bool ls_blueprint_detach(const struct ls_blueprint *b, struct ls_ctl_node *n, const char *table)
{
    bool done = true;

    LS_EACH_JSON (part, b->keys) {
        done = done && ls_ctl_exec(n, "ALTER TABLE `%s` DROP FOREIGN KEY `%s`", table,
                                   ls_ctl_json_get(part, "new_name"));
    }
    LS_EACH_JSON (part, b->triggers) {
        done = done && ls_ctl_exec(n, "DROP TRIGGER `%s`", ls_ctl_json_get(part, "new_name"));
    }
    return done;
}

/* ---- work names ---- */

bool ls_blueprint_is_work_name(const char *name)
{
    return strncmp(name, WORK_NAME, strlen(WORK_NAME)) == 0;
}

/* A key's `alias` is the name that it has in place of its own. */
static bool rename_keys(struct ls_blueprint *b, struct ls_ctl_node *n, bool back)
{
    bool done = true;

    for (size_t i = 0; done && i < json_array_size(b->keys); i++) {
        json_t *key = json_array_get(b->keys, i);
        const char *from = ls_ctl_json_get(key, back ? "alias" : "name");

        if (from[0] == '\0') {
            continue;
        }
        json_object_set_new(key, "new_name",
                            back ? json_incref(json_object_get(key, "name"))
                                 : json_sprintf(WORK_NAME "%016" PRIx64, ls_os_random()));
        done = add_key(n, b->layout.name, key, from);
        if (done && !back) {
            json_object_set(key, "alias", json_object_get(key, "new_name"));
        }
    }
    return done;
}

/* In hexadecimal, which reads alike in every sql_mode and character set. */
static void add_condition(struct ls_ctl_buf *sql, const char *column, const char *name)
{
    ls_ctl_buf_add(sql, " AND %s = _utf8mb4 ", column);
    ls_ctl_buf_hex(sql, name, strlen(name));
}

/* No statement renames a trigger. So a stand-in is put beside it, which runs the same body only
 * while the table lacks the original. The one statement that drops or creates the original thus
 * switches between the two. The stand-in's name is the same in every run, so that a repetition
 * adds no second one. */
static bool yield_trigger(const struct ls_blueprint *b, struct ls_ctl_node *n, json_t *t)
{
    const char *name = ls_ctl_json_get(t, "name"), *table = b->layout.name;
    uint64_t hash = ls_hash64_seeded(name, strlen(name), ls_hash64(table, strlen(table)));
    LS_AUTO_BUF struct ls_ctl_buf rest = {};

    json_object_set_new(t, "new_name", json_sprintf(WORK_NAME "%016" PRIx64, hash));
    ls_ctl_buf_sql(
        &rest,
        " PRECEDES `%s` BEGIN IF NOT EXISTS (SELECT 1 FROM information_schema.TRIGGERS WHERE 1",
        name);
    add_condition(&rest, "EVENT_OBJECT_SCHEMA", b->layout.db);
    add_condition(&rest, "EVENT_OBJECT_TABLE", table);
    add_condition(&rest, "BINARY TRIGGER_NAME", name);
    ls_ctl_buf_add(&rest, ") THEN %s\n; END IF; END", ls_ctl_json_get(t, "body"));
    bool done = ls_ctl_exec(n, "DROP TRIGGER IF EXISTS `%s`", ls_ctl_json_get(t, "new_name")) &&
                add_trigger(n, table, t, rest.text);
    if (done) {
        json_object_set(t, "alias", json_object_get(t, "new_name"));
        done = ls_ctl_exec(n, "DROP TRIGGER `%s`", name);
    }
    return done;
}

static bool reclaim_trigger(const struct ls_blueprint *b, struct ls_ctl_node *n, json_t *t)
{
    const char *alias = ls_ctl_json_get(t, "alias");
    LS_AUTO_BUF struct ls_ctl_buf rest = {};

    if (alias[0] == '\0') {
        return true;
    }
    LS_AUTO char *exists = ls_ctl_value(
        n,
        "SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = '%s' AND "
        "EVENT_OBJECT_TABLE = '%s' AND BINARY TRIGGER_NAME = '%s'",
        b->layout.db, b->layout.name, ls_ctl_json_get(t, "name"));
    json_object_set(t, "new_name", json_object_get(t, "name"));
    ls_ctl_buf_sql(&rest, " PRECEDES `%s` %s", alias, ls_ctl_json_get(t, "body"));
    return exists != NULL &&
           (strcmp(exists, "0") != 0 || add_trigger(n, b->layout.name, t, rest.text)) &&
           ls_ctl_exec(n, "DROP TRIGGER `%s`", alias);
}

bool ls_blueprint_yield_names(struct ls_blueprint *b, struct ls_ctl_node *n)
{
    bool done = rename_keys(b, n, false);

    for (size_t i = 0; done && i < json_array_size(b->triggers); i++) {
        json_t *t = json_array_get(b->triggers, i);

        done = ls_blueprint_is_work_name(ls_ctl_json_get(t, "name")) || yield_trigger(b, n, t);
    }
    return done;
}

bool ls_blueprint_reclaim_names(struct ls_blueprint *b, struct ls_ctl_node *n)
{
    bool done = rename_keys(b, n, true);

    for (size_t i = 0; done && i < json_array_size(b->triggers); i++) {
        done = reclaim_trigger(b, n, json_array_get(b->triggers, i));
    }
    return done;
}
