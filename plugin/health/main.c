/* lockstep-health: the health endpoint as a program of its own beside the server.
 *
 * Exit status: 0 after TERM or INT, 1 when it could not start. */
#include "plugin/health/command.h"
#include "plugin/health/probe.h"
#include "plugin/health/sampler.h"
#include "plugin/health/sql_source.h"
#include "plugin/problems/list.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"
#include "wsrep/service/user.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the file of members ---- */

/* Keeps the members' names and addresses in a file, so that the live page of a daemon that starts
 * while its server is down still leads to the other nodes. The file is written in place, because
 * the daemon's later user may not create one. A torn file is no JSON, and counts as empty. */

struct members_file {
    struct ls_health_source server;
    int fd;      /* -1: there is no file */
    char *saved; /* a JSON array; NULL: none */
};

/* Opens the file while the daemon still has its first user. path may be NULL. A failure is only
 * logged. */
static void members_file_open(struct members_file *f, const char *path)
{
    *f = (struct members_file){.fd = -1};
    if (path == NULL || path[0] == '\0') {
        return;
    }
    struct ls_error err;
    if (ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE, &f->fd, &err) != LS_OK) {
        ls_warn("Cannot keep the members: %s. After a restart, the live page has no links until "
                "the server answers",
                err.text);
        return;
    }
    json_auto_t *rows = json_loadfd(f->fd, 0, NULL);
    f->saved = json_is_array(rows) ? json_dumps(rows, JSON_COMPACT) : NULL;
}

static void members_file_close(struct members_file *f)
{
    ls_file_close(f->fd);
    free(f->saved);
}

/* Returns what rarely changes of each row, for free(); NULL if the node is alone, as it is while
 * it stops. */
static char *lasting_fields(const struct ls_health_sample *s)
{
    json_auto_t *rows = ls_health_sample_rows(s, "lockstep_member_row"), *kept = json_array();

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        json_array_append_new(kept, json_pack("{s:O, s:O*, s:O*, s:O*}", "name",
                                              json_object_get(row, "name"), "self",
                                              json_object_get(row, "self"), "sql_address",
                                              json_object_get(row, "sql_address"), "health_port",
                                              json_object_get(row, "health_port")));
    }
    return json_array_size(kept) > 1 ? json_dumps(kept, JSON_COMPACT) : NULL;
}

static void ask_members(void *file, struct ls_health_sample *out)
{
    struct members_file *f = file;

    f->server.ask(f->server.ctx, out);
    char *text = lasting_fields(out);
    if (text == NULL || (f->saved != NULL && strcmp(text, f->saved) == 0)) {
        free(text);
        return;
    }
    struct ls_error err;
    if (ls_file_write_at(f->fd, text, strlen(text), 0, "the members file", &err) != LS_OK ||
        ls_file_set_size(f->fd, strlen(text), "the members file", &err) != LS_OK) {
        ls_warn("Cannot keep the members: %s. Check that disk", err.text);
    }
    free(f->saved);
    f->saved = text;
}

/* Returns a source that asks `server`, and saves the members whenever they change. */
static struct ls_health_source members_file_watch(struct members_file *f,
                                                  struct ls_health_source server)
{
    f->server = server;
    return f->fd < 0 ? server : (struct ls_health_source){.ask = ask_members, .ctx = f};
}

/* ---- a writer under Galera ---- */

/* Names a writer under Galera, which has no leader: the first node of a fixed order that can take
 * writes. Each daemon watches the endpoints that come before its own (--writer-after). There is no
 * lease, so daemons that cannot reach each other name several writers, which Galera allows. A
 * thread of its own asks, so that a dead machine delays no check. */

struct ls_galera_writer;

constexpr int64_t POLL_US = 200'000;

struct ls_galera_writer {
    struct ls_health_source inner;
    json_t *before;
    ls_thread thread;
    _Atomic uint64_t cluster; /* a hash of its state UUID; 0: the server does not run Galera */
    atomic_bool first, stopping;
};

static uint64_t hash_of(const char *uuid)
{
    return uuid != NULL ? ls_hash64(uuid, strlen(uuid)) : 0;
}

static bool takes_writes(const char *address, uint64_t cluster)
{
    json_auto_t *report = ls_health_probe(address, NULL);

    return json_is_true(json_object_get(report, "up")) &&
           !json_is_true(json_object_get(report, "read_only")) &&
           hash_of(ls_problems_field(report, "cluster_state_uuid")) == cluster;
}

static void *watch(void *arg)
{
    struct ls_galera_writer *w = arg;

    while (!atomic_load(&w->stopping)) {
        uint64_t cluster = atomic_load(&w->cluster);
        bool first = cluster != 0;

        for (size_t i = 0; first && i < json_array_size(w->before); i++) {
            first = !takes_writes(json_string_value(json_array_get(w->before, i)), cluster);
        }
        atomic_store(&w->first, first);
        ls_thread_sleep(POLL_US);
    }
    return NULL;
}

static void ask(void *ctx, struct ls_health_sample *out)
{
    struct ls_galera_writer *w = ctx;

    w->inner.ask(w->inner.ctx, out);
    const char *provider = ls_health_sample_find(out, "wsrep_provider_name");
    bool galera = provider != NULL && strcmp(provider, "Galera") == 0;

    atomic_store(&w->cluster,
                 galera ? hash_of(ls_health_sample_find(out, "wsrep_cluster_state_uuid")) : 0);
    if (galera && (json_array_size(w->before) == 0 || atomic_load(&w->first))) {
        ls_health_sample_add(out, "lockstep_writer", "ON");
    }
}

