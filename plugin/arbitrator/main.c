/* lockstep-arbitrator, also called garbd: a member that votes and holds no data (rule 15).
 *
 * Exit status: 0 after TERM or INT; 1 if it could not start, was evicted, or can no longer keep
 * what it acknowledged. With --sst: 0 if the SST is complete, else 1. */
#include "gcomm/log/identity.h"
#include "gcomm/log/log.h"
#include "gcomm/options/cluster_url.h"
#include "gcomm/options/engine_options.h"
#include "plugin/arbitrator/command.h"
#include "plugin/arbitrator/member.h"
#include "plugin/arbitrator/view.h"
#include "plugin/records/arbitrator_keys.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"
#include "wsrep/service/service.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_DIR "/var/lib/lockstep"
#define SST_LOG_BYTES (16u << 20)
#define HIGHEST_PROTOCOL 127 /* so that it is never the cluster's lowest */

struct arbitrator {
    struct ls_arbitrator_command command;
    struct ls_cluster_url url;
    struct ls_provider_options *options;
    struct ls_provider_settings settings;
    char *dir;
    bool dir_is_temporary;
    struct ls_engine *engine;
    struct ls_arbitrator_view *view;
    struct ls_arbitrator_member member;
    char keys[LS_ARBITRATOR_KEYS_SIZE]; /* as last written */
};

/* Read by the signal thread; one arbitrator a process. */
static _Atomic(struct ls_engine *) running;
static atomic_bool stopping;
static atomic_uint reloads;

static void on_signal(void *ctx, enum ls_service_signal signal)
{
    struct ls_engine *e = atomic_load(&running);
    struct ls_error err = {};
    const struct arbitrator *a = ctx;

    if (signal == LS_SERVICE_END) {
        ls_info("Received a signal to stop: leaving the cluster");
        ls_service_notify("STOPPING=1");
        atomic_store(&stopping, true);
        if (e != NULL) {
            ls_engine_leave(e);
        }
        return;
    }
    ls_service_log_reopen();
    if (e != NULL && a->settings.log_key_file[0] != '\0' &&
        ls_engine_set_keys(e, a->settings.log_key_file, !a->settings.log_encrypt, &err) != LS_OK) {
        ls_warn("Cannot reload the keys of the write-set log: %s", err.text);
    }
    if (e != NULL && a->settings.tls && ls_engine_reload_tls(e, &err) != LS_OK) {
        ls_warn("Cannot reload the TLS certificates, the previous ones stay in use: %s", err.text);
    } else {
        atomic_fetch_add(&reloads, e != NULL);
        ls_info("Reopened the log file%s",
                a->settings.tls ? " and reloaded the TLS certificates" : "");
    }
}

/* ---- start ---- */

/* Each cluster has its own directory below the default one, so that one machine can be the
 * arbitrator of several. A run with --sst has nothing to keep, and may be started by any user, so
 * it gets a temporary directory. */
static enum ls_rc choose_dir(struct arbitrator *a, struct ls_error *err)
{
    const char *base = getenv("STATE_DIRECTORY"); /* systemd's StateDirectory= */
    char *path = NULL;
    enum ls_rc rc;

    if (a->command.workdir == NULL && a->command.sst != NULL) {
        a->dir_is_temporary = true;
        return ls_service_temp_dir(&a->dir, err);
    }
    if (a->command.workdir != NULL) {
        path = strdup(a->command.workdir);
    } else if (asprintf(&path, "%s/%s", base != NULL && base[0] != '\0' ? base : DEFAULT_DIR,
                        a->command.group) >= 0) {
        for (char *p = path + strlen(path) - strlen(a->command.group); *p != '\0'; p++) {
            *p = *p == '/' ? '_' : *p;
        }
    } else {
        path = NULL;
    }
    if (path != NULL && a->command.sst != NULL) { /* apart from a permanent arbitrator's vote */
        char *sst_dir = NULL;
        if (asprintf(&sst_dir, "%s/sst", path) < 0) {
            sst_dir = NULL;
        }
        free(path);
        path = sst_dir;
    }
    a->dir = path != NULL ? ls_service_absolute(path) : NULL;
    free(path);
    if (a->dir == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    rc = ls_service_own_dir(a->dir, err);
    if (rc != LS_OK) {
        return ls_error_wrap(err, rc,
                             "an arbitrator keeps its vote and the latest write-sets on disk; give "
                             "it a directory with --workdir");
    }
    return LS_OK;
}

static enum ls_rc read_command(struct arbitrator *a, struct ls_error *err)
{
    enum ls_rc rc = ls_arbitrator_config_file(&a->command, err);

