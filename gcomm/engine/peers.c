/* Handles the network's callbacks (peers, messages, chunks), and logs what a non-primary node waits
 * for. */
#include "gcomm/engine/peers.h"

#include "gcomm/engine/batching.h"
#include "gcomm/engine/bootstrap.h"
#include "gcomm/engine/bulk_recv.h"
#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/flow.h"
#include "gcomm/engine/forming.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/old_release.h"
#include "gcomm/engine/peer_applied.h"
#include "gcomm/engine/reports.h"
#include "gcomm/engine/restart.h"
#include "gcomm/engine/submit.h"
#include "gcomm/engine/trust.h"

#include <stdio.h>
#include <string.h>

constexpr int64_t RESENT_CHECK_US = 200'000;
constexpr int64_t LOG_AGAIN_US = 60'000'000;

struct engine_peer *engine_peers_find(struct ls_engine *e, const struct ls_uuid *id)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        if (ls_uuid_equal(&e->peers[i].id, id)) {
            return &e->peers[i];
        }
    }
    return NULL;
}

/* Returns the peer's slot, a new one, or that of a peer that is down; NULL if the table is full. */
static struct engine_peer *peer_slot(struct ls_engine *e, const struct ls_uuid *id)
{
    struct engine_peer *p = engine_peers_find(e, id);

    for (size_t i = 0; p == NULL && e->peer_count == PEERS_MAX && i < PEERS_MAX; i++) {
        if (!e->peers[i].up) {
            p = &e->peers[i];
        }
    }
    if (p == NULL && e->peer_count < PEERS_MAX) {
        p = &e->peers[e->peer_count++];
    }
    return p;
}

static void on_peer_up(void *ctx, const struct ls_uuid *peer, uint64_t incarnation,
                       const char *name, const char *addr)
{
    struct ls_engine *e = ctx;
    struct engine_peer *p = peer_slot(e, peer);
    struct ls_event ev = {.type = LS_EV_PEER_UP};

    if (p == NULL) {
        ls_net_drop(e->net, peer, "too many peers");
        return;
    }
    memset(p, 0, sizeof(*p));
    p->id = *peer;
    p->incarnation = incarnation;
    p->up = true;
    snprintf(p->name, sizeof(p->name), "%s", name);
    snprintf(p->addr, sizeof(p->addr), "%s", addr);
    ev.u.peer.peer = *peer;
    ev.u.peer.incarnation = incarnation;
    /* wire version and format share one number */
    ev.u.peer.format = ls_net_peer_version(e->net, peer);
    engine_step(e, &ev);
    engine_flow_peer_up(e, peer);
    engine_peer_applied_up(e, p);
    engine_reports_changed(e);
}

bool ls_engine_sees(struct ls_engine *e, const struct ls_uuid *peer)
{
    return ls_core_sees(e->core, peer);
}

struct ls_net *ls_engine_net(struct ls_engine *e)
{
    return e->net;
}

static void on_peer_down(void *ctx, const struct ls_uuid *peer, bool unreachable)
{
    struct ls_engine *e = ctx;
    struct engine_peer *p = engine_peers_find(e, peer);
    struct ls_event ev = {.type = LS_EV_PEER_DOWN};

    if (p != NULL) {
        p->up = false;
        p->pause = LS_FLOW_GO;
        p->commits_answered = 0;
        engine_peer_applied_down(e, p);
        engine_reports_changed(e);
        engine_flow_update(e);
    }
    ev.u.peer.peer = *peer;
    ev.u.peer.unreachable = unreachable;
    engine_step(e, &ev);
}

