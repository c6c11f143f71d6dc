/* Compares definitions. They are first read while DDL may be in flight; those that differ are read
 * again with all nodes at one seqno. An object is a JSON object with "kind", "db" and "name". */
#include "plugin/ctl/compare/definitions.h"

#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/report.h"
#include "plugin/settings/table.h"
#include "plugin/sql/definition_hash.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <string.h>

#define BATCH 20 /* definitions that are read in one step, and so within one pause */
#define TRIES 5
#define BEING_ALTERED "lockstepctl alter is changing it. Compare it when that has ended"

/* Objects that information_schema describes in one row. What a node sets for itself is left out:
 * times of creation, and an event's status and originator. Its texts are utf8mb3, with a '?' for
 * every character beyond that, so the original is read too. The server finds triggers only by the
 * database and the name of their table, and otherwise reads all. */
static const struct program_kind {
    const char *kind, *privilege, *table, *db_column, *name_column, *columns;
    const char *show; /* the statement that has the original, unless `columns` has it */
    unsigned show_column;
    bool global; /* the privilege is needed on *.* */
} program_kinds[] = {
    {"trigger", "TRIGGER", "TRIGGERS", "EVENT_OBJECT_SCHEMA", "TRIGGER_NAME",
     "DEFINER, ACTION_TIMING, EVENT_MANIPULATION, EVENT_OBJECT_TABLE, ACTION_ORDER, SQL_MODE, "
     "ACTION_STATEMENT",
     "SHOW CREATE TRIGGER", 2, false},
    {"routine", "SELECT", "ROUTINES", "ROUTINE_SCHEMA", "ROUTINE_NAME",
     "ROUTINE_TYPE, DEFINER, SECURITY_TYPE, IS_DETERMINISTIC, SQL_MODE, DTD_IDENTIFIER, "
     "SQL_DATA_ACCESS, ROUTINE_COMMENT, ROUTINE_DEFINITION, "
     "(SELECT CONCAT_WS(CHAR(10 USING utf8mb4), CONVERT(param_list USING utf8mb4), "
     "CONVERT(body USING utf8mb4), CONCAT('MD5 ', MD5(CONCAT(param_list, body)))) FROM mysql.proc "
     "WHERE db = ROUTINE_SCHEMA AND name = ROUTINE_NAME AND type = ROUTINE_TYPE)",
     NULL, 0, true},
    {"event", "EVENT", "EVENTS", "EVENT_SCHEMA", "EVENT_NAME",
     "DEFINER, EVENT_TYPE, INTERVAL_VALUE, INTERVAL_FIELD, ENDS, SQL_MODE, ON_COMPLETION, "
     "EVENT_COMMENT, EVENT_DEFINITION",
     "SHOW CREATE EVENT", 3, false},
};
#define PROGRAM_KINDS (sizeof(program_kinds) / sizeof(program_kinds[0]))

static struct ls_verify_object object_of(const json_t *o)
{
    return (struct ls_verify_object){ls_ctl_json_get(o, "kind"), ls_ctl_json_get(o, "db"),
                                     ls_ctl_json_get(o, "name")};
}

/* Runs a step again if it failed because of DDL or a node that is left out since. */
static bool each_again(struct ls_verify *v, ls_verify_step *step, void *ctx)
{
    for (int i = 1; !ls_verify_each(v, step, ctx); i++) {
        if (!ls_verify_recover(v) || !ls_verify_may_retry(v) || i == TRIES) {
            return false;
        }
    }
    return true;
}

/* ---- tables that `alter` changes on each node, at its own time ---- */

/* wsrep_schema_change, which is empty unless a change is open; NULL after an error. */
static json_t *read_open_change(struct ls_ctl_node *n)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE 'wsrep\\_schema\\_change'");

    if (rows == NULL) {
        return NULL;
    }
    json_t *change = json_loads(ls_ctl_json_get(json_array_get(rows, 0), "Value"), 0, NULL);
    return change != NULL ? change : json_object();
}

static bool is_changed_by(const json_t *change, const struct ls_verify_object *o)
{
    return strcmp(o->kind, "table") == 0 && ls_ctl_json_is(change, "schema", o->db) &&
           ls_ctl_json_is(change, "table", o->name);
}

