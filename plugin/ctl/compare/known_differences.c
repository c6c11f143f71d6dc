/* Merges the findings of a comparison into the known differences. Every writer replaces them on the
 * same node, and only if they are still what it has read. */
#include "plugin/ctl/compare/known_differences.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/problems/jobs.h"

#include <stdio.h>
#include <string.h>

#define JOB "differences"
#define TRIES 5
constexpr int64_t POLL_US = 50'000;
constexpr int64_t SPREAD_US = 1'000'000;

/* ---- the status of a job ---- */

/* The peer on which all writers post; NULL if none can show the status. */
static struct ls_verify_peer *keeper(const struct ls_verify *v)
{
    struct ls_verify_peer *first = NULL;

    for (struct ls_verify_peer *p = v->peers; p < v->peers + v->count; p++) {
        if (ls_ctl_has_jobs(p->control) && (first == NULL || strcmp(p->uuid, first->uuid) < 0)) {
            first = p;
        }
    }
    return first;
}

bool ls_verify_has_jobs(const struct ls_verify *v)
{
    return keeper(v) != NULL;
}

/* *spread: every peer has that version. */
static json_t *read_newest(struct ls_verify *v, const char *name, bool *spread)
{
    json_t *newest = json_object();
    int64_t oldest = INT64_MAX;

    for (size_t i = 0; i < v->count; i++) {
        struct ls_ctl_node *n = v->peers[i].control;

        if (!ls_ctl_has_jobs(n) || n->mysql == NULL || !ls_ctl_refresh(n)) {
            continue;
        }
        json_auto_t *job = ls_ctl_job(n, name);
        int64_t version = ls_ctl_json_number(job, "version", 0);
        oldest = version < oldest ? version : oldest;
        if (version > ls_ctl_json_number(newest, "version", 0)) {
            json_decref(newest);
            newest = json_incref(job);
        }
    }
    *spread = oldest >= ls_ctl_json_number(newest, "version", 0);
    return newest;
}

json_t *ls_verify_job(struct ls_verify *v, const char *name)
{
    bool spread;

    return read_newest(v, name, &spread);
}

static void await_spread(struct ls_verify *v, const char *name)
{
    struct ls_wait wait = ls_wait_begin(SPREAD_US, POLL_US);
    bool spread = false;

    while (!spread && ls_wait_again(&wait)) {
        json_decref(read_newest(v, name, &spread));
        v->rested_us += POLL_US;
    }
}

bool ls_verify_job_post(struct ls_verify *v, const char *name, const json_t *data)
{
    struct ls_verify_peer *p = keeper(v);

    if (p == NULL) {
        snprintf(v->error, sizeof(v->error), "no node is left that keeps it");
        return false;
    }
    if (!ls_ctl_job_post(p->control, name, data)) {
        return ls_verify_failed(v, p, p->control);
    }
    await_spread(v, name);
    return true;
}

/* ---- findings ---- */

static bool is_one_series(const struct ls_verify *v)
{
    for (size_t i = 1; i < v->count; i++) {
        if (!ls_verify_same_series(v->peers[0].reader, v->peers[i].reader)) {
            return false;
        }
    }
    return true;
}

bool ls_verify_is_proof(const struct ls_verify *v, const json_t *finding)
{
    return is_one_series(v) || (ls_ctl_json_is(finding, "differs", "rows") &&
                                !ls_verify_is_system_table(ls_ctl_json_get(finding, "database"),
                                                           ls_ctl_json_get(finding, "name")));
}

static bool agree(const json_t *a, const json_t *b)
{
    static const char *const keys[] = {"definition", "rows", "checksum"};

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        const json_t *value = json_object_get(a, keys[i]);

        if (value != NULL && !json_equal(value, json_object_get(b, keys[i]))) {
            return false;
        }
    }
    return true;
}

static const struct ls_verify_peer *find_peer(const struct ls_verify *v, const char *label)
{
    for (size_t i = 0; label != NULL && i < v->count; i++) {
        if (strcmp(v->peers[i].label, label) == 0) {
            return &v->peers[i];
        }
    }
    return NULL;
}

bool ls_verify_has_name(const json_t *names, const char *name)
{
    LS_EACH_JSON (item, names) {
        const char *listed = json_string_value(item);
        if (listed != NULL && strcmp(listed, name) == 0) {
            return true;
        }
    }
    return false;
}

void ls_verify_add_name(json_t *names, const char *name)
{
    if (!ls_verify_has_name(names, name)) {
        json_array_append_new(names, ls_ctl_json_text(name));
    }
}