static void on_message(void *ctx, const struct ls_uuid *peer, const struct ls_msg *msg)
{
    struct ls_engine *e = ctx;
    struct ls_event ev = {.type = LS_EV_MESSAGE};

    if (!engine_joining_may_receive(e, peer, msg) || !engine_disk_full_entries_fit(e, msg)) {
        return;
    }
    ev.u.message.from = *peer;
    ev.u.message.msg = msg;
    /* The question starts a check, which a member's connection must be spared. */
    ev.u.message.unvetted = msg->type == LS_MSG_JOIN && ls_core_needs_vetting(e->core, peer) &&
                            !ls_net_is_vetted(e->net, peer);
    if (msg->type == LS_MSG_APPEND && (msg->flags & LS_APPEND_META_ONLY) != 0 &&
        msg->u.append.count > 0) {
        ev.u.message.payload_here = engine_submit_has_payload(e, &msg->u.append.entries[0]);
    }
    engine_bootstrap_on_message(e, peer, msg);
    engine_forming_on_message(e, peer, msg);
    e->message_verdicts = msg->type == LS_MSG_APPEND && (msg->flags & LS_APPEND_VERDICTS) != 0;
    engine_step(e, &ev);
    e->message_verdicts = false;
    if (msg->type == LS_MSG_EPOCH) {
        engine_joining_update_abstention(e);
    }
}

static void on_arriving(void *ctx, const struct ls_uuid *peer, uint8_t type)
{
    struct ls_event ev = {.type = LS_EV_ARRIVING};

    ev.u.arriving.from = *peer;
    ev.u.arriving.type = type;
    engine_step(ctx, &ev);
}

/* Each check is a system call. The regular one keeps an old loss from being taken for a new one. */
void engine_peers_report_resent(struct ls_engine *e)
{
    bool due = e->now_us >= e->resent_check_us;

    if (due) {
        e->resent_check_us = e->now_us + RESENT_CHECK_US;
    }
    for (size_t i = 0; i < e->peer_count; i++) {
        struct ls_event ev = {.type = LS_EV_RETRANSMITTED, .u.id = e->peers[i].id};
        if (e->peers[i].up && (due || ls_core_awaits_answer(e->core, &ev.u.id)) &&
            ls_net_has_resent(e->net, &ev.u.id)) {
            engine_step(e, &ev);
        }
    }
}

static void on_chunk(void *ctx, const struct ls_uuid *peer, const struct ls_sub_id *sub,
                     uint64_t total, uint64_t payload_hash, uint64_t offset, const void *data,
                     size_t len)
{
    engine_bulk_recv_chunk(ctx, peer, sub, total, payload_hash, offset, data, len);
}

static void on_flow(struct ls_engine *e, struct engine_peer *p, enum ls_flow why)
{
    bool asks = why != LS_FLOW_GO && why != LS_FLOW_BIG;
    enum ls_flow before = p->pause;

    p->pause_us = e->now_us;
    p->pause = why;
    if (why == before) {
        return;
    }
    if (asks && (before == LS_FLOW_GO || before == LS_FLOW_BIG)) {
        ls_mutex_lock(&e->mutex);
        e->stats.fc_recv++;
        ls_mutex_unlock(&e->mutex);
    }
    engine_flow_update(e);
}

static void on_signal(void *ctx, const struct ls_uuid *peer, enum ls_signal signal, uint64_t value)
{
    struct ls_engine *e = ctx;
    struct engine_peer *p = engine_peers_find(e, peer);

    if (p == NULL) {
        return;
    }
    switch (signal) {
    case LS_SIGNAL_FLOW:
        on_flow(e, p, value <= LS_FLOW_BIG ? (enum ls_flow)value : LS_FLOW_SLOW);
        break;
    case LS_SIGNAL_EMPTY:
        p->statement = value;
        break;
    case LS_SIGNAL_EXPECTS:
        engine_joining_told(e, peer, value);
        break;
    case LS_SIGNAL_ASK_ORDERED:
    case LS_SIGNAL_ORDERED:
    case LS_SIGNAL_ORDERED_BY:
        engine_lag_signal(e, p, signal, value);
        break;
    case LS_SIGNAL_PERIOD:
    case LS_SIGNAL_URGENT:
        engine_batching_signal(e, p, signal, value);
        break;
    case LS_SIGNAL_ASK_COMMITTED:
    case LS_SIGNAL_COMMITTED:
    case LS_SIGNAL_COMMITTED_BY:
        engine_peer_commits_signal(e, p, signal, value);
        break;
    case LS_SIGNAL_HINT:
        if (e->opt.hint_received != NULL) {
            e->opt.hint_received(e->opt.chore_ctx, value);
        }
        break;
    case LS_SIGNAL_WANT_APPLIED:
        engine_peer_applied_wanted(e, p, value);
        break;
    case LS_SIGNAL_APPLIED:
        engine_peer_applied_reported(e, p, value);
        break;
    }
}