bool ls_verify_is_at_rest(struct ls_verify_peer *p, void *table)
{
    json_auto_t *change = read_open_change(p->reader);
    bool rests = change != NULL && !is_changed_by(change, table);

    if (change != NULL && !rests) {
        snprintf(p->reader->error, sizeof(p->reader->error), BEING_ALTERED);
    }
    return rests;
}

/* ---- definitions ---- */

/* Each node has its own auto-increment counter. */
static void remove_counter(char *definition)
{
    char *options = NULL;

    for (char *at = definition; (at = strstr(at, "\n) ENGINE=")) != NULL; at++) {
        options = at;
    }
    char *counter = options != NULL ? strchr(options + 3, ' ') : NULL;
    counter = counter != NULL ? strstr(counter, " AUTO_INCREMENT=") : NULL;
    if (counter != NULL && memchr(options, '\'', (size_t)(counter - options)) == NULL) {
        char *end = counter + 16 + strspn(counter + 16, "0123456789");
        memmove(counter, end, strlen(end) + 1);
    }
}

/* Adds a line with the characters of four bytes in a program's original text, if it has any. The
 * rest of that text need not be equal: appliers get a statement that the server has rewritten. */
static bool add_wide_characters(struct ls_ctl_node *n, const struct program_kind *k,
                                const struct ls_verify_object *o, struct ls_ctl_buf *text)
{
    const size_t wide = 4;
    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "%s `%s`.`%s`", k->show, o->db, o->name);

    if (result == NULL) { /* it was dropped meanwhile, which a second reading settles */
        return n->error_number == ER_TRG_DOES_NOT_EXIST ||
               n->error_number == ER_EVENT_DOES_NOT_EXIST;
    }
    MYSQL_ROW row = mysql_num_fields(result) > k->show_column ? mysql_fetch_row(result) : NULL;
    const char *original = row != NULL ? row[k->show_column] : NULL;
    size_t len = original != NULL ? mysql_fetch_lengths(result)[k->show_column] : 0;
    const char *label = "\ncharacters beyond utf8mb3: ";
    for (size_t i = 0; i + wide <= len; i++) {
        if ((unsigned char)original[i] >= 0xf0) {
            ls_ctl_buf_add(text, "%s%.4s", label, original + i);
            label = "";
        }
    }
    return true;
}

/* The table of a sequence has its limits in its row, beside the values that each node takes. */
static bool add_sequence(struct ls_ctl_node *n, const struct ls_verify_object *o,
                         struct ls_ctl_buf *text)
{
    if (strstr(text->text, " SEQUENCE=1") == NULL) {
        return true;
    }
    LS_AUTO_RESULT MYSQL_RES *result =
        ls_ctl_query(n, "SHOW CREATE SEQUENCE `%s`.`%s`", o->db, o->name);
    if (result == NULL) { /* those words were in a comment */
        return n->error_number == ER_NOT_SEQUENCE;
    }
    MYSQL_ROW row = mysql_fetch_row(result);
    ls_ctl_buf_add(text, "\n%s", row != NULL && row[1] != NULL ? row[1] : "");
    return true;
}

static json_t *missing_or_failed(const struct ls_ctl_node *n)
{
    return n->error_number == ER_NO_SUCH_TABLE || n->error_number == ER_BAD_DB_ERROR ? json_null()
                                                                                     : NULL;
}

