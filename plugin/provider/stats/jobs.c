/* Keeps, passes on and saves the status of jobs. In a report and in the file, each is one line of
 * ASCII: {"name", "cluster", "version", "node", "posted", "data"}, where data is null if removed.
 */
#include "plugin/provider/stats/jobs.h"

#include "plugin/provider/apply/discarded.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int JOBS_MAX = 16;
#define DIFFERENCES "differences" /* plugin/ctl/compare/known_differences.h */
constexpr size_t NAME_SIZE = 25;
#define NAME_LETTERS "abcdefghijklmnopqrstuvwxyz_"
constexpr int64_t VERSION_MAX = INT64_C(1) << 53; /* JavaScript's integers */
constexpr int64_t SAVE_US = 30'000'000;
constexpr int64_t WAIT_US = 1'000'000;
#define DUMP (JSON_COMPACT | JSON_ENSURE_ASCII)

struct job {
    char name[NAME_SIZE]; /* "": a free slot */
    struct ls_uuid cluster;
    int64_t version;
    bool unsent; /* it was posted here, and goes out before its turn */
    char text[LS_REPORT_JOB_SIZE];
};

struct ls_jobs {
    char dir[PATH_MAX - NAME_SIZE], path[PATH_MAX];
    ls_thread saver;
    bool started;

    ls_mutex lock; /* guards the rest; nothing is locked under it */
    ls_cond changed;
    struct job at[JOBS_MAX];
    size_t turn;
    uint64_t joined; /* the log index of the last admission that was seen */
    int64_t save_us; /* the file is not written again before */
    bool unsaved, stopping;
};

static struct ls_uuid cluster_of(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_uuid cluster = p->cluster.config.group;
    ls_mutex_unlock(&p->lock);
    return cluster;
}

static bool is_current(const struct job *j, const struct ls_uuid *cluster)
{
    return j->name[0] != '\0' && ls_uuid_equal(&j->cluster, cluster);
}

static bool is_name(const char *name, size_t len)
{
    return len > 0 && len < NAME_SIZE && strspn(name, NAME_LETTERS) == len;
}

static bool parse(const char *text, size_t size, struct job *out)
{
    json_t *root = json_loadb(text, size, 0, NULL), *data = NULL;
    const char *name = "", *cluster = "", *node = "";
    json_int_t version = 0, posted = 0;

    memset(out, 0, sizeof(*out));
    bool ok =
        json_unpack(root, "{s:s, s:s, s:I, s:s, s:I, s:o}", "name", &name, "cluster", &cluster,
                    "version", &version, "node", &node, "posted", &posted, "data", &data) == 0 &&
        is_name(name, strlen(name)) && ls_uuid_parse(cluster, &out->cluster) && version > 0 &&
        version < VERSION_MAX && (json_is_object(data) || json_is_null(data));
    size_t len = ok ? json_dumpb(root, out->text, sizeof(out->text) - 1, DUMP) : 0;

    ls_text_copy(out->name, sizeof(out->name), name);
    out->version = version;
    json_decref(root);
    return len > 0 && len < sizeof(out->text);
}

/* The slot of this job, or else one that it may take; NULL if there is none. */
static struct job *slot_for(struct ls_jobs *all, const char *name, const struct ls_uuid *cluster)
{
    struct job *free_slot = NULL;

    for (struct job *j = all->at; j < all->at + JOBS_MAX; j++) {
        if (strcmp(j->name, name) == 0) {
            return j;
        }
        free_slot = free_slot == NULL && !is_current(j, cluster) ? j : free_slot;
    }
    return free_slot;
}

/* Whether a crash of all nodes must not lose it. Only the list of differences can end the doubt
 * that a node has stored, and the others say whether the newest backup restores, or dismiss a
 * report. */
static bool is_saved_at_once(const char *name)
{
    return strcmp(name, DIFFERENCES) == 0 || strcmp(name, LS_JOB_BACKUP) == 0 ||
           strcmp(name, LS_JOB_TEST) == 0 || strcmp(name, LS_JOB_RESTORE) == 0 ||
           strcmp(name, LS_JOB_DISCARDED) == 0;
}

/* Of two with one version, every node keeps the same. */
static void merge(struct ls_jobs *all, const struct job *next)
{
    struct job *j = slot_for(all, next->name, &next->cluster);

    if (j != NULL && (!is_current(j, &next->cluster) || next->version > j->version ||
                      (next->version == j->version && strcmp(next->text, j->text) > 0))) {
        *j = *next;
        all->unsaved = true;
        all->save_us = is_saved_at_once(j->name) ? 0 : all->save_us;
        ls_cond_signal(&all->changed);
    }
}