static void on_report(void *ctx, const struct ls_uuid *peer, const struct ls_report *report)
{
    struct engine_peer *p = engine_peers_find(ctx, peer);

    if (p != NULL) {
        engine_reports_received(ctx, p, report);
    }
}

const struct ls_net_callbacks engine_peers_callbacks = {
    .peer_up = on_peer_up,
    .peer_down = on_peer_down,
    .message = on_message,
    .arriving = on_arriving,
    .chunk = on_chunk,
    .signal = on_signal,
    .report = on_report,
    .judge = engine_trust_judge,
    .refused = engine_trust_refused,
};

/* ---- waiting for the primary component (rule 18) ---- */

struct line {
    char text[900];
    size_t len;
};

static void line_add(struct line *l, const char *name, const char *addr, const char *remark)
{
    int n = snprintf(l->text + l->len, sizeof(l->text) - l->len, "%s%s (%s%s)",
                     l->len > 0 ? ", " : "", name[0] != '\0' ? name : "unnamed",
                     addr[0] != '\0' ? addr : "address unknown", remark);

    if (n > 0 && (size_t)n < sizeof(l->text) - l->len) {
        l->len += (size_t)n;
    } else {
        l->text[l->len] = '\0';
    }
}

/* Whether a connected non-member has this member's name. The node has then discarded its log and
 * returns as a new member, possibly from another address. */
static bool is_renewed(const struct ls_engine *e, const struct ls_config *config,
                       const struct ls_member *m)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (p->up && strcmp(p->name, m->name) == 0 && ls_config_find(config, &p->id) == NULL) {
            return true;
        }
    }
    return false;
}

static void log_tiebreaker(const struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    const struct ls_missing *t = ls_config_tiebreaker(st.config);
    if (t != NULL && !ls_uuid_equal(&t->id, &e->identity.id)) {
        ls_info("Node %s %s earlier, and has kept its vote. If it still has its data "
                "directory, starting it can restore the quorum too",
                t->name, t->absence == LS_ABSENCE_STOPPED ? "was stopped" : "failed");
    }
}

/* Logs what the operator can do if waiting does not help. */
static void log_advice(const struct ls_engine *e, const struct line *missing,
                       const struct line *renewed)
{
    if (missing->len > 0) {
        log_tiebreaker(e);
    }
    const char *own = e->opt.advertise != NULL ? e->opt.advertise : e->opt.listen_addr;
    if (!ls_uuid_is_zero(&e->identity.stored_id) && e->opt.no_data) {
        ls_info("This node is on another machine, and joins only a primary component that "
                "wsrep_cluster_address leads to. If there is none, and the former machine is off, "
                "restart it with the option node.moved_to=%s",
                own);
        return;
    }
    if (!ls_uuid_is_zero(&e->identity.stored_id)) {
        ls_info(
            "This node is on another machine, and joins only a primary component that "
            "wsrep_cluster_address leads to. If there is none, and the former machines are off, "
            "run 'lockstepctl move' on each node that has moved, or restart it with "
            "node.moved_to=%s in wsrep_provider_options. Or stop the node with the highest "
            "seqno, and run 'lockstepctl recover' there. %s",
            own, LS_ADVICE_MISSING_NODES);
        return;
    }
    if (engine_joining_is_wary(e) && !e->joining.rule.falls_back && missing->len > 0) {
        ls_info(
            "These files were last used with other settings or on another machine, and may be a "
            "copy. So this node looks only for the nodes in wsrep_cluster_address. If it is the "
            "member and has moved, list a missing node there and restart it%s",
            e->opt.no_data ? "" : ", or run 'lockstepctl move'");
    }
    if (e->was_primary) {
        if (missing->len > 0 && !e->opt.no_data) {
            ls_info(
                "This node rejoins automatically when the missing nodes return. Only if they are "
                "permanently down, run 'lockstepctl recover', or set pc.bootstrap=yes, on one "
                "remaining node; transactions that only the missing nodes have will be lost. %s",
                LS_ADVICE_MISSING_NODES);
        }
    } else if (e->plan.ahead.term != 0 && missing->len == 0) {
        ls_info("This node cannot be the recovery source: its database is ahead of its write-set "
                "log. If all nodes with data report this, stop the one with the highest seqno "
                "('lockstepctl position' shows it) and run 'lockstepctl recover' there. %s",
                LS_ADVICE_MISSING_NODES);
    } else if (!e->plan.log_usable && e->plan.ahead.term == 0 && !e->opt.no_data) {
        ls_info("This node cannot be the recovery source: the position of its database is unknown "
                "or does not fit its write-set log. If all nodes report this, restart them with "
                "systemd or mariadbd-safe, which recover the position. If they still do, bootstrap "
                "the node with the highest seqno. %s",
                LS_ADVICE_MISSING_NODES);
    } else if (renewed->len > 0) {
        ls_info("These nodes returned as new members because their write-set log was lost or "
                "corrupt: %s. If the nodes with an intact log have no quorum, stop the node with "
                "the highest seqno and run 'lockstepctl recover' there; the other nodes then get "
                "its data. %s",
                renewed->text, LS_ADVICE_MISSING_NODES);
    } else if (missing->len > 0 && !e->opt.no_data) {
        ls_info("Start the missing nodes. Only if they are permanently down: stop the waiting node "
                "with the highest seqno ('lockstepctl position' shows it) and run 'lockstepctl "
                "recover' there; transactions that only the missing nodes have will be lost. %s",
                LS_ADVICE_MISSING_NODES);
    }
}

