/* A node runs an event if it has it ENABLED, and its scheduler is on. ALTER EVENT ... ENABLE makes
 * it SLAVESIDE_DISABLED on all other nodes, and so does DISABLE. By rule 68 (scheduled events), a
 * shared event has one status on all nodes and the originator 0, and only the writer runs it. */
#include "plugin/ctl/cluster/scheduled_events.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/records/abilities.h"
#include "wsrep/base/alloc.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define NAMES_SHOWN 5
#define UNKNOWN_STATUS "UNKNOWN"

struct group {
    struct ls_ctl_buf names;
    json_t *sql;
};

static bool awaits_shared_status(const json_t *row)
{
    return ls_ctl_json_is(row, "originator", "0") &&
           ls_ctl_json_is(row, "status", "SLAVESIDE_DISABLED");
}

/* The status that the rows of mysql.lockstep_events give to an event: that of this cluster's row,
 * or else the one on which all former clusters agree. Nothing tells which of those came last. */
static const char *recorded_status(const struct ls_ctl_node *n, const json_t *event,
                                   const json_t *records)
{
    const char *status = NULL;

    LS_EACH_JSON (record, records) {
        const char *recorded = ls_ctl_json_get(record, "status");

        if (!ls_ctl_json_is(record, "db", ls_ctl_json_get(event, "db")) ||
            !ls_ctl_json_is(record, "name", ls_ctl_json_get(event, "name"))) {
            continue;
        }
        if (ls_ctl_status_is(n, "wsrep_cluster_state_uuid", ls_ctl_json_get(record, "cluster"))) {
            return recorded;
        }
        status = status == NULL || strcmp(status, recorded) == 0 ? recorded : UNKNOWN_STATUS;
    }
    return status != NULL ? status : ls_ctl_json_get(event, "status");
}

/* A copy of the files that has become a new cluster shows all shared events as SLAVESIDE_DISABLED.
 * Only the former cluster's rows say which of them were not to run. */
static void recall_disabled(struct ls_ctl_node *n, const json_t *rows)
{
    json_auto_t *records = NULL;
    bool has_asked = false, is_unreadable = false;

    LS_EACH_JSON (row, rows) {
        if (!awaits_shared_status(row)) {
            continue;
        }
        if (!has_asked) {
            records = ls_ctl_rows(n, "SET STATEMENT lock_wait_timeout = 1 FOR SELECT cluster, db,"
                                     " name, status FROM mysql.lockstep_events");
            is_unreadable = records == NULL && n->error_number != ER_NO_SUCH_TABLE;
            has_asked = true;
        }
        const char *status = is_unreadable ? UNKNOWN_STATUS : recorded_status(n, row, records);
        if (strcmp(status, "DISABLED") == 0 || strcmp(status, UNKNOWN_STATUS) == 0) {
            json_object_set_new(row, "status", json_string(status));
        }
    }
}

static void read_events(struct ls_ctl_node *n, size_t index, void *ctx)
{
    json_t **rows = ctx;

    if (ls_ctl_is_synced(n)) {
        rows[index] = ls_ctl_rows(
            n, "SET STATEMENT lock_wait_timeout = 1 FOR SELECT EVENT_SCHEMA db, EVENT_NAME name,"
               " DEFINER definer, STATUS status, ORIGINATOR originator, @@event_scheduler scheduler"
               " FROM information_schema.EVENTS ORDER BY 1, 2");
        recall_disabled(n, rows[index]);
    }
}

static bool is_transparent(const struct ls_ctl_node *n)
{
    return ls_ctl_status_is(n, "lockstep_transparent", "ON");
}

static bool is_writer(const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_writer_name(n), n->name) == 0;
}

