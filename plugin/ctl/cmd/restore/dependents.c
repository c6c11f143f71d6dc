/* See dependents.h. */
#include "plugin/ctl/cmd/restore/dependents.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/restore/definition.h"

#include <mysqld_error.h>
#include <string.h>

json_t *ls_dependents_triggers(struct ls_ctl_node *n, const char *db, const char *table)
{
    json_t *trigger,
        *triggers = ls_ctl_rows(
            n,
            "SELECT TRIGGER_NAME AS name, CONCAT(ACTION_TIMING, EVENT_MANIPULATION) AS moment,"
            " ACTION_STATEMENT AS body FROM information_schema.TRIGGERS"
            " WHERE EVENT_OBJECT_SCHEMA = '%s' AND EVENT_OBJECT_TABLE = '%s' ORDER BY ACTION_ORDER",
            db, table);
    size_t i;

    json_array_foreach(triggers, i, trigger)
    {
        json_auto_t *shown =
            ls_ctl_rows(n, "SHOW CREATE TRIGGER `%s`.`%s`", db, ls_ctl_json_get(trigger, "name"));

        if (shown == NULL) {
            json_decref(triggers);
            return NULL;
        }
        json_object_set(trigger, "definition",
                        json_object_get(json_array_get(shown, 0), "SQL Original Statement"));
    }
    return triggers;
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
    const json_t *trigger;
    size_t i;

    json_array_foreach(before, i, trigger)
    {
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
    const json_t *view;
    size_t i;

    json_array_foreach(views, i, view)
    {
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
