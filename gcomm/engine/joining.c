/* Collects what the peers answer for the decisions of gcomm/core/start.h and start_peers.h, and
 * enforces them.
 *
 * Any node with the cluster's name may connect, since clusters dial addresses that other nodes have
 * by now. But a node asks for admission only where its own configuration or its own log leads. */
#include "gcomm/engine/joining.h"

#include "gcomm/engine/forming.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/old_release.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/recovery.h"
#include "gcomm/log/evidence.h"

#include <string.h>

#define FOREIGN_PATIENCE_US 5000000 /* the listed nodes may answer a moment later */
#define ANNOUNCE_US 500000          /* a peer announces its epoch as soon as it is connected */
#define LIST_LIMIT_US 10000000      /* a name server may never answer */
#define OWN_DIAL_US 3000000         /* behind NAT, its own address may lead nowhere */
#define UPDATE_US 200000
#define TELL_US 1000000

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

/* ---- rule 34 ---- */

struct scene {
    struct ls_start_scene now;
    struct ls_start_peer peers[PEERS_MAX]; /* in the order of the engine's */
};

static void describe(struct ls_engine *e, struct scene *s)
{
    const struct joining *j = &e->joining;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    s->now = (struct ls_start_scene){.config = st.config,
                                     .peers = s->peers,
                                     .count = e->peer_count,
                                     .superseded = st.superseded,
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
                                             .group = p->group,
                                             .epoch_id = p->epoch_id};
    }
}

static bool leads_to(struct ls_engine *e, const struct engine_peer *p)
{
    struct scene s;

    describe(e, &s);
    return ls_start_peers_leads_to(&e->joining.rule, &s.now, &s.peers[p - e->peers]);
}

static bool may_ask(struct ls_engine *e, const struct engine_peer *p)
{
    struct scene s;

    describe(e, &s);
    return ls_start_peers_may_ask(&e->joining.rule, &s.now, &s.peers[p - e->peers]);
}

static bool awaits_other(struct ls_engine *e, const struct ls_config *lacking)
{
    struct scene s;

    describe(e, &s);
    return ls_start_peers_awaits_other(&e->joining.rule, &s.now, lacking);
}

bool engine_joining_is_wary(const struct ls_engine *e)
{
    return ls_start_peers_is_wary(&e->joining.rule) && !e->bootstrap.requested;
}

bool engine_joining_ignores(struct ls_engine *e, const struct ls_uuid *peer)
{
    const struct engine_peer *p = engine_joining_is_wary(e) ? engine_peers_find(e, peer) : NULL;

    return p != NULL && !leads_to(e, p);
}

/* Until the peer has announced its epoch, the core names what may be an early entry as its last
 * commit, and rule 35 would refuse the SST that rule 57 asks for. The JOIN is repeated. */
static bool is_premature(const struct ls_engine *e, const struct engine_peer *p,
                         const struct ls_msg *join)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return e->was_early && ls_uuid_is_zero(&p->epoch_id) && (join->flags & LS_JOIN_COMMIT) != 0 &&
           join->u.join.last_commit.index > st.commit;
}

/* Rule 27. The nodes of an earlier release may have gone on without this one, in a later epoch. */
static bool may_campaign(struct ls_engine *e)
{
    char why[LS_ADVICE_SIZE];

    return !engine_old_release_is_outdated(e) ||
           (e->joining.tried_us != 0 && !engine_old_release_is_near(e, why));
}