/* Called without the lock. */
static void note_dismissal(struct ls_provider *p, const struct ls_uuid *cluster, const json_t *root)
{
    const json_t *upto = json_object_get(json_object_get(root, "data"), LS_JOB_DISMISSED);

    ls_discarded_dismiss(p, &(struct ls_gtid){*cluster, json_integer_value(upto)});
}

/* ---- the file ---- */

static void load(struct ls_jobs *all)
{
    struct ls_error err = {};
    char *text = NULL;
    struct job j;
    size_t size;
    enum ls_rc rc = ls_file_read_small(all->path, sizeof(all->at), &text, &size, &err);

    for (const char *at = text; rc == LS_OK && *at != '\0'; at += strspn(at, "\r\n")) {
        size_t len = strcspn(at, "\r\n");

        if (parse(at, len, &j)) {
            merge(all, &j);
        } else {
            rc = ls_error_set(&err, LS_E_CORRUPT, "%.300s is corrupt", all->path);
        }
        at += len;
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the status of jobs: %s. This node learns it from the other members",
                err.text);
    }
    all->unsaved = false;
    free(text);
}

/* Called with the lock, which it releases meanwhile. */
static void save(struct ls_jobs *all)
{
    char text[JOBS_MAX * LS_REPORT_JOB_SIZE + 1];
    struct ls_error err = {};
    size_t size = 0;

    for (const struct job *j = all->at; j < all->at + JOBS_MAX; j++) {
        if (j->name[0] != '\0') {
            size += (size_t)snprintf(text + size, sizeof(text) - size, "%s\n", j->text);
        }
    }
    all->unsaved = false;
    ls_mutex_unlock(&all->lock);
    if (size > 0 && ls_file_replace(all->path, text, size, &err) != LS_OK) {
        ls_info("Cannot save the status of jobs: %s. After a restart this node learns it from the "
                "other members",
                err.text);
    }
    ls_mutex_lock(&all->lock);
}

/* An SST needs the data directory empty until the storage engines are up. */
static void *keep_saving(void *arg)
{
    struct ls_provider *p = arg;
    struct ls_jobs *all = p->jobs;

    ls_mutex_lock(&all->lock);
    while (!all->stopping) {
        if (!all->unsaved) {
            ls_cond_wait(&all->changed, &all->lock);
        } else if (ls_clock_us() < all->save_us || !atomic_load(&p->state.storage_up)) {
            ls_cond_wait_until(&all->changed, &all->lock, ls_clock_us() + WAIT_US);
        } else {
            all->save_us = ls_clock_us() + SAVE_US;
            save(all);
        }
    }
    if (all->unsaved && atomic_load(&p->state.storage_up)) {
        save(all);
    }
    ls_mutex_unlock(&all->lock);
    return NULL;
}

void ls_jobs_start(struct ls_provider *p, const char *dir)
{
    struct ls_jobs *all = ls_alloc(sizeof(*all));

    ls_mutex_init(&all->lock);
    ls_cond_init(&all->changed);
    snprintf(all->path, sizeof(all->path), "%s/lockstep-jobs.dat", dir);
    ls_text_copy(all->dir, sizeof(all->dir), dir);
    load(all);
    atomic_store(&p->data.scrub_differs, ls_recovery_mark_is_set(dir, LS_MARK_SCRUB));
    p->jobs = all;
    all->started = ls_thread_start(&all->saver, "ls-jobs", keep_saving, p);
    if (!all->started) {
        ls_warn("Cannot start a thread: the status of jobs is not saved. Raise the limit on "
                "threads, and restart the server");
    }
}

void ls_jobs_stop(struct ls_provider *p)
{
    struct ls_jobs *all = p->jobs;

    ls_mutex_lock(&all->lock);
    all->stopping = true;
    ls_cond_signal(&all->changed);
    ls_mutex_unlock(&all->lock);
    if (all->started) {
        ls_thread_join(all->saver);
    }
    ls_cond_destroy(&all->changed);
    ls_mutex_destroy(&all->lock);
    free(all);
    p->jobs = NULL;
}

/* ---- posting ---- */

/* JSON null for an empty text; NULL if it is invalid. */
static json_t *decode(const char *hex)
{
    char text[LS_JOB_DATA_MAX];
    size_t size = strlen(hex) / 2;

    if (size > sizeof(text) || hex[2 * size] != '\0' || !ls_text_from_hex(hex, text, size)) {
        return NULL;
    }
    return size > 0 ? json_loadb(text, size, 0, NULL) : json_null();
}