/* Returns the writer's name if its server cannot run shared events, and else NULL. */
static const char *unable_writer(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        json_auto_t *members = ls_ctl_is_synced(n) ? ls_ctl_members(n) : NULL;

        LS_EACH_JSON (member, members) {
            const json_t *lacks = json_object_get(member, "server_lacks");

            LS_EACH_JSON (name, lacks) {
                if (ls_ctl_json_is(member, "name", ls_ctl_writer_name(n)) && json_is_string(name) &&
                    strcmp(json_string_value(name), ls_ability_first(LS_CAN_SHARE_EVENTS)->name) ==
                        0) {
                    return ls_ctl_writer_name(n);
                }
            }
        }
    }
    return NULL;
}

/* Whether the event is the cluster's, and meant to run. */
static bool awaits_writer(const json_t *e)
{
    return ls_ctl_json_is(json_object_get(e, "row"), "originator", "0") &&
           json_object_get(e, "intended") == NULL && json_object_get(e, "unknown") == NULL;
}

/* For each event's name in SQL: {"row", "nodes" that run it, "seen", "intended", "scheduled",
 * "unknown" if it may be disabled on purpose, "shared" if it is that and enabled, "on_writer"}. */
static void merge(json_t *events, const struct ls_ctl_node *n, json_t *row)
{
    LS_AUTO_BUF struct ls_ctl_buf name = {};

    ls_ctl_buf_sql(&name, "`%s`.`%s`", ls_ctl_json_get(row, "db"), ls_ctl_json_get(row, "name"));
    if (json_object_get(events, name.text) == NULL) {
        json_object_set_new(events, name.text, json_pack("{s:O,s:[]}", "row", row, "nodes"));
    }
    json_t *e = json_object_get(events, name.text);
    json_object_set_new(e, "seen", json_integer(ls_ctl_json_number(e, "seen", 0) + 1));
    if (ls_ctl_json_is(row, "status", "ENABLED") &&
        (ls_ctl_json_is(row, "originator", "0") || is_transparent(n))) {
        json_object_set_new(e, "shared", json_true());
    }
    if (is_writer(n)) {
        json_object_set_new(e, "on_writer", json_true());
    }
    if (ls_ctl_json_is(row, "status", "DISABLED")) {
        json_object_set_new(e, "intended", json_true());
    }
    if (ls_ctl_json_is(row, "status", UNKNOWN_STATUS)) {
        json_object_set_new(e, "unknown", json_true());
    }
    if (ls_ctl_json_is(row, "scheduler", "ON")) {
        json_object_set_new(e, "scheduled", json_true());
    }
    if (ls_ctl_json_is(row, "status", "ENABLED") && ls_ctl_json_is(row, "scheduler", "ON") &&
        !ls_ctl_is_replica(n)) {
        json_array_append_new(json_object_get(e, "nodes"), ls_ctl_json_text(n->name));
    }
}

/* Without its DEFINER, the statement would give the event to the account that runs it. A role has
 * no host. */
static json_t *enabling_sql(const char *name, const char *definer)
{
    const char *at = strrchr(definer, '@');
    LS_AUTO char *user = ls_ctl_format(
        "%.*s", (int)(at != NULL ? (size_t)(at - definer) : strlen(definer)), definer);
    LS_AUTO_BUF struct ls_ctl_buf b = {};

    ls_ctl_buf_sql(&b, "ALTER DEFINER = `%s`", user);
    if (at != NULL && at[1] != '\0') {
        ls_ctl_buf_sql(&b, "@`%s`", at + 1);
    }
    ls_ctl_buf_add(&b, " EVENT %s ENABLE", name);
    return ls_ctl_json_text(b.text);
}

static void add_event(struct group *g, const char *name, const json_t *e)
{
    const json_t *nodes = json_object_get(e, "nodes");
    const size_t count = json_array_size(nodes);

    g->sql = g->sql != NULL ? g->sql : json_array();
    if (json_array_size(g->sql) < NAMES_SHOWN) {
        ls_ctl_buf_add(&g->names, "%s%s", g->names.size > 0 ? ", " : "", name);
        for (size_t i = 0; i < count; i++) {
            ls_ctl_buf_add(&g->names, "%s%s%s", i == 0 ? " (on " : ", ",
                           json_string_value(json_array_get(nodes, i)), i + 1 == count ? ")" : "");
        }
    }
    json_array_append_new(
        g->sql, enabling_sql(name, ls_ctl_json_get(json_object_get(e, "row"), "definer")));
}

