/* See databases.h. An object without an `outcome` is pending. */
#include "plugin/ctl/cmd/restore/databases.h"

#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/restore/versions.h"

#include <string.h>

#define RESTORED "restored"
#define PRESENT "present"
#define LEFT_OUT "left out"
#define NAMES_SHOWN 50

static bool is_pending(const json_t *o)
{
    return json_object_get(o, "outcome") == NULL;
}

void ls_databases_settle(json_t *o, const char *reason)
{
    json_object_set_new(o, "outcome", json_string(reason == NULL ? RESTORED : LEFT_OUT));
    json_object_set_new(o, "reason", ls_ctl_json_text(reason));
}

bool ls_databases_is_left_out(const json_t *o)
{
    return ls_ctl_json_is(o, "outcome", LEFT_OUT);
}

bool ls_databases_needs_table(const json_t *o)
{
    return ls_object_is(o, "table") && is_pending(o);
}

/* A statement's error is one object's outcome, but a lost connection would be that of all. */
static enum ls_rc check_connections(const struct ls_databases *d, struct ls_error *err)
{
    const struct ls_ctl_node *n = d->servers.to->mysql == NULL ? d->servers.to : d->servers.from;

    return ls_check_query(n->mysql != NULL, n, err);
}

enum ls_rc ls_databases_add(struct ls_databases *d, const char *db, struct ls_error *err)
{
    json_auto_t *objects = ls_objects_list(d->servers.from, db);

    LS_TRY(ls_check_query(objects != NULL, d->servers.from, err));
    if (!ls_object_is(json_array_get(objects, 0), "database")) {
        return ls_error_set(err, LS_E_INVAL, "there was no database %s at that point", db);
    }
    LS_EACH_JSON (o, objects) {
        if (d->servers.renaming != NULL) {
            json_object_set_new(o, "db", ls_ctl_json_text(d->servers.renaming->to));
        }
    }
    json_array_extend(d->objects, objects);
    return LS_OK;
}

/* The cluster's objects in these databases. */
static enum ls_rc list_present(const struct ls_databases *d, json_t *present, struct ls_error *err)
{
    LS_EACH_JSON (o, d->objects) {
        if (ls_object_is(o, "database")) {
            json_auto_t *list = ls_objects_list(d->servers.to, ls_ctl_json_get(o, "db"));

            LS_TRY(ls_check_query(list != NULL, d->servers.to, err));
            json_array_extend(present, list);
        }
    }
    return LS_OK;
}

/* ---- what exists ---- */

static bool read_sum(struct ls_ctl_node *n, const char *db, const json_t *table,
                     struct ls_ctl_sum *sum)
{
    LS_AUTO_BY(ls_ctl_layout_free) struct ls_ctl_layout layout = {};

    if (!ls_versions_layout(n, db, ls_ctl_json_get(table, "name"), &layout, NULL)) {
        return false;
    }
    return ls_ctl_chunk_sum(n, &layout, NULL, NULL, sum);
}

static bool has_same_rows(struct ls_object_servers s, const json_t *table)
{
    struct ls_ctl_sum then, now;

    return read_sum(s.from, ls_ctl_json_get(table, "old_db"), table, &then) &&
           read_sum(s.to, ls_ctl_json_get(table, "db"), table, &now) &&
           ls_ctl_sum_same(&then, &now);
}

/* A trigger goes with its table, so only the last check judges it. */
static void judge_existing(const struct ls_databases *d, json_t *o, const json_t *now)
{
    const char *kind = ls_ctl_json_get(now, "kind");
    const bool is_table = ls_object_is(o, "table");
    const bool may_replace = ls_object_is(o, kind) && !ls_object_is(o, "sequence");

    if (ls_object_is(o, "trigger")) {
        return;
    }
    /* A copy is written again, since an equal text may lead to the original, or be enabled. */
    const bool is_copied = d->servers.renaming != NULL && may_replace;
    const bool replaces = d->replace || (is_copied && ls_object_is(o, "database"));

    if (!((is_table || is_copied) && replaces) && ls_object_is_same(d->servers, o, now) &&
        (!is_table || has_same_rows(d->servers, o))) {
        json_object_set_new(o, "outcome", json_string(PRESENT));
    } else if (may_replace && replaces) {
        json_object_set_new(o, "replaces", json_true());
    } else {
        LS_AUTO char *reason =
            ls_ctl_format("the cluster has %s %s of that name%s, which stays as it is%s",
                          ls_object_is(o, kind) ? "another" : "a", kind,
                          is_table && may_replace ? " or other rows in it" : "",
                          may_replace ? ". --replace overwrites all that exists" : "");

        ls_databases_settle(o, reason);
    }
}

