/* See view.h. A thread of its own answers, so also while the arbitrator waits for quorum. */
#include "plugin/arbitrator/view.h"

#include "gcomm/core/expected.h"
#include "plugin/problems/disk_rows.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/unix_socket.h"

#include <jansson.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int ACCEPT_MS = 1000;
constexpr int64_t SEND_US = 1'000'000;
constexpr int64_t RETRY_US = 10'000;
constexpr int64_t SILENT_US = 3'000'000; /* members exchange a PING every second */

struct ls_arbitrator_view {
    struct ls_engine *engine;
    const char *name;
    char path[PATH_MAX];
    int fd;
    ls_thread thread;
    atomic_bool stopping;
    ls_mutex lock; /* guards the configuration */
    struct ls_config config;

    /* the thread's own */
    struct ls_engine_stats stats;
    struct ls_member_reports reports;
};

/* Names come from peers, and need not be UTF-8. */
static json_t *text(const char *value)
{
    json_t *string = json_string(value);

    return string != NULL ? string : json_string("?");
}

static const struct ls_member_report *report_of(const struct ls_arbitrator_view *v,
                                                const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < v->reports.count; i++) {
        if (ls_uuid_equal(&v->reports.others[i].id, id)) {
            return &v->reports.others[i];
        }
    }
    return NULL;
}

static json_t *member_row(const struct ls_arbitrator_view *v, const struct ls_member *m,
                          bool quorum)
{
    const struct ls_member_report *r = report_of(v, &m->id);
    bool self = ls_uuid_equal(&m->id, &v->stats.id);
    bool reachable = self || (r != NULL && r->connected && ls_clock_us() - r->heard_us < SILENT_US);
    const char *role = m->no_data                                ? "arbitrator"
                       : m->replica                              ? "replica"
                       : ls_uuid_equal(&m->id, &v->stats.leader) ? "leader"
                       : m->role == LS_MEMBER_VOTER              ? "voter"
                                                                 : "learner";
    json_t *row =
        json_pack("{s:o, s:s, s:b, s:b, s:s, s:s, s:b, s:b, s:i, s:o}", "name", text(m->name),
                  "uuid", LS_UUID_STR(&m->id), "self", self, "member", true, "role", role, "state",
                  ls_node_state_text(m->state), "reachable", reachable, "stale",
                  !quorum || !reachable, "weight", m->weight, "group_address", text(m->addr));

    if (self) {
        json_object_set_new(row, "version", json_string(LS_VERSION));
        json_object_set_new(row, "quorum", json_boolean(quorum));
        ls_disk_rows_set(row, &v->reports.own.disks);
    } else if (r != NULL && r->reported_us != 0) {
        json_object_set_new(row, "version", text(r->report.version));
        json_object_set_new(row, "drained", json_boolean(r->report.drained));
        ls_disk_rows_set(row, &r->report.disks);
        if (!m->no_data && r->report.applied >= 0) {
            json_object_set_new(row, "applied", json_integer(r->report.applied));
        }
    }
    return row;
}

/* `lock` is held. */
static json_t *writer_of(const struct ls_arbitrator_view *v)
{
    const struct ls_member *m = ls_config_find(&v->config, &v->stats.writer.id);
    char reason[LS_MOVE_TEXT_SIZE];

    if (m == NULL || m->no_data) {
        return json_object();
    }
    return json_pack("{s:o, s:o*}", "writer", text(m->name), "writer_reason",
                     text(ls_move_text(&v->stats.writer, v->stats.moves.cause, reason)));
}

static json_t *describe(struct ls_arbitrator_view *v)
{
    const struct ls_config *c = &v->config;
    json_t *nodes = json_array(), *missing = json_array();

    ls_engine_get_stats(v->engine, &v->stats);
    ls_engine_get_reports(v->engine, &v->reports);
    ls_mutex_lock(&v->lock);
    bool quorum = v->stats.primary && v->stats.majority && c->count > 0;
    for (uint32_t i = 0; i < c->count; i++) {
        json_array_append_new(nodes, member_row(v, &c->members[i], quorum));
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        const struct ls_missing *m = &c->missing[i];
        const struct ls_member_report *r = report_of(v, &m->id);

        json_array_append_new(
            missing, json_pack("{s:o, s:s, s:s, s:b, s:b, s:i, s:o}", "name", text(m->name), "uuid",
                               LS_UUID_STR(&m->id), "reason", ls_absence_name(m->absence),
                               "arbitrator", m->no_data, "replica", m->replica, "weight", m->weight,
                               "group_address", text(m->addr)));
        if (r != NULL) {
            ls_disk_rows_set(json_array_get(missing, i), &r->report.disks);
        }
    }
    json_t *writer = quorum ? writer_of(v) : NULL;
    ls_mutex_unlock(&v->lock);
    json_t *view = json_pack(
        "{s:o, s:o, s:b, s:o, s:I, s:o, s:o}", "cluster", text(ls_engine_cluster_name(v->engine)),
        "seen_from", text(v->name), "quorum", quorum, "waiting_for", text(v->stats.waiting_for),
        "size", (json_int_t)json_array_size(nodes), "nodes", nodes, "missing", missing);
    json_object_update_new(view, writer);
    return view;
}

static void *serve(void *arg)
{
    struct ls_arbitrator_view *v = arg;

    while (!atomic_load(&v->stopping)) {
        int connection = ls_listen_accept(v->fd, ACCEPT_MS);

        if (connection < 0) {
            ls_thread_sleep(RETRY_US); /* no descriptor may be free */
            continue;
        }
        json_t *view = describe(v);
        char *answer = json_dumps(view, JSON_COMPACT);

        ls_unix_answer(connection, answer, answer != NULL ? strlen(answer) : 0, SEND_US);
        free(answer);
        json_decref(view);
    }
    return NULL;
}

struct ls_arbitrator_view *ls_arbitrator_view_start(struct ls_engine *e, const char *dir,
                                                    const char *name)
{
    struct ls_arbitrator_view *v = calloc(1, sizeof(*v));
    struct ls_error err = {.text = "out of memory or threads"};

    if (v != NULL) {
        v->engine = e;
        v->name = name;
        ls_mutex_init(&v->lock);
        snprintf(v->path, sizeof(v->path), "%s/" LS_ARBITRATOR_SOCKET, dir);
        if (ls_unix_listen(v->path, &v->fd, &err) == LS_OK) {
            if (ls_thread_start(&v->thread, "ls-status", serve, v)) {
                return v;
            }
            ls_listen_close(v->fd);
        }
        ls_mutex_destroy(&v->lock);
    }
    ls_info("There is no status socket: %s. lockstepctl cannot show this arbitrator's view",
            err.text);
    free(v);
    return NULL;
}

void ls_arbitrator_view_set(struct ls_arbitrator_view *v, const struct ls_config *config)
{
    if (v != NULL) {
        ls_mutex_lock(&v->lock);
        v->config = *config;
        ls_mutex_unlock(&v->lock);
    }
}

void ls_arbitrator_view_stop(struct ls_arbitrator_view *v)
{
    if (v == NULL) {
        return;
    }
    atomic_store(&v->stopping, true);
    ls_listen_break(v->fd); /* ends the wait for a connection */
    ls_thread_join(v->thread);
    (void)ls_file_unlink(v->path, NULL);
    ls_listen_close(v->fd);
    ls_mutex_destroy(&v->lock);
    free(v);
}
