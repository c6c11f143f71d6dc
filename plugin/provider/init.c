/* wsrep init and free: copies the server's arguments, loads the options and builds each layer. */
#include "plugin/provider/init.h"

#include "certification/keys/key_shape.h"
#include "plugin/provider/apply/cache_space.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/discarded.h"
#include "plugin/provider/apply/group.h"
#include "plugin/provider/client/commit.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/client/deadlocks.h"
#include "plugin/provider/client/fragment.h"
#include "plugin/provider/client/guard.h"
#include "plugin/provider/client/sync_wait.h"
#include "plugin/provider/connect.h"
#include "plugin/provider/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/origin/prepare.h"
#include "plugin/provider/ddl/origin/replace.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/init_file_run.h"
#include "plugin/provider/mariadb/admission.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/init_file.h"
#include "plugin/provider/mariadb/self_check.h"
#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/startup/adjustments.h"
#include "plugin/provider/mariadb/server/startup/local_settings.h"
#include "plugin/provider/mariadb/server/transparent/id_step.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/shared_settings.h"
#include "plugin/provider/node/stall.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/recv/views.h"
#include "plugin/provider/restore/mode.h"
#include "plugin/provider/set_option.h"
#include "plugin/provider/source/start.h"
#include "plugin/provider/start_position.h"
#include "plugin/provider/stats/events.h"
#include "plugin/provider/stats/excerpts.h"
#include "plugin/provider/stats/export.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/stats/rotation.h"
#include "plugin/provider/stats/socket.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/rejoin.h"
#include "plugin/provider/transparent/client/named_locks.h"
#include "plugin/provider/transparent/client/sequence_rows.h"
#include "plugin/provider/transparent/client/sequence_values.h"
#include "plugin/provider/transparent/events/aligner.h"
#include "plugin/provider/transparent/events/worker.h"
#include "plugin/provider/transparent/locks.h"
#include "plugin/provider/transparent/sequences.h"
#include "plugin/records/patches_variable.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/scope.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static _Atomic(wsrep_log_cb_t) server_logger;

static void log_to_server(enum ls_logger_level level, const char *text)
{
    wsrep_log_cb_t logger = atomic_load(&server_logger);

    ls_recent_log_keep(level, text);
    if (logger != NULL) {
        logger((wsrep_log_level_t)level, text);
    }
}

static void copy_server(struct ls_server_args *s, const struct wsrep_init_args *args)
{
    s->app_ctx = args->app_ctx;
    s->logger = args->logger_cb;
    s->connected = args->connected_cb;
    s->view = args->view_cb;
    s->sst_request = args->sst_request_cb;
    s->apply = args->apply_cb;
    s->sst_donate = args->sst_donate_cb;
    s->synced = args->synced_cb;
    s->node_name = ls_strdup(args->node_name != NULL ? args->node_name : "");
    s->incoming = ls_strdup(args->node_incoming != NULL ? args->node_incoming : "");
    s->data_dir = ls_strdup(args->data_dir != NULL ? args->data_dir : ".");
    s->proto_ver = args->proto_ver < LS_KEY_PROTOCOL_MAX ? args->proto_ver : LS_KEY_PROTOCOL_MAX;
    s->start_position = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    if (args->state_id != NULL) {
        s->start_position.uuid = ls_uuid_from_wsrep(&args->state_id->uuid);
        s->start_position.seqno = args->state_id->seqno;
    }
}

static void init_parts(struct ls_provider *p, int64_t position)
{
    ls_node_init(p, position);
    p->sequences = ls_sequences_create();
    ls_locks_start(p);
    ls_named_locks_serve(p);
    p->apply = ls_apply_context_create();
    p->apply->show_cut_off = ls_views_cut_off;
    p->transfer = ls_transfer_context_create();
    p->recv = ls_recv_context_create(position);
    p->delivery = ls_delivery_context_create();
    p->client = ls_client_context_create();
    p->root = ls_root_context_create();
    ls_stall_start(p);
    ls_stored_start(p);
    ls_foreign_keys_start();
    ls_compare_start(p);
    ls_surveys_start(p);
    p->client->sequence_rows = ls_sequence_rows_start(p);
    ls_sequence_values_start(p);
    ls_sync_wait_start(p);
    ls_builds_start(p);
    p->client->deadlocks = ls_deadlocks_start(p);
    ls_aligner_start(p);
    ls_events_serve(p);
    ls_source_start_open(p);
    ls_outsiders_start();
}

