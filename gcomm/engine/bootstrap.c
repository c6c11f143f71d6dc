/* Probes the known peers before a bootstrap, so that it creates no second cluster and loses no
 * data.
 *
 * A node without a position would begin a new history, and refuses if any peer has data of a
 * cluster of this name. It asks the nodes in wsrep_cluster_address, and also listens for a moment,
 * because members keep dialling the addresses that they know.
 *
 * A node with data asks the listed nodes and the members of its last primary component. It
 * refuses if one of them is in a primary component of this cluster: after an outage the nodes
 * form one automatically, and a bootstrap by a runbook or a Kubernetes operator may come a
 * second later. It also refuses if a waiting node has newer data or a later epoch, because what
 * that node acknowledged would be lost.
 *
 * An arbitrator may have the only copy of some commits, and its address is often unknown, so this
 * node must wait to be dialled. Silence therefore proves nothing: the bootstrap fails unless the
 * arbitrator answers, or an operator has said that it is gone (rule 36). */
#include "gcomm/engine/bootstrap.h"

#include "gcomm/core/expected.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/joining.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/old_release.h"
#include "gcomm/engine/peers.h"
#include "wsrep/base/logger.h"

#include <stdio.h>

/* Limit of the probe. An unanswered connection attempt takes 3 s, but the name servers of a site
 * that has just come up may take longer. */
constexpr int64_t PROBE_LIMIT_US = 30'000'000;
constexpr int64_t QUIET_US = 300'000;          /* an answer follows a connection at once */
constexpr int64_t RIVAL_LIMIT_US = 10'000'000; /* a peer that is silent for longer is not probing */
constexpr int64_t ARBITRATOR_LIMIT_US = 15'000'000; /* then the bootstrap fails */

/* An operator's word holds for the log that it was given for. */
static bool ends_at(const struct ls_engine *e, const struct ls_gtid *end)
{
    return !ls_uuid_is_zero(&end->uuid) && ls_uuid_equal(&end->uuid, &e->position.uuid) &&
           end->seqno == ls_log_last(e->log).seqno;
}

bool engine_bootstrap_takes_over(const struct ls_engine *e)
{
    return ends_at(e, &e->opt.take_over_at);
}

/* Such a peer sends no EPOCH, so the probe would take it for absent. */
bool engine_bootstrap_on_refusal(struct ls_engine *e, const char *addr, const char *text)
{
    if (e->bootstrap.probe_until_us == 0) {
        return false;
    }
    if (!ends_at(e, &e->opt.alone_at)) {
        e->bootstrap.probe_until_us = 0;
        ls_error_log("Not bootstrapping the cluster: it runs at %s, and answers that %s. To use "
                     "this data without the cluster, run 'lockstepctl standalone --alone'",
                     addr, text);
        engine_finish(e, text);
    }
    return true;
}

void engine_bootstrap_now(struct ls_engine *e, const struct ls_config *former)
{
    struct ls_event ev = {.type = LS_EV_BOOTSTRAP};

    if (e->plan.new_history) {
        ls_info("No cluster of this name was found: bootstrapping a new one");
    }
    /* Stop dialling the listed nodes: one that starts later dials this node from its own list. */
    e->bootstrap.probe_until_us = 0;
    ls_net_forget_all(e->net);
    ev.u.bootstrap.group = e->position.uuid;
    ev.u.bootstrap.seqno = e->position.seqno;
    ev.u.bootstrap.format = e->opt.format;
    ev.u.bootstrap.take_over = engine_bootstrap_takes_over(e);
    ev.u.bootstrap.former = former;
    engine_step(e, &ev);
}

void engine_bootstrap_start(struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (st.replica && ls_uuid_equal(&st.config->group, &e->position.uuid) &&
        !engine_bootstrap_takes_over(e)) {
        engine_bootstrap_now(e, NULL); /* the core refuses it, whatever the peers would say */
        return;
    }
    e->bootstrap.probe_until_us = e->now_us + PROBE_LIMIT_US;
    e->bootstrap.probe_quiet_us = e->now_us;
    if (!e->plan.new_history) {
        ls_info("Before bootstrapping, checking whether the other nodes have formed a primary "
                "component");
        return;
    }
    e->bootstrap.probe_quiet_us += BOOTSTRAP_LISTEN_US - QUIET_US;
    ls_info("This node %s. Before bootstrapping, checking for an existing cluster: asking "
            "the nodes in wsrep_cluster_address and listening %.1f s for others",
            e->plan.fresh ? "is empty" : "has no position", BOOTSTRAP_LISTEN_US / 1e6);
}