void ls_verify_add_minority(json_t *names, const json_t *finding, const struct ls_verify *v)
{
    size_t voting_size = ls_verify_voting_size(v);
    const json_t *nodes = json_object_get(finding, "nodes"), *usual = NULL;

    LS_EACH_JSON (node, nodes) {
        size_t alike = 0;

        LS_EACH_JSON (other, nodes) {
            const struct ls_verify_peer *p = find_peer(v, ls_ctl_json_get(other, "node"));

            alike += (p == NULL || !p->replica) && agree(node, other);
        }
        usual = 2 * alike > voting_size ? node : usual;
    }
    for (size_t i = 0; usual != NULL && i < json_array_size(nodes); i++) {
        if (!agree(usual, json_array_get(nodes, i))) {
            ls_verify_add_name(names, ls_ctl_json_get(json_array_get(nodes, i), "node"));
        }
    }
}

static bool is_about(const json_t *finding, const json_t *object)
{
    return ls_ctl_json_is(finding, "database", ls_ctl_json_get(object, "db")) &&
           ls_ctl_json_is(finding, "name", ls_ctl_json_get(object, "name")) &&
           ls_ctl_json_is(finding, "kind", ls_ctl_json_get(object, "kind"));
}

/* A finding on a database, or on the list of databases, leaves all in it unproven. */
static bool is_unproven(const json_t *findings, const json_t *object)
{
    LS_EACH_JSON (f, findings) {
        const char *db = ls_ctl_json_get(f, "database");

        if (json_object_get(f, "absent") != NULL) { /* what no node has cannot differ */
            continue;
        }
        if (is_about(f, object) ||
            (json_object_get(f, "name") == NULL &&
             (db[0] == '\0' || strcmp(db, ls_ctl_json_get(object, "db")) == 0))) {
            return true;
        }
    }
    return false;
}

/* ---- the list ---- */

/* A replica that is absent now keeps no difference open in which it was with the majority. */
static bool has_nodes_of(const struct ls_verify *v, const json_t *object)
{
    const json_t *nodes = json_object_get(object, "nodes");
    bool all = json_array_size(nodes) > 0;

    LS_EACH_JSON (node, nodes) {
        all = all && find_peer(v, json_string_value(node)) != NULL;
    }
    return all;
}

static bool remove_disproved(const struct ls_verify *v, const struct ls_verify_scope *s,
                             json_t *known)
{
    json_t *objects = json_object_get(known, "objects");
    bool complete = v->count == ls_verify_cluster_size(v);
    bool changed = complete && s->everything &&
                   ls_ctl_json_number(known, "more", INT64_MAX) <= s->serial &&
                   json_object_del(known, "more") == 0;

    for (size_t i = json_array_size(objects); i-- > 0;) {
        const json_t *o = json_array_get(objects, i);

        if (ls_ctl_json_number(o, "serial", 0) <= s->serial && s->covers(s->ctx, o) &&
            (complete || has_nodes_of(v, o)) && !is_unproven(v->differences, o) &&
            !is_unproven(v->not_compared, o)) {
            json_array_remove(objects, i);
            changed = true;
        }
    }
    return changed;
}

static void shorten(json_t *known)
{
    json_t *objects = json_object_get(known, "objects");

    while (!ls_ctl_job_fits(known) && json_array_size(objects) > 0) {
        json_array_remove(objects, json_array_size(objects) - 1);
        json_object_set(known, "more", json_object_get(known, "serial"));
    }
}

/* What an earlier comparison has said of the object is replaced. */
static void add_finding(json_t *known, const json_t *f, int64_t began, const struct ls_verify *v)
{
    json_t *objects = json_object_get(known, "objects"), *serial = json_object_get(known, "serial");
    size_t at = 0;

    while (at < json_array_size(objects) && !is_about(f, json_array_get(objects, at))) {
        at++;
    }
    const json_t *old = json_array_get(objects, at);
    json_t *nodes = ls_ctl_json_number(old, "serial", 0) > began
                        ? json_deep_copy(json_object_get(old, "nodes"))
                        : json_array();
    ls_verify_add_minority(nodes, f, v);
    json_t *object =
        json_pack("{s:O, s:O, s:O*, s:O, s:o, s:O, s:O*}", "kind", json_object_get(f, "kind"), "db",
                  json_object_get(f, "database"), "name", json_object_get(f, "name"), "differs",
                  json_object_get(f, "differs"), "nodes", nodes, "serial", serial, "from",
                  json_object_get(old, "from"));
    json_array_remove(objects, at);
    json_array_insert_new(objects, at, object);
    shorten(known);
}

static void recount(json_t *known)
{
    size_t count = json_array_size(json_object_get(known, "objects")) +
                   (json_object_get(known, "more") != NULL);

    json_object_set_new(known, "count", json_integer((json_int_t)count));
}