static void conclude(json_t *findings, struct group *g, bool warning, const char *where,
                     const char *fix)
{
    const size_t count = json_array_size(g->sql);

    if (count > NAMES_SHOWN) {
        ls_ctl_buf_add(&g->names, " and %zu more", count - NAMES_SHOWN);
    }
    if (count > 0) {
        LS_AUTO char *text = ls_ctl_format(
            "%s on %s: %s", count == 1 ? "An event runs" : "Events run", where, g->names.text);
        json_array_append_new(findings,
                              json_pack("{s:b,s:o,s:s,s:o}", "warning", warning, "text",
                                        ls_ctl_json_text(text), "fix", fix, "sql", g->sql));
    }
    ls_ctl_buf_free(&g->names);
}

static void conclude_without_sql(json_t *findings, struct group *g, bool warning, const char *where,
                                 const char *fix)
{
    json_t *sql = g->sql;

    conclude(findings, g, warning, where, fix);
    json_array_clear(sql);
}

/* Any voter can become the writer. As on a single server, it is no fault if none has a scheduler.
 */
static void conclude_shared(json_t *findings, struct group *g, const struct ls_ctl_cluster *c)
{
    LS_AUTO_BUF struct ls_ctl_buf others = {};
    const char *writer = NULL;
    bool any_is_on = false;

    for (size_t i = 0; g->sql != NULL && i < c->count; i++) {
        struct ls_ctl_node *n = c->nodes[i];
        LS_AUTO char *scheduler = ls_ctl_is_synced(n) && !ls_ctl_is_replica(n)
                                      ? ls_ctl_value(n, "SELECT @@event_scheduler")
                                      : NULL;

        if (scheduler == NULL || strcmp(scheduler, "ON") == 0) {
            any_is_on = any_is_on || scheduler != NULL;
        } else if (is_writer(n)) {
            writer = n->name;
        } else {
            ls_ctl_buf_add(&others, "%s%s", others.size > 0 ? " or " : "", n->name);
        }
    }
    if (writer == NULL && others.size == 0) {
        json_decref(g->sql);
        ls_ctl_buf_free(&g->names);
        return;
    }
    LS_AUTO char *where =
        writer != NULL
            ? ls_ctl_format("no node, because event_scheduler is not ON on the writer %s", writer)
            : ls_ctl_format("no node if %s becomes the writer, because event_scheduler is not ON "
                            "there",
                            others.text);
    conclude_without_sql(findings, g, writer != NULL && any_is_on, where,
                         "Set event_scheduler=ON on every voter, for good, as `lockstepctl set` "
                         "does.");
}

