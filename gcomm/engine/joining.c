/* Collects what the peers answer for the decisions of gcomm/core/gate.h and start_peers.h, and
 * enforces them.
 *
 * Any node with the cluster's name may connect, since clusters dial addresses that other nodes have
 * by now. But a node asks for admission only where its own configuration or its own log leads. */
#include "gcomm/engine/joining.h"

#include "gcomm/core/gate.h"
#include "gcomm/engine/forming.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/old_release.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/engine/restart.h"
#include "gcomm/log/evidence.h"

#include <string.h>

constexpr int64_t FOREIGN_PATIENCE_US = 5'000'000; /* the listed nodes may answer a moment later */
constexpr int64_t ANNOUNCE_US = 500'000; /* a peer announces its epoch as soon as it is connected */
constexpr int64_t LIST_LIMIT_US = 10'000'000; /* a name server may never answer */
constexpr int64_t SILENT_US = 5'000'000;      /* an idle connection carries a PING every second */
constexpr int64_t UPDATE_US = 200'000;
constexpr int64_t TELL_US = 1'000'000;

static const struct ls_config *current_config(const struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return st.config;
}

void engine_joining_start(struct ls_engine *e)
{
    e->joining.started_us = e->joining.open_us = ls_clock_us();
    engine_old_release_update(e);
    ls_start_peers_init(&e->joining.rule, &e->evidence, &e->plan, &e->identity.id,
                        current_config(e));
}

void engine_joining_set_members(struct ls_engine *e, const struct ls_config *config)
{
    struct ls_config known = *config;

    ls_start_peers_filter(&e->joining.rule, &known);
    ls_net_set_members(e->net, &known);
    ls_net_set_missing(e->net, &known);
}

/* ---- the facts ---- */

struct scene {
    struct ls_gate gate;
    struct ls_start_peer peers[PEERS_MAX]; /* in the order of the engine's */
};

/* The nodes of an earlier release may have gone on without this one, in a later epoch (rule 27). */
static bool may_meet_old_release(const struct ls_engine *e)
{
    char why[LS_ADVICE_SIZE];

    return engine_old_release_is_outdated(e) &&
           (e->joining.tried_us == 0 || engine_old_release_is_near(e, why));
}

static void describe(struct ls_engine *e, struct scene *s)
{
    const struct joining *j = &e->joining;
    struct ls_gate *g = &s->gate;

    *g = (struct ls_gate){.rule = &j->rule,
                          .bootstraps = e->bootstrap.requested,
                          .stays_empty = !ls_forming_may_join(&e->forming.rule),
                          .removed = e->trust.refused_us != 0,
                          .has_source = engine_restart_has_source(e),
                          .old_release = may_meet_old_release(e),
                          .declined = j->declined};
    ls_core_get_status(e->core, &g->core);
    g->now = (struct ls_start_scene){.config = g->core.config,
                                     .peers = s->peers,
                                     .count = e->peer_count,
                                     .superseded = g->core.superseded,
                                     .was_primary = e->was_primary,
                                     .list_tried =
                                         j->tried_us != 0 && e->now_us - j->tried_us >= ANNOUNCE_US,
                                     .waiting_us = e->now_us - j->open_us};
    for (size_t i = 0; i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];

        p->listed = p->listed || ls_net_is_listed(e->net, &p->id);
        s->peers[i] = (struct ls_start_peer){.id = p->id,
                                             .incarnation = p->incarnation,
                                             .up = p->up,
                                             .listed = p->listed,
                                             .addr = p->addr,
                                             .primary = p->primary,
                                             .silent = p->silent,
                                             .group = p->group,
                                             .epoch_id = p->epoch_id,
                                             .known_us = e->now_us - p->announced_us};
    }
}

/* p may be NULL. */
static const struct ls_start_peer *in_scene(const struct ls_engine *e, const struct scene *s,
                                            const struct engine_peer *p)
{
    static const struct ls_start_peer unknown = {.addr = ""};

    return p != NULL ? &s->peers[p - e->peers] : &unknown;
}

/* ---- rule 34 ---- */

bool engine_joining_is_wary(const struct ls_engine *e)
{
    return ls_start_peers_is_wary(&e->joining.rule) && !e->bootstrap.requested;
}

