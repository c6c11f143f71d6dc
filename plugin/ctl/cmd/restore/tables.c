/* See tables.h. Each table is first staged: filled and checked under another name, and given its
 * foreign keys and triggers. One RENAME then puts all in place, and the present ones aside. So
 * every statement of a client finds either all present tables or all restored ones. */
#include "plugin/ctl/cmd/restore/tables.h"

#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cmd/restore/copy_rows.h"
#include "plugin/ctl/cmd/restore/database_copy.h"
#include "plugin/ctl/cmd/restore/databases.h"
#include "plugin/ctl/cmd/restore/definition.h"
#include "plugin/ctl/cmd/restore/plan.h"
#include "plugin/ctl/cmd/restore/stored_text.h"
#include "plugin/ctl/cmd/restore/versions.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "plugin/ctl/schema/sql_words.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define STAGED "_restoring_"
#define ASIDE "_replaced_"

/* ---- names that cannot have existed ---- */

/* Finds a name that cannot have existed at the restored point, before anything is copied: the
 * backup has no file for it, and no statement since has named it. */

#define RESERVED "@@@" /* ends the file of a name that Windows reserves, such as `aux` */

/* Adds a table, or with NULL a database, to an array of wanted names. n spells it as a file. False:
 * see n->error. */
static bool presence_add(json_t *wanted, struct ls_ctl_node *n, const char *db, const char *table)
{
    json_auto_t *rows = ls_ctl_rows(n,
                                    "SELECT BINARY CONVERT('%s' USING filename) AS folder,"
                                    " BINARY CONVERT('%s' USING filename) AS file",
                                    db, table != NULL ? table : "");
    json_t *name = json_array_get(rows, 0);

    json_object_set_new(name, "db", ls_ctl_json_text(db));
    json_object_set_new(name, "table", ls_ctl_json_text(table));
    return json_array_append(wanted, name) == 0;
}

static enum ls_rc note_names(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    const struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    const json_t *wanted = ctx;

    if (c->event.type != LS_EVENT_QUERY) {
        return LS_OK;
    }
    LS_EACH_JSON (name, wanted) {
        const char *table = ls_ctl_json_get(name, "table");

        if (ls_words_may_name_table(&sql, ls_ctl_json_get(name, "db"),
                                    table[0] != '\0' ? table : "*")) {
            json_object_set_new(name, "is_logged", json_true());
        }
    }
    return LS_OK;
}

/* files has the backup's folders, and their files if lists_files. */
static bool may_have(const json_t *files, bool lists_files, const json_t *name)
{
    const char *file = lists_files ? ls_ctl_json_get(name, "file") : "";
    bool found = false;

    for (int reserved = 0; reserved < 4; reserved++) {
        LS_AUTO_BUF struct ls_ctl_buf path = {};

        ls_ctl_buf_add(&path, "%s%s", ls_ctl_json_get(name, "folder"),
                       (reserved & 1) != 0 ? RESERVED : "");
        if (file[0] != '\0') {
            ls_ctl_buf_add(&path, "/%s%s.frm", file, (reserved & 2) != 0 ? RESERVED : "");
        }
        found = found || json_object_get(files, path.text) != NULL;
    }
    return found;
}

/* A backup of an earlier release may have no list. */
static enum ls_rc check_names(const struct ls_rebuild *r, struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    const json_t *wanted = r->goal.ctx;
    json_auto_t *files =
        b->bucket == NULL ? ls_digest_files(b) : json_incref(json_object_get(b->record, "folders"));

    LS_EACH_JSON (name, wanted) {
        const char *table = ls_ctl_json_get(name, "table");

        if (json_is_object(files) && !ls_ctl_json_true(name, "is_logged") &&
            !may_have(files, b->bucket == NULL, name)) {
            return ls_error_set(err, LS_E_INVAL,
                                "there was no %s %s%s%s at that point: backup %s lacks it, and no "
                                "statement up to there names it",
                                table[0] != '\0' ? "table" : "database",
                                ls_ctl_json_get(name, "db"), table[0] != '\0' ? "." : "", table,
                                b->name);
        }
    }
    return LS_OK;
}

/* ls_rebuild_plan(), which fails if one of them cannot be there. */
static enum ls_rc presence_plan(json_t *wanted, struct ls_rebuild *r, struct ls_error *err)
{
    r->goal.on_statement = note_names;
    r->goal.ctx = wanted;
    r->check_route = check_names;
    enum ls_rc rc = ls_rebuild_plan(r, err);
    r->goal.on_statement = NULL;
    r->goal.ctx = NULL;
    r->check_route = NULL;
    return rc;
}

/* ---- triggers and views ---- */

/* What a replaced table takes along: the triggers that it has got since, and the views that need
 * its newer columns. Each list is for json_decref(), and NULL after an error in n->error. */

/* The foreign keys between a restored table and the cluster's other tables. The table is put in
 * place with foreign_key_checks=0, so the server checks none of them. */

#define KEY_PROBE "_child"

/* Each has its `name` and `definition`. */
static json_t *dependents_triggers(struct ls_ctl_node *n, const char *db, const char *table)
{
    json_auto_t *triggers = ls_ctl_rows(
        n,
        "SELECT TRIGGER_NAME AS name, CONCAT(ACTION_TIMING, EVENT_MANIPULATION) AS moment,"
        " ACTION_STATEMENT AS body FROM information_schema.TRIGGERS"
        " WHERE EVENT_OBJECT_SCHEMA = '%s' AND EVENT_OBJECT_TABLE = '%s' ORDER BY ACTION_ORDER",
        db, table);

    LS_EACH_JSON (trigger, triggers) {
        json_auto_t *shown =
            ls_ctl_rows(n, "SHOW CREATE TRIGGER `%s`.`%s`", db, ls_ctl_json_get(trigger, "name"));

        if (shown == NULL) {
            return NULL;
        }
        json_object_set(trigger, "definition",
                        json_object_get(json_array_get(shown, 0), "SQL Original Statement"));
    }
    return json_incref(triggers);
}