json_t *ls_doctor_event_findings(const struct ls_ctl_cluster *c)
{
    json_t **rows = ls_alloc((c->count + 1) * sizeof(json_t *));
    json_auto_t *events = json_object();
    json_t *findings = json_array(), *e;
    struct group several = {}, none = {}, unscheduled = {}, unknown = {}, shared = {};
    struct group local = {}, stopped = {};
    bool knows_writer = false, is_stopped_scheduled = false;
    struct ls_ctl_cluster nodes = *c;
    const char *name;

    ls_ctl_cluster_each(&nodes, read_events, (void *)rows);
    for (size_t i = 0; i < c->count; i++) {
        LS_EACH_JSON (row, rows[i]) {
            merge(events, c->nodes[i], row);
        }
        knows_writer |= rows[i] != NULL && is_transparent(c->nodes[i]) && is_writer(c->nodes[i]);
        json_decref(rows[i]);
    }
    /* A node that was not read, or not named with --node, may be the one that runs it. */
    const bool has_all = !c->listed || ls_ctl_status_number(c->nodes[0], "wsrep_cluster_size", 0) <=
                                           (int64_t)c->count;
    const char *unable = json_object_size(events) > 0 ? unable_writer(c) : NULL;

    json_object_foreach(events, name, e)
    {
        size_t runners = json_array_size(json_object_get(e, "nodes"));

        if (unable != NULL && awaits_writer(e)) {
            json_array_clear(json_object_get(e, "nodes"));
            add_event(&stopped, name, e);
            is_stopped_scheduled |= json_object_get(e, "scheduled") != NULL;
        } else if (json_object_get(e, "shared") != NULL) {
            json_array_clear(json_object_get(e, "nodes"));
            add_event(knows_writer && json_object_get(e, "on_writer") == NULL ? &local : &shared,
                      name, e);
        } else if (runners > 1) {
            add_event(&several, name, e);
        } else if (runners == 0 && has_all && json_object_get(e, "intended") == NULL &&
                   ls_ctl_json_number(e, "seen", 0) == (int64_t)c->count) {
            struct group *idle = json_object_get(e, "scheduled") != NULL ? &none : &unscheduled;

            add_event(json_object_get(e, "unknown") != NULL ? &unknown : idle, name, e);
        }
    }
    conclude(findings, &several, true, "several nodes",
             "Enable it on one node, which disables it on all others.");
    conclude(findings, &none, true, "no node",
             "Enable it on one node whose event_scheduler is ON.");
    conclude(findings, &unscheduled, false, "no node, because event_scheduler is OFF on all",
             "Set event_scheduler=ON on one node, and enable it there.");
    conclude_without_sql(findings, &unknown, true, "no node, and may be disabled on purpose",
                         "Run doctor with an account that can read mysql.lockstep_events. If the "
                         "rows there disagree, ENABLE or DISABLE the event with ALTER EVENT, and "
                         "name its DEFINER.");
    conclude_without_sql(findings, &local, true, "no node, because the writer lacks it",
                         "Create it with wsrep_on=ON, as CREATE OR REPLACE EVENT, so that all "
                         "nodes have it.");
    LS_AUTO char *where = ls_ctl_format("no node, because the writer %s lacks the patches for it",
                                        unable != NULL ? unable : "");
    conclude_without_sql(findings, &stopped, is_stopped_scheduled, where,
                         "Make a node with the patches the writer. If there is none, run "
                         "`lockstepctl set cluster.transparent=no`, and drop and create the event "
                         "again on the node that is to run it.");
    conclude_shared(findings, &shared, c);
    free((void *)rows);
    return findings;
}

void ls_scheduled_events_add_problems(struct ls_problems *p, const struct ls_ctl_cluster *c)
{
    json_auto_t *findings = ls_doctor_event_findings(c);

    LS_EACH_JSON (finding, findings) {
        ls_problems_add(p, ls_ctl_json_true(finding, "warning") ? LS_LEVEL_WARNING : LS_LEVEL_NOTE,
                        LS_PROBLEM_EVENT, NULL, "%s", ls_ctl_json_get(finding, "text"));
        ls_problems_detail(p, "'lockstepctl doctor' prints the fix");
    }
}

void ls_warn_of_scheduled_events(struct ls_ctl_node *n)
{
    LS_AUTO char *name = ls_ctl_value(
        n, "SET STATEMENT lock_wait_timeout = 1 FOR SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME)"
           " FROM information_schema.EVENTS WHERE STATUS <> 'DISABLED' AND ORIGINATOR <> 0"
           " ORDER BY 1 LIMIT 1");

    if (name != NULL && !is_transparent(n)) {
        ls_ctl_warn("Events such as %s do not move with the votes. Once those have moved, "
                    "'lockstepctl doctor' prints the statements that enable the events there",
                    name);
    }
}