/* on_table: where a trigger is expected; "" if that is not known. */
static json_t *read_definition(struct ls_ctl_node *n, const struct ls_verify_object *o,
                               const char *on_table)
{
    const struct program_kind *k = NULL;
    LS_AUTO_BUF struct ls_ctl_buf text = {}, hint = {};
    MYSQL_RES *result;
    MYSQL_ROW row;

    for (size_t i = 0; i < PROGRAM_KINDS; i++) {
        k = strcmp(o->kind, program_kinds[i].kind) == 0 ? &program_kinds[i] : k;
    }
    if (k != NULL) { /* a function and a procedure can share a name */
        if (on_table[0] != '\0') {
            ls_ctl_buf_sql(&hint, " AND EVENT_OBJECT_TABLE = '%s'", on_table);
        }
        result = ls_ctl_query(n,
                              "SELECT 0, CONCAT_WS(CHAR(10 USING utf8mb4), %s) FROM "
                              "information_schema.%s WHERE %s = '%s' AND BINARY %s = '%s' AND "
                              "BINARY %s = '%s'%s ORDER BY 2",
                              k->columns, k->table, k->db_column, o->db, k->db_column, o->db,
                              k->name_column, o->name, ls_ctl_buf_text(&hint));
    } else if (o->name[0] == '\0') {
        result = ls_ctl_query(n, "SHOW CREATE DATABASE `%s`", o->db);
    } else {
        result = ls_ctl_query(n, "SHOW CREATE TABLE `%s`.`%s`", o->db, o->name);
    }
    if (result == NULL) {
        return missing_or_failed(n);
    }
    while ((row = mysql_fetch_row(result)) != NULL) {
        ls_ctl_buf_add(&text, "%s%s", text.size > 0 ? "\n" : "", row[1] != NULL ? row[1] : "");
    }
    mysql_free_result(result);
    bool read =
        text.text == NULL || (k == NULL ? add_sequence(n, o, &text)
                                        : k->show == NULL || add_wide_characters(n, k, o, &text));
    if (text.text != NULL && k == NULL) {
        (void)ls_null_defaults_remove(text.text, text.size);
        remove_counter(text.text);
    }
    return read ? ls_ctl_json_text(text.text) : missing_or_failed(n);
}

json_t *ls_verify_definition(struct ls_ctl_node *n, const struct ls_verify_object *o)
{
    return read_definition(n, o, "");
}

/* Leaves an array in p->found: for each object its definition, null, or {"error": ...}. */
static bool read_definitions(struct ls_verify_peer *p, void *ctx)
{
    const json_t *objects = ctx;
    json_auto_t *change = read_open_change(p->reader);

    if (change == NULL) {
        return false;
    }
    json_decref(p->found);
    p->found = json_array();
    LS_EACH_JSON (object, objects) {
        struct ls_verify_object o = object_of(object);
        json_t *definition =
            is_changed_by(change, &o)
                ? json_pack("{s:s}", "error", BEING_ALTERED)
                : read_definition(p->reader, &o, ls_ctl_json_get(object, "on_table"));
        unsigned error = p->reader->error_number;
        if (definition == NULL &&
            (p->reader->mysql == NULL || error == ER_LOCK_DEADLOCK ||
             error == ER_QUERY_INTERRUPTED || error == ER_UNKNOWN_COM_ERROR)) {
            return false;
        }
        json_array_append_new(
            p->found, definition != NULL
                          ? definition
                          : json_pack("{s:o}", "error", ls_ctl_json_text(p->reader->error)));
    }
    return true;
}

/* Judges the object at `place` in what the peers found, and marks it "equal" if all have it alike.
 * False: they differ, and this reading cannot prove it. */
static bool settle(struct ls_verify *v, json_t *object, size_t place, bool aligned)
{
    struct ls_verify_object o = object_of(object);
    const json_t *first = json_array_get(v->peers[0].found, place);
    json_auto_t *definitions = json_array();
    bool same = true;

    for (size_t i = 0; i < v->count; i++) {
        json_t *definition = json_array_get(v->peers[i].found, place);
        if (json_is_object(definition)) {
            ls_verify_report_not_compared(v, &o, "%s: %s", v->peers[i].label,
                                          ls_ctl_json_get(definition, "error"));
            return true;
        }
        same = same && json_equal(definition, first);
        json_array_append(definitions, definition);
    }
    if (same && json_is_string(first)) {
        json_object_set_new(object, "equal", json_true());
    }
    if (!same && aligned) {
        ls_verify_report_definition(v, &o, definitions);
    }
    return same || aligned;
}

static void report_all(struct ls_verify *v, const json_t *objects, const char *reason,
                       const char *detail)
{
    for (size_t i = 0; i < json_array_size(objects) && ls_verify_goes_on(v); i++) {
        struct ls_verify_object o = object_of(json_array_get(objects, i));
        ls_verify_report_not_compared(v, &o, "%s%s", reason, detail);
    }
}