/* A stand-in, which an interrupted restore has left, has the body within its own. */
static bool does_the_same(const json_t *before, const json_t *restored)
{
    const char *body = ls_ctl_json_get(before, "body"), *other = ls_ctl_json_get(restored, "body");

    return strcmp(ls_ctl_json_get(before, "moment"), ls_ctl_json_get(restored, "moment")) == 0 &&
           (ls_blueprint_is_work_name(ls_ctl_json_get(before, "name")) ? strstr(body, other) != NULL
                                                                       : strcmp(body, other) == 0);
}

/* Warns of those that are not among the restored ones, and adds them to `lost`. */
static void dependents_warn_of_triggers(const json_t *before, const json_t *restored, json_t *lost)
{
    LS_EACH_JSON (trigger, before) {
        bool stays = false;

        for (size_t k = 0; !stays && k < json_array_size(restored); k++) {
            stays = does_the_same(trigger, json_array_get(restored, k));
        }
        if (!stays) {
            ls_ctl_warn("The trigger %s is dropped, since the table did not have it in this form "
                        "then. It was: %s",
                        ls_ctl_json_get(trigger, "name"), ls_ctl_json_get(trigger, "definition"));
            json_array_append_new(lost,
                                  json_pack("{s:O, s:O?}", "name", json_object_get(trigger, "name"),
                                            "definition", json_object_get(trigger, "definition")));
        }
    }
}

/* This opens the view's tables, and runs none of its functions. */
static bool is_invalid(struct ls_ctl_node *n, const json_t *view)
{
    json_auto_t *columns = ls_ctl_rows(n, "SHOW COLUMNS FROM `%s`.`%s`",
                                       ls_ctl_json_get(view, "db"), ls_ctl_json_get(view, "name"));

    return columns == NULL && n->error_number == ER_VIEW_INVALID;
}

/* The views that work, in all databases, since one may build on another. */
static json_t *dependents_views(struct ls_ctl_node *n)
{
    json_t *views = ls_ctl_rows(
        n, "SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM "
           "information_schema.VIEWS WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys') ORDER BY 1, 2");

    for (size_t i = json_array_size(views); i-- > 0;) {
        if (is_invalid(n, json_array_get(views, i))) {
            json_array_remove(views, i);
        }
    }
    return views;
}

/* Warns of those that no longer do, and adds their names to `broken`. */
static void dependents_warn_of_views(struct ls_ctl_node *n, const json_t *views, json_t *broken)
{
    LS_EACH_JSON (view, views) {
        const char *db = ls_ctl_json_get(view, "db"), *name = ls_ctl_json_get(view, "name");

        if (is_invalid(n, view)) {
            ls_ctl_warn(
                "The view %s.%s no longer works: it needs a column that the restored table lacks. "
                "Add that column again, or change the view",
                db, name);
            json_array_append_new(broken, json_pack("s++", db, ".", name));
        }
    }
}

/* ---- foreign keys ---- */

/* Whether the server accepts this incoming key with db.candidate as its parent; otherwise see
 * n->error, and drop the table whose name is the candidate's and KEY_PROBE. Tries it on an empty
 * table with the child's definition. */