/* Describes another cluster that keeps this node waiting, with both ways out. False: there is none.
 * A starting node asks a listed epoch of its own cluster, and rule 35 answers. */
static bool describe_rival(struct ls_engine *e, const struct ls_config *config,
                           char text[LS_WAITING_TEXT_SIZE])
{
    const struct engine_peer *p = engine_joining_rival(e);

    if (p != NULL && ls_uuid_equal(&p->epoch_id, &e->joining.declined)) {
        (void)snprintf(
            text, LS_WAITING_TEXT_SIZE,
            "this arbitrator refuses to join, because it has commits up to seqno %lld that the "
            "cluster lacks or cannot confirm. Read them with 'lockstepctl log --rows --unconfirmed "
            "--from=%s'. To discard them, restart it with the option log.discard=%s:%lld",
            (long long)e->joining.declined_seqno, e->opt.data_dir, LS_UUID_STR(&config->group),
            (long long)e->joining.declined_seqno);
        return true;
    }
    if (p == NULL && e->joining.rule.has_met_rival && !e->was_primary) {
        (void)snprintf(text, LS_WAITING_TEXT_SIZE,
                       "another cluster of this name has run at one of the cluster's addresses, "
                       "and may return. To go on with this node's data, make sure that it stays "
                       "stopped, and restart this node. Otherwise start that cluster again");
        return true;
    }
    if (p == NULL || (ls_uuid_equal(&p->group, &config->group) && p->listed && !e->was_primary)) {
        return false;
    }
    (void)snprintf(text, LS_WAITING_TEXT_SIZE,
                   "%s at %s runs another cluster of this name (state UUID %s), so this node forms "
                   "no second one. To go on with this node's data, stop that cluster, and restart "
                   "this node. To replace "
                   "them by that cluster's, %s",
                   p->name, p->addr, LS_UUID_STR(&p->group),
                   e->opt.no_data ? "restart the arbitrator with an empty directory"
                                  : "run 'lockstepctl follow' here");
    return true;
}

/* Describes an address that answers but yields no connection: it is not a Lockstep node, runs an
 * earlier release, or refuses this node. Empty if there is none. */