bool engine_joining_ignores(struct ls_engine *e, const struct ls_uuid *peer)
{
    struct scene s;

    describe(e, &s);
    return ls_gate_ignores(&s.gate, in_scene(e, &s, engine_peers_find(e, peer)));
}

static void log_unlisted(struct ls_engine *e, const struct scene *s, struct engine_peer *p)
{
    if (p->foreign_logged || ls_uuid_is_zero(&p->group) ||
        e->now_us - p->announced_us < FOREIGN_PATIENCE_US ||
        ls_start_peers_leads_to(s->gate.rule, &s->gate.now, in_scene(e, s, p))) {
        return;
    }
    p->foreign_logged = true;
    ls_info("Not joining %s at %s (cluster state UUID %s): it has this cluster's name, but "
            "wsrep_cluster_address does not lead to its cluster. If that is the right one, add "
            "its address there and restart this node%s",
            p->name, p->addr, LS_UUID_STR(&p->group),
            ls_uuid_equal(&p->group, &s->gate.now.config->group)
                ? ". If it runs on a copy of this cluster's data, stop it, and restart this "
                  "node if it still waits"
                : "");
}

static bool ask_gate_to_send(struct ls_engine *e, struct engine_peer *p, uint8_t type)
{
    struct scene s;

    describe(e, &s);
    if (type == LS_MSG_JOIN && p != NULL && !s.gate.stays_empty) {
        log_unlisted(e, &s, p);
    }
    return ls_gate_may_send(&s.gate, in_scene(e, &s, p), type);
}

bool engine_joining_may_send(struct ls_engine *e, const struct ls_uuid *to,
                             const struct ls_msg *msg)
{
    return ls_gate_is_routine(e->open, false, msg->type) ||
           ask_gate_to_send(e, engine_peers_find(e, to), msg->type);
}

/* ---- rule 35 ---- */

static int64_t committed(void *ctx, int64_t shown)
{
    return ls_evidence_committed(ctx, shown);
}

static struct ls_gate_welcome describe_welcome(struct ls_engine *e, const struct ls_uuid *from,
                                               const struct ls_msg *m)
{
    const struct ls_member *other = ls_gate_find_double(m->u.welcome.config, &e->identity.id);
    const int64_t dialled_us = e->joining.own_dialled_us;

    ls_mutex_lock(&e->mutex);
    const bool ignores_quorum = e->params.ignore_quorum || e->params.ignore_sb;
    ls_mutex_unlock(&e->mutex);
    return (struct ls_gate_welcome){
        .msg = m,
        .ev = &e->evidence,
        .plan = &e->plan,
        .incarnation = e->identity.incarnation,
        .guarded = e->guarded || e->opt.no_data,
        .was_early = e->was_early,
        .ignores_quorum = ignores_quorum,
        .leader_is_older = ls_net_peer_version(e->net, from) != LS_WIRE_VERSION_MAX,
        .at_own_address = other != NULL ? ls_net_find_node(e->net, other->addr) : ls_uuid_zero,
        .dialled_us = dialled_us != 0 ? e->now_us - dialled_us : 0,
        .base_seqno = ls_log_base(e->log).seqno,
        .recent_base = ls_log_recent_base(e->log).seqno,
        .committed = committed,
        .ctx = e->log};
}

/* The cluster's seqno rises, and a later start must refuse again. */
static void record_refusal(struct ls_engine *e, const struct ls_start_plan *plan)
{
    ls_mutex_lock(&e->identity_mutex);
    e->identity.refused_seqno = plan->position.seqno;
    ls_mutex_unlock(&e->identity_mutex);
    (void)engine_recovery_write_identity(e);
}