static bool key_fits(struct ls_ctl_node *n, const json_t *key, const char *db,
                     const char *candidate)
{
    return ls_ctl_exec(n, "CREATE TABLE `%s`.`%s" KEY_PROBE "` LIKE `%s`.`%s`", db, candidate,
                       ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child")) &&
           ls_ctl_exec(n,
                       "ALTER TABLE `%s`.`%s" KEY_PROBE
                       "` ADD FOREIGN KEY (%s) REFERENCES `%s`.`%s` (%s)",
                       db, candidate, ls_ctl_json_get(key, "own"), db, candidate,
                       ls_ctl_json_get(key, "parents")) &&
           ls_ctl_exec(n, "DROP TABLE `%s`.`%s" KEY_PROBE "`", db, candidate);
}

/* Warns if the key has rows without a parent, or cannot be checked, and returns false then. */
static bool key_holds(struct ls_ctl_node *n, const json_t *key)
{
    const char *db = ls_ctl_json_get(key, "db"), *child = ls_ctl_json_get(key, "child");
    LS_AUTO_BUF struct ls_ctl_buf orphans = {};

    ls_ctl_buf_sql(&orphans,
                   "FROM `%s`.`%s` c WHERE %s AND NOT EXISTS (SELECT 1 FROM `%s`.`%s` p WHERE %s)",
                   db, child, ls_ctl_json_get(key, "is_set"), ls_ctl_json_get(key, "parent_db"),
                   ls_ctl_json_get(key, "parent"), ls_ctl_json_get(key, "matches"));
    LS_AUTO char *count = ls_ctl_value(n, "SELECT COUNT(*) %s", orphans.text);
    bool holds = count != NULL && strcmp(count, "0") == 0;
    if (count == NULL) {
        ls_ctl_warn("The foreign key %s of %s.%s cannot be checked: %s",
                    ls_ctl_json_get(key, "name"), db, child, n->error);
    } else if (!holds) {
        ls_ctl_warn("%s rows of %s.%s lack their parent. To list them: SELECT * %s", count, db,
                    child, orphans.text);
    }
    return holds;
}

/* ---- the tables ---- */

struct table {
    char *old_db, *old_name; /* in the backup */
    char *db, *name;         /* in the cluster */
    char *staged;            /* not NULL: a table of this name may exist in db */
    char *aside; /* the same in every run, so that the next finishes what one has left */
    struct ls_restore_table_facts facts;
    enum ls_restore_action action;
    struct ls_blueprint blueprint, present;
    json_t *triggers; /* of the present table */
    json_t *object;   /* not NULL: it is part of a whole database (databases.h) */
    int64_t rows;
    int64_t empty_versions; /* that are left out (versions.h) */
    char *later_partitions; /* see ls_versions_defer_partitions() */
    bool loses_auto;        /* of its partitions */
};

struct job {
    struct ls_rebuild *rebuild;
    const struct ls_tables_choice *choice;
    struct ls_ctl_node *node;
    struct table *tables;
    size_t count;
    json_t *whole; /* the names of the databases that are restored whole */
    char *as_db;   /* not NULL: the one of them gets this other name */
    bool as_has_objects;
    struct ls_renaming renaming;
    struct ls_databases databases;
    json_t *wanted; /* see presence_add() */
    json_t *keys;   /* all foreign keys of the cluster, as last read */
    json_t *restored, *broken_keys, *dropped_triggers, *broken_views, *missing;
    json_t *views;      /* that have worked before; NULL if no table is replaced */
    bool swapped;       /* or may be */
    bool takes_history; /* the cluster is known to */
    bool lacks_versions;
};

typedef enum ls_rc step_fn(struct job *j, struct table *t, struct ls_error *err);

static enum ls_rc for_each(struct job *j, step_fn *step, struct ls_error *err)
{
    for (size_t i = 0; i < j->count; i++) {
        LS_TRY(step(j, &j->tables[i], err));
    }
    return LS_OK;
}

static enum ls_rc query_result(bool done, const struct job *j, const struct table *t,
                               struct ls_error *err)
{
    return done ? LS_OK
                : ls_error_set(err, LS_E_IO, "%s.%s: %.350s", t->db, t->name, j->node->error);
}

static const struct table *find_table(const struct job *j, const char *db, const char *name)
{
    for (size_t i = 0; i < j->count; i++) {
        if (strcmp(j->tables[i].db, db) == 0 && strcmp(j->tables[i].name, name) == 0) {
            return &j->tables[i];
        }
    }
    return NULL;
}

static bool is_whole(const struct job *j, const char *db)
{
    LS_EACH_JSON (name, j->whole) {
        if (strcmp(json_string_value(name), db) == 0) {
            return true;
        }
    }
    return false;
}

/* The table is its parent, and its child is not among the tables to restore. */
static bool refers_from_outside(const struct job *j, const json_t *key, const struct table *t)
{
    return ls_foreign_key_has(key, LS_KEY_PARENT, t->db, t->name) &&
           find_table(j, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child")) == NULL;
}

/* Once for all tables, since it opens every table of the server. */
static enum ls_rc read_keys(struct job *j, struct ls_error *err)
{
    json_decref(j->keys);
    j->keys = ls_foreign_keys_read(j->node, LS_KEYS_AROUND, NULL, NULL);
    return ls_check_query(j->keys != NULL, j->node, err);
}

/* Connects again, since an idle connection may have timed out. */
static enum ls_rc open_session(struct ls_ctl_node *n, struct ls_error *err)
{
    n->timeout_us = ls_ctl_common.timeout_us;
    bool opened =
        ls_ctl_connect(n) && ls_ctl_chunks_session(n) &&
        ls_ctl_exec(n, "SET sql_mode = '" LS_RESTORE_SQL_MODE
                       "', foreign_key_checks = 0, unique_checks = 1,"
                       " check_constraint_checks = 0, explicit_defaults_for_timestamp = "
                       "1, innodb_strict_mode = 0, innodb_compression_default = 0,"
                       " max_statement_time = 0, sql_big_selects = 1, "
                       "group_concat_max_len = 65536, wait_timeout = 86400,"
                       " net_write_timeout = 86400, wsrep_sync_wait = 9,"
                       " system_versioning_asof = DEFAULT, system_versioning_alter_history = KEEP,"
                       " system_versioning_insert_history = 1");
    n->timeout_us = 0;
    return opened ? LS_OK : ls_error_set(err, LS_E_IO, "%.100s: %.350s", n->name, n->error);
}

/* ---- before the question ---- */

static struct table *add_table(struct job *j)
{
    j->tables = ls_resize_array(j->tables, j->count + 1, sizeof(*j->tables));
    j->tables[j->count] = (struct table){};
    return &j->tables[j->count++];
}

/* A * outside of backticks. */
static bool has_wildcard(const char *text)
{
    bool quoted = false;

    for (; *text != '\0' && (quoted || *text != '*'); text++) {
        quoted ^= *text == '`';
    }
    return *text != '\0';
}

/* The DB of DB.*, for free(); NULL for any other text. */
static char *parse_database(const char *text)
{
    const char *rest = text;
    LS_AUTO char *db = ls_ctl_take_name(&rest);

    return db != NULL && strcmp(rest, ".*") == 0 && (text[0] == '`' || !has_wildcard(db))
               ? ls_ctl_format("%s", db)
               : NULL;
}

static enum ls_rc parse_name(struct job *j, const char *name, struct ls_error *err)
{
    const char *as = j->choice->as;
    LS_AUTO char *db = parse_database(name);

    if (as != NULL && j->choice->names.count > 1) {
        return ls_error_set(err, LS_E_INVAL, "--as needs exactly one --table");
    }
    if (db != NULL) {
        json_array_append_new(j->whole, ls_ctl_json_text(db));
        j->as_db = as != NULL ? parse_database(as) : NULL;
        if (j->as_db != NULL && strcmp(j->as_db, db) == 0) {
            return ls_error_set(err, LS_E_INVAL,
                                "--as names the database itself. Give it another name for a copy, "
                                "or leave it out to restore into %s",
                                db);
        }
        return as == NULL || j->as_db != NULL
                   ? LS_OK
                   : ls_error_set(err, LS_E_INVAL, "For a database, --as needs DB.*, not '%s'", as);
    }
    struct table *t = add_table(j);
    if (has_wildcard(name) || !ls_ctl_split_table_name(name, &t->old_db, &t->old_name)) {
        return ls_error_set(err, LS_E_INVAL, "--table needs DB.TABLE or DB.*, not '%s'%s", name,
                            has_wildcard(name) ? ". Put a name that has a * in backticks" : "");
    }
    name = as != NULL ? as : name;
    return !has_wildcard(name) && ls_ctl_split_table_name(name, &t->db, &t->name)
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL, "--as needs DB.TABLE, not '%s'", name);
}

/* Spells a name as the server stores it. */
static bool fold_case(struct ls_ctl_node *n, char **name)
{
    char *folded =
        ls_ctl_value(n, "SELECT IF(@@lower_case_table_names = 1, LOWER('%s'), '%s')", *name, *name);

    if (folded != NULL) {
        free(*name);
        *name = folded;
    }
    return folded != NULL;
}

static enum ls_rc gather_facts(struct job *j, struct table *t, struct ls_error *err)
{
    struct ls_ctl_node *n = j->node;
    json_auto_t *rows = fold_case(n, &t->db) && fold_case(n, &t->name) &&
                                fold_case(n, &t->old_db) && fold_case(n, &t->old_name)
                            ? ls_ctl_rows(n,
                                          "SELECT TABLE_NAME AS name, TABLE_TYPE AS type FROM "
                                          "information_schema.TABLES WHERE TABLE_SCHEMA = '%s'",
                                          t->db)
                            : NULL;
    enum ls_rc rc = query_result(rows != NULL, j, t, err);

    t->facts = (struct ls_restore_table_facts){t->db, t->name, .replace = j->choice->replace,
                                               .named_twice = find_table(j, t->db, t->name) != t};
    LS_EACH_JSON (row, rows) {
        if (ls_ctl_json_is(row, "name", t->name)) {
            t->facts.exists = true;
            t->facts.is_view = ls_ctl_json_is(row, "type", "VIEW");
        }
    }
    return rc != LS_OK
               ? rc
               : query_result(presence_add(j->wanted, n, t->old_db, t->old_name), j, t, err);
}

static enum ls_rc gather_database(struct job *j, json_t *name, struct ls_error *err)
{
    LS_AUTO char *db = ls_ctl_format("%s", json_string_value(name));

    LS_TRY(ls_check_query(fold_case(j->node, &db) && presence_add(j->wanted, j->node, db, NULL),
                          j->node, err));
    json_string_set(name, db);
    if (j->as_db == NULL) {
        return LS_OK;
    }
    LS_TRY(ls_check_query(fold_case(j->node, &j->as_db), j->node, err));
    if (strcmp(j->as_db, db) == 0) {
        free(j->as_db);
        j->as_db = NULL;
        return LS_OK;
    }
    j->renaming = (struct ls_renaming){.from = json_string_value(name), .to = j->as_db};
    return ls_copy_check_target(j->node, j->as_db, &j->as_has_objects, err);
}

static enum ls_rc warn_of_work_tables(struct job *j, struct ls_error *err)
{
    json_auto_t *rows =
        ls_ctl_rows(j->node,
                    "SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES "
                    "WHERE LEFT(TABLE_NAME, %zu) = '" STAGED "'",
                    strlen(STAGED));

    LS_EACH_JSON (row, rows) {
        ls_ctl_warn("%s.%s is a work table of another restore. Drop it if that restore is no "
                    "longer running",
                    ls_ctl_json_get(row, "db"), ls_ctl_json_get(row, "name"));
    }
    return ls_check_query(rows != NULL, j->node, err);
}

static enum ls_rc decide_databases(const struct job *j, struct ls_error *err)
{
    LS_EACH_JSON (name, j->whole) {
        struct ls_restore_database_facts facts = {
            json_string_value(name), .replace = j->choice->replace, .suspect = j->rebuild->suspect,
            .as = j->as_db, .as_has_objects = j->as_has_objects};

        LS_EACH_JSON (other, j->whole) {
            facts.named_twice |= other != name && json_equal(other, name);
        }
        for (size_t i = 0; i < j->count; i++) {
            facts.named_twice |= strcmp(j->tables[i].db, facts.db) == 0;
        }
        LS_TRY(ls_restore_plan_database(&facts, err));
    }
    return LS_OK;
}

static enum ls_rc decide(struct job *j, struct table *t, struct ls_error *err)
{
    t->facts.suspect = j->rebuild->suspect;
    return ls_restore_plan_table(&t->facts, &t->action, err);
}

static enum ls_rc print_step(struct job *j, struct table *t, struct ls_error *err)
{
    bool replaces = t->action == LS_RESTORE_REPLACE;

    ls_ctl_say(replaces ? LS_CTL_WARN : LS_CTL_BOLD, "Copy its %s.%s into the cluster as %s.%s.%s",
               t->old_db, t->old_name, t->db, t->name,
               replaces ? " The present table is dropped, and all later changes to it are lost."
                        : "");
    json_auto_t *triggers = replaces ? dependents_triggers(j->node, t->db, t->name) : NULL;
    LS_EACH_JSON (trigger, triggers) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Its trigger %s is put back as it was then, or dropped if it is newer.",
                   ls_ctl_json_get(trigger, "name"));
    }
    LS_EACH_JSON (key, j->keys) {
        if (refers_from_outside(j, key, t) && !is_whole(j, ls_ctl_json_get(key, "db"))) {
            ls_ctl_say(LS_CTL_PLAIN,
                       "%s.%s refers to it, and stays as it is. If a cascade has changed that "
                       "table, name it with --table too.",
                       ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child"));
        }
    }
    return LS_OK;
}

