/* See dependents.h. */
#include "plugin/ctl/cmd/restore/dependents.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/restore/definition.h"

#include <mysqld_error.h>
#include <string.h>

json_t *ls_dependents_triggers(struct ls_ctl_node *n, const char *db, const char *table)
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

void ls_dependents_warn_of_triggers(const json_t *before, const json_t *restored, json_t *lost)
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

json_t *ls_dependents_views(struct ls_ctl_node *n)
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

void ls_dependents_warn_of_views(struct ls_ctl_node *n, const json_t *views, json_t *broken)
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