static void destroy_parts(struct ls_provider *p)
{
    ls_source_start_close();
    ls_events_serve(NULL);
    ls_aligner_stop();
    ls_taken_back_stop();
    ls_sync_wait_stop();
    ls_surveys_stop(p);
    ls_sequence_values_stop();
    ls_sequence_rows_stop(p->client->sequence_rows);
    ls_deadlocks_stop(p->client->deadlocks);
    ls_builds_stop(p);
    ls_compare_stop(p);
    ls_node_storage_down();
    ls_foreign_keys_stop();
    ls_stored_stop(p);
    ls_stall_stop(p);
    ls_root_context_destroy(p->root);
    ls_client_context_destroy(p->client);
    ls_delivery_context_destroy(p->delivery);
    ls_recv_context_destroy(p->recv);
    ls_transfer_context_destroy(p->transfer);
    ls_apply_context_destroy(p->apply);
    ls_guard_serve(NULL);
    ls_converted_writes_serve(NULL);
    ls_client_replace_destroy(p);
    ls_prepare_serve(NULL);
    ls_named_locks_serve(NULL);
    ls_locks_stop(p);
    ls_sequences_destroy(p->sequences);
    ls_node_destroy(p);
}

static enum ls_rc check_discard(struct ls_provider *p, const struct ls_provider_settings *s,
                                struct ls_error *err)
{
    char text[128];

    if (s->log_discard.seqno >= 0 ||
        !ls_provider_options_text(p->options, "log.discard", text, sizeof(text)) ||
        text[0] == '\0') {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "log.discard: '%s' is invalid. Give the uuid:seqno from the error that "
                        "refused the start, or remove the option",
                        text);
}

/* Lets the server's environment replace server.patches=auto. */
static enum ls_rc read_patches_variable(struct ls_provider_settings *s, struct ls_error *err)
{
    const char *text = getenv(LS_PATCHES_VARIABLE);
    bool on;

    if (s->server_patches != LS_SERVER_PATCHES_AUTO || text == NULL || text[0] == '\0' ||
        strcasecmp(text, "auto") == 0) {
        return LS_OK;
    }
    if (!ls_option_parse_bool(text, &on)) {
        return ls_error_set(err, LS_E_INVAL,
                            LS_PATCHES_VARIABLE " is '%s'. Set it to auto, yes or no", text);
    }
    s->server_patches = on ? LS_SERVER_PATCHES_YES : LS_SERVER_PATCHES_NO;
    return LS_OK;
}

/* The environment's options come first, so those of the option file override them. */
static enum ls_rc load_given(struct ls_provider *p, const char *options, struct ls_error *err)
{
    const char *defaults = getenv("LOCKSTEP_PROVIDER_OPTIONS");

    if (defaults == NULL || defaults[0] == '\0') {
        return ls_provider_options_load(p->options, options, err);
    }
    const size_t size = strlen(defaults) + strlen(options) + 2;
    LS_AUTO char *both = ls_alloc_raw(size);

    snprintf(both, size, "%s;%s", defaults, options);
    return ls_provider_options_load(p->options, both, err);
}

/* A restore takes no options, but the server reads them back, so they exist with their defaults. */
static enum ls_rc load_options(struct ls_provider *p, const struct wsrep_init_args *args,
                               struct ls_provider_settings *out, struct ls_error *err)
{
    LS_TRY(ls_provider_options_create(p->server.data_dir, args->node_address, &p->options, err));
    if (!ls_restore_is_asked(args->options)) {
        LS_TRY(load_given(p, args->options != NULL ? args->options : "", err));
        ls_shared_settings_load(p);
    }
    ls_provider_options_get(p->options, out);
    return read_patches_variable(out, err);
}

/* Looks up what the node's patches permit, and installs the first hooks. */
static void find_server(struct ls_provider *p)
{
    ls_innodb_find(&p->innodb);
    ls_session_find();
    ls_exempt_find();
    ls_cache_space_find();
    ls_group_facts_find();
    ls_id_step_find();
    ls_hooks_install(LS_HOOKS_AT_INIT);
}

/* The server would ask for a passphrase on its terminal. */
static void offer_client_tls(const struct ls_provider_settings *s)
{
    if (s->tls && s->tls_password_file[0] == '\0') {
        ls_client_tls_offer(s->tls_key, s->tls_cert,
                            s->tls_ca[0] != '\0' ? s->tls_ca : s->tls_cert);
    }
}

