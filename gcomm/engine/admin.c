/* Admin requests: force a primary component, change the weight, raise the format, evict a member,
 * add or remove a peer address. Any thread queues one; the loop thread performs it at the end of
 * its turn. */
#include "gcomm/engine/admin.h"

#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/old_release.h"
#include "gcomm/engine/trust.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <string.h>

constexpr int64_t FORCE_RESULT_US =
    15'000'000; /* the core ends an attempt earlier, unless it is fetching */

static enum ls_rc put(struct ls_engine *e, const struct admin_request *w, struct ls_error *err)
{
    bool full;

    ls_mutex_lock(&e->mutex);
    full = e->admin.count == ADMIN_REQUESTS_MAX;
    if (!full) {
        e->admin.requests[e->admin.count++] = *w;
    }
    ls_mutex_unlock(&e->mutex);
    if (full) {
        return ls_error_set(err, LS_E_BUSY, "too many admin requests are pending: try again");
    }
    engine_wake_loop(e);
    return LS_OK;
}

static enum ls_rc force(struct ls_engine *e, enum ls_event_type event, const char *option,
                        struct ls_error *err)
{
    int64_t due_us = ls_clock_us() + FORCE_RESULT_US;

    ls_mutex_lock(&e->mutex);
    e->admin.force_ended = false;
    ls_mutex_unlock(&e->mutex);
    enum ls_rc rc = put(e, &(struct admin_request){.event = event}, err);
    if (rc != LS_OK) {
        return rc;
    }
    ls_mutex_lock(&e->mutex);
    while (!e->admin.force_ended && !e->closed &&
           ls_cond_wait_until(&e->state, &e->mutex, due_us)) {
    }
    if (e->closed) {
        rc = ls_error_set(err, LS_E_CLOSED, "%s: this node has left the cluster", option);
    } else if (!e->admin.force_ended) {
        rc = ls_error_set(err, LS_E_TIMEOUT,
                          "%s: this node is still fetching another member's commits. "
                          "Watch wsrep_cluster_status",
                          option);
    } else if (e->admin.force_failed) {
        rc = ls_error_set(err, LS_E_NOT_PRIMARY,
                          "%s has formed no primary component. The error log says why", option);
    }
    ls_mutex_unlock(&e->mutex);
    return rc;
}

enum ls_rc ls_engine_force_primary(struct ls_engine *e, struct ls_error *err)
{
    return force(e, LS_EV_FORCE_PRIMARY, "pc.bootstrap", err);
}

enum ls_rc ls_engine_take_over(struct ls_engine *e, struct ls_error *err)
{
    return force(e, LS_EV_TAKE_OVER, "cluster.take_over", err);
}

enum ls_rc ls_engine_switch_site(struct ls_engine *e, const struct ls_uuid *member,
                                 struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_SWITCH_SITE, .id = *member}, err);
}

enum ls_rc ls_engine_set_weight(struct ls_engine *e, uint8_t weight, struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_WEIGHT, .weight = weight}, err);
}

enum ls_rc ls_engine_raise_format(struct ls_engine *e, uint16_t format, struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_RAISE_FORMAT, .format = format}, err);
}

enum ls_rc ls_engine_evict(struct ls_engine *e, const struct ls_uuid *id, struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_EVICT, .id = *id}, err);
}

enum ls_rc ls_engine_forget(struct ls_engine *e, const struct ls_uuid *id, struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_FORGET, .id = *id}, err);
}

enum ls_rc ls_engine_remove(struct ls_engine *e, const struct ls_node_key *node,
                            struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_REMOVE, .id = node->id, .key = node->key},
               err);
}

enum ls_rc ls_engine_set_role(struct ls_engine *e, const struct ls_uuid *id, bool replica,
                              struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_ROLE, .id = *id, .replica = replica}, err);
}

enum ls_rc ls_engine_request_plan(struct ls_engine *e, const struct ls_plan_request *r,
                                  struct ls_error *err)
{
    return put(e, &(struct admin_request){.event = LS_EV_PLAN, .plan = *r}, err);
}

enum ls_rc ls_engine_change_peer(struct ls_engine *e, const char *addr, bool add,
                                 struct ls_error *err)
{
    struct admin_request w = {.kind = add ? ADMIN_ADD_PEER : ADMIN_REMOVE_PEER};

    if (strlen(addr) >= sizeof(w.addr)) {
        return ls_error_set(err, LS_E_INVAL, "the address '%s' is too long", addr);
    }
    strcpy(w.addr, addr);
    return put(e, &w, err);
}

static void end_force(struct ls_engine *e, bool failed)
{
    e->admin.forcing = false;
    ls_mutex_lock(&e->mutex);
    e->admin.force_ended = true;
    e->admin.force_failed = failed;
    ls_cond_broadcast(&e->state);
    ls_mutex_unlock(&e->mutex);
}

static void perform(struct ls_engine *e, const struct admin_request *w)
{
    struct ls_event ev = {.type = w->event};

    if (w->kind == ADMIN_ADD_PEER) {
        ls_net_know(e->net, w->addr);
        return;
    }
    if (w->kind == ADMIN_REMOVE_PEER) {
        ls_net_forget(e->net, w->addr);
        return;
    }
    if (w->event == LS_EV_WEIGHT) {
        ev.u.weight = w->weight;
    } else if (w->event == LS_EV_REMOVE) {
        ev.u.node = (struct ls_node_key){w->id, w->key};
    } else if (w->event == LS_EV_ROLE) {
        ev.u.role.id = w->id;
        ev.u.role.replica = w->replica;
    } else if (w->event == LS_EV_PLAN) {
        ev.u.plan = w->plan;
    } else if (w->event == LS_EV_RAISE_FORMAT) {
        ev.u.format = w->format;
    } else if (w->event == LS_EV_EVICT || w->event == LS_EV_FORGET ||
               w->event == LS_EV_SWITCH_SITE) {
        ev.u.id = w->id;
    }
    const bool forces = w->event == LS_EV_FORCE_PRIMARY || w->event == LS_EV_TAKE_OVER;
    char why[LS_ADVICE_SIZE];
    if (forces && engine_old_release_is_near(e, why)) {
        ls_error_log("Not forming a primary component: %s", why);
        end_force(e, true);
        return;
    }
    if (w->event == LS_EV_FORCE_PRIMARY) {
        engine_trust_leave_if_refused(e);
    }
    e->admin.forcing |= forces;
    engine_step(e, &ev);
}

/* A node that is primary already has what was asked for; deployment tools rely on that. */
static void report_force(struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (!st.forcing) {
        end_force(e, st.force_failed && !st.primary);
    }
}

void engine_admin_take(struct ls_engine *e)
{
    struct admin_request taken[ADMIN_REQUESTS_MAX];
    size_t count;

    ls_mutex_lock(&e->mutex);
    count = e->admin.count;
    for (size_t i = 0; i < count; i++) {
        taken[i] = e->admin.requests[i];
    }
    e->admin.count = 0;
    ls_mutex_unlock(&e->mutex);
    for (size_t i = 0; i < count; i++) {
        perform(e, &taken[i]);
    }
    if (e->admin.forcing) {
        report_force(e);
    }
}
