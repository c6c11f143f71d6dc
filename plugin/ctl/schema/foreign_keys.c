/* See foreign_keys.h. */
#include "plugin/ctl/schema/foreign_keys.h"

/* InnoDB spells names as files do. */
#define PART(column, n)                                                                            \
    "CONVERT(CONVERT(CAST(SUBSTRING_INDEX(" column ", '/', " n                                     \
    ") AS BINARY) USING filename) USING utf8mb4)"

/* clang-format off */
#define INNODB_FIELDS \
    "SELECT SUBSTRING(f.ID, LOCATE('/', f.ID) + 1) AS name, TYPE & 15 AS rule, " \
    PART("FOR_NAME", "1") " AS db, " PART("FOR_NAME", "-1") " AS child, " \
    PART("REF_NAME", "1") " AS parent_db, " PART("REF_NAME", "-1") " AS parent"
/* clang-format on */

#define RULE                                                                                       \
    "FIELD(DELETE_RULE, 'CASCADE', 'SET NULL') + 4 * FIELD(UPDATE_RULE, 'CASCADE', 'SET NULL')"
#define QUOTED(column) "'`', REPLACE(" column ", '`', '``'), '`'"
#define OWN QUOTED("COLUMN_NAME")
#define PARENTS QUOTED("REFERENCED_COLUMN_NAME")

json_t *ls_foreign_keys_read(struct ls_ctl_node *n, enum ls_keys_wanted wanted, const char *db,
                             const char *table)
{
    static const char all[] =
        "SELECT CONSTRAINT_NAME AS name, CONSTRAINT_SCHEMA AS db, TABLE_NAME AS child,"
        " UNIQUE_CONSTRAINT_SCHEMA AS parent_db, REFERENCED_TABLE_NAME AS parent,"
        " " RULE " AS rule,"
        " BINARY UNIQUE_CONSTRAINT_SCHEMA = CONSTRAINT_SCHEMA AND"
        " BINARY REFERENCED_TABLE_NAME = TABLE_NAME AS to_itself"
        " FROM information_schema.REFERENTIAL_CONSTRAINTS";

    if (wanted == LS_KEYS_OF) {
        return db == NULL
                   ? ls_ctl_rows(n, "%s", all)
                   : ls_ctl_rows(n, "%s WHERE CONSTRAINT_SCHEMA = '%s' AND TABLE_NAME = '%s'", all,
                                 db, table);
    }
    if (wanted == LS_KEYS_ALL) {
        return ls_ctl_rows(
            n,
            INNODB_FIELDS " FROM information_schema.INNODB_SYS_FOREIGN f"
                          " WHERE FOR_NAME NOT LIKE '%%/#sql%%' AND REF_NAME NOT LIKE '%%/#sql%%'");
    }
    static const char parts[] =
        "GROUP_CONCAT(" OWN " ORDER BY ORDINAL_POSITION) AS own,"
        " GROUP_CONCAT(" PARENTS " ORDER BY ORDINAL_POSITION) AS parents,"
        " GROUP_CONCAT('c.', " OWN ", ' IS NOT NULL' SEPARATOR ' AND ') AS is_set,"
        " GROUP_CONCAT('c.', " OWN ", ' = p.', " PARENTS " SEPARATOR ' AND ') AS matches";

    const int takes_all = db == NULL;

    db = takes_all ? "" : db;
    table = takes_all ? "" : table;
    return ls_ctl_rows(
        n,
        "SELECT CONSTRAINT_NAME AS name, TABLE_SCHEMA AS db, TABLE_NAME AS child,"
        " REFERENCED_TABLE_SCHEMA AS parent_db, REFERENCED_TABLE_NAME AS parent, %s,"
        " BINARY TABLE_SCHEMA <> '%s' OR BINARY TABLE_NAME <> '%s' AS is_incoming"
        " FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL"
        " GROUP BY BINARY TABLE_SCHEMA, BINARY TABLE_NAME, CONSTRAINT_NAME"
        " HAVING %d OR NOT is_incoming OR BINARY parent_db = '%s' AND BINARY parent = '%s'",
        parts, db, table, takes_all, db, table);
}

static bool cascades_from(const json_t *key, const char *db, const char *table)
{
    return ls_ctl_json_number(key, "rule", 0) != 0 &&
           ls_foreign_key_has(key, LS_KEY_PARENT, db, table);
}

/* Appends the columns of the keys that cascade from the parent to one child, and returns the number
 * of those keys, or -1. InnoDB's own view of columns names a key without its table, and from
 * MariaDB 12.1 on most keys have the same name. */