/* ---- creating ---- */

static bool create(const struct ls_databases *d, json_t *o)
{
    const bool done = ls_object_create(d->servers, o, ls_ctl_json_true(o, "replaces"));

    ls_databases_settle(o, done ? NULL : d->servers.to->error);
    return done;
}

/* One that exists is raised too: a command that was killed may have just created it, and the
 * restored rows have its values. */
static void restore_sequence(const struct ls_databases *d, json_t *o)
{
    if ((is_pending(o) ? create(d, o) : ls_ctl_json_is(o, "outcome", PRESENT)) &&
        !ls_object_raise_sequence(d->servers, o)) {
        LS_AUTO char *reason = ls_ctl_format("it may repeat values: %s", d->servers.to->error);

        ls_databases_settle(o, reason);
    }
}

enum ls_rc ls_databases_begin(struct ls_databases *d, struct ls_error *err)
{
    json_auto_t *present = json_array();

    LS_TRY(list_present(d, present, err));
    LS_EACH_JSON (o, d->objects) {
        const json_t *now = ls_objects_find(present, o);

        if (now != NULL) {
            judge_existing(d, o, now);
        } else if (ls_object_is(o, "database")) {
            LS_TRY(ls_check_query(create(d, o), d->servers.to, err));
        }
        if (ls_object_is(o, "sequence")) {
            restore_sequence(d, o);
        }
        LS_TRY(check_connections(d, err));
    }
    return LS_OK;
}

/* The server has written the view's query with the full name of each table. */
static bool awaits_view(const struct ls_databases *d, const json_t *view)
{
    LS_EACH_JSON (other, d->objects) {
        LS_AUTO_BUF struct ls_ctl_buf name = {};

        if (other != view && ls_object_is(other, "view") && is_pending(other)) {
            ls_ctl_buf_sql(&name, "`%s`.`%s`", ls_ctl_json_get(other, "old_db"),
                           ls_ctl_json_get(other, "name"));
            if (strstr(ls_ctl_json_get(view, "query"), name.text) != NULL) {
                return true;
            }
        }
    }
    return false;
}

/* A literal or an alias can look like a view's name, and so close a cycle. The views in it are
 * tried as long as one of them succeeds. */
static enum ls_rc create_views(const struct ls_databases *d, struct ls_error *err)
{
    for (bool progress = true; progress;) {
        progress = false;
        LS_EACH_JSON (o, d->objects) {
            if (ls_object_is(o, "view") && is_pending(o) && !awaits_view(d, o)) {
                (void)create(d, o);
                progress = true;
            }
        }
        LS_TRY(check_connections(d, err));
    }
    json_auto_t *rest = json_array();
    LS_EACH_JSON (o, d->objects) {
        if (ls_object_is(o, "view") && is_pending(o)) {
            json_array_append(rest, o);
        }
    }
    for (size_t before = 0; before != json_array_size(rest);) {
        before = json_array_size(rest);
        for (size_t i = before; i-- > 0;) {
            if (create(d, json_array_get(rest, i))) {
                json_array_remove(rest, i);
            }
        }
        LS_TRY(check_connections(d, err));
    }
    return LS_OK;
}

/* The server would drop an event whose schedule is over, or refuse it. One that had ended before
 * the point has had its last run; any other has missed that. */
static void create_event(const struct ls_databases *d, json_t *o)
{
    const int64_t ends_s = ls_ctl_json_number(o, "ends_s", INT64_MAX);
    const bool is_over = ends_s <= ls_moment_now() + 1;
    const bool has_missed = ends_s > d->reached_s && ls_ctl_json_is(o, "status", "ENABLED");

    json_object_set_new(o, "is_over", json_boolean(is_over));
    if (!create(d, o)) {
        return;
    }
    if (d->servers.renaming != NULL) { /* it is not meant to run */
        if (is_over) {
            json_object_set_new(o, "is_reworded", json_true());
        }
        return;
    }
    if (is_over && (has_missed || !ls_ctl_json_is(o, "on_completion", "PRESERVE"))) {
        ls_databases_settle(o, "its schedule has ended, so it is restored as a disabled event with "
                               "ON COMPLETION PRESERVE. Give it a new schedule, or drop it");
    } else if (!is_over && ls_ctl_json_is(o, "status", "SLAVESIDE_DISABLED")) {
        ls_databases_settle(o, "it is restored, but disabled, since the backup does not record "
                               "that it was enabled on any node. ALTER EVENT enables it");
    }
}

/* Reads back what was created from text, which may not say all that the server had stored. */
static enum ls_rc check_objects(const struct ls_databases *d, struct ls_error *err)
{
    json_auto_t *present = json_array();