static bool is_heard(const struct ls_engine *e, const struct ls_uuid *id)
{
    for (size_t i = 0; i < e->bootstrap.heard_count; i++) {
        if (ls_uuid_equal(&e->bootstrap.heard[i], id)) {
            return true;
        }
    }
    return ls_uuid_equal(id, &e->identity.id);
}

static void note_heard(struct ls_engine *e, const struct ls_uuid *id)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (!is_heard(e, id) &&
        (ls_config_find(st.config, id) != NULL || ls_config_find(st.old, id) != NULL)) {
        e->bootstrap.heard[e->bootstrap.heard_count++] = *id;
    }
}

/* An arbitrator never leads, so it matters only while a member with data is silent too. */
static const struct ls_member *silent_arbitrator(const struct ls_engine *e,
                                                 const struct ls_config *c)
{
    const struct ls_member *arbitrator = NULL;
    bool data_is_silent = false;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (!is_heard(e, &m->id) && !m->replica) {
            arbitrator = m->no_data ? m : arbitrator;
            data_is_silent |= !m->no_data;
        }
    }
    return data_is_silent && ls_uuid_equal(&c->group, &e->position.uuid) ? arbitrator : NULL;
}

/* The arbitrator in the log of a copy belongs to the original's cluster (rule 34), unless an
 * operator recovers that very cluster from the copy. */
static bool may_ignore_arbitrator(const struct ls_engine *e)
{
    return e->opt.ignore_arbitrator || (!e->plan.remembers && !e->opt.copy_needs_arbitrator) ||
           ends_at(e, &e->opt.arbitrator_gone_at) || engine_bootstrap_takes_over(e);
}

/* A peer that probes too sends nothing, so both would bootstrap. The one with the higher id waits,
 * and then hears of the other's primary component. */
static bool has_rival(const struct ls_engine *e)
{
    bool found = false;

    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        found = found || (p->up && !p->has_spoken && p->statement == 0 &&
                          ls_uuid_compare(&p->id, &e->identity.id) < 0);
    }
    return found;
}

/* No peer has objected. Bootstraps, goes on waiting for an arbitrator, or fails. */
static void conclude(struct ls_engine *e)
{
    int64_t waited_us = e->now_us - (e->bootstrap.probe_until_us - PROBE_LIMIT_US);
    long long seqno = ls_log_last(e->log).seqno;
    struct ls_core_status st;
    char why[LS_ADVICE_SIZE];

    if (engine_old_release_is_near(e, why) && !ends_at(e, &e->opt.alone_at)) {
        e->bootstrap.probe_until_us = 0;
        ls_error_log("Not bootstrapping the cluster: %s", why);
        engine_finish(e, "a node of an earlier release is running, see above");
        return;
    }
    if (waited_us < RIVAL_LIMIT_US && has_rival(e)) {
        return;
    }
    ls_core_get_status(e->core, &st);
    const struct ls_member *m = silent_arbitrator(e, st.config);
    m = m != NULL ? m : silent_arbitrator(e, st.old);
    if (m == NULL) {
        engine_bootstrap_now(e, NULL);
    } else if (may_ignore_arbitrator(e) && waited_us >= BOOTSTRAP_LISTEN_US) {
        ls_warn("Bootstrapping without the arbitrator %s. Any commits after seqno %lld that only "
                "it has are lost",
                m->name, seqno);
        engine_bootstrap_now(e, NULL);
    } else if (waited_us >= ARBITRATOR_LIMIT_US) {
        e->bootstrap.probe_until_us = 0;
        ls_error_log("Not bootstrapping the cluster: the arbitrator %s has not answered, and may "
                     "have commits after seqno %lld. "
                     "Start it, with this node in its address list, and bootstrap again. If it is "
                     "gone for good, run "
                     "'lockstepctl recover --without-arbitrator': those commits will be lost",
                     m->name, seqno);
        engine_finish(e, "the arbitrator has not answered, see above");
    } else if (!e->bootstrap.wait_logged) {
        e->bootstrap.wait_logged = true;
        ls_info("Waiting for the arbitrator %s, which may have commits after seqno %lld", m->name,
                seqno);
    }
}

