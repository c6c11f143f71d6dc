/* Collects what the peers answer for the decisions of gcomm/core/start.h, and enforces them.
 *
 * Any node with the cluster's name may connect, since clusters dial addresses that other nodes have
 * by now. But a node asks for admission only where its own configuration leads. Files that are not
 * provably at home bring members and addresses of the original's cluster: each of those counts only
 * once the configuration has led to it. */
#include "gcomm/engine/joining.h"

#include "gcomm/engine/forming.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/log/evidence.h"

#define FOREIGN_PATIENCE_US 5000000 /* the listed nodes may answer a moment later */

static const struct ls_config *current_config(const struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return st.config;
}

static void inherit(struct ls_engine *e, const struct ls_config *config)
{
    struct joining *j = &e->joining;

    j->inherited_count = 0;
    for (uint32_t i = 0; i < config->count && !e->plan.remembers; i++) {
        if (!ls_uuid_equal(&config->members[i].id, &e->identity.id)) {
            j->inherited[j->inherited_count].id = config->members[i].id;
            j->inherited[j->inherited_count++].incarnation = config->members[i].incarnation;
        }
    }
}

void engine_joining_start(struct ls_engine *e)
{
    e->joining.started_us = ls_clock_us();
    inherit(e, current_config(e));
    e->joining.inherits = e->joining.inherited_count > 0;
}

static bool is_inherited(const struct joining *j, const struct ls_member *m)
{
    for (uint32_t i = 0; i < j->inherited_count; i++) {
        if (ls_uuid_equal(&j->inherited[i].id, &m->id) &&
            j->inherited[i].incarnation == m->incarnation) {
            return true;
        }
    }
    return false;
}

void engine_joining_set_members(struct ls_engine *e, const struct ls_config *config)
{
    struct ls_config known = *config;

    for (uint32_t i = 0; i < known.count; i++) {
        if (is_inherited(&e->joining, &known.members[i])) {
            known.members[i].addr[0] = '\0';
        }
    }
    ls_net_set_members(e->net, &known);
}

/* ---- rule 34 ---- */

static struct ls_start_peer describe(struct ls_engine *e, struct engine_peer *p,
                                     const struct ls_config *config)
{
    const struct ls_member *m = ls_config_find(config, &p->id);

    p->listed = p->listed || ls_net_is_listed(e->net, &p->id);
    return (struct ls_start_peer){
        .vouches = p->listed || (m != NULL && !is_inherited(&e->joining, m)),
        .group = p->group,
        .epoch_id = p->epoch_id,
    };
}

static bool is_at_home(const struct ls_engine *e)
{
    return e->plan.remembers || e->welcomed;
}

static bool leads_to(struct ls_engine *e, struct engine_peer *p)
{
    const struct ls_config *config = current_config(e);
    struct ls_start_peer known[PEERS_MAX + 1];
    const struct ls_start_peer peer = describe(e, p, config);

    known[0] = (struct ls_start_peer){is_at_home(e), config->group, config->epoch_id};
    for (size_t i = 0; i < e->peer_count; i++) {
        known[i + 1] = describe(e, &e->peers[i], config);
    }
    return ls_start_leads_to(&peer, known, e->peer_count + 1);
}

bool engine_joining_may_send(struct ls_engine *e, const struct ls_uuid *to,
                             const struct ls_msg *msg)
{
    struct engine_peer *p = msg->type == LS_MSG_JOIN ? engine_peers_find(e, to) : NULL;

    if (msg->type == LS_MSG_JOIN && !ls_forming_may_join(&e->forming.rule)) {
        return false;
    }
    if (p == NULL || leads_to(e, p)) {
        return true;
    }
    if (!p->foreign_logged && !ls_uuid_is_zero(&p->group) &&
        e->now_us - p->announced_us >= FOREIGN_PATIENCE_US) {
        p->foreign_logged = true;
        ls_info("Not joining %s at %s (cluster state UUID %s): it has this cluster's name, but "
                "wsrep_cluster_address does not lead to its cluster. If that is the right one, add "
                "its address there%s",
                p->name, p->addr, LS_UUID_STR(&p->group),
                ls_uuid_equal(&p->group, &current_config(e)->group)
                    ? ". If it runs on a copy of this cluster's data, stop it, and restart this "
                      "node if it still waits"
                    : "");
    }
    return false;
}

/* A bootstrapped copy has this cluster's state UUID and a later epoch. Its entries contradict the
 * log, so the core would discard the database. Its epoch still counts (rule 17), because it may be
 * the cluster that an operator has chosen. */
static bool is_foreign_leader(struct ls_engine *e, const struct ls_uuid *id)
{
    struct engine_peer *p = engine_peers_find(e, id);

    return p != NULL && !p->listed && !ls_uuid_is_zero(&p->epoch_id) &&
           !ls_uuid_equal(&p->epoch_id, &e->identity.epoch_id) &&
           ls_uuid_equal(&p->group, &current_config(e)->group) && !leads_to(e, p);
}

/* ---- rule 35 ---- */