static void confirm(struct ls_verify *v, json_t *suspects)
{
    enum ls_verify_alignment result;
    int tries = 0;

    do {
        result = ls_verify_aligned(v, read_definitions, suspects, true);
    } while (result == LS_VERIFY_FAILED && ls_verify_recover(v) && ls_verify_may_retry(v) &&
             ++tries < TRIES);
    if (result == LS_VERIFY_FAILED) {
        report_all(v, suspects, "", v->error);
    } else if (result == LS_VERIFY_BUSY) {
        report_all(v, suspects, "the definition differs, but DDL may have been in flight, and ",
                   v->no_barrier);
    }
    for (size_t i = 0; result == LS_VERIFY_ALIGNED && i < json_array_size(suspects); i++) {
        settle(v, json_array_get(suspects, i), i, true);
    }
}

static void compare(struct ls_verify *v, const json_t *objects)
{
    for (size_t from = 0; from < json_array_size(objects) && ls_verify_goes_on(v); from += BATCH) {
        json_auto_t *batch = json_array(), *suspects = json_array();
        for (size_t i = from; i < from + BATCH && i < json_array_size(objects); i++) {
            json_array_append(batch, json_array_get(objects, i));
        }
        if (!each_again(v, read_definitions, batch)) {
            report_all(v, batch, "", v->error);
            json_array_clear(batch);
        }
        for (size_t i = 0; i < json_array_size(batch); i++) {
            if (!settle(v, json_array_get(batch, i), i, false)) {
                json_array_append(suspects, json_array_get(batch, i));
            }
        }
        if (json_array_size(suspects) > 0) {
            confirm(v, suspects);
        }
        ls_verify_rest(v);
    }
}

/* ---- lists ---- */

/* Adds another node's row to an object. It keeps only a "digest" or an "on_table" that they share.
 */
static void merge(json_t *object, json_t *row)
{
    static const char *const shared[] = {"digest", "on_table"};

    for (size_t i = 0; i < sizeof(shared) / sizeof(shared[0]); i++) {
        if (!json_equal(json_object_get(object, shared[i]), json_object_get(row, shared[i]))) {
            json_object_del(object, shared[i]);
        }
    }
    if (ls_ctl_json_number(row, "created", 0) > ls_ctl_json_number(object, "created", 0)) {
        json_object_set(object, "created", json_object_get(row, "created"));
    }
    json_object_set_new(object, "copies",
                        json_integer(ls_ctl_json_number(object, "copies", 1) + 1));
}

static bool is_wanted(const struct ls_verify *v, const json_t *object)
{
    return v->guide.wants == NULL || v->guide.wants(v->guide.ctx, object);
}

/* The objects that the query finds on any node, each once. */
static LS_CTL_PRINTF(3, 4) json_t *list(struct ls_verify *v, const char *db, const char *fmt, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    json_t *objects = json_array();
    json_auto_t *seen = json_object();
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vsql(&sql, fmt, args);
    va_end(args);
    bool listed = ls_verify_goes_on(v) && each_again(v, ls_verify_read_found, sql.text);

    if (!listed && ls_verify_goes_on(v)) {
        ls_verify_report_not_compared(v, &(struct ls_verify_object){"database", db, ""}, "%s",
                                      v->error);
    }
    for (size_t i = 0; listed && i < v->count; i++) {
        LS_EACH_JSON (row, v->peers[i].found) {
            const char *name = ls_ctl_json_get(row, db[0] == '\0' ? "db" : "name");
            if (json_object_get(seen, name) == NULL) {
                json_object_set(seen, name, row);
                json_array_append(objects, row);
            } else {
                merge(json_object_get(seen, name), row);
            }
        }
    }
    ls_verify_rest(v);
    return objects;
}

/* Reports the first node on which the account could not see everything of this kind. */
static bool may_see(struct ls_verify *v, const char *what, const char *privilege, const char *db,
                    bool global)
{
    for (size_t i = 0; i < v->count; i++) {
        struct ls_ctl_node *n = v->peers[i].reader;
        if (!ls_ctl_has_privilege(n, privilege, global ? NULL : db) && n->mysql != NULL) {
            ls_verify_report_not_compared(v, &(struct ls_verify_object){"database", db, ""},
                                          "%ss that this account cannot see on %s. Grant it %s ON "
                                          "%s.*",
                                          what, v->peers[i].label, privilege, global ? "*" : db);
            return false;
        }
    }
    return true;
}

