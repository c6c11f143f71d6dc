/* Reads definitions of tables from the server; see table.h. */
#include "plugin/ctl/cmd/alter/table.h"

#include "plugin/ctl/schema/foreign_keys.h"
#include "plugin/sql/definition_hash.h"
#include "plugin/sql/lexer.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"

#include <stdlib.h>
#include <string.h>

#define WHAT "read the table's definition"
#define ROW_OVERHEAD_BYTES 18 /* InnoDB's header, transaction id and undo pointer */
#define OF_TABLE " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'"

/* A hidden part, such as the row end of a system-versioned table, is left out. */
static void take_keys(struct ls_alter_table *t, const json_t *rows)
{
    size_t count = json_array_size(rows), used = 0;

    t->parts = ls_alloc((count + 1) * sizeof(*t->parts));
    t->keys = ls_alloc((count + 1) * sizeof(*t->keys));
    for (size_t i = 0; i < count; i++) {
        const json_t *row = json_array_get(rows, i);
        const char *name = ls_ctl_json_get(row, "INDEX_NAME");
        const struct ls_table_column *c =
            ls_column_named(&t->columns, ls_ctl_json_get(row, "COLUMN_NAME"));
        if (c == NULL) {
            continue;
        }
        if (t->key_count == 0 || strcmp(t->keys[t->key_count - 1].name, name) != 0) {
            t->keys[t->key_count++] = (struct ls_alter_key){name, &t->parts[used], 0};
        }
        t->parts[used++] = (struct ls_alter_part){c, ls_ctl_json_number(row, "SUB_PART", 0)};
        t->keys[t->key_count - 1].count++;
    }
}

/* InnoDB's estimate can be that of the empty table for a while after a load. Its files are never
 * behind, but their sizes need the PROCESS privilege. Nor is its count of rows. */
static int64_t size_of(struct ls_alter_run *r, const char *name, const json_t *facts)
{
    json_auto_t *files = ls_ctl_rows(
        r->node,
        "SELECT SUM(FILE_SIZE) AS bytes FROM information_schema.INNODB_SYS_TABLESPACES"
        " WHERE BINARY SUBSTRING_INDEX(NAME, '#', 1) ="
        " CONCAT(BINARY CONVERT('%s' USING filename), '/', BINARY CONVERT('%s' USING filename))",
        r->db, name);
    const int64_t used = ls_ctl_json_number(json_array_get(files, 0), "bytes", 0) -
                         ls_ctl_json_number(facts, "DATA_FREE", 0);
    const int64_t least = ls_ctl_json_number(facts, "TABLE_ROWS", 0) * ROW_OVERHEAD_BYTES;
    const int64_t estimate = ls_ctl_json_number(facts, "bytes", 0);
    const int64_t known = used > least ? used : least;

    return known > estimate ? known : estimate;
}

bool ls_alter_table_read(struct ls_alter_run *r, const char *name, struct ls_alter_table *t)
{
    *t = (struct ls_alter_table){};
    t->facts = ls_alter_rows(
        r, WHAT,
        "SELECT TABLE_TYPE, ENGINE, TABLE_ROWS, DATA_FREE, DATA_LENGTH + INDEX_LENGTH AS "
        "bytes FROM information_schema.TABLES" OF_TABLE,
        r->db, name);
    const json_t *row = json_array_get(t->facts, 0);
    if (row == NULL) {
        return t->facts != NULL;
    }
    t->exists = true;
    t->kind = ls_ctl_json_get(row, "TABLE_TYPE");
    t->engine = ls_ctl_json_get(row, "ENGINE");
    t->rows = ls_ctl_json_number(row, "TABLE_ROWS", 0);
    t->bytes = size_of(r, name, row);
    if ((t->definition = ls_alter_definition(r, name)) == NULL) {
        return false;
    }
    if (!ls_columns_take(ls_alter_rows(r, WHAT, LS_COLUMNS_QUERY, r->db, name), &t->columns)) {
        return false;
    }
    t->indexes = ls_alter_rows(r, WHAT,
                               "SELECT INDEX_NAME, COLUMN_NAME, SUB_PART FROM "
                               "information_schema.STATISTICS" OF_TABLE " AND NON_UNIQUE = 0 "
                               "ORDER BY INDEX_NAME <> 'PRIMARY', BINARY INDEX_NAME, SEQ_IN_INDEX",
                               r->db, name);
    take_keys(t, t->indexes);
    return t->indexes != NULL;
}

void ls_alter_table_free(struct ls_alter_table *t)
{
    free(t->definition);
    ls_columns_free(&t->columns);
    free(t->keys);
    free(t->parts);
    json_decref(t->facts);
    json_decref(t->indexes);
    *t = (struct ls_alter_table){};
}