/* A rebuild or a change by hand is not in the log, so a restore would bring the difference back. */
static void ask_for_backup(const struct ls_verify *v)
{
    struct ls_ctl_node *n = keeper(v)->control;
    struct ls_ctl_obstacle obstacle = {
        ls_ctl_status_number(n, "wsrep_last_committed", 0) + 1, /* a backup may be at that seqno */
        "a difference between the nodes has ended without a repair, and the backup may have it"};

    if (!ls_ctl_obstacle_post(n, obstacle)) {
        ls_ctl_warn("Take a new backup: %s", obstacle.cause);
    }
}

/* The objects in which the node of the last backup differs. Its part of a difference can end while
 * that of another node remains. */
static size_t count_in_backup(const struct ls_verify *v, const json_t *known)
{
    json_auto_t *backup = ls_ctl_job(keeper(v)->control, LS_JOB_BACKUP);
    const char *by = json_string_value(json_object_get(backup, "by"));
    const json_t *objects = json_object_get(known, "objects");
    size_t count = 0;

    LS_EACH_JSON (object, objects) {
        const json_t *nodes = json_object_get(object, "nodes");

        count += by != NULL && ls_verify_has_name(nodes, by);
    }
    return count;
}

/* Changes `known`. False: there is nothing to change. */
static bool merge(const struct ls_verify *v, const void *scope, json_t *known)
{
    const struct ls_verify_scope *s = scope;

    if (!json_is_array(json_object_get(known, "objects"))) {
        json_object_set_new(known, "objects", json_array());
    }
    json_object_set_new(known, "serial", json_integer(ls_ctl_json_number(known, "serial", 0) + 1));
    json_object_set_new(known, "count", json_integer(UINT16_MAX)); /* keeps the space for it */
    bool changed = ls_verify_goes_on(v) && ls_verify_voting_peers(v) == ls_verify_voting_size(v) &&
                   remove_disproved(v, s, known);
    bool has_ended = changed;
    size_t in_backup = count_in_backup(v, known);
    for (size_t i = v->recorded; i < json_array_size(v->differences); i++) {
        if (ls_verify_is_proof(v, json_array_get(v->differences, i))) {
            add_finding(known, json_array_get(v->differences, i), s->serial, v);
            changed = true;
        }
    }
    if (!v->has_repaired && (has_ended || count_in_backup(v, known) < in_backup)) {
        ask_for_backup(v);
    }
    recount(known);
    return changed;
}

int64_t ls_verify_known_serial(struct ls_verify *v)
{
    json_auto_t *known = ls_verify_job(v, JOB);

    return ls_ctl_json_number(known, "serial", 0);
}

static bool update(struct ls_verify *v,
                   bool (*change)(const struct ls_verify *, const void *, json_t *),
                   const void *ctx)
{
    struct ls_verify_peer *p = keeper(v);
    bool posted = true, done = p == NULL, changed = false;

    for (int i = 0; i < TRIES && posted && !done; i++) {
        json_auto_t *known = ls_verify_job(v, JOB);

        changed = change(v, ctx, known);
        done = !changed;
        posted = done || ls_ctl_job_replace(p->control, JOB, known, &done);
    }
    if (!done) {
        ls_ctl_warn("Cannot update the differences that 'lockstepctl status' shows: %s: %s",
                    p->label, posted ? "other commands keep changing them" : p->control->error);
        return false;
    }
    if (changed) {
        await_spread(v, JOB);
    }
    return true;
}

void ls_verify_known_update(struct ls_verify *v, const struct ls_verify_scope *scope)
{
    if (update(v, merge, scope)) {
        v->recorded = json_array_size(v->differences);
    }
}

/* ---- repairs that have not finished ---- */

json_t *ls_verify_known_table(const json_t *known, const char *db, const char *name)
{
    const json_t *objects = json_object_get(known, "objects");

    LS_EACH_JSON (o, objects) {
        if (ls_ctl_json_is(o, "kind", "table") && ls_ctl_json_is(o, "db", db) &&
            ls_ctl_json_is(o, "name", name)) {
            return o;
        }
    }
    return NULL;
}

struct source {
    const char *db, *name, *node;
};

static bool set_source(const struct ls_verify *v, const void *source, json_t *known)
{
    const struct source *s = source;
    json_t *table = ls_verify_known_table(known, s->db, s->name);

    if (table == NULL || s->node == NULL) {
        return json_object_del(table, "from") == 0;
    }
    json_object_set_new(table, "from", ls_ctl_json_text(s->node));
    shorten(known);
    recount(known);
    return true;
}

void ls_verify_known_set_source(struct ls_verify *v, const char *db, const char *name,
                                const char *source)
{
    update(v, set_source, &(struct source){db, name, source});
}

char *ls_verify_known_source(struct ls_verify *v, const char *db, const char *name)
{
    json_auto_t *known = ls_verify_job(v, JOB);
    const char *node =
        json_string_value(json_object_get(ls_verify_known_table(known, db, name), "from"));

    return node != NULL ? ls_ctl_format("%s", node) : NULL;
}