    if (rc == LS_OK) {
        rc = ls_arbitrator_command_check(&a->command, err);
    }
    if (rc == LS_OK) {
        rc = ls_cluster_url_parse(a->command.address, &a->url, err);
    }
    if (rc == LS_OK && a->url.count == 0) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the cluster address '%.200s' lists no nodes, and an arbitrator cannot "
                          "bootstrap a cluster: give gcomm://host1,host2",
                          a->command.address);
    }
    if (rc == LS_OK && a->command.log != NULL) {
        char *path = ls_service_absolute(a->command.log);
        if (path != NULL) {
            free(a->command.log);
            a->command.log = path;
        }
        rc = ls_service_log_file(a->command.log, err);
    }
    return rc;
}

static enum ls_rc read_options(struct arbitrator *a, struct ls_error *err)
{
    enum ls_rc rc = ls_provider_options_create(a->dir, NULL, &a->options, err);

    if (rc == LS_OK) {
        rc = ls_provider_options_load(a->options, a->command.options, err);
    }
    if (rc == LS_OK) {
        rc = ls_cluster_url_load(a->command.address, a->options, &a->url, err);
    }
    if (rc == LS_OK) {
        ls_provider_options_get(a->options, &a->settings);
    }
    return rc;
}

static void once_a_second(void *ctx)
{
    const struct arbitrator *a = ctx;

    ls_engine_wake(a->engine);
}

static enum ls_rc join_cluster(struct arbitrator *a, struct ls_error *err)
{
    struct ls_engine_options o;
    struct ls_engine_state state = {.position = {.seqno = LS_SEQNO_UNDEFINED},
                                    .data.saved =
                                        a->command.sst != NULL ? LS_SAVED_MISSING : LS_SAVED_OURS,
                                    .permit = a->settings.log_discard,
                                    .moved_to = a->settings.moved_to,
                                    .cluster_address = a->command.address};
    const char *peers[LS_URL_MAX_PEERS];
    enum ls_rc rc;