static void print_database_step(const struct job *j, const char *db)
{
    if (j->as_db != NULL) {
        ls_ctl_say(
            j->as_has_objects ? LS_CTL_WARN : LS_CTL_BOLD,
            "Copy its database %s into the cluster as %s, with its events disabled, and "
            "without foreign keys to other databases. The present %s stays as it is.%s",
            db, j->as_db, db,
            j->as_has_objects
                ? " The objects of the same names that the target has are replaced, and lost."
                : "");
        return;
    }
    ls_ctl_say(j->choice->replace ? LS_CTL_WARN : LS_CTL_BOLD,
               "Copy its database %s into the cluster, with its tables, sequences, views, "
               "routines, triggers and events. %s",
               db,
               j->choice->replace
                   ? "Those that exist are replaced, and all later changes to them are lost."
                   : "Those that exist stay as they are.");
}

static enum ls_rc plan_tables(struct job *j, struct ls_error *err)
{
    if (!ls_ctl_is_synced(j->node) || strcmp(ls_ctl_variable(j->node, "wsrep_on"), "ON") != 0 ||
        strcmp(ls_ctl_variable(j->node, "wsrep_osu_method"), "TOI") != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "%s must be Synced, with wsrep_on=ON and wsrep_OSU_method=TOI",
                            j->node->name);
    }
    LS_TRY(for_each(j, gather_facts, err));
    LS_EACH_JSON (name, j->whole) {
        LS_TRY(gather_database(j, name, err));
    }
    LS_TRY(warn_of_work_tables(j, err));
    /* Decides twice: only reading the backup shows whether it is suspect, and that takes long. */
    LS_TRY(decide_databases(j, err));
    LS_TRY(for_each(j, decide, err));
    LS_TRY(presence_plan(j->wanted, j->rebuild, err));
    LS_TRY(decide_databases(j, err));
    LS_TRY(for_each(j, decide, err));
    ls_rebuild_print_plan(j->rebuild, "a temporary directory");
    LS_TRY(open_session(j->node, err));
    LS_TRY(read_keys(j, err));
    LS_EACH_JSON (name, j->whole) {
        print_database_step(j, json_string_value(name));
    }
    return for_each(j, print_step, err);
}