void engine_bootstrap_tick(struct ls_engine *e)
{
    if (e->bootstrap.probe_until_us == 0 || e->left) {
        return;
    }
    if (e->now_us > e->bootstrap.probe_quiet_us && !ls_net_has_tried(e->net)) {
        e->bootstrap.probe_quiet_us = e->now_us;
    }
    if (e->now_us >= e->bootstrap.probe_until_us ||
        e->now_us >= e->bootstrap.probe_quiet_us + QUIET_US) {
        conclude(e);
    }
}

/* Asks a waiting node for the end of its log. A pre-vote serves for that, because every vote
 * response carries the position. */
static void ask_position(struct ls_engine *e, const struct ls_uuid *peer)
{
    struct ls_msg m = {.type = LS_MSG_VOTE_REQ};

    m.u.vote.pre = 1;
    if (ls_net_send(e->net, peer, &m, NULL) == LS_OK) {
        e->bootstrap.probe_quiet_us = e->now_us;
    }
}

static bool is_arbitrator(struct ls_engine *e, const struct ls_uuid *peer)
{
    struct ls_core_status st;
    const struct ls_member *m;

    ls_core_get_status(e->core, &st);
    m = st.config != NULL ? ls_config_find(st.config, peer) : NULL;
    return m != NULL && m->no_data;
}

/* A replica would refuse the bootstrap in turn, so its log is fetched as an arbitrator's is. */
static bool is_replica(struct ls_engine *e, const struct ls_uuid *peer)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return ls_config_is_replica(st.config, peer);
}

static void refuse_behind(struct ls_engine *e, const struct ls_uuid *peer, bool same_epoch)
{
    const struct engine_peer *p = engine_peers_find(e, peer);
    char text[300];

    e->bootstrap.probe_until_us = 0;
    if (is_arbitrator(e, peer) && !same_epoch) {
        snprintf(text, sizeof(text),
                 "the arbitrator %.26s has followed a later bootstrap, and this node cannot fetch "
                 "its commits. Start a node of that cluster. If you stop the arbitrator and "
                 "run 'lockstepctl recover --without-arbitrator', the commits after seqno %lld "
                 "will be lost",
                 p != NULL ? p->name : "?", (long long)e->position.seqno);
        ls_error_log("Not bootstrapping the cluster: %s", text);
        engine_finish(e, text);
        return;
    }
    bool fetch = e->plan.log_usable && !e->evidence.data.interrupted_ddl;
    if (is_arbitrator(e, peer) || (same_epoch && fetch && is_replica(e, peer))) {
        ls_info("%s has newer write-sets of this cluster. %s",
                p != NULL ? p->name : "The arbitrator",
                fetch ? "This node fetches them, and then forms the primary component"
                      : "Not bootstrapping: this node joins as usual, and waits for a quorum. If "
                        "you stop the arbitrator and run 'lockstepctl recover "
                        "--without-arbitrator', they will be lost");
        e->bootstrap.announce = false;
        engine_join(e, fetch ? peer : &ls_uuid_zero);
        return;
    }
    snprintf(text, sizeof(text),
             "%.26s at %.40s has newer data. Bootstrap that node and start this one normally. If "
             "you stop it and bootstrap here, its transactions after seqno %lld will be lost",
             p != NULL ? p->name : "a node", p != NULL ? p->addr : "?",
             (long long)e->position.seqno);
    ls_error_log("Not bootstrapping the cluster: %s", text);
    engine_finish(e, text);
}

/* Whether the peer has newer data. Terms distinguish committed entries from those that only one log
 * has; without a usable log, only seqnos can be compared. */