/* A target names this table, or with NULL the whole database. */
static bool is_named(const struct ls_verify_targets *s, const char *db, const char *table)
{
    bool named = false;

    for (size_t i = 0; i < s->count; i++) {
        struct ls_verify_target *t = &s->at[i];
        if (strcmp(t->db, db) == 0 &&
            (table == NULL ? t->table == NULL : t->table != NULL && strcmp(t->table, table) == 0)) {
            t->found = named = true;
        }
    }
    return named;
}

static bool wants_database(const struct ls_verify_targets *s, const char *db)
{
    return s->count > 0 ? ls_verify_targets_name(s, db, NULL) : !ls_is_among(db, "mysql sys");
}

/* The empty table on which `alter` tries a change, _lockstep_NAME_HASH_tryN; and the one that a
 * copy has replaced, which each node empties by itself. */
static bool is_local_to_alter(const char *table)
{
    const char *last = strrchr(table, '_');

    return strncmp(table, "_lockstep_", strlen("_lockstep_")) == 0 &&
           (strcmp(last, "_old") == 0 ||
            (strncmp(last, "_try", strlen("_try")) == 0 &&
             last[strlen("_try") + strspn(last + strlen("_try"), "0123456789")] == '\0'));
}

/* Tables that each node writes for itself. */
static bool is_local(const char *db, const char *table)
{
    static const char *const parts[] = {"wsrep_", "_stats", "_log", "gtid_slave_pos",
                                        "transaction_registry"};

    for (size_t i = 0; strcmp(db, "mysql") == 0 && i < sizeof(parts) / sizeof(parts[0]); i++) {
        if (strstr(table, parts[i]) != NULL) {
            return true;
        }
    }
    return is_local_to_alter(table) ||
           (strcmp(db, "mysql") == 0 && ls_is_among(table, "event proc"));
}

bool ls_verify_has_accounts(const char *db, const char *table)
{
    return strcmp(db, "mysql") == 0 &&
           ls_is_among(
               table,
               "global_priv db tables_priv columns_priv procs_priv proxies_priv roles_mapping");
}

bool ls_verify_has_configuration(const char *db, const char *table)
{
    return strcmp(db, "mysql") == 0 &&
           ls_is_among(table, "time_zone time_zone_leap_second time_zone_name time_zone_transition "
                              "time_zone_transition_type " LS_SHARED_TABLE);
}

bool ls_verify_is_system_table(const char *db, const char *table)
{
    return ls_verify_has_accounts(db, table) || ls_verify_has_configuration(db, table) ||
           (strcmp(db, "mysql") == 0 && strcmp(table, "func") == 0);
}

static void compare_tables(struct ls_verify *v, const struct ls_verify_targets *s, const char *db,
                           bool whole, json_t *tables)
{
    json_auto_t *wanted = json_array();

    json_auto_t *all =
        list(v, db,
             "SELECT IF(TABLE_TYPE = 'VIEW', 'view', 'table') AS kind, TABLE_SCHEMA AS db, "
             "TABLE_NAME AS name, TABLE_TYPE AS type, ENGINE AS engine, TABLE_ROWS AS `rows`, "
             "UNIX_TIMESTAMP(CREATE_TIME) AS created "
             "FROM information_schema.TABLES WHERE TABLE_SCHEMA = '%s' ORDER BY TABLE_NAME",
             db);
    LS_EACH_JSON (item, all) {
        const char *name = ls_ctl_json_get(item, "name");
        if ((is_named(s, db, name) || (whole && !is_local(db, name)) ||
             (s->count == 0 && (v->accounts ? ls_verify_is_system_table(db, name)
                                            : ls_verify_has_configuration(db, name)))) &&
            is_wanted(v, item)) {
            json_array_append(wanted, item);
        }
    }
    compare(v, wanted);
    LS_EACH_JSON (table, wanted) {
        const char *type = ls_ctl_json_get(table, "type");
        /* Each node takes its own block of a sequence's values. */
        if (json_object_get(table, "equal") != NULL && strcmp(type, "VIEW") != 0 &&
            strcmp(type, "SEQUENCE") != 0) {
            json_array_append(tables, table);
        }
    }
}

