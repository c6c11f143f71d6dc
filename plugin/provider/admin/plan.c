/* Asks the cluster to change its plan, and waits for that. */
#include "plugin/provider/admin/plan.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transparent/facts.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define PATIENCE_US 5000000
#define REPEAT_US 250000

/* `lock` is held. A request for the writer is sent even if the plan names that node already, since
 * the leader then tries at once. */
static bool is_settled(const struct ls_config *c, const struct ls_plan_request *r, bool sent)
{
    const struct ls_member *m = ls_config_find(c, &r->id);

    if (r->kind == LS_RECONFIG_TRANSPARENT_ON || r->kind == LS_RECONFIG_TRANSPARENT_OFF) {
        return (c->plan.transparent_since != 0) == (r->kind == LS_RECONFIG_TRANSPARENT_ON);
    }
    if (ls_reconfig_other_engines(r->kind) != 0) {
        return c->plan.other_engines == ls_reconfig_other_engines(r->kind);
    }
    if (r->kind == LS_RECONFIG_TAKE_TURN) {
        return !ls_uuid_is_zero(&c->plan.turn);
    }
    if (r->kind == LS_RECONFIG_END_TURN) {
        return !ls_uuid_equal(&c->plan.turn, &r->id);
    }
    return sent && c->plan.version != r->version &&
           (m != NULL ? strcmp(c->plan.writer, m->name) == 0
                      : ls_uuid_is_zero(&r->id) && c->plan.writer[0] == '\0');
}

/* A request is lost with its leader, or overtaken by another, so it is repeated. */
static enum ls_rc request(struct ls_provider *p, struct ls_engine *e, const char *option,
                          struct ls_plan_request r, struct ls_error *err)
{
    const struct ls_config *c = &p->cluster.config;
    int64_t deadline_us = ls_clock_us() + PATIENCE_US;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&p->lock);
    for (bool sent = false; rc == LS_OK && !is_settled(c, &r, sent); sent = true) {
        int64_t repeat_us = ls_clock_us() + REPEAT_US;

        r.version = c->plan.version;
        ls_mutex_unlock(&p->lock);
        rc = ls_clock_us() < deadline_us
                 ? ls_engine_request_plan(e, &r, err)
                 : ls_error_set(err, LS_E_TIMEOUT,
                                "%s: the cluster has not confirmed it in time. Check that this "
                                "node has quorum, and try again",
                                option);
        ls_mutex_lock(&p->lock);
        while (rc == LS_OK && c->plan.version == r.version &&
               ls_cond_wait_until(&p->changed, &p->lock, repeat_us)) {
        }
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

enum ls_rc ls_cluster_set_writer(struct ls_provider *p, struct ls_engine *e, const char *value,
                                 struct ls_error *err)
{
    struct ls_plan_request r = {.kind = LS_RECONFIG_WRITER};
    bool valid = strcasecmp(value, "any") == 0;

    if (strlen(value) == 36 && ls_uuid_parse(value, &r.id)) {
        ls_mutex_lock(&p->lock);
        const struct ls_member *m = ls_config_find(&p->cluster.config, &r.id);
        valid = m != NULL && !m->no_data && !m->replica;
        ls_mutex_unlock(&p->lock);
    }
    return valid
               ? request(p, e, "cluster.writer", r, err)
               : ls_error_set(err, LS_E_INVAL,
                              "cluster.writer: '%.100s' is neither 'any' nor the UUID of a member "
                              "that takes writes. Use 'lockstepctl switchover'",
                              value);
}

enum ls_rc ls_cluster_set_turn(struct ls_provider *p, struct ls_engine *e, const char *value,
                               struct ls_error *err)
{
    bool take = strcasecmp(value, "take") == 0;
    struct ls_plan_request r = {.kind = take ? LS_RECONFIG_TAKE_TURN : LS_RECONFIG_END_TURN};

    if (!take && strcasecmp(value, "end") != 0) {
        return ls_error_set(err, LS_E_INVAL, "cluster.turn: '%.100s' is neither 'take' nor 'end'",
                            value);
    }
    ls_mutex_lock(&p->lock);
    r.id = p->cluster.self;
    ls_mutex_unlock(&p->lock);
    return request(p, e, "cluster.turn", r, err);
}

static enum ls_report_hooks hooks_of(const struct ls_provider *p,
                                     const struct ls_member_reports *reports,
                                     const struct ls_member *m)
{
    if (ls_uuid_equal(&m->id, &p->cluster.self)) {
        return ls_node_transparent_hooks(p);
    }
    for (uint32_t i = 0; i < reports->count; i++) {
        if (ls_uuid_equal(&reports->others[i].id, &m->id) && reports->others[i].connected) {
            return (enum ls_report_hooks)reports->others[i].report.hooks;
        }
    }
    return LS_HOOKS_UNKNOWN;
}

/* LS_E_BUSY: a member has not said yet. One that still joins is left out, since its server may not
 * run for hours. `lock` is held. */
static enum ls_rc check_hooks(const struct ls_provider *p, const struct ls_member_reports *reports,
                              struct ls_error *err)
{
    const struct ls_config *c = &p->cluster.config;
    enum ls_rc rc = LS_OK;

    for (const struct ls_member *m = c->members; m < c->members + c->count; m++) {
        const enum ls_report_hooks hooks = m->no_data ? LS_HOOKS_COMPLETE : hooks_of(p, reports, m);

        if (hooks == LS_HOOKS_LACKING) {
            return ls_error_set(err, LS_E_INVAL,
                                "cluster.transparent stays off: the server of %s lacks internals "
                                "or patches that it needs. 'lockstepctl status' says which. Use a "
                                "current, stock MariaDB there, without server.patches=no",
                                m->name);
        }
        if (hooks == LS_HOOKS_UNKNOWN && ls_node_is_full(m->state)) {
            rc = ls_error_set(err, LS_E_BUSY,
                              "cluster.transparent stays off: %s has not reported whether its "
                              "server supports it. Check that node, and try again",
                              m->name);
        }
    }
    return rc;
}

/* Members report once a second. */
static enum ls_rc check_members(struct ls_provider *p, struct ls_engine *e, struct ls_error *err)
{
    const int64_t deadline_us = ls_clock_us() + PATIENCE_US / 2;
    struct ls_member_reports *reports = ls_alloc_raw(sizeof(*reports));
    enum ls_rc rc = LS_E_BUSY;

    while (rc == LS_E_BUSY && ls_clock_us() < deadline_us) {
        ls_engine_get_reports(e, reports);
        ls_mutex_lock(&p->lock);
        rc = check_hooks(p, reports, err);
        if (rc == LS_E_BUSY) {
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + REPEAT_US);
        }
        ls_mutex_unlock(&p->lock);
    }
    free(reports);
    return rc;
}

