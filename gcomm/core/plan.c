/* See plan.h. The leader keeps one request; the node that asked repeats it until it sees the
 * result. */
#include "gcomm/core/plan.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/expected.h"
#include "gcomm/core/reconfigure.h"

#include <string.h>

constexpr int64_t REQUEST_US =
    1'000'000; /* long enough for another configuration change to commit first */

static bool set_writer(const struct ls_config *config, const struct ls_uuid *id,
                       struct ls_cluster_plan *plan)
{
    const struct ls_member *m = ls_config_find(config, id);

    if (!ls_uuid_is_zero(id) && (m == NULL || m->no_data || m->replica)) {
        return false;
    }
    memset(plan->writer, 0, sizeof(plan->writer));
    if (m != NULL) {
        memcpy(plan->writer, m->name, sizeof(plan->writer));
    }
    return true;
}

static bool is_switch(uint8_t kind)
{
    return kind == LS_RECONFIG_TRANSPARENT_ON || kind == LS_RECONFIG_TRANSPARENT_OFF;
}

/* A request holds only for the version of the plan that its sender saw. So one that was repeated or
 * delayed neither takes a turn that was given back, nor ends a later one. */
static bool apply(const struct ls_config *config, const struct ls_plan_request *r,
                  int64_t next_seqno, struct ls_cluster_plan *plan)
{
    const struct ls_member *m = ls_config_find(config, &r->id);
    const uint8_t engines = ls_reconfig_other_engines(r->kind);

    if (r->version != plan->version) {
        return false;
    }
    if (is_switch(r->kind)) {
        const bool on = r->kind == LS_RECONFIG_TRANSPARENT_ON;

        if (on == (plan->transparent_since != 0)) {
            return false;
        }
        plan->transparent_since = on ? next_seqno : 0;
    } else if (engines != 0) {
        if (engines == plan->other_engines) {
            return false;
        }
        plan->other_engines = engines;
    } else if (r->kind == LS_RECONFIG_TAKE_TURN && m != NULL && ls_uuid_is_zero(&plan->turn)) {
        plan->turn = m->id;
        plan->turn_incarnation = m->incarnation;
    } else if (r->kind == LS_RECONFIG_END_TURN && m != NULL && ls_uuid_equal(&plan->turn, &m->id)) {
        plan->turn = ls_uuid_zero;
        plan->turn_incarnation = 0;
    } else if (r->kind != LS_RECONFIG_WRITER || !set_writer(config, &r->id, plan)) {
        return false;
    }
    plan->version++;
    return true;
}

static bool would_apply(const struct ls_core *c, const struct ls_plan_request *r)
{
    struct ls_cluster_plan plan = c->latest.plan;

    return apply(&c->latest, r, c->last.seqno + 1, &plan);
}

bool core_plan_has_request(const struct ls_core *c)
{
    return c->now_us <= c->plan_until_us && would_apply(c, &c->plan_request);
}

bool core_plan_needs_view(const struct ls_core *c)
{
    const uint8_t kind = c->plan_request.kind;

    return (is_switch(kind) || ls_reconfig_other_engines(kind) != 0) && core_plan_has_request(c);
}

void core_plan_request(struct ls_core *c, const struct ls_uuid *from,
                       const struct ls_plan_request *r)
{
    if (!core_is_primary(c) || (r->kind != LS_RECONFIG_WRITER && !ls_uuid_equal(from, &r->id)) ||
        !would_apply(c, r)) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        c->plan_request = *r;
        c->plan_until_us = c->now_us + REQUEST_US;
        core_reconfigure_propose(c);
    } else if (ls_uuid_equal(from, &c->me.id) && !ls_uuid_is_zero(&c->leader_id)) {
        struct ls_msg *m = core_send(c, &c->leader_id, LS_MSG_CHANGE);

        m->u.change.kind = r->kind;
        m->u.change.id = r->id;
        m->u.change.value = r->version;
    }
}

static bool knows_name(const struct ls_config *config, const char *name)
{
    bool known = false;

    for (uint32_t i = 0; i < config->count; i++) {
        known = known || strcmp(config->members[i].name, name) == 0;
    }
    for (uint32_t i = 0; i < config->missing_count; i++) {
        known = known || strcmp(config->missing[i].name, name) == 0;
    }
    return known;
}

void core_plan_record(struct ls_core *c, struct ls_config *next)
{
    struct ls_cluster_plan *plan = &next->plan;

    if (c->now_us <= c->plan_until_us) {
        apply(next, &c->plan_request, c->last.seqno + 1, plan);
    }
    if (plan->writer[0] != '\0' && !knows_name(next, plan->writer)) {
        memset(plan->writer, 0, sizeof(plan->writer));
        plan->version++;
    }
    if (!ls_uuid_is_zero(&plan->turn) && ls_config_find(next, &plan->turn) == NULL &&
        ls_expected_find(next, &plan->turn) == NULL) {
        plan->turn = ls_uuid_zero;
        plan->turn_incarnation = 0;
        plan->version++;
    }
}

static void take_options(const struct ls_core_params *params, struct ls_config *first,
                         int64_t seqno)
{
    if (params->transparent) {
        first->plan.version = 1;
        first->plan.transparent_since = seqno + 1;
    }
    if (params->other_engines != 0) {
        first->plan.version = 1;
        first->plan.other_engines = params->other_engines;
    }
}

void core_plan_begin_epoch(struct ls_core *c, struct ls_config *first, int64_t seqno)
{
    struct ls_cluster_plan *plan = &first->plan;

    if (ls_uuid_equal(&c->latest.group, &first->group)) {
        *plan = c->latest.plan;
        core_plan_record(c, first);
    } else {
        take_options(&c->params, first, seqno);
    }
    if (plan->transparent_since > seqno + 1) { /* the bootstrap discards the view that set it */
        plan->transparent_since = seqno + 1;
    }
}