static void obstacle_text(const struct ls_engine *e, char out[LS_ADVICE_SIZE])
{
    char at[100];
    bool galera;
    size_t count = ls_net_strangers(e->net, at, sizeof(at), &galera);
    const char *refusal = ls_net_refusal(e->net);

    if (engine_old_release_is_near(e, out)) {
        return;
    }
    out[0] = '\0';
    if (count > 0) {
        snprintf(
            out, LS_ADVICE_SIZE, "%s %s%s", at,
            count == 1 ? "answers, but not as a Lockstep node"
                       : "answer, but not as Lockstep nodes",
            galera ? " (Galera's protocol): stop all nodes, then change the provider on all of them"
                   : ": check wsrep_cluster_address");
    } else if (refusal != NULL) {
        snprintf(out, LS_ADVICE_SIZE, "no connection to %s", refusal);
    }
}

/* The database's position, for operators who compare nodes before they bootstrap one. */
static bool position_text(const struct ls_engine *e, char out[LS_GTID_STR_SIZE])
{
    if (e->opt.no_data || e->position.seqno < 0 || ls_uuid_is_zero(&e->position.uuid)) {
        return false;
    }
    ls_gtid_format(&e->position, out);
    return true;
}

/* `members`: of the last component, if one is known. */
static void describe_wait(const struct ls_engine *e, const struct line *here, uint32_t members,
                          const struct line *missing, int64_t last, const char *obstacle,
                          char text[LS_WAITING_TEXT_SIZE])
{
    char at[LS_GTID_STR_SIZE];
    int n = snprintf(text, LS_WAITING_TEXT_SIZE, "connected to: %s; ",
                     here->len > 0 ? here->text : "no node");
    char *end = text + n;
    size_t capacity = LS_WAITING_TEXT_SIZE - (size_t)n;

    if (members > 0) {
        n = snprintf(end, capacity,
                     "members of the last primary component that are missing: %s; this node has "
                     "write-sets up to seqno %lld",
                     missing->len > 0 ? missing->text : "none", (long long)last);
    } else {
        bool known = position_text(e, at);
        bool alone = here->len == 0 && obstacle[0] == '\0';
        n = snprintf(end, capacity, "this node knows no earlier primary component%s%s%s",
                     known ? ", its database is at " : "", known ? at : "",
                     alone ? " (no address answers: is another node running?)" : "");
    }
    if (obstacle[0] != '\0' && (size_t)n < capacity) {
        snprintf(end + n, capacity - (size_t)n, "; %s", obstacle);
    }
}

/* The other nodes may be healthy: it is this node that has disconnected itself. */
static void describe_isolation(const struct ls_engine *e, char text[LS_WAITING_TEXT_SIZE])
{
    if (e->disk.full != 0) {
        (void)snprintf(text, LS_WAITING_TEXT_SIZE,
                       "this node is disconnected until there is free space on the disk of the %s",
                       engine_disk_full_name(e));
    } else {
        (void)snprintf(text, LS_WAITING_TEXT_SIZE,
                       "this node is isolated by its provider option gmcast.isolate");
    }
}

/* Whether a member does not count for quorum yet, in the current or the previous configuration. */
static bool lacks_vote(const struct ls_core_status *st, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(st->config, id);
    const struct ls_member *before = ls_config_find(st->old, id);

    return m != NULL &&
           (m->role != LS_MEMBER_VOTER || before == NULL || before->role != LS_MEMBER_VOTER);
}

static bool is_replica(const struct ls_core_status *st, const struct ls_uuid *id)
{
    return ls_config_is_replica(st->config, id) &&
           (ls_config_find(st->old, id) == NULL || ls_config_is_replica(st->old, id));
}

static bool takes_part(struct ls_engine *e, const struct ls_uuid *id)
{
    return ls_core_sees(e->core, id) && !engine_joining_ignores(e, id);
}

static void note_absent(struct ls_engine *e, const struct ls_config *config,
                        const struct ls_member *m, struct line *missing, struct line *renewed)
{
    const struct engine_peer *p = engine_peers_find(e, &m->id);

    if (ls_uuid_equal(&m->id, &e->identity.id) || takes_part(e, &m->id)) {
        return;
    }
    if (is_renewed(e, config, m)) {
        line_add(missing, m->name, "back without its log", "");
        line_add(renewed, m->name, m->addr, "");
    } else if (p == NULL || !p->up) {
        line_add(missing, m->name, m->addr, "");
    } else {
        line_add(missing, m->name, p->addr,
                 engine_joining_ignores(e, &p->id)
                     ? ", connected, but wsrep_cluster_address does not lead to it"
                     : ", connected but silent: see its error log");
    }
}