/* False: the admission is ignored, and this node asks again, waits or has left. */
static bool accept_welcome(struct ls_engine *e, const struct scene *s, const struct ls_uuid *from,
                           const struct ls_msg *m)
{
    const struct ls_gate_welcome welcome = describe_welcome(e, from, m);
    const struct ls_config *config = m->u.welcome.config;
    const struct ls_member *other = ls_gate_find_double(config, &e->identity.id);
    struct joining *j = &e->joining;
    struct ls_start_plan plan;

    switch (ls_gate_judge(&s->gate, &welcome, &plan)) {
    case LS_GATE_ACCEPT:
        engine_recovery_log_plan(&plan);
        return true;
    case LS_GATE_IGNORE:
        break;
    case LS_GATE_DIAL_SELF:
        if (j->own_dialled_us == 0) {
            j->own_dialled_us = e->now_us;
            ls_net_know(e->net, other->addr);
        }
        break;
    case LS_GATE_ADDRESS_TAKEN:
        ls_error_log("Not joining the cluster: this node announces the address %s, where the "
                     "member %s is running. If this machine is a clone of that one, give it its "
                     "own wsrep_node_address and wsrep_node_name, and start it again",
                     other->addr, other->name);
        engine_finish(e, "another member has this node's address, see above");
        break;
    case LS_GATE_OUTDATED:
        engine_old_release_leave(e, config->format);
        break;
    case LS_GATE_AWAIT_OTHER:
        record_refusal(e, &plan);
        break;
    case LS_GATE_STAY_OUT:
        record_refusal(e, &plan);
        engine_recovery_log_plan(&plan);
        j->declined = config->epoch_id;
        j->declined_seqno = plan.position.seqno;
        e->progress_us = e->now_us;
        engine_step(e, &(struct ls_event){.type = LS_EV_DECLINED, .u.id = *from});
        break;
    case LS_GATE_LEAVE:
        record_refusal(e, &plan);
        engine_recovery_log_plan(&plan);
        engine_finish(e, "commits that only this node has would be lost, see above");
        break;
    }
    return false;
}

static bool ask_gate_to_receive(struct ls_engine *e, const struct ls_uuid *from,
                                const struct engine_peer *p, const struct ls_msg *msg)
{
    struct scene s;

    describe(e, &s);
    return ls_gate_may_receive(&s.gate, in_scene(e, &s, p), msg->type) &&
           (msg->type != LS_MSG_WELCOME || e->left || accept_welcome(e, &s, from, msg));
}

bool engine_joining_may_receive(struct ls_engine *e, const struct ls_uuid *from,
                                const struct ls_msg *msg)
{
    struct engine_peer *p = engine_peers_find(e, from);

    if (p != NULL && msg->type == LS_MSG_EPOCH) {
        p->announced_us = ls_uuid_is_zero(&p->group) ? e->now_us : p->announced_us;
        p->group = msg->u.epoch.group;
        p->epoch_id = msg->u.epoch.epoch_id;
        p->primary = msg->u.epoch.primary != 0;
    }
    const bool foreign = p == NULL || !ls_uuid_equal(&p->epoch_id, &e->identity.epoch_id);
    return ls_gate_is_routine(e->open, foreign, msg->type) || ask_gate_to_receive(e, from, p, msg);
}

/* ---- rule 74 ---- */

bool engine_joining_is_own_address(struct ls_engine *e, const struct engine_peer *p)
{
    struct scene s;

    describe(e, &s);
    return ls_start_peers_is_own_address(s.gate.rule, s.gate.now.config, in_scene(e, &s, p));
}

const struct engine_peer *engine_joining_rival(struct ls_engine *e)
{
    struct scene s;

    describe(e, &s);
    const struct ls_start_peer *rival = ls_start_peers_rival(s.gate.rule, &s.gate.now);
    return rival != NULL ? &e->peers[rival - s.peers] : NULL;
}

void engine_joining_update_abstention(struct ls_engine *e)
{
    struct ls_event ev = {.type = LS_EV_ABSTAIN};

    if (!e->open) {
        struct scene s;

        describe(e, &s);
        ev.u.abstains = ls_start_peers_abstains(s.gate.rule, &s.gate.now);
    }
    if (ev.u.abstains != e->joining.abstains) {
        e->joining.abstains = ev.u.abstains;
        engine_step(e, &ev);
    }
}

/* The connection to a frozen process, or to a machine without power, stays up for minutes. */
static void note_silence(struct ls_engine *e)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];
        struct ls_net_link link;

        if (p->up && ls_net_get_link(e->net, &p->id, &link) &&
            link.received_bytes != p->heard_bytes) {
            p->heard_bytes = link.received_bytes;
            p->heard_us = e->now_us;
        }
        p->silent = e->now_us - p->heard_us > SILENT_US;
    }
}