/* The version is a time where it can be, so that it also exceeds one that this node has not heard
 * of yet. Called with the lock. */
static enum ls_rc replace(struct ls_jobs *all, const char *name, const struct ls_uuid *cluster,
                          int64_t replaced, json_t *root, struct ls_error *err)
{
    struct job *j = slot_for(all, name, cluster), next;
    int64_t now_ms = ls_clock_wall_ms();

    if (j == NULL) {
        return ls_error_set(err, LS_E_INVAL, LS_JOB_OPTION ": there are %d jobs already", JOBS_MAX);
    }
    int64_t version = is_current(j, cluster) ? j->version : 0;
    if (replaced >= 0 && replaced != version) {
        return LS_OK; /* the poster reads the status again, and sees that */
    }
    json_object_set_new(root, "version", json_integer(now_ms > version ? now_ms : version + 1));
    json_object_set_new(root, "posted", json_integer(now_ms / 1000));
    char *text = json_dumps(root, DUMP);
    bool valid = text != NULL && parse(text, strlen(text), &next);
    free(text);
    if (!valid) {
        return ls_error_set(err, LS_E_INVAL,
                            LS_JOB_OPTION ": the status of '%s' is no JSON object of at most %d "
                                          "bytes",
                            name, LS_JOB_DATA_MAX);
    }
    next.unsent = true;
    merge(all, &next);
    return LS_OK;
}

enum ls_rc ls_jobs_post(struct ls_provider *p, const char *request, struct ls_error *err)
{
    struct ls_uuid cluster = cluster_of(p);
    size_t len = strcspn(request, ",");
    char name[NAME_SIZE], *end = NULL;
    int64_t replaced = request[len] == ',' ? strtoll(request + len + 1, &end, 10) : 0;

    if (!is_name(request, len) || end == NULL || *end != ',') {
        return ls_error_set(err, LS_E_INVAL,
                            "option " LS_JOB_OPTION
                            ": the value is invalid. Only lockstepctl should set it");
    }
    if (ls_uuid_is_zero(&cluster)) {
        return ls_error_set(err, LS_E_CLOSED, LS_JOB_OPTION ": this node is in no cluster");
    }
    snprintf(name, sizeof(name), "%.*s", (int)len, request);
    json_t *root = json_pack("{s:s, s:s, s:o}", "name", name, "cluster", LS_UUID_STR(&cluster),
                             "node", ls_rows_string(p->server.node_name));
    json_object_set_new(root, "data", decode(end + 1));
    ls_mutex_lock(&p->jobs->lock);
    enum ls_rc rc = replace(p->jobs, name, &cluster, replaced, root, err);
    ls_mutex_unlock(&p->jobs->lock);
    if (rc == LS_OK && strcmp(name, LS_JOB_DISCARDED) == 0) {
        note_dismissal(p, &cluster, root);
    }
    json_decref(root);
    return rc;
}

/* ---- known differences ---- */

static bool is_in_minority(const json_t *objects, const char *node)
{
    bool found = false;

    for (size_t i = 0; i < json_array_size(objects); i++) {
        const json_t *nodes = json_object_get(json_array_get(objects, i), "nodes");

        for (size_t k = 0; k < json_array_size(nodes); k++) {
            const char *name = json_string_value(json_array_get(nodes, k));

            found = found || (name != NULL && strcmp(name, node) == 0);
        }
    }
    return found;
}

/* After a failure the next report tries again. */
static void store_doubt(struct ls_provider *p, bool differs)
{
    const struct ls_gtid mark = {cluster_of(p), 0};

    if (differs != atomic_load(&p->data.scrub_differs) && atomic_load(&p->state.storage_up) &&
        (differs ? ls_recovery_mark_set(p->jobs->dir, LS_MARK_SCRUB, &mark, NULL)
                 : ls_recovery_mark_clear(p->jobs->dir, LS_MARK_SCRUB, NULL)) == LS_OK) {
        atomic_store(&p->data.scrub_differs, differs);
    }
}

/* If every node differs in something, none is ruled out as the recovery source (rule 22). */
static void note_differences(struct ls_provider *p, const char *text)
{
    json_t *root = json_loads(text, 0, NULL);
    const json_t *objects = json_object_get(json_object_get(root, "data"), "objects");
    bool has_better = false;

    ls_mutex_lock(&p->lock);
    p->cluster.different_count = 0;
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        const struct ls_member *m = &p->cluster.config.members[i];

        if (is_in_minority(objects, m->name)) {
            p->cluster.different[p->cluster.different_count++] = m->id;
        } else {
            has_better = has_better || (!m->no_data && !m->replica);
        }
    }
    ls_mutex_unlock(&p->lock);
    store_doubt(p, has_better && is_in_minority(objects, p->server.node_name));
    json_decref(root);
}

