/* See database_copy.h. */
#include "plugin/ctl/cmd/restore/database_copy.h"

#include "plugin/ctl/cli/output.h"

#include <mysqld_error.h>
#include <string.h>

enum ls_rc ls_copy_check_target(struct ls_ctl_node *n, const char *db, bool *has_objects,
                                struct ls_error *err)
{
    json_auto_t *shown = ls_ctl_rows(n, "SHOW CREATE DATABASE `%s`", db);

    if (shown == NULL) {
        return n->error_number == ER_BAD_DB_ERROR
                   ? LS_OK
                   : ls_error_set(err, LS_E_INVAL, "--as: %.400s", n->error);
    }
    json_auto_t *objects = ls_objects_list(n, db);

    *has_objects = json_array_size(objects) > 1;
    return ls_check_query(objects != NULL, n, err);
}

static void adapt_keys(const struct ls_renaming *r, json_t *table, json_t *keys)
{
    json_t *left_out = json_array();

    for (size_t i = json_array_size(keys); i-- > 0;) {
        json_t *key = json_array_get(keys, i);

        if (ls_ctl_json_is(key, "parent_db", r->from)) {
            json_object_set_new(key, "parent_db", ls_ctl_json_text(r->to));
        } else {
            json_array_insert(left_out, 0, key);
            json_array_remove(keys, i);
        }
    }
    json_object_set_new(table, "keys_left_out", left_out);
}

/* Returns whether the trigger can be kept. Its object has the outcome. */
static bool adapt_trigger(const struct ls_databases *d, json_t *trigger)
{
    const struct ls_object_servers s = d->servers;
    const char *body = ls_ctl_json_get(trigger, "body");
    json_auto_t *wanted =
        json_pack("{s:s, s:o, s:O}", "kind", "trigger", "db", ls_ctl_json_text(s.renaming->to),
                  "name", json_object_get(trigger, "name"));
    json_auto_t *uses = json_object();
    json_t *o = ls_objects_find(d->objects, wanted);
    LS_AUTO char *reworded = ls_renaming_apply(s.renaming, s.to, trigger, true, body, uses);

    if (reworded == NULL) {
        ls_databases_settle(o, s.to->error);
        return false;
    }
    json_object_set(o, "uses", uses);
    json_object_set_new(o, "is_reworded", json_boolean(strcmp(reworded, body) != 0));
    json_object_set_new(trigger, "body", json_string_nocheck(reworded));
    return true;
}

enum ls_rc ls_copy_adapt_table(const struct ls_databases *d, json_t *table, struct ls_blueprint *b,
                               struct ls_error *err)
{
    const struct ls_object_servers s = d->servers;

    json_object_set_new(table, "uses", json_object());
    LS_AUTO char *body = ls_renaming_apply(s.renaming, s.to, NULL, true, b->body.text,
                                           json_object_get(table, "uses"));

    LS_TRY(ls_check_query(body != NULL, s.to, err));
    b->body.size = 0;
    ls_ctl_buf_add(&b->body, "%s", body);
    adapt_keys(s.renaming, table, b->keys);
    for (size_t i = json_array_size(b->triggers); i-- > 0;) {
        if (!adapt_trigger(d, json_array_get(b->triggers, i))) {
            json_array_remove(b->triggers, i);
        }
    }
    return LS_OK;
}

/* ---- reports ---- */

static void report_uses(const json_t *o, const char *label, json_t *list)
{
    json_auto_t *databases = json_array();
    const char *db;
    json_t *value;

    json_object_foreach(json_object_get(o, "uses"), db, value)
    {
        ls_ctl_warn("The %s %s uses the live database %s", ls_ctl_json_get(o, "kind"), label, db);
        json_array_append_new(databases, ls_ctl_json_text(db));
    }
    if (json_array_size(databases) > 0) {
        json_array_append_new(list,
                              json_pack("{s:O, s:o, s:O}", "kind", json_object_get(o, "kind"),
                                        "name", ls_ctl_json_text(label), "databases", databases));
    }
}

static void report_keys(const json_t *o, const char *label, json_t *list)
{
    LS_EACH_JSON (key, json_object_get(o, "keys_left_out")) {
        ls_ctl_warn("%s lacks its foreign key %s, which would tie it to the live table %s.%s",
                    label, ls_ctl_json_get(key, "name"), ls_ctl_json_get(key, "parent_db"),
                    ls_ctl_json_get(key, "parent"));
        json_array_append_new(list, json_pack("{s:o, s:O}", "table", ls_ctl_json_text(label),
                                              "name", json_object_get(key, "name")));
    }
}

/* A definer often has privileges only on the original database. PREPARE runs no function. */
static void report_view(struct ls_ctl_node *n, const json_t *o, const char *label, json_t *list)
{
    LS_AUTO_BUF struct ls_ctl_buf query = {};

    ls_ctl_buf_sql(&query, "SELECT * FROM `%s`.`%s`", ls_ctl_json_get(o, "db"),
                   ls_ctl_json_get(o, "name"));
    if (!ls_ctl_exec(n, "PREPARE probe FROM '%s'", query.text)) {
        ls_ctl_warn("The view %s cannot be read. Its definer may need the privileges on %s that it "
                    "has on %s: %s",
                    label, ls_ctl_json_get(o, "db"), ls_ctl_json_get(o, "old_db"), n->error);
        json_array_append_new(list, ls_ctl_json_text(label));
    }
}

void ls_copy_report(const struct ls_databases *d, json_t *result)
{
    json_t *uses = json_array(), *keys = json_array(), *views = json_array();

    LS_EACH_JSON (o, d->objects) {
        if (d->servers.renaming != NULL && !ls_databases_is_left_out(o)) {
            LS_AUTO char *label = ls_object_label(o);

            report_uses(o, label, uses);
            report_keys(o, label, keys);
            if (ls_object_is(o, "view")) {
                report_view(d->servers.to, o, label, views);
            }
        }
    }
    json_object_update_new(result, json_pack("{s:o, s:o, s:o}", "other_databases", uses,
                                             "keys_left_out", keys, "unreadable_views", views));
}
