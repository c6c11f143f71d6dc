/* See foreign_keys.h. */
#include "plugin/ctl/cmd/restore/foreign_keys.h"

#include "plugin/ctl/cli/output.h"

#include <string.h>

/* Tries it on an empty table with the child's definition. */
bool ls_restore_key_fits(struct ls_ctl_node *n, const json_t *key, const char *db,
                         const char *candidate)
{
    return ls_ctl_exec(n, "CREATE TABLE `%s`.`%s" LS_RESTORE_KEY_PROBE "` LIKE `%s`.`%s`", db,
                       candidate, ls_ctl_json_get(key, "db"), ls_ctl_json_get(key, "child")) &&
           ls_ctl_exec(n,
                       "ALTER TABLE `%s`.`%s" LS_RESTORE_KEY_PROBE
                       "` ADD FOREIGN KEY (%s) REFERENCES `%s`.`%s` (%s)",
                       db, candidate, ls_ctl_json_get(key, "own"), db, candidate,
                       ls_ctl_json_get(key, "parents")) &&
           ls_ctl_exec(n, "DROP TABLE `%s`.`%s" LS_RESTORE_KEY_PROBE "`", db, candidate);
}

bool ls_restore_key_holds(struct ls_ctl_node *n, const json_t *key)
{
    const char *db = ls_ctl_json_get(key, "db"), *child = ls_ctl_json_get(key, "child");
    LS_AUTO_BUF struct ls_ctl_buf orphans = {0};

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