/* Replaces *source with one that adds lockstep_writer to the samples of a Galera node. */
static enum ls_rc galera_writer_start(const char *after, struct ls_health_source *source,
                                      struct ls_galera_writer **out, struct ls_error *err)
{
    json_t *before = ls_health_probe_list(after, err);

    if (before == NULL) {
        return LS_E_INVAL;
    }
    struct ls_galera_writer *w = ls_alloc(sizeof(*w));
    w->inner = *source;
    w->before = before;
    if (!ls_thread_start(&w->thread, "ls-writer", watch, w)) {
        json_decref(before);
        free(w);
        return ls_error_set(err, LS_E_NOMEM,
                            "cannot create a thread: check the limits on processes and memory");
    }
    *source = (struct ls_health_source){.ask = ask, .ctx = w};
    *out = w;
    return LS_OK;
}

/* Once that source is no longer asked. NULL is allowed. */
static void galera_writer_stop(struct ls_galera_writer *w)
{
    if (w != NULL) {
        atomic_store(&w->stopping, true);
        ls_thread_join(w->thread);
        json_decref(w->before);
        free(w);
    }
}

/* ---- the program ---- */

static ls_mutex lock = LS_MUTEX_STATIC;
static ls_cond changed;
static bool ending;

static void on_signal(void *ctx, enum ls_service_signal signal)
{
    if (signal == LS_SERVICE_RELOAD) {
        ls_service_log_reopen();
        return;
    }
    ls_mutex_lock(&lock);
    ending = true;
    ls_cond_signal(&changed);
    ls_mutex_unlock(&lock);
}

static void wait_for_the_end(void)
{
    ls_mutex_lock(&lock);
    while (!ending) {
        ls_cond_wait(&changed, &lock);
    }
    ls_mutex_unlock(&lock);
}

/* The service starts as the server's user, who owns the password file. That user can also read the
 * node's keys, and log in with all privileges by unix_socket. So the daemon gives it up before it
 * listens, unless the configuration depends on it: a node must not drop out of rotation for this.
 */
static enum ls_rc leave_user(const struct ls_health_command *c, struct ls_error *err)
{
    const char *name = getenv("LOCKSTEP_HEALTH_RUN_AS");
    const char *needed[] = {c->host != NULL ? "/" : c->socket, c->health.disabled_file, NULL};
    struct ls_error why = {};
    enum ls_rc rc = LS_OK;

    if (name != NULL && name[0] != '\0') {
        rc = c->password_file == NULL || ls_service_user_is(c->user)
                 ? ls_error_set(&why, LS_E_INVAL, "the account may log in by unix_socket")
                 : ls_health_password_keep_open(c->password_file, &why);
        rc = rc != LS_OK ? rc : ls_service_user_become(name, needed, &why);
    }
    if (rc != LS_OK) {
        ls_warn("Keeping the user that started this process, and with it access to the server's "
                "files: %s",
                why.text);
    }
    return ls_service_user_lock(err);
}

static enum ls_rc run(struct ls_health_command *c, struct members_file *members,
                      struct ls_error *err)
{
    struct ls_sql_source *source = NULL;
    struct ls_health *health = NULL;
    struct ls_galera_writer *writer = NULL;
    enum ls_rc rc = ls_sql_source_create(c, &source, err);
    struct ls_health_source asked = members_file_watch(
        members, (struct ls_health_source){.ask = ls_sql_source_ask, .ctx = source});

    c->health.former_members = members->saved;
    if (rc == LS_OK && c->writer_after != NULL) {
        rc = galera_writer_start(c->writer_after, &asked, &writer, err);
    }
    if (rc == LS_OK) {
        ls_process_raise_files();
        rc = ls_health_start(&c->health, &asked, &health, err);
    }
    if (rc == LS_OK) {
        ls_info("lockstep-health %s on port %u, agent-check on port %u, server at %s", LS_VERSION,
                (unsigned)c->health.port, (unsigned)c->health.agent_port,
                c->host != NULL ? c->host : c->socket);
        ls_service_notify("READY=1");
        wait_for_the_end();
        ls_service_notify("STOPPING=1");
    }
    ls_health_stop(health);
    galera_writer_stop(writer);
    ls_sql_source_destroy(source);
    return rc;
}

int main(int argc, char **argv)
{
    struct ls_health_command c;
    struct members_file members = {.fd = -1};
    struct ls_error err = {};
    enum ls_rc rc;

    ls_cond_init(&changed);
    (void)ls_service_log_file(NULL, NULL);
    rc = ls_health_command_read(&c, argc, argv, &err);
    if (rc == LS_OK && c.log != NULL) {
        rc = ls_service_log_file(c.log, &err);
    }
    if (rc == LS_OK) {
        members_file_open(&members, c.members_file);
        rc = leave_user(&c, &err);
    }
    if (rc == LS_OK) {
        rc = ls_service_signals_start(on_signal, NULL, &err);
    }
    if (rc == LS_OK) {
        rc = run(&c, &members, &err);
    }
    if (rc != LS_OK) {
        ls_error_log("%s", err.text);
        if (c.log != NULL) {
            fprintf(stderr, "lockstep-health: %s\n", err.text);
        }
    }
    members_file_close(&members);
    ls_health_command_free(&c);
    return rc == LS_OK ? 0 : 1;
}