/* ---- settling ---- */

void engine_joining_welcomed(struct ls_engine *e, const struct ls_config *config,
                             uint64_t joined_index)
{
    ls_start_peers_welcomed(&e->joining.rule, config, joined_index);
    e->joining.declined = ls_uuid_zero;
    bool early = e->opt.params.commit_early != 0;

    /* The database is now proven, or marked for an SST, and the member id is final. */
    if (e->identity.ahead.term != 0 || e->identity.commits_early != early ||
        !ls_uuid_is_zero(&e->identity.stored_id)) {
        ls_mutex_lock(&e->identity_mutex);
        e->identity.stored_id = ls_uuid_zero;
        e->identity.ahead = (struct ls_ahead){};
        e->identity.commits_early = early;
        ls_mutex_unlock(&e->identity_mutex);
        (void)engine_recovery_write_identity(e);
    }
}

static void note_times(struct ls_engine *e)
{
    struct joining *j = &e->joining;

    if (j->tried_us == 0 &&
        (e->now_us - j->started_us >= LIST_LIMIT_US || ls_net_has_tried(e->net))) {
        j->tried_us = e->now_us;
    }
    j->open_us = e->open ? e->now_us : j->open_us;
}

static void note_twins(struct ls_engine *e)
{
    struct scene s;

    describe(e, &s);
    for (size_t i = 0; i < e->peer_count; i++) {
        ls_net_set_gives_way(e->net, &e->peers[i].id, ls_gate_is_twin(&s.gate, &s.peers[i]));
    }
}

/* Until the log ends in members that count, the next start must find the files as foreign as this
 * one did. */
static void settle(struct ls_engine *e)
{
    struct joining *j = &e->joining;
    bool fell_back = j->rule.falls_back;
    struct scene s;

    describe(e, &s);
    if (ls_start_peers_update(&j->rule, &s.gate.now)) {
        e->config_dirty = true;
    }
    if (fell_back && !j->rule.falls_back) {
        ls_info("wsrep_cluster_address leads to no other cluster, so this node looks for the one "
                "that it was last in");
    }
    if (j->settled ? memcmp(&e->identity.met, &j->rule.met, sizeof(j->rule.met)) == 0
                   : !ls_start_peers_is_settled(&j->rule, e->last_appended)) {
        return;
    }
    ls_mutex_lock(&e->identity_mutex);
    if (!j->settled) {
        e->identity.home = e->evidence.home;
        e->identity.refused_seqno = 0;
    }
    e->identity.met = j->rule.met;
    ls_mutex_unlock(&e->identity_mutex);
    j->settled = true;
    (void)engine_recovery_write_identity(e);
}

/* ---- rule 53 ---- */

static void tell_missing(struct ls_engine *e)
{
    if (!e->welcomed || current_config(e)->missing_count == 0) {
        return;
    }
    struct ls_config known = *current_config(e);

    ls_start_peers_filter(&e->joining.rule, &known);
    for (uint32_t i = 0; i < known.count; i++) {
        const struct ls_uuid *to = &known.members[i].id;

        for (uint32_t k = 0; k < known.missing_count; k++) {
            if (known.missing[k].addr[0] != '\0') {
                (void)ls_net_send_signal(e->net, to, LS_SIGNAL_EXPECTS,
                                         ls_start_address_hash(known.missing[k].addr));
            }
        }
    }
}

void engine_joining_told(struct ls_engine *e, const struct ls_uuid *from, uint64_t address)
{
    if (ls_start_peers_told(&e->joining.rule, current_config(e), from, (uint32_t)address)) {
        e->config_dirty = true;
    }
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
    struct ls_error err = {};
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
    struct joining *j = &e->joining;

    note_times(e);
    engine_old_release_update(e);
    if (!e->left && !j->settled) {
        update_port(e);
    }
    if (!e->left && (!j->settled || e->now_us >= j->update_us)) {
        j->update_us = e->now_us + UPDATE_US;
        settle(e);
        note_twins(e);
        note_silence(e);
    }
    engine_joining_update_abstention(e);
    if (!e->left && e->now_us >= j->tell_us) {
        j->tell_us = e->now_us + TELL_US;
        tell_missing(e);
    }
}