/* ---- staging ---- */

static enum ls_rc read_blueprint(struct job *j, struct table *t, struct ls_error *err)
{
    if (t->blueprint.keys != NULL) {
        return LS_OK; /* it is a named one */
    }
    LS_TRY(ls_blueprint_read(j->rebuild->server.node, t->old_db, t->old_name, &t->blueprint, err));
    ls_blueprint_drop_alter_triggers(&t->blueprint);
    if (t->blueprint.layout.row_start != NULL) {
        struct ls_ctl_node *from = j->rebuild->server.node;

        LS_TRY(j->takes_history ? LS_OK : ls_versions_check_cluster(j->node, err));
        j->takes_history = true;
        t->loses_auto = ls_versions_remove_auto(t->blueprint.body.text);
        t->later_partitions = ls_versions_defer_partitions(&t->blueprint.body);
        t->empty_versions = ls_versions_count_empty(from, &t->blueprint.layout);
        LS_TRY(ls_check_query(t->empty_versions >= 0, from, err));
    }
    return j->as_db != NULL ? ls_copy_adapt_table(&j->databases, t->object, &t->blueprint, err)
                            : LS_OK;
}

static enum ls_rc check_children(struct job *j, struct table *t, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    LS_EACH_JSON (key, j->keys) {
        if (rc == LS_OK && refers_from_outside(j, key, t) &&
            !key_fits(j->node, key, t->db, t->staged)) {
            rc = ls_error_set(err, LS_E_INVAL,
                              "the foreign key %s of %s.%s does not fit the restored %s: %.200s",
                              ls_ctl_json_get(key, "name"), ls_ctl_json_get(key, "db"),
                              ls_ctl_json_get(key, "child"), t->name, j->node->error);
        }
    }
    return rc;
}

/* Keys and triggers are tried on the empty table, so that a missing privilege or a changed parent
 * shows before anything is dropped. */
static enum ls_rc stage_table(struct job *j, struct table *t, struct ls_error *err)
{
    struct ls_blueprint *b = &t->blueprint;
    struct ls_ctl_node *n = j->node;

    t->staged = ls_ctl_format(STAGED "%016" PRIx64, ls_os_random());
    bool created =
        ls_ctl_exec(n, "CREATE DATABASE IF NOT EXISTS `%s` COLLATE '%s'", t->db, b->db_collation) &&
        ls_ctl_exec(n, "USE `%s`", t->db) &&
        ls_blueprint_create(b, j->rebuild->server.node, n, t->staged) &&
        ls_blueprint_attach(b, n, t->staged, t->staged) && ls_blueprint_detach(b, n, t->staged);
    LS_TRY(query_result(created, j, t, err));
    LS_TRY(check_children(j, t, err));
    LS_TRY(
        ls_transfer_rows(j->rebuild->server.node, &b->layout, n, t->db, t->staged, &t->rows, err));
    return query_result(
        t->later_partitions == NULL ||
            ls_ctl_exec(n, "ALTER TABLE `%s` ADD PARTITION %s", t->staged, t->later_partitions),
        j, t, err);
}