static bool has_joiner(struct ls_provider *p)
{
    bool found = false;

    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        found = found || p->cluster.config.members[i].state == LS_NODE_JOINER;
    }
    ls_mutex_unlock(&p->lock);
    return found;
}

static uint64_t last_admission(struct ls_provider *p)
{
    uint64_t last = 0;

    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        uint64_t index = p->cluster.config.members[i].joined_index;

        last = index > last ? index : last;
    }
    ls_mutex_unlock(&p->lock);
    return last;
}

/* ---- reports ---- */

bool ls_jobs_next(void *ctx, bool due, char out[LS_REPORT_JOB_SIZE])
{
    struct ls_provider *p = ctx;
    struct ls_jobs *all = p->jobs;
    struct ls_uuid cluster = cluster_of(p);
    struct job *next = NULL;
    bool joiner = !due && has_joiner(p);
    uint64_t joined = last_admission(p);

    ls_mutex_lock(&all->lock);
    /* A node that returns would report a dismissed commit until it hears of the dismissal. */
    for (struct job *j = all->at; joined != all->joined && j < all->at + JOBS_MAX; j++) {
        j->unsent |= is_current(j, &cluster) && strcmp(j->name, LS_JOB_DISCARDED) == 0;
    }
    all->joined = joined;
    /* A joiner must know of differences before it chooses its donor, so they go out between turns.
     */
    for (struct job *j = all->at; joiner && j < all->at + JOBS_MAX; j++) {
        j->unsent |= is_current(j, &cluster) && strcmp(j->name, DIFFERENCES) == 0 &&
                     strstr(j->text, "\"nodes\"") != NULL;
    }
    for (size_t i = 0; i < JOBS_MAX && next == NULL; i++) {
        next = all->at[i].unsent ? &all->at[i] : NULL;
    }
    for (size_t i = 0; due && i < JOBS_MAX && next == NULL; i++) {
        all->turn = (all->turn + 1) % JOBS_MAX;
        next = is_current(&all->at[all->turn], &cluster) ? &all->at[all->turn] : NULL;
    }
    if (next != NULL) {
        next->unsent = false;
        memcpy(out, next->text, sizeof(next->text));
    }
    ls_mutex_unlock(&all->lock);
    return next != NULL;
}

void ls_jobs_received(void *ctx, const char *text, size_t size)
{
    struct ls_provider *p = ctx;
    struct ls_uuid cluster = cluster_of(p);
    struct job j;

    if (parse(text, size, &j) && is_current(&j, &cluster)) {
        ls_mutex_lock(&p->jobs->lock);
        merge(p->jobs, &j);
        const struct job *kept = slot_for(p->jobs, j.name, &cluster);
        j = kept != NULL ? *kept : j;
        ls_mutex_unlock(&p->jobs->lock);
        if (strcmp(j.name, DIFFERENCES) == 0) {
            note_differences(p, j.text);
        } else if (strcmp(j.name, LS_JOB_DISCARDED) == 0) {
            json_t *root = json_loads(j.text, 0, NULL);

            note_dismissal(p, &cluster, root);
            json_decref(root);
        }
    }
}

/* ---- the status variables ---- */

/* A removed job keeps its version, which the next post may name. */
static void add_row(const struct job *j, struct ls_status_rows *rows)
{
    static const char *const keys[] = {"node", "posted", "version"};
    json_t *root = json_loads(j->text, 0, NULL), *data = json_object_get(root, "data");
    json_t *row = json_is_object(data) ? json_incref(data) : json_pack("{s:b}", "removed", true);
    char name[NAME_SIZE + 8];

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        json_object_set(row, keys[i], json_object_get(root, keys[i]));
    }
    json_object_set_new(row, "now", json_integer(ls_clock_wall_ms() / 1000));
    char *text = json_dumps(row, DUMP);
    if (text != NULL) {
        snprintf(name, sizeof(name), "job_%s", j->name);
        rows->fn(rows->ctx, name, text);
    }
    free(text);
    json_decref(row);
    json_decref(root);
}

void ls_jobs_add_rows(struct ls_provider *p, struct ls_status_rows *rows)
{
    struct ls_uuid cluster = cluster_of(p);

    for (size_t i = 0; i < JOBS_MAX; i++) {
        ls_mutex_lock(&p->jobs->lock);
        struct job j = p->jobs->at[i];
        ls_mutex_unlock(&p->jobs->lock);
        if (is_current(&j, &cluster)) {
            add_row(&j, rows);
        }
    }
}