/* One query lists them with their digests. Only those that this does not prove equal are read one
 * by one, as are those in which a '?' may stand for another character. */
static void compare_programs(struct ls_verify *v, const char *db, const struct program_kind *k)
{
    if (!ls_verify_goes_on(v) || !may_see(v, k->kind, k->privilege, db, k->global)) {
        return;
    }
    json_auto_t *objects =
        list(v, db,
             "SELECT '%s' AS kind, %s AS db, %s AS name, %s AS on_table, IF(%d AND "
             "LOCATE('?', CONCAT_WS('', %s)), '', MD5(CONCAT_WS(CHAR(10 USING utf8mb4), %s))) "
             "AS digest FROM information_schema.%s WHERE %s = '%s' AND BINARY %s = '%s' "
             "ORDER BY 3",
             k->kind, k->db_column, k->name_column,
             strcmp(k->kind, "trigger") == 0 ? "EVENT_OBJECT_TABLE" : "''", k->show != NULL,
             k->columns, k->columns, k->table, k->db_column, db, k->db_column, db);
    json_auto_t *unproven = json_array();
    LS_EACH_JSON (o, objects) {
        if ((ls_ctl_json_get(o, "digest")[0] == '\0' ||
             ls_ctl_json_number(o, "copies", 1) != (int64_t)v->count) &&
            is_wanted(v, o)) {
            json_array_append(unproven, o);
        }
    }
    compare(v, unproven);
}

static bool all_have(const struct ls_verify *v, const char *db)
{
    bool all = true;

    for (size_t i = 0; i < v->count && all; i++) {
        json_auto_t *definition = ls_verify_definition(
            v->peers[i].reader, &(struct ls_verify_object){"database", db, ""});
        all = !json_is_null(definition);
    }
    return all;
}

json_t *ls_verify_schemas(struct ls_verify *v, struct ls_verify_target *targets, size_t count)
{
    const struct ls_verify_targets s = {targets, count};
    json_t *tables = json_array();

    if (count == 0) {
        may_see(v, "table", "SELECT", "", true);
    }
    /* Directories such as lost+found show as databases whose names begin with #mysql50#. */
    json_auto_t *databases =
        list(v, "",
             "SELECT 'database' AS kind, SCHEMA_NAME AS db FROM "
             "information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN "
             "('information_schema', 'performance_schema') AND SCHEMA_NAME NOT LIKE "
             "'#mysql50#%%' ORDER BY 2");
    for (size_t i = 0; i < json_array_size(databases) && ls_verify_goes_on(v); i++) {
        json_t *database = json_array_get(databases, i);
        const char *db = ls_ctl_json_get(database, "db");
        if (count == 0 && strcmp(db, "mysql") == 0) {
            compare_tables(v, &s, db, false, tables);
        }
        if (!wants_database(&s, db) || !is_wanted(v, database)) {
            continue;
        }
        bool whole = is_named(&s, db, NULL) || count == 0;
        if (whole) {
            json_auto_t *one = json_pack("[O]", database);
            compare(v, one);
            /* A database that a node lacks is one finding, not one for each of its tables. */
            if (json_object_get(database, "equal") == NULL && !all_have(v, db)) {
                continue;
            }
        }
        if (whole && count > 0) {
            may_see(v, "table", "SELECT", db, false);
        }
        compare_tables(v, &s, db, whole, tables);
        for (size_t k = 0; whole && k < PROGRAM_KINDS; k++) {
            compare_programs(v, db, &program_kinds[k]);
        }
    }
    return tables;
}

bool ls_verify_same_series(const struct ls_ctl_node *a, const struct ls_ctl_node *b)
{
    const char *version = ls_ctl_variable(a, "version");
    size_t major = strcspn(version, ".") + (strchr(version, '.') != NULL);
    size_t size = major + strcspn(version + major, ".") + 1;

    return strncmp(version, ls_ctl_variable(b, "version"), size) == 0;
}