bool engine_joining_may_send(struct ls_engine *e, const struct ls_uuid *to,
                             const struct ls_msg *msg)
{
    struct engine_peer *p = msg->type == LS_MSG_JOIN ? engine_peers_find(e, to) : NULL;

    if ((msg->type == LS_MSG_JOIN && !ls_forming_may_join(&e->forming.rule)) ||
        (msg->type == LS_MSG_VOTE_REQ && !may_campaign(e))) {
        return false;
    }
    if (p == NULL) {
        /* Silence shows the peer that this node does not count for its quorum. */
        return msg->type == LS_MSG_EPOCH || !engine_joining_ignores(e, to);
    }
    if (leads_to(e, p)) {
        return may_ask(e, p) && !is_premature(e, p, msg);
    }
    if (p->foreign_logged || p->listed || ls_uuid_is_zero(&p->group) ||
        e->now_us - p->announced_us < FOREIGN_PATIENCE_US) {
        return false;
    }
    p->foreign_logged = true;
    ls_info("Not joining %s at %s (cluster state UUID %s): it has this cluster's name, but "
            "wsrep_cluster_address does not lead to its cluster. If that is the right one, add "
            "its address there and restart this node%s",
            p->name, p->addr, LS_UUID_STR(&p->group),
            ls_uuid_equal(&p->group, &current_config(e)->group)
                ? ". If it runs on a copy of this cluster's data, stop it, and restart this "
                  "node if it still waits"
                : "");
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

static int64_t newest_commit(struct ls_engine *e, int64_t position)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return ls_start_newest_commit(&e->evidence, ls_evidence_committed(e->log, position),
                                  ls_log_recent_base(e->log).seqno, st.database_seqno, e->welcomed);
}

/* Rule 50. It holds for an IST too, which truncates what this log does not know to be committed. */
static bool is_left_out(struct ls_engine *e, const struct ls_start_answer *answer,
                        struct ls_start_plan *plan)
{
    struct ls_start_evidence ev = e->evidence;
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    /* It has discarded its log, and the former identity knew the epoch. */
    if (st.config->count == 0) {
        ev.files.base_seqno = e->plan.set_aside ? ev.files.base_seqno : e->position.seqno;
        return e->plan.offers_view && answer->lineage != LS_LINEAGE_PROVEN &&
               ls_uuid_equal(&e->position.uuid, &answer->joined.uuid) &&
               ls_start_taken_over(&ev, answer, ev.files.member_rank,
                                   e->plan.set_aside ? ev.files.last_commit : e->position.seqno,
                                   plan);
    }
    uint64_t rank = ls_epoch_rank(st.config->epoch, &st.config->epoch_id);
    if (!ls_uuid_equal(&st.config->group, &answer->joined.uuid) ||
        !ls_rank_supersedes(answer->rank, rank)) {
        return false;
    }
    int64_t last =
        st.database_seqno > st.last.seqno ? st.database_seqno : newest_commit(e, INT64_MAX);
    ev.files.base_seqno = ls_log_base(e->log).seqno;
    return ls_start_taken_over(&ev, answer, rank, last, plan);
}

/* The admission would replace the log, and then the database. False: this node has left instead, or
 * waits for the component that has its commits. */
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
        .rank = ls_epoch_rank(config->epoch, &config->epoch_id),
        .takeover = config->takeover,
        .continued = m->u.welcome.from_log ? m->u.welcome.base.seqno : 0,
    };
    struct ls_core_params params;
    struct ls_start_plan plan;

    ls_mutex_lock(&e->mutex);
    params = e->params;
    ls_mutex_unlock(&e->mutex);
    if ((m->flags & LS_WELCOME_VOTER) != 0 || me == NULL ||
        me->incarnation != e->identity.incarnation || !e->guarded || e->open) {
        return true;
    }
    if (!is_left_out(e, &answer, &plan)) {
        if (m->u.welcome.from_log || params.ignore_quorum || params.ignore_sb) {
            return true;
        }
        /* After an admission the log may have been replaced, and the position is of the one before.
         */
        bool shown = e->plan.log_usable && !e->welcomed;
        /* Rule 57: an early commit that its own epoch lacks was never acknowledged. */
        bool early = e->was_early && ls_uuid_equal(&config->epoch_id, &current_config(e)->epoch_id);
        int64_t position = shown && !early ? e->position.seqno : LS_SEQNO_UNDEFINED;
        ls_start_welcomed(&e->evidence, &answer, newest_commit(e, position),
                          ls_start_is_by_view(&e->plan, &answer) && !e->welcomed, &plan);
    }
    if (plan.action != LS_START_REFUSE) {
        engine_recovery_log_plan(&plan);
        return true;
    }
    ls_mutex_lock(&e->identity_mutex);
    e->identity.refused_seqno = plan.position.seqno;
    ls_mutex_unlock(&e->identity_mutex);
    (void)engine_recovery_write_identity(e);
    if (!awaits_other(e, config)) {
        engine_recovery_log_plan(&plan);
        engine_finish(e, "commits that only this node has would be lost, see above");
    }
    return false;
}