    ls_settings_fill_engine(&a->settings, &o);
    o.cluster_name = a->command.group;
    o.node_name = a->command.name;
    o.incoming = "";
    o.proto_app = HIGHEST_PROTOCOL;
    o.no_data = 1;
    if (a->command.sst != NULL) {
        o.weight = 0;
        o.log_bytes = SST_LOG_BYTES;
    }
    o.recv_queue_limit = UINT32_MAX; /* it applies nothing, so it never triggers flow control */
    o.chore = once_a_second;
    o.chore_ctx = a;
    rc = ls_engine_create(&o, &state, &a->engine, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_arbitrator_member_init(&a->member, a->engine);
    a->member.sst = a->command.sst;
    a->member.donors = a->command.donor;
    if (a->command.sst == NULL) {
        a->view = ls_arbitrator_view_start(a->engine, a->dir, a->command.name);
    }
    for (size_t i = 0; i < a->url.count; i++) {
        peers[i] = a->url.peers[i];
    }
    rc = ls_engine_connect(a->engine, peers, a->url.count, false, false, err);
    if (rc == LS_OK) {
        atomic_store(&running, a->engine);
        if (atomic_load(&stopping)) { /* the signal came before there was a cluster to leave */
            ls_engine_leave(a->engine);
        }
    }
    return rc;
}

static bool is_stopping(void *ctx)
{
    return atomic_load(&stopping);
}

/* ---- running ---- */

static void notify_status(const struct arbitrator *a, char last[sizeof(a->member.status)])
{
    char line[sizeof(a->member.status) + 16];

    if (strcmp(last, a->member.status) != 0) {
        strcpy(last, a->member.status);
        snprintf(line, sizeof(line), "STATUS=%s", a->member.status);
        ls_service_notify(line);
    }
}

/* After a failure it is tried again within a second. */
static void write_keys(struct arbitrator *a)
{
    char text[LS_ARBITRATOR_KEYS_SIZE], *path = NULL;

    if (!a->settings.tls || a->command.sst != NULL) {
        return;
    }
    ls_arbitrator_keys_format((uint32_t)ls_process_id(), atomic_load(&reloads),
                              a->member.in_view ? &a->member.config : NULL, text);
    if (strcmp(text, a->keys) != 0 && asprintf(&path, "%s/" LS_ARBITRATOR_KEYS_FILE, a->dir) >= 0) {
        if (ls_file_replace(path, text, strlen(text), NULL) == LS_OK) {
            memcpy(a->keys, text, sizeof(text));
        }
        free(path);
    }
}

/* Follows the stream until it ends, and returns the exit status. */
static int serve(struct arbitrator *a)
{
    struct ls_stream_event ev;
    char last[sizeof(a->member.status)] = "";
    bool more = true, leaving = false;

    while (more) {
        enum ls_rc rc = ls_engine_next(a->engine, &ev);
        bool news = rc != LS_OK || ev.type != LS_STREAM_ENTRY || ev.entry.type == LS_ENTRY_CONFIG;

        if (rc == LS_OK) {
            bool of_members = ev.type != LS_STREAM_ENTRY || ev.entry.type == LS_ENTRY_CONFIG ||
                              ev.entry.type == LS_ENTRY_STATE;

            more = ls_arbitrator_member_take(&a->member, &ev);
            if (of_members) {
                ls_arbitrator_view_set(a->view, &a->member.config);
            }
        } else if (rc != LS_E_INTERRUPTED) {
            break;
        }
        ls_arbitrator_member_tick(&a->member);
        if (a->member.sst_over && !leaving) {
            leaving = true;
            ls_engine_leave(a->engine);
        }
        notify_status(a, last);
        if (news) {
            write_keys(a);
        }
    }
    if (a->command.sst == NULL) {
        return atomic_load(&stopping) ? 0 : 1;
    }
    if (!a->member.sst_over) {
        ls_warn("The arbitrator exits before the SST that it requested has finished. Treat the "
                "copy as incomplete, and request another");
    }
    return a->member.sst_result == LS_OK ? 0 : 1;
}

static int run(struct arbitrator *a, struct ls_error *err)
{
    enum ls_rc rc = ls_service_signals_start(on_signal, a, err);

    if (rc == LS_OK) {
        rc = read_options(a, err);
    }
    if (rc == LS_OK) {
        rc = join_cluster(a, err);
    }
    if (rc != LS_OK) {
        return 1;
    }
    if (a->command.daemon && a->command.log == NULL) {
        ls_service_log_syslog("garbd");
    }
    write_keys(a);
    ls_service_background_ready();
    ls_service_notify("READY=1\nSTATUS=looking for the cluster");
    if (a->command.sst != NULL) { /* a backup job must fail rather than wait for ever */
        a->settings.wait_prim_timeout_given = true;
    }
    rc = ls_settings_wait_primary(&a->settings, a->engine, is_stopping, a, err);
    return rc == LS_OK || is_stopping(a) ? serve(a) : 1;
}

static void clean_up(struct arbitrator *a)
{
    atomic_store(&running, NULL);
    ls_arbitrator_view_stop(a->view);
    ls_engine_destroy(a->engine);
    ls_provider_options_destroy(a->options);
    ls_arbitrator_command_free(&a->command);
    if (a->dir_is_temporary && a->dir != NULL) {
        (void)ls_log_remove_all(a->dir, NULL);
        (void)ls_identity_remove(a->dir, NULL);
        ls_service_remove_dir(a->dir);
    }
    free(a->dir);
}

int main(int argc, char **argv)
{
    static struct arbitrator a;
    struct ls_error err = {};
    enum ls_rc rc;
    int status = 1;

    (void)ls_service_log_file(NULL, NULL);
    ls_arbitrator_command_line(&a.command, argc, argv);
    rc = read_command(&a, &err);
    if (rc == LS_OK) {
        ls_info("Lockstep arbitrator %s: '%s' for the cluster '%s' at %s", LS_VERSION,
                a.command.name, a.command.group, a.command.address);
        rc = choose_dir(&a, &err);
    }
    if (rc == LS_OK && a.command.daemon) {
        rc = ls_service_background(a.dir, &err);
    }
    if (rc == LS_OK) {
        status = run(&a, &err);
    }
    if (err.code != LS_OK && status != 0) {
        ls_error_log("%s", err.text);
        if (a.command.log != NULL) {
            fprintf(stderr, "%s: %s\n", "lockstep-arbitrator", err.text);
        }
    }
    clean_up(&a);
    return status;
}