    LS_TRY(list_present(d, present, err));
    LS_EACH_JSON (o, d->objects) {
        const json_t *now = ls_objects_find(present, o);

        if (ls_object_is(o, "table") || ls_databases_is_left_out(o)) {
            continue;
        }
        if (now == NULL) {
            ls_databases_settle(
                o, ls_object_is(o, "trigger")
                       ? "the cluster lacks its table, or has the table without this trigger"
                       : "it was dropped meanwhile");
        } else if (!ls_object_is_same(d->servers, o, now)) {
            ls_databases_settle(o,
                                "its definition in the cluster differs from the one in the backup");
        } else if (is_pending(o)) { /* a trigger, which the line of its table has counted */
            json_object_set_new(o, "outcome", json_string(PRESENT));
        }
    }
    return check_connections(d, err);
}

enum ls_rc ls_databases_finish(struct ls_databases *d, struct ls_error *err)
{
    LS_EACH_JSON (o, d->objects) {
        if (is_pending(o) && (ls_object_is(o, "database") || ls_object_is(o, "function") ||
                              ls_object_is(o, "procedure") || ls_object_is(o, "package") ||
                              ls_object_is(o, "package body"))) {
            (void)create(d, o);
            LS_TRY(check_connections(d, err));
        }
    }
    LS_TRY(create_views(d, err));
    LS_EACH_JSON (o, d->objects) {
        if (is_pending(o) && ls_object_is(o, "event")) {
            create_event(d, o);
            LS_TRY(check_connections(d, err));
        }
    }
    return check_objects(d, err);
}

/* ---- reports ---- */

static json_t *describe(const json_t *o)
{
    LS_AUTO char *label = ls_object_label(o);

    return json_pack("{s:O, s:o}", "kind", json_object_get(o, "kind"), "name",
                     ls_ctl_json_text(label));
}

bool ls_databases_report(const struct ls_databases *d, json_t *result)
{
    json_t *restored = json_array(), *left_out = json_array();
    size_t present = 0;

    LS_EACH_JSON (o, d->objects) {
        json_auto_t *entry = describe(o);

        if (ls_databases_is_left_out(o)) {
            json_object_set(entry, "reason", json_object_get(o, "reason"));
            json_array_append(left_out, entry);
        } else if (ls_ctl_json_is(o, "outcome", RESTORED) && !ls_object_is(o, "table")) {
            ls_ctl_say(LS_CTL_GOOD, "Restored the %s %s%s.", ls_ctl_json_get(entry, "kind"),
                       ls_ctl_json_get(entry, "name"),
                       d->servers.renaming != NULL && ls_object_is(o, "event") ? ", disabled" : "");
            json_array_append(restored, entry);
        }
        present += ls_ctl_json_is(o, "outcome", PRESENT) && !ls_object_is(o, "trigger");
    }
    if (present > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "Objects that the cluster already has as they were: %zu.",
                   present);
    }
    LS_EACH_JSON (entry, left_out) {
        ls_ctl_warn("The %s %s is not restored: %s", ls_ctl_json_get(entry, "kind"),
                    ls_ctl_json_get(entry, "name"), ls_ctl_json_get(entry, "reason"));
    }
    const bool is_whole = json_array_size(left_out) == 0;
    json_object_update_new(result,
                           json_pack("{s:o, s:o}", "objects", restored, "not_restored", left_out));
    return is_whole;
}

void ls_databases_warn_of_missing(struct ls_object_servers s, const char *db, json_t *missing)
{
    json_auto_t *then = ls_objects_list(s.from, db), *now = ls_objects_list(s.to, db);
    LS_AUTO_BUF struct ls_ctl_buf names = {};
    size_t count = 0;

    if (then == NULL || now == NULL) {
        ls_ctl_warn("Cannot check what else %s lacks: %s", db,
                    (then == NULL ? s.from : s.to)->error);
        return;
    }
    LS_EACH_JSON (o, then) {
        if (ls_object_is(o, "trigger") || ls_objects_find(now, o) != NULL) {
            continue;
        }
        json_array_append_new(missing, describe(o));
        if (count++ < NAMES_SHOWN) {
            ls_ctl_buf_add(&names, "%sthe %s %s", count > 1 ? ", " : "", ls_ctl_json_get(o, "kind"),
                           ls_ctl_json_get(o, "name"));
        }
    }
    if (count > 0) {
        ls_ctl_warn("At that point %s also had %s%s. The cluster lacks %s, and --table '%s.*' "
                    "restores all that is missing",
                    db, names.text, count > NAMES_SHOWN ? " and more" : "",
                    count > 1 ? "them" : "it", db);
    }
}