/* Another member with this node's address; NULL if there is none. */
static const struct ls_member *find_double(const struct ls_engine *e, const struct ls_config *c)
{
    const struct ls_member *me = ls_config_find(c, &e->identity.id);

    for (uint32_t i = 0; me != NULL && me->addr[0] != '\0' && i < c->count; i++) {
        if (&c->members[i] != me && strcmp(c->members[i].addr, me->addr) == 0) {
            return &c->members[i];
        }
    }
    return NULL;
}

/* A donor would send this node's SST to that member. But it may be this node's former self, or each
 * node may have guessed the same local address, so the address is dialled. False: the admission is
 * ignored, and this node asks again or has left. */
static bool has_own_address(struct ls_engine *e, const struct ls_config *config)
{
    const struct ls_member *m = e->welcomed || e->opt.no_data ? NULL : find_double(e, config);
    struct joining *j = &e->joining;

    if (m == NULL) {
        return true;
    }
    const struct ls_uuid there = ls_net_find_node(e->net, m->addr);
    if (ls_uuid_equal(&there, &m->id)) {
        ls_error_log("Not joining the cluster: this node announces the address %s, where the "
                     "member %s is running. If this machine is a clone of that one, give it its "
                     "own wsrep_node_address and wsrep_node_name, and start it again",
                     m->addr, m->name);
        engine_finish(e, "another member has this node's address, see above");
        return false;
    }
    if (ls_uuid_is_zero(&there) && j->own_dialled_us == 0) {
        j->own_dialled_us = e->now_us;
        ls_net_know(e->net, m->addr);
    }
    return !ls_uuid_is_zero(&there) || e->now_us - j->own_dialled_us >= OWN_DIAL_US;
}

bool engine_joining_may_receive(struct ls_engine *e, const struct ls_uuid *from,
                                const struct ls_msg *msg)
{
    if (msg->type == LS_MSG_APPEND && is_foreign_leader(e, from)) {
        return false;
    }
    if (msg->type != LS_MSG_WELCOME && msg->type != LS_MSG_EPOCH) {
        return !engine_joining_ignores(e, from);
    }
    struct engine_peer *p = engine_peers_find(e, from);
    if (p == NULL || e->left) {
        return true;
    }
    if (msg->type == LS_MSG_EPOCH) {
        p->announced_us = ls_uuid_is_zero(&p->group) ? e->now_us : p->announced_us;
        p->group = msg->u.epoch.group;
        p->epoch_id = msg->u.epoch.epoch_id;
        p->primary = msg->u.epoch.primary != 0;
        return true;
    }
    return !engine_joining_ignores(e, from) && engine_old_release_may_admit(e, from, msg) &&
           has_own_address(e, msg->u.welcome.config) && may_be_replaced(e, msg);
}

/* ---- settling ---- */

void engine_joining_welcomed(struct ls_engine *e, const struct ls_config *config,
                             uint64_t joined_index)
{
    ls_start_peers_welcomed(&e->joining.rule, config, joined_index);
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

/* A process that is primary without this component's admission must not keep out the member whose
 * id it has. */
static void note_twins(struct ls_engine *e)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];
        const struct ls_member *m = ls_config_find(current_config(e), &p->id);

        ls_net_set_gives_way(e->net, &p->id,
                             e->open && p->primary &&
                                 (m == NULL || m->incarnation != p->incarnation));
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
    if (ls_start_peers_update(&j->rule, &s.now)) {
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
    }
    if (!e->left && e->now_us >= j->tell_us) {
        j->tell_us = e->now_us + TELL_US;
        tell_missing(e);
    }
}