static bool has_newer_data(struct ls_engine *e, const struct ls_log_pos *theirs)
{
    struct ls_log_pos mine = ls_log_last(e->log);

    return !e->plan.log_usable ? theirs->seqno > e->position.seqno
                               : ls_log_pos_is_higher(theirs, &mine);
}

/* On a node with data: checks a waiting node's answer for a later epoch or newer data. */
static void compare(struct ls_engine *e, const struct ls_uuid *peer, const struct ls_msg *msg)
{
    if (msg->type == LS_MSG_EPOCH && !msg->u.epoch.primary &&
        ls_uuid_equal(&msg->u.epoch.group, &e->position.uuid)) {
        if (e->identity.epoch != 0 && msg->u.epoch.epoch > e->identity.epoch) {
            refuse_behind(e, peer, false);
        } else if (msg->u.epoch.epoch >= e->identity.epoch) {
            ask_position(e, peer);
        } else {
            note_heard(e, peer);
        }
    } else if (msg->type == LS_MSG_VOTE_RESP && has_newer_data(e, &msg->u.vote.pos)) {
        refuse_behind(e, peer, true);
    } else if (msg->type == LS_MSG_VOTE_RESP ||
               (msg->type == LS_MSG_EPOCH &&
                !ls_uuid_equal(&msg->u.epoch.group, &e->position.uuid))) {
        note_heard(e, peer);
    }
}

/* A peer outside a primary component counts too: after an outage the members wait for each other.
 */
static void refuse_new_history(struct ls_engine *e, const struct engine_peer *p, bool primary)
{
    char text[300];

    e->bootstrap.probe_until_us = 0;
    snprintf(text, sizeof(text),
             "%.26s at %.40s %s this cluster: to join, list it in wsrep_cluster_address and start "
             "without --wsrep-new-cluster",
             p != NULL ? p->name : "a node", p != NULL ? p->addr : "?",
             primary ? "runs" : "has data of");
    ls_error_log("Not bootstrapping from this %s: %s. For a separate cluster, set another "
                 "wsrep_cluster_name. To replace that cluster, first stop all its nodes",
                 e->plan.fresh ? "empty node" : "node without a position", text);
    engine_finish(e, text);
}

static void refuse_running(struct ls_engine *e, const struct engine_peer *p)
{
    char text[300];

    e->bootstrap.probe_until_us = 0;
    snprintf(text, sizeof(text),
             "%.26s at %.40s is in a primary component of this cluster: start without "
             "--wsrep-new-cluster to join it. If you stop it and bootstrap here, its newer "
             "transactions will be lost",
             p != NULL ? p->name : "a node", p != NULL ? p->addr : "?");
    ls_error_log("Not bootstrapping the cluster: %s", text);
    engine_finish(e, text);
}

/* Rule 74. */
static void refuse_rival(struct ls_engine *e, const struct engine_peer *p)
{
    char text[300];

    e->bootstrap.probe_until_us = 0;
    (void)snprintf(text, sizeof(text),
                   "%.26s at %.40s runs another cluster of this name. Stop that one first. For a "
                   "separate cluster, set another wsrep_cluster_name",
                   p->name, p->addr);
    ls_error_log("Not bootstrapping the cluster: %s", text);
    engine_finish(e, text);
}

void engine_bootstrap_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                                 const struct ls_msg *msg)
{
    if (e->bootstrap.probe_until_us == 0 || e->left) {
        return;
    }
    struct engine_peer *p = engine_peers_find(e, peer);
    bool announces = msg->type == LS_MSG_EPOCH;

    if (p != NULL && !p->has_spoken) {
        p->has_spoken = true;
        e->bootstrap.probe_quiet_us = e->now_us;
    }
    if (e->plan.new_history) {
        if (announces) {
            refuse_new_history(e, p, msg->u.epoch.primary != 0);
        }
    } else if (announces && msg->u.epoch.primary &&
               ls_uuid_equal(&msg->u.epoch.group, &e->position.uuid)) {
        refuse_running(e, p);
    } else if (announces && msg->u.epoch.primary && p != NULL &&
               engine_joining_is_own_address(e, p) && !ends_at(e, &e->opt.alone_at)) {
        refuse_rival(e, p);
    } else {
        compare(e, peer, msg);
    }
}