static int64_t add_columns(struct ls_ctl_node *n, json_t *out, const json_t *pair)
{
    const char *db = ls_foreign_key_db(pair, LS_KEY_CHILD);
    const char *child = ls_foreign_key_table(pair, LS_KEY_CHILD);
    json_auto_t *rows = ls_ctl_rows(
        n,
        "SELECT r.CONSTRAINT_NAME AS name, k.TABLE_SCHEMA AS db, k.TABLE_NAME AS child,"
        " k.REFERENCED_TABLE_SCHEMA AS parent_db, k.REFERENCED_TABLE_NAME AS parent, " RULE
        " AS rule, REFERENCED_COLUMN_NAME AS col, COLUMN_NAME AS child_col,"
        " ORDINAL_POSITION AS position,"
        " COUNT(*) OVER (PARTITION BY BINARY r.CONSTRAINT_NAME) AS size"
        " FROM information_schema.REFERENTIAL_CONSTRAINTS r"
        " JOIN information_schema.KEY_COLUMN_USAGE k"
        " ON BINARY k.CONSTRAINT_NAME = r.CONSTRAINT_NAME"
        " WHERE r.CONSTRAINT_SCHEMA = '%s' AND r.TABLE_NAME = '%s' AND k.TABLE_SCHEMA = '%s'"
        " AND k.TABLE_NAME = '%s' AND k.REFERENCED_TABLE_NAME IS NOT NULL"
        " ORDER BY BINARY r.CONSTRAINT_NAME, ORDINAL_POSITION",
        db, child, db, child);
    int64_t keys = 0;

    LS_EACH_JSON (row, rows) {
        if (cascades_from(row, ls_foreign_key_db(pair, LS_KEY_PARENT),
                          ls_foreign_key_table(pair, LS_KEY_PARENT))) {
            keys += ls_ctl_json_number(row, "position", 0) == 1;
            json_array_append(out, row);
        }
    }
    return rows != NULL ? keys : -1;
}

static bool has_child_of(const json_t *columns, const json_t *key)
{
    LS_EACH_JSON (column, columns) {
        if (ls_foreign_key_has(column, LS_KEY_CHILD, ls_foreign_key_db(key, LS_KEY_CHILD),
                               ls_foreign_key_table(key, LS_KEY_CHILD))) {
            return true;
        }
    }
    return false;
}

json_t *ls_foreign_keys_cascading(struct ls_ctl_node *n, const json_t *all, const char *db,
                                  const char *table)
{
    json_auto_t *columns = json_array();
    int64_t listed = 0, found = 0;

    LS_EACH_JSON (key, all) {
        if (!cascades_from(key, db, table)) {
            continue;
        }
        const int64_t added = has_child_of(columns, key) ? 0 : add_columns(n, columns, key);
        if (added < 0) {
            return NULL;
        }
        listed++;
        found += added;
    }
    if (found != listed) {
        snprintf(n->error, sizeof(n->error),
                 "a child of %.100s.%.100s has just been changed, or this account has no "
                 "privilege to write it",
                 db, table);
        return NULL;
    }
    return json_incref(columns);
}

const char *ls_foreign_key_db(const json_t *key, enum ls_key_end end)
{
    return ls_ctl_json_get(key, end == LS_KEY_CHILD ? "db" : "parent_db");
}

const char *ls_foreign_key_table(const json_t *key, enum ls_key_end end)
{
    return ls_ctl_json_get(key, end == LS_KEY_CHILD ? "child" : "parent");
}

bool ls_foreign_key_has(const json_t *key, enum ls_key_end end, const char *db, const char *table)
{
    return strcmp(ls_foreign_key_db(key, end), db) == 0 &&
           strcmp(ls_foreign_key_table(key, end), table) == 0;
}

void ls_foreign_key_add_childless(struct ls_ctl_buf *b, const json_t *keys, size_t first,
                                  size_t end)
{
    const json_t *key = json_array_get(keys, first);

    ls_ctl_buf_sql(b, " AND (SELECT 1 FROM `%s`.`%s` child WHERE 1", ls_ctl_json_get(key, "db"),
                   ls_ctl_json_get(key, "child"));
    for (size_t i = first; i < end; i++) {
        key = json_array_get(keys, i);
        ls_ctl_buf_sql(b, " AND child.`%s` = parent.`%s`", ls_ctl_json_get(key, "child_col"),
                       ls_ctl_json_get(key, "col"));
    }
    ls_ctl_buf_add(b, " LIMIT 1 LOCK IN SHARE MODE) IS NULL");
}