void engine_peers_log_waiting(struct ls_engine *e)
{
    struct line missing = {.len = 0};
    struct line renewed = {.len = 0};
    struct line here = {.len = 0};
    char text[LS_WAITING_TEXT_SIZE] = "";
    char obstacle[LS_ADVICE_SIZE];
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (p->up && takes_part(e, &p->id)) {
            line_add(&here, p->name, p->addr,
                     is_replica(&st, &p->id)   ? ", a replica"
                     : lacks_vote(&st, &p->id) ? ", has no vote yet"
                                               : "");
        }
    }
    const uint32_t members = st.config->count;
    for (uint32_t i = 0; i < st.config->count; i++) {
        if (!is_replica(&st, &st.config->members[i].id)) {
            note_absent(e, st.config, &st.config->members[i], &missing, &renewed);
        }
    }
    for (uint32_t i = 0; i < st.old->count; i++) { /* a change needs their quorum too (rule 8) */
        if (ls_config_find(st.config, &st.old->members[i].id) == NULL) {
            note_absent(e, st.config, &st.old->members[i], &missing, &renewed);
        }
    }
    obstacle_text(e, obstacle);
    const bool rival = !e->isolated && (!st.superseded || !ls_uuid_is_zero(&e->joining.declined)) &&
                       describe_rival(e, st.config, text);
    if (e->isolated) {
        describe_isolation(e, text);
    } else if (st.superseded && !rival) {
        (void)snprintf(text, sizeof(text),
                       "another site has taken over, and this node waits to join it");
    } else if (!rival) {
        describe_wait(e, &here, members, &missing, st.last.seqno, obstacle, text);
    }
    if (strcmp(text, e->stats.waiting_for) == 0 && e->now_us < e->wait_logged_us + LOG_AGAIN_US) {
        return; /* a long wait must not flood the error log */
    }
    e->wait_logged_us = e->now_us;
    ls_info("waiting for a primary component; %s", text);
    ls_mutex_lock(&e->mutex);
    memcpy(e->stats.waiting_for, text, sizeof(e->stats.waiting_for));
    ls_mutex_unlock(&e->mutex);
    if (members > 0 && obstacle[0] == '\0' && !e->isolated && !st.superseded && !rival &&
        !engine_restart_is_active(e)) {
        log_advice(e, &missing, &renewed);
    }
}

/* Once a second: updates the advice for a thread whose wait for a primary component fails. */
void engine_peers_update_advice(struct ls_engine *e)
{
    char advice[LS_ADVICE_SIZE] =
        "check that the other nodes are running and reachable, or bootstrap one";
    char at[LS_GTID_STR_SIZE];
    char obstacle[LS_ADVICE_SIZE];
    struct ls_core_status st;
    bool refused = ls_net_is_refused(e->net);

    ls_core_get_status(e->core, &st);
    obstacle_text(e, obstacle);
    if (obstacle[0] != '\0') { /* a bootstrap beside a running cluster would create a second one */
        snprintf(advice, sizeof(advice), "%s", obstacle);
    } else if ((st.config == NULL || st.config->count == 0) && position_text(e, at)) {
        snprintf(advice, sizeof(advice),
                 "check that the other nodes are running and reachable, or bootstrap the node with "
                 "the highest seqno (this node's database is at %s)",
                 at);
    }
    ls_mutex_lock(&e->mutex);
    memcpy(e->advice, advice, sizeof(e->advice));
    e->refused = refused;
    ls_mutex_unlock(&e->mutex);
}

bool ls_engine_is_refused(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    bool refused = e->refused;
    ls_mutex_unlock(&e->mutex);
    return refused;
}

void ls_engine_get_advice(struct ls_engine *e, char out[LS_ADVICE_SIZE])
{
    ls_mutex_lock(&e->mutex);
    memcpy(out, e->advice, LS_ADVICE_SIZE);
    ls_mutex_unlock(&e->mutex);
}
