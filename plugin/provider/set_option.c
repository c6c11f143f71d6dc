/* Passes changed options to the replication engine, and runs those that are admin requests. */
#include "plugin/provider/set_option.h"

#include "plugin/provider/admin/members.h"
#include "plugin/provider/admin/migration_fence.h"
#include "plugin/provider/admin/plan.h"
#include "plugin/provider/admin/raise_format.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/stats/jobs.h"
#include "plugin/provider/transparent/facts.h"

#include "gcomm/options/engine_options.h"
#include "sst/state/fence.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define WEIGHT_WAIT_US 2000000

static bool has_weight(struct ls_provider *p, uint8_t weight)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &p->cluster.self);

    return m == NULL || m->weight == weight || atomic_load(&p->state.phase) <= LS_PHASE_OPEN;
}

/* Waits, so that the status shows the weight when the statement returns. If the cluster cannot
 * order the change in time, it takes effect later. */
static enum ls_rc change_weight(struct ls_provider *p, struct ls_engine *e, struct ls_error *err)
{
    int64_t deadline_us = ls_clock_us() + WEIGHT_WAIT_US;
    uint8_t weight = p->settings.weight;
    enum ls_rc rc = ls_engine_set_weight(e, weight, err);

    ls_mutex_lock(&p->lock);
    while (rc == LS_OK && !has_weight(p, weight) &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

static enum ls_rc change_peer(struct ls_engine *e, const char *value, struct ls_error *err)
{
    const char *addr = value + 4; /* behind "add:" or "del:", as was checked */
    const char *scheme = strstr(addr, "://");

    return ls_engine_change_peer(e, scheme != NULL ? scheme + 3 : addr, value[0] == 'a', err);
}

static enum ls_rc evict(struct ls_engine *e, const char *value, struct ls_error *err)
{
    struct ls_uuid id = ls_uuid_zero;

    if (value[0] != '\0') {
        ls_uuid_parse(value, &id); /* was checked */
    }
    return ls_engine_evict(e, &id, err);
}

static enum ls_rc bootstrap(struct ls_engine *e, const char *value, struct ls_error *err)
{
    bool on = false;

    if (!ls_option_parse_bool(value, &on) || !on) {
        return LS_OK;
    }
    return e != NULL ? ls_engine_force_primary(e, err)
                     : ls_error_set(err, LS_E_CLOSED,
                                    "pc.bootstrap: this node is not connected to a cluster");
}

/* FLUSH SSL sends it, too, to every node that shows the option. */
static enum ls_rc reload_tls(struct ls_engine *e, const char *value, struct ls_error *err)
{
    bool on = false;

    if (ls_option_parse_bool(value, &on) && on) {
        LS_TRY(ls_engine_reload_tls(e, err));
        ls_info("Reloaded the TLS certificates and key. New connections use them; open ones "
                "are unchanged");
    }
    return LS_OK;
}

static enum ls_rc check_foreign_keys(const char *value)
{
    bool on = false;

    if (ls_option_parse_bool(value, &on) && on) {
        ls_foreign_keys_begin_check();
    }
    return LS_OK;
}

static bool changes_keys(const char *name, const char *value)
{
    bool on = false;

    return strcmp(name, "log.key_file") == 0 || strcmp(name, "log.encrypt") == 0 ||
           (strcmp(name, "log.key_reload") == 0 && ls_option_parse_bool(value, &on) && on);
}

void ls_set_option_fill_params(const struct ls_provider *p, struct ls_core_params *params)
{
    ls_settings_fill_params(&p->settings, params);
    params->unwilling = p->root->unwilling;
    params->stalled = p->root->stalled;
    params->write_ability = (uint8_t)p->root->write_ability;
    params->proxy_checked = p->root->proxy_checked;
    params->limited = ls_node_transparent_hooks(p) == LS_HOOKS_LACKING;
    params->may_differ = p->root->may_differ;
    params->transparent = p->root->transparent_seed;
    params->other_engines = p->root->engines_seed;
}

static enum ls_rc pass_to_engine(struct ls_provider *p, struct ls_engine *e, const char *name,
                                 const char *value, struct ls_error *err)
{
    struct ls_core_params params;

    if (strcmp(name, "pc.bootstrap") == 0) {
        return bootstrap(e, value, err);
    }
    if (strcmp(name, "pc.weight") == 0) {
        return change_weight(p, e, err);
    }
    if (strcmp(name, "cluster.raise_format") == 0) {
        return ls_raise_format(p, e, value, err);
    }
    if (strcmp(name, "cluster.forget") == 0) {
        return ls_forget_node(p, e, value, err);
    }
    if (strcmp(name, "cluster.remove") == 0) {
        return ls_remove_node(p, e, value, err);
    }
    if (strcmp(name, "cluster.writer") == 0) {
        return ls_cluster_set_writer(p, e, value, err);
    }
    if (strcmp(name, "cluster.turn") == 0) {
        return ls_cluster_set_turn(p, e, value, err);
    }
    if (strcmp(name, "cluster.transparent") == 0) {
        return ls_cluster_set_transparent(p, e, value, err);
    }
    if (strcmp(name, LS_OTHER_ENGINES_OPTION) == 0) {
        return ls_cluster_set_other_engines(p, e, value, err);
    }
    if (strcmp(name, "cluster.role") == 0) {
        return ls_role_change(p, e, value, err);
    }
    if (strcmp(name, "cluster.site") == 0) {
        return ls_site_switch(p, e, value, err);
    }
    if (strcmp(name, "cluster.take_over") == 0) {
        return ls_site_take_over(p, e, value, err);
    }
    if (strcmp(name, "ddl.dismiss") == 0) {
        return ls_outcome_dismiss(p, value, err);
    }
    if (strcmp(name, "ddl.cancel") == 0) {
        return ls_builds_cancel(p, value, err);
    }
    if (strcmp(name, "gmcast.peer_addr") == 0) {
        return change_peer(e, value, err);
    }
    if (strcmp(name, "evs.evict") == 0) {
        return evict(e, value, err);
    }
    if (strcmp(name, "gmcast.isolate") == 0) {
        ls_engine_isolate(e, strcmp(value, "0") != 0);
        return LS_OK;
    }
    if (strcmp(name, "socket.ssl_reload") == 0) {
        return reload_tls(e, value, err);
    }
    if (changes_keys(name, value)) {
        return ls_engine_set_keys(e, p->settings.log_key_file, !p->settings.log_encrypt, err);
    }
    struct ls_retention retention = ls_settings_retention(&p->settings);
    ls_engine_set_retention(e, &retention);
    /* Under the lock, or these parameters could overwrite newer ones from ls_fitness_tick(). */
    ls_mutex_lock(&p->lock);
    ls_set_option_fill_params(p, &params);
    ls_engine_set_params(e, &params);
    ls_mutex_unlock(&p->lock);
    ls_node_storage_configure(p, &p->settings);
    ls_engine_want_applied(e, p->settings.ack_applied);
    ls_engine_allow_batching(e, p->settings.commit_batching);
    return LS_OK;
}

static void note_fence(struct ls_provider *p, const char *value)
{
    struct ls_fence fence;
    bool holds = ls_fence_parse_request(value, &fence);

    ls_mutex_lock(&p->lock);
    ls_text_copy(p->cluster.fenced_by, sizeof(p->cluster.fenced_by), holds ? fence.owner : "");
    ls_mutex_unlock(&p->lock);
}

enum ls_rc ls_set_option_hook(void *ctx, const char *name, const char *value, struct ls_error *err)
{
    struct ls_provider *p = ctx;
    struct ls_engine *e;

    if (strcmp(name, LS_JOB_OPTION) == 0) {
        return ls_jobs_post(p, value, err);
    }
    if (strcmp(name, "cert.check_foreign_keys") == 0) {
        return check_foreign_keys(value);
    }
    enum ls_rc rc = ls_migration_fence_follow_option(p->settings.base_dir, name, value, err);
    if (rc != LS_OK) {
        return rc;
    }
    if (strcmp(name, LS_FENCE_OPTION) == 0) {
        note_fence(p, value);
    }
    ls_set_option_take_settings(p);
    ls_state_update_flow(p);
    e = ls_node_use_engine(p);
    if (e != NULL) {
        rc = pass_to_engine(p, e, name, value, err);
        ls_node_drop_engine(p);
    } else if (strcmp(name, "pc.bootstrap") == 0) {
        rc = bootstrap(NULL, value, err);
    } else if (strcmp(name, "cluster.transparent") == 0) {
        rc = ls_cluster_set_transparent(p, NULL, value, err);
    } else if (strcmp(name, LS_OTHER_ENGINES_OPTION) == 0) {
        rc = ls_cluster_set_other_engines(p, NULL, value, err);
    }
    return rc;
}

/* Refreshes the settings, and the copies that hot paths read without the lock. */
void ls_set_option_take_settings(struct ls_provider *p)
{
    struct ls_provider_settings s;

    ls_provider_options_get(p->options, &s);
    ls_mutex_lock(&p->lock);
    p->settings = s;
    ls_mutex_unlock(&p->lock);
    atomic_store(&p->client->max_ws_size, (uint64_t)s.max_ws_size);
    atomic_store(&p->delivery->optimistic_pa, s.cert_optimistic_pa);
    atomic_store(&p->apply->groups.is_enabled, s.apply_groups);
    ls_logger_set_level(s.debug ? LS_LOGGER_DEBUG : LS_LOGGER_INFO);
}