static void drop_staged(struct job *j, const struct table *t)
{
    if (open_session(j->node, NULL) != LS_OK ||
        !ls_ctl_exec(j->node, "DROP TABLE IF EXISTS `%s`.`%s" KEY_PROBE "`, `%s`.`%s`", t->db,
                     t->staged, t->db, t->staged)) {
        ls_ctl_warn("Drop the work table %s.%s if it is still there: %s", t->db, t->staged,
                    j->node->error);
    }
}

static void free_table(struct table *t)
{
    ls_blueprint_free(&t->present);
    ls_blueprint_free(&t->blueprint);
    json_decref(t->triggers);
    free(t->aside);
    free(t->later_partitions);
    free(t->old_db);
    free(t->old_name);
    free(t->db);
    free(t->name);
    free(t->staged);
}

/* Runs the step, and leaves out each table of a whole database for which it fails, so that one
 * table does not keep the others away. Tables that exist are replaced together or not at all. */
static enum ls_rc for_each_possible(struct job *j, step_fn *step, struct ls_error *err)
{
    for (size_t i = 0; i < j->count;) {
        struct table *t = &j->tables[i];
        enum ls_rc rc = step(j, t, err);

        if (rc == LS_OK) {
            i++;
            continue;
        }
        if (t->object == NULL || ls_ctl_interrupted() || j->node->mysql == NULL ||
            (t->action == LS_RESTORE_REPLACE && t->staged != NULL)) {
            return rc;
        }
        ls_databases_settle(t->object, err->text);
        if (t->staged != NULL) {
            drop_staged(j, t);
        }
        free_table(t);
        memmove(t, t + 1, (--j->count - i) * sizeof(*t));
        LS_TRY(open_session(j->rebuild->server.node, err));
    }
    return LS_OK;
}

/* Creates what the tables of the whole databases need, and adds them to the job. */
static enum ls_rc begin_databases(struct job *j, struct ls_error *err)
{
    struct ls_databases *d = &j->databases;

    d->servers = (struct ls_object_servers){j->rebuild->server.node, j->node,
                                            j->as_db != NULL ? &j->renaming : NULL};
    LS_TRY(ls_check_query(j->as_db == NULL || ls_renaming_begin(&j->renaming, d->servers.from),
                          d->servers.from, err));
    d->reached_s = j->rebuild->server.reached_s;
    LS_EACH_JSON (name, j->whole) {
        LS_TRY(ls_databases_add(d, json_string_value(name), err));
    }
    LS_TRY(ls_databases_begin(d, err));
    LS_EACH_JSON (o, d->objects) {
        if (ls_databases_needs_table(o)) {
            const char *db = ls_ctl_json_get(o, "db"), *name = ls_ctl_json_get(o, "name");

            *add_table(j) = (struct table){
                .old_db = ls_ctl_format("%s", ls_ctl_json_get(o, "old_db")),
                .old_name = ls_ctl_format("%s", name),
                .db = ls_ctl_format("%s", db),
                .name = ls_ctl_format("%s", name),
                .object = o,
                .action = ls_ctl_json_true(o, "replaces") ? LS_RESTORE_REPLACE : LS_RESTORE_CREATE};
        }
    }
    return LS_OK;
}

/* A named table that cannot be restored fails before anything is created. */
static enum ls_rc stage_all(struct job *j, struct ls_error *err)
{
    LS_TRY(ls_rebuild_run(j->rebuild, NULL, err));
    LS_TRY(open_session(j->rebuild->server.node, err));
    LS_TRY(open_session(j->node, err));
    LS_TRY(for_each(j, read_blueprint, err));
    LS_TRY(begin_databases(j, err));
    LS_TRY(for_each_possible(j, read_blueprint, err));
    LS_TRY(read_keys(j, err));
    ls_ctl_step("Copying the tables into the cluster");
    LS_TRY(for_each_possible(j, stage_table, err));
    return ls_check_interrupt(err);
}

/* ---- the change ---- */

/* Other tables may still have the auto-increment values that the present one has given out. */
static bool raise_auto_increment(struct ls_ctl_node *n, const char *db, const char *table,
                                 const char *model)
{
    LS_AUTO char *next =
        ls_ctl_value(n,
                     "SELECT MAX(AUTO_INCREMENT) FROM information_schema.TABLES WHERE "
                     "TABLE_SCHEMA = '%s' AND TABLE_NAME IN ('%s', '%s')",
                     db, table, model);

    return next != NULL ? ls_ctl_exec(n, "ALTER TABLE `%s` AUTO_INCREMENT = %s", table, next)
                        : n->error_number == 0;
}

/* Renames the present table's keys and triggers, so that the staged table can have their names. If
 * its definition cannot be read, the names that are taken get a number instead. */
static enum ls_rc release_names(struct job *j, struct table *t, struct ls_error *err)
{
    struct ls_ctl_node *n = j->node;
    struct ls_error ignored;

    t->aside = ls_ctl_format(ASIDE "%016" PRIx64, ls_hash64(t->name, strlen(t->name)));
    bool done =
        ls_ctl_exec(n, "USE `%s`", t->db) && ls_ctl_exec(n, "DROP TABLE IF EXISTS `%s`", t->aside);