static enum ls_rc set_transparent(struct ls_provider *p, struct ls_engine *e, bool on,
                                  struct ls_error *err)
{
    struct ls_plan_request r = {.kind =
                                    on ? LS_RECONFIG_TRANSPARENT_ON : LS_RECONFIG_TRANSPARENT_OFF};

    if (e == NULL || atomic_load(&p->state.phase) <= LS_PHASE_OPEN) {
        return ls_error_set(err, LS_E_NOT_PRIMARY,
                            "cluster.transparent is unchanged: this node has no quorum");
    }
    ls_mutex_lock(&p->lock);
    r.id = p->cluster.self;
    const bool is_so = is_settled(&p->cluster.config, &r, false);
    ls_mutex_unlock(&p->lock);
    if (is_so) {
        return LS_OK;
    }
    const enum ls_rc rc = on ? check_members(p, e, err) : LS_OK;
    return rc == LS_OK ? request(p, e, "cluster.transparent", r, err) : rc;
}

/* It cannot wait until the view is applied: that needs a lock of the server which SET holds. */
enum ls_rc ls_cluster_set_transparent(struct ls_provider *p, struct ls_engine *e, const char *value,
                                      struct ls_error *err)
{
    bool on = false;

    (void)ls_option_parse_bool(value, &on); /* was checked */
    const enum ls_rc rc = set_transparent(p, e, on, err);
    if (rc != LS_OK) {
        (void)ls_server_fail_statement(err->text); /* the server's own error has no reason */
    }
    return rc;
}

static enum ls_rc set_other_engines(struct ls_provider *p, struct ls_engine *e,
                                    enum ls_engine_policy value, struct ls_error *err)
{
    struct ls_plan_request r = {
        .kind = (uint8_t)(LS_RECONFIG_ENGINES_CONVERT + (value - LS_ENGINES_CONVERT))};

    if (e == NULL || atomic_load(&p->state.phase) <= LS_PHASE_OPEN) {
        return ls_error_set(err, LS_E_NOT_PRIMARY,
                            "cluster.other_engines is unchanged: this node has no quorum");
    }
    ls_mutex_lock(&p->lock);
    r.id = p->cluster.self;
    ls_mutex_unlock(&p->lock);
    return request(p, e, LS_OTHER_ENGINES_OPTION, r, err);
}

enum ls_rc ls_cluster_set_other_engines(struct ls_provider *p, struct ls_engine *e,
                                        const char *value, struct ls_error *err)
{
    const enum ls_rc rc = set_other_engines(p, e, ls_engine_policy_parse(value), err);

    if (rc != LS_OK) {
        (void)ls_server_fail_statement(err->text);
    }
    return rc;
}