/* The admission would replace the log, and then the database. False: this node has left instead. */
static bool may_be_replaced(struct ls_engine *e, const struct ls_msg *m)
{
    const struct ls_config *config = m->u.welcome.config;
    const struct ls_member *me = ls_config_find(config, &e->identity.id);
    const struct ls_start_answer answer = {
        .joined = {config->group, m->u.welcome.joined_pos.seqno},
        .epoch_id = config->epoch_id,
        .diverged = (m->flags & LS_WELCOME_DIVERGED) != 0 &&
                    ls_uuid_equal(&config->group, &current_config(e)->group),
        .lineage = (m->flags & LS_WELCOME_LINEAGE) != 0 ? m->u.welcome.lineage : 0,
        .lacks_commit = (m->flags & LS_WELCOME_LACKS_COMMIT) != 0,
    };
    struct ls_core_params params;
    struct ls_start_plan plan;

    ls_mutex_lock(&e->mutex);
    params = e->params;
    ls_mutex_unlock(&e->mutex);
    if (m->u.welcome.from_log || (m->flags & LS_WELCOME_VOTER) != 0 || me == NULL ||
        me->incarnation != e->identity.incarnation || !e->guarded || e->open ||
        params.ignore_quorum || params.ignore_sb) {
        return true;
    }
    /* After an admission the log may have been replaced, and the position is of the one before. */
    int64_t position = e->plan.log_usable && !e->welcomed ? e->position.seqno : LS_SEQNO_UNDEFINED;
    ls_start_welcomed(&e->evidence, &answer, ls_evidence_committed(e->log, position),
                      e->plan.offers_view && !e->welcomed, &plan);
    engine_recovery_log_plan(&plan);
    if (plan.action != LS_START_REFUSE) {
        return true;
    }
    ls_mutex_lock(&e->identity_mutex);
    e->identity.refused_seqno = plan.position.seqno;
    ls_mutex_unlock(&e->identity_mutex);
    (void)engine_recovery_write_identity(e);
    engine_finish(e, "commits that only this node has would be lost, see above");
    return false;
}

bool engine_joining_may_receive(struct ls_engine *e, const struct ls_uuid *from,
                                const struct ls_msg *msg)
{
    bool replaces = msg->type == LS_MSG_WELCOME;

    if (msg->type == LS_MSG_APPEND && is_foreign_leader(e, from)) {
        return false;
    }
    if (is_at_home(e) && !replaces && msg->type != LS_MSG_EPOCH) {
        return true;
    }
    struct engine_peer *p = engine_peers_find(e, from);
    if (p == NULL || e->left) {
        return true;
    }
    if (msg->type == LS_MSG_EPOCH) {
        p->announced_us = ls_uuid_is_zero(&p->group) ? e->now_us : p->announced_us;
        p->group = msg->u.epoch.group;
        p->epoch_id = msg->u.epoch.epoch_id;
        return true;
    }
    /* A copy may have its original's member id, and must not vote in its place. */
    if (!is_at_home(e) && e->joining.inherits && !e->bootstrap.requested && !leads_to(e, p)) {
        return false;
    }
    return !replaces || may_be_replaced(e, msg);
}

/* ---- settling ---- */

/* A cluster that has resumed from cloned disks has members of the original for some seconds. The
 * members that run are found by gossip. */
void engine_joining_welcomed(struct ls_engine *e, const struct ls_config *config,
                             uint64_t joined_index)
{
    if (!e->welcomed) {
        e->joining.joined_index = joined_index;
        inherit(e, config);
    }
}

static void confirm_inherited(struct ls_engine *e)
{
    struct joining *j = &e->joining;
    const struct ls_config *config = current_config(e);

    for (uint32_t i = j->inherited_count; i-- > 0;) {
        struct engine_peer *p = engine_peers_find(e, &j->inherited[i].id);
        const struct ls_member *m = ls_config_find(config, &j->inherited[i].id);
        bool gone = e->welcomed && (m == NULL || !is_inherited(j, m));

        /* The same process: its address in the log is the one that it has. */
        if (gone || (p != NULL && p->up && p->incarnation == j->inherited[i].incarnation &&
                     leads_to(e, p))) {
            j->inherited[i] = j->inherited[--j->inherited_count];
            e->config_dirty = true;
        }
    }
}

/* Until the log ends in members that count, the next start must find the files as foreign as this
 * one did. */
static void settle(struct ls_engine *e)
{
    struct joining *j = &e->joining;

    confirm_inherited(e);
    if (!e->welcomed || j->inherited_count > 0 ||
        (j->inherits && e->last_appended < j->joined_index)) {
        return;
    }
    j->settled = true;
    ls_mutex_lock(&e->identity_mutex);
    e->identity.home = e->evidence.home;
    e->identity.refused_seqno = 0;
    ls_mutex_unlock(&e->identity_mutex);
    (void)engine_recovery_write_identity(e);
}

/* ---- the port of an empty node ---- */

static bool has_found_cluster(const struct ls_engine *e)
{
    bool found = e->welcomed || e->bootstrap.requested || ls_log_last(e->log).index > 0;

    for (size_t i = 0; i < e->peer_count; i++) {
        found = found || !ls_uuid_is_zero(&e->peers[i].group);
    }
    return found;
}

/* Deployment tools (puppet-galera) take an open port for a running cluster, and bootstrap only when
 * all are closed, as they are once Galera has timed out. This node only needs to dial. */
static void update_port(struct ls_engine *e)
{
    struct joining *j = &e->joining;
    struct ls_error err = {0};
    bool idle = e->opt.idle_port_us > 0 && e->now_us - j->started_us >= e->opt.idle_port_us &&
                e->position.seqno < 0 && !has_found_cluster(e) && !engine_forming_is_active(e);

    if (idle == j->port_closed) {
        return;
    }
    j->port_closed = idle;
    if (idle) {
        ls_info("This node is empty and has found no cluster. It closes its port, which would look "
                "like a running cluster, and keeps dialling the nodes in wsrep_cluster_address");
        ls_net_close_port(e->net);
    } else if (ls_net_listen(e->net, NULL, &err) != LS_OK) {
        engine_finish(e, err.text);
    }
}

void engine_joining_tick(struct ls_engine *e)
{
    if (!e->left && !e->joining.settled) {
        update_port(e);
        settle(e);
    }
}