    if (done && t->action == LS_RESTORE_REPLACE) {
        j->views = j->views != NULL ? j->views : dependents_views(n);
        t->triggers = j->views != NULL ? dependents_triggers(n, t->db, t->name) : NULL;
        done = t->triggers != NULL && raise_auto_increment(n, t->db, t->staged, t->name) &&
               (ls_blueprint_read(n, t->db, t->name, &t->present, &ignored) != LS_OK ||
                ls_blueprint_yield_names(&t->present, n));
    }
    return query_result(done, j, t, err);
}

/* Adds the foreign keys and triggers to the staged table. If a key's parent is restored too, the
 * key must reference the parent's staged table, because RENAME TABLE updates the reference. */
static enum ls_rc add_keys_and_triggers(struct job *j, struct table *t, struct ls_error *err)
{
    LS_EACH_JSON (key, t->blueprint.keys) {
        const struct table *parent =
            find_table(j, ls_ctl_json_get(key, "parent_db"), ls_ctl_json_get(key, "parent"));

        if (parent != NULL) {
            json_object_set_new(key, "parent", json_string(parent->staged));
        }
    }
    if (t->object != NULL) {
        ls_blueprint_keep_db_collation(&t->blueprint);
    }
    return query_result(ls_ctl_exec(j->node, "USE `%s`", t->db) &&
                            ls_blueprint_attach(&t->blueprint, j->node, t->staged, t->name),
                        j, t, err);
}

static bool swap_tables(struct job *j)
{
    LS_AUTO_BUF struct ls_ctl_buf pairs = {};

    for (const struct table *t = j->tables; t < j->tables + j->count; t++) {
        if (t->action == LS_RESTORE_REPLACE) {
            ls_ctl_buf_sql(&pairs, ", `%s`.`%s` TO `%s`.`%s`", t->db, t->name, t->db, t->aside);
        }
        ls_ctl_buf_sql(&pairs, ", `%s`.`%s` TO `%s`.`%s`", t->db, t->staged, t->db, t->name);
    }
    return j->count == 0 || ls_ctl_exec(j->node, "RENAME TABLE %s", ls_ctl_buf_text(&pairs) + 1);
}

static void warn_of_keys_and_triggers(const struct table *t)
{
    bool renamed =
        t->object == NULL && (strcmp(t->db, t->old_db) != 0 || strcmp(t->name, t->old_name) != 0);
    const json_t *lists[] = {t->blueprint.keys, t->blueprint.triggers};

    for (size_t list = 0; list < 2; list++) {
        LS_EACH_JSON (part, lists[list]) {
            const char *name = ls_ctl_json_get(part, "name"),
                       *given = ls_ctl_json_get(part, "new_name");

            if (renamed && lists[list] == t->blueprint.triggers) {
                ls_ctl_warn("A write to %s.%s fires the trigger %s, which may change live tables. "
                            "Drop it if this copy is only to be read from",
                            t->db, t->name, given);
            } else if (!renamed && strcmp(name, given) != 0) {
                ls_ctl_warn("%s is now %s, since another table has that name. If that is the old "
                            "%s, the foreign keys of other tables have followed it",
                            name, given, t->name);
            }
        }
    }
}

static void warn_of_versions(struct job *j, const struct table *t)
{
    if (t->empty_versions > 0) {
        j->lacks_versions = true;
        ls_ctl_warn("%s.%s lacks the history rows whose start and end times are equal, since the "
                    "server cannot insert them: %" PRId64 ". No query AS OF a time has shown them",
                    t->db, t->name, t->empty_versions);
    }
    if (t->loses_auto) {
        ls_ctl_warn("%s.%s no longer adds partitions by itself, since a cluster refuses AUTO. Add "
                    "them with ALTER TABLE",
                    t->db, t->name);
    }
    if (t->later_partitions != NULL) {
        ls_ctl_warn("%s.%s is partitioned by LIMIT, so all its old versions are now in the first "
                    "partition. If you drop that, they are all lost",
                    t->db, t->name);
    }
}

/* Drops the old table, which the foreign keys of other tables have followed through the RENAME.
 * They then take any table of its name for their parent, so a second RENAME brings them back. */
static enum ls_rc drop_replaced(struct job *j, struct table *t, struct ls_error *err)
{
    struct ls_ctl_node *n = j->node;
    json_auto_t *restored = dependents_triggers(n, t->db, t->name);

    dependents_warn_of_triggers(t->triggers, restored, j->dropped_triggers);
    bool done = ls_ctl_exec(n, "USE `%s`", t->db) &&
                (t->action != LS_RESTORE_REPLACE ||
                 (ls_ctl_exec(n, "DROP TABLE `%s`", t->aside) &&
                  ls_ctl_exec(n, "RENAME TABLE `%s` TO `%s`, `%s` TO `%s`", t->name, t->aside,
                              t->aside, t->name)));

    LS_TRY(query_result(done, j, t, err));
    size_t keys = json_array_size(t->blueprint.keys);
    size_t triggers = json_array_size(t->blueprint.triggers);

    warn_of_keys_and_triggers(t);
    warn_of_versions(j, t);
    if (t->object != NULL) {
        ls_databases_settle(t->object, NULL);
    }
    ls_ctl_say(LS_CTL_GOOD,
               "Restored %s.%s as of seqno %" PRId64 ": %" PRId64
               " row%s%s, %zu foreign key%s, %zu trigger%s.",
               t->db, t->name, j->rebuild->route.seqno, t->rows, t->rows == 1 ? "" : "s",
               t->blueprint.layout.row_start != NULL ? " with the history" : "", keys,
               keys == 1 ? "" : "s", triggers, triggers == 1 ? "" : "s");
    json_array_append_new(j->restored, json_pack("{s:s++, s:I, s:I}", "name", t->db, ".", t->name,
                                                 "rows", (json_int_t)t->rows, "versions_left_out",
                                                 (json_int_t)t->empty_versions));
    return LS_OK;
}