static wsrep_status_t init_restore(wsrep_t *self)
{
    struct ls_error err = {};

    if (ls_restore_open(self, &err) != LS_OK) {
        ls_error_log("The provider cannot start: %s", err.text);
        return WSREP_NODE_FAIL;
    }
    return WSREP_OK;
}

/* Checks that this server may run on its data, and finds their position. */
static enum ls_rc open_data(struct ls_provider *p, const struct ls_provider_settings *s,
                            struct ls_gtid *position, struct ls_error *err)
{
    char init_file[PATH_MAX] = "";

    LS_TRY(ls_local_settings_check(init_file, sizeof(init_file), err));
    LS_TRY(ls_init_file_take(init_file, err));
    LS_TRY(check_discard(p, s, err));
    LS_TRY(ls_rejoin_settle(p, s->base_dir, err));
    return ls_start_position_open(p, s, position, err);
}

wsrep_status_t ls_init_provider(wsrep_t *self, const struct wsrep_init_args *args)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_provider_settings settings;
    struct ls_gtid position = {.seqno = LS_SEQNO_UNDEFINED};
    struct ls_error err = {};

    copy_server(&p->server, args);
    atomic_store(&server_logger, args->logger_cb);
    ls_logger_set_sink(log_to_server);
    ls_info("Lockstep %s, interface version %s", LS_VERSION, WSREP_INTERFACE_VERSION);
    if (ls_self_check_asked(args->options) != 0) {
        ls_admission_try_patches(ls_self_check_asked(args->options));
        find_server(p);
        ls_self_check_perform(&p->innodb);
    }
    enum ls_rc rc = load_options(p, args, &settings, &err);
    if (rc != LS_OK) {
        ls_error_log("The provider cannot start: %s", err.text);
        return WSREP_NODE_FAIL;
    }
    ls_admission_decide_patches(&settings);
    find_server(p);
    rc = ls_mirror_open(&err); /* a restore needs no safe settings */
    if (ls_restore_is_asked(args->options)) {
        return init_restore(self);
    }
    ls_prepare_serve(p);
    ls_client_replace_init(p, ls_commit_release_forgotten);
    ls_guard_serve(p);
    ls_converted_writes_serve(p);
    ls_compat_check(&p->compat);
    ls_compat_warn(&p->compat);
    ls_compat_choose_redo_hook(&p->compat, settings.redo_hook);
    rc = rc != LS_OK ? rc : open_data(p, &settings, &position, &err);
    if (rc != LS_OK) {
        ls_error_log("The provider cannot start: %s", err.text);
        return WSREP_NODE_FAIL;
    }
    offer_client_tls(&settings);
    init_parts(p, position.seqno);
    ls_taken_back_watch(p);
    ls_set_option_take_settings(p);
    ls_discarded_start(p, settings.base_dir);
    ls_jobs_start(p, settings.base_dir);
    p->initialized = true;
    ls_export_open(p);
    ls_rotation_open(p);
    ls_provider_options_set_hook(p->options, ls_set_option_hook, p);
    ls_shared_settings_start(p);
    ls_init_file_run_start(p);
    ls_status_socket_start();
    ls_excerpts_start(lockstep_variables_v1, ls_export_each_variable);
    return WSREP_OK;
}

void ls_init_free(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    if (p == NULL) {
        return; /* it is called twice (trap 1) */
    }
    self->ctx = NULL;
    ls_init_file_run_stop();
    ls_shared_settings_stop();
    ls_outsiders_stop();
    ls_mirror_stop();
    ls_excerpts_stop();
    ls_status_socket_stop();
    ls_rotation_close(p);
    ls_export_close(p);
    if (p->initialized) {
        ls_connect_drop(p);
        ls_jobs_stop(p);
        ls_discarded_stop(p);
        if (ls_monitor_has_waiters(&p->commit_order) || ls_monitor_has_waiters(&p->apply_order)) {
            return; /* a server that exits on an error does not end its threads first */
        }
        destroy_parts(p);
    }
    if (p->data.saved != NULL) {
        ls_saved_state_close(p->data.saved);
    }
    if (p->options != NULL) {
        ls_provider_options_destroy(p->options);
    }
    free(p->server.node_name);
    free(p->server.incoming);
    free(p->server.data_dir);
    free(p);
}
