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

#define QUOTED(column) "'`', REPLACE(" column ", '`', '``'), '`'"
#define OWN QUOTED("COLUMN_NAME")
#define PARENTS QUOTED("REFERENCED_COLUMN_NAME")

json_t *ls_foreign_keys_read(struct ls_ctl_node *n, enum ls_keys_wanted wanted, const char *db,
                             const char *table)
{
    static const char all[] =
        "SELECT CONSTRAINT_NAME AS name, CONSTRAINT_SCHEMA AS db, TABLE_NAME AS child,"
        " UNIQUE_CONSTRAINT_SCHEMA AS parent_db, REFERENCED_TABLE_NAME AS parent,"
        " FIELD(DELETE_RULE, 'CASCADE', 'SET NULL') +"
        " 4 * FIELD(UPDATE_RULE, 'CASCADE', 'SET NULL') AS rule,"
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
    if (wanted == LS_KEYS_CASCADING) {
        return ls_ctl_rows(
            n, INNODB_FIELDS
            ", REF_COL_NAME col, FOR_COL_NAME child_col, N_COLS size"
            " FROM information_schema.INNODB_SYS_FOREIGN f"
            " JOIN information_schema.INNODB_SYS_FOREIGN_COLS c USING (ID)"
            " WHERE TYPE & 15 AND BINARY f.ID = BINARY c.ID ORDER BY BINARY f.ID, POS");
    }
    static const char parts[] =
        "GROUP_CONCAT(" OWN " ORDER BY ORDINAL_POSITION) AS own,"
        " GROUP_CONCAT(" PARENTS " ORDER BY ORDINAL_POSITION) AS parents,"
        " GROUP_CONCAT('c.', " OWN ", ' IS NOT NULL' SEPARATOR ' AND ') AS is_set,"
        " GROUP_CONCAT('c.', " OWN ", ' = p.', " PARENTS " SEPARATOR ' AND ') AS matches";

    return ls_ctl_rows(
        n,
        "SELECT CONSTRAINT_NAME AS name, TABLE_SCHEMA AS db, TABLE_NAME AS child,"
        " REFERENCED_TABLE_SCHEMA AS parent_db, REFERENCED_TABLE_NAME AS parent, %s,"
        " BINARY TABLE_SCHEMA <> '%s' OR BINARY TABLE_NAME <> '%s' AS is_incoming"
        " FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL"
        " GROUP BY BINARY TABLE_SCHEMA, BINARY TABLE_NAME, CONSTRAINT_NAME"
        " HAVING NOT is_incoming OR BINARY parent_db = '%s' AND BINARY parent = '%s'",
        parts, db, table, db, table);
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