static enum ls_rc check_keys(struct job *j, struct table *t, struct ls_error *err)
{
    LS_EACH_JSON (key, j->keys) {
        bool is_ours =
            ls_foreign_key_has(key, LS_KEY_CHILD, t->db, t->name) || refers_from_outside(j, key, t);

        if (is_ours && !key_holds(j->node, key)) {
            json_array_append(j->broken_keys, json_object_get(key, "name"));
        }
    }
    return LS_OK;
}

/* Once for each database of which single tables are back under their own names. */
static enum ls_rc warn_of_missing(struct job *j, struct table *t, struct ls_error *err)
{
    const struct table *first = j->tables;

    while (strcmp(first->db, t->db) != 0) {
        first++;
    }
    if (first == t && t->object == NULL && j->choice->as == NULL) {
        ls_databases_warn_of_missing(j->databases.servers, t->db, j->missing);
    }
    return LS_OK;
}

static enum ls_ctl_exit execute(struct job *j)
{
    struct ls_error err = {};
    enum ls_rc rc = stage_all(j, &err);

    if (rc != LS_OK) {
        return ls_ctl_fail(rc == LS_E_INVAL ? LS_CTL_REFUSED : LS_CTL_FAILED,
                           "No table was changed: %s", err.text);
    }
    rc = for_each(j, release_names, &err);
    if (rc != LS_OK || for_each(j, add_keys_and_triggers, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "No table was replaced: %s", err.text);
    }
    if (!swap_tables(j)) {
        j->swapped = j->node->mysql == NULL;
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s",
                           j->swapped
                               ? "Either all tables were replaced or none. Repeat the command"
                               : "No table was replaced",
                           j->node->error);
    }
    j->swapped = true;
    if (for_each(j, drop_replaced, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The tables are restored, but other tables' foreign keys may still lead "
                           "to the old ones. Repeat the command: %s",
                           err.text);
    }
    for (struct table *t = j->tables; t < j->tables + j->count; t++) {
        free(t->staged);
        t->staged = NULL;
    }
    if (ls_databases_finish(&j->databases, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The tables are restored, but not yet all views, routines and events. "
                           "Repeat the command: %s",
                           err.text);
    }
    dependents_warn_of_views(j->node, j->views, j->broken_views);
    return read_keys(j, &err) == LS_OK && for_each(j, check_keys, &err) == LS_OK &&
                   for_each(j, warn_of_missing, &err) == LS_OK
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_PROBLEM, "Cannot check the foreign keys: %s", err.text);
}

static enum ls_ctl_exit restore(struct job *j)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};

    for (size_t i = 0; i < j->choice->names.count; i++) {
        if (parse_name(j, j->choice->names.items[i], &err) != LS_OK) {
            return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
        }
    }
    if (open_session(j->node, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (plan_tables(j, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No table was changed: %s", err.text);
    }
    bool confirmed = ls_ctl_confirm(&code, "Restore?");
    code = confirmed ? execute(j) : code;
    if (code != LS_CTL_OK) {
        return code;
    }
    json_t *result = ls_rebuild_json(j->rebuild);
    json_object_update_new(result,
                           json_pack("{s:b, s:O, s:O, s:O, s:O, s:O}", "restored", confirmed,
                                     "tables", j->restored, "broken_keys", j->broken_keys,
                                     "dropped_triggers", j->dropped_triggers, "broken_views",
                                     j->broken_views, "missing", j->missing));
    const bool has_all = ls_databases_report(&j->databases, result);
    ls_copy_report(&j->databases, result);
    ls_ctl_print_json(result);
    return !has_all || j->lacks_versions || j->rebuild->suspect || j->rebuild->incomplete ||
                   json_array_size(j->broken_keys) > 0 || json_array_size(j->broken_views) > 0
               ? LS_CTL_PROBLEM
               : LS_CTL_OK;
}

enum ls_ctl_exit ls_tables_restore(struct ls_rebuild *r, const struct ls_tables_choice *choice)
{
    struct job j = {.rebuild = r,
                    .choice = choice,
                    .node = ls_ctl_first_node(),
                    .whole = json_array(),
                    .databases = {.replace = choice->replace, .objects = json_array()},
                    .wanted = json_array(),
                    .missing = json_array(),
                    .restored = json_array(),
                    .broken_keys = json_array(),
                    .dropped_triggers = json_array(),
                    .broken_views = json_array()};
    enum ls_ctl_exit code = restore(&j);

    for (struct table *t = j.tables; t < j.tables + j.count; t++) {
        if (t->staged != NULL) {
            drop_staged(&j, t);
        }
    }
    for (struct table *t = j.tables; t < j.tables + j.count; t++) {
        if (!j.swapped && t->present.keys != NULL &&
            !(ls_ctl_exec(j.node, "USE `%s`", t->db) &&
              ls_blueprint_reclaim_names(&t->present, j.node))) {
            ls_ctl_warn("Keys or triggers of %s.%s keep names that begin with " ASIDE ": %s", t->db,
                        t->name, j.node->error);
        }
        free_table(t);
    }
    json_decref(j.whole);
    json_decref(j.renaming.others);
    free(j.as_db);
    json_decref(j.wanted);
    json_decref(j.databases.objects);
    json_decref(j.keys);
    json_decref(j.missing);
    json_decref(j.restored);
    json_decref(j.broken_keys);
    json_decref(j.dropped_triggers);
    json_decref(j.broken_views);
    json_decref(j.views);
    ls_ctl_node_free(j.node);
    free(j.tables);
    return code;
}
