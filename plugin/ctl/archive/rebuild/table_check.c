/* See table_check.h. */
#include "plugin/ctl/archive/rebuild/table_check.h"

#include "plugin/ctl/cli/output.h"

/* A table whose engine is missing has none here. Other engines may read from another server. */
enum ls_rc ls_readable_check(struct ls_ctl_node *n, json_t *unreadable, struct ls_error *err)
{
    json_auto_t *tables = ls_ctl_rows(
        n, "SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES"
           " WHERE TABLE_TYPE NOT IN ('VIEW', 'SYSTEM VIEW')"
           " AND (ENGINE IS NULL OR ENGINE IN ('InnoDB', 'Aria', 'MyISAM'))");
    size_t count = json_array_size(tables);

    for (size_t i = 0; i < count && n->mysql != NULL; i++) {
        const char *db = ls_ctl_json_get(json_array_get(tables, i), "db");
        const char *name = ls_ctl_json_get(json_array_get(tables, i), "name");

        if (!ls_ctl_exec(n, "SELECT 1 FROM `%s`.`%s` LIMIT 1", db, name) && n->mysql != NULL) {
            LS_AUTO char *table = ls_ctl_format("%s.%s", db, name);

            ls_ctl_warn("The restored table %s cannot be read: %s", table, n->error);
            json_array_append_new(unreadable, ls_ctl_json_text(table));
        }
        ls_ctl_progress((int64_t)i, (int64_t)count, "tables", "Opening the tables");
    }
    ls_ctl_progress_end();
    bool checked = tables != NULL && n->mysql != NULL;
    return checked
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot open the restored tables: %.400s", n->error);
}