bool ls_alter_has_column(const struct ls_alter_table *t,
                         bool (*is)(const struct ls_table_column *c))
{
    LS_EACH_COLUMN(c, &t->columns)
    {
        if (is(c)) {
            return true;
        }
    }
    return false;
}

bool ls_alter_has_primary_key(const struct ls_alter_table *t)
{
    return t->key_count > 0 && strcmp(t->keys[0].name, "PRIMARY") == 0;
}

bool ls_alter_exists(struct ls_alter_run *r, const char *name, bool *exists)
{
    int64_t count;
    bool ok = ls_alter_number(r, &count, WHAT,
                              "SELECT COUNT(*) AS n FROM information_schema.TABLES" OF_TABLE, r->db,
                              name);

    *exists = count > 0;
    return ok;
}

static char *definition_in(const char *create)
{
    static const char options[] = "\n) ENGINE=", counter[] = " AUTO_INCREMENT=";
    const char *at = create + strcspn(create, "`");

    at += ls_lexer_of(at).size; /* the table's name */
    char *text = ls_ctl_format("%s", at);
    char *cut = NULL;
    for (char *next = text; (next = strstr(next, options)) != NULL; next++) {
        cut = next + strlen(options);
    }
    if (cut != NULL && (cut = strstr(cut, counter)) != NULL) {
        const char *rest = cut + strlen(counter);
        rest += strspn(rest, "0123456789");
        memmove(cut, rest, strlen(rest) + 1);
    }
    return text;
}

char *ls_alter_take_definition(json_t *rows)
{
    const char *create = ls_ctl_json_get(json_array_get(rows, 0), "Create Table");
    char *text = rows != NULL ? definition_in(create) : NULL;

    json_decref(rows);
    return text;
}

char *ls_alter_take_comparable(json_t *rows)
{
    char *text = ls_alter_take_definition(rows);

    if (text != NULL) {
        (void)ls_null_defaults_remove(text, strlen(text));
    }
    return text;
}

char *ls_alter_definition(struct ls_alter_run *r, const char *name)
{
    bool exists;

    if (!ls_alter_exists(r, name, &exists)) {
        return NULL;
    }
    if (!exists) {
        return ls_alloc(1);
    }
    return ls_alter_take_definition(
        ls_alter_rows(r, WHAT, "SHOW CREATE TABLE `%s`.`%s`", r->db, name));
}

char *ls_alter_comparable_definition(struct ls_alter_run *r, const char *name)
{
    return ls_alter_take_comparable(ls_alter_rows(r, WHAT, LS_ALTER_SHOW_COMPARABLE, r->db, name));
}

bool ls_alter_triggers(struct ls_alter_run *r, const char *name, int *ours, char **other)
{
    json_auto_t *rows = ls_alter_rows(r, WHAT,
                                      "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE "
                                      "EVENT_OBJECT_SCHEMA = '%s' AND EVENT_OBJECT_TABLE = '%s'",
                                      r->db, name);

    *ours = 0;
    *other = NULL;
    LS_EACH_JSON (row, rows) {
        const char *trigger = ls_ctl_json_get(row, "TRIGGER_NAME");
        if (strncmp(trigger, r->prefix, strlen(r->prefix)) == 0) {
            *ours += strncmp(trigger, r->names.stem, strlen(r->names.stem)) == 0;
        } else if (*other == NULL) {
            *other = ls_ctl_format("%s", trigger);
        }
    }
    return rows != NULL;
}

json_t *ls_alter_foreign_keys(struct ls_alter_run *r)
{
    json_t *keys = ls_foreign_keys_read(r->node, LS_KEYS_ALL, NULL, NULL);

    /* The account may lack PROCESS. Catching up waits for a node that has lost quorum. */
    if (keys == NULL && ls_alter_catch_up(r) &&
        (keys = ls_foreign_keys_read(r->node, LS_KEYS_OF, NULL, NULL)) == NULL) {
        ls_alter_failed(r, "look for foreign keys");
    }
    return keys;
}

bool ls_alter_foreign_key(struct ls_alter_run *r, const char *name, char **found)
{
    json_auto_t *keys = ls_alter_foreign_keys(r);

    *found = NULL;
    for (size_t i = 0; *found == NULL && i < json_array_size(keys); i++) {
        const json_t *k = json_array_get(keys, i);
        if (ls_foreign_key_has(k, LS_KEY_PARENT, r->db, name) ||
            ls_foreign_key_has(k, LS_KEY_CHILD, r->db, name)) {
            *found = ls_ctl_format("%s from %s.%s to %s.%s", ls_ctl_json_get(k, "name"),
                                   ls_ctl_json_get(k, "db"), ls_ctl_json_get(k, "child"),
                                   ls_ctl_json_get(k, "parent_db"), ls_ctl_json_get(k, "parent"));
        }
    }
    return keys != NULL;
}
