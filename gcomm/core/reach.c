/* Rule 30. Only the leader sends entries, but its log may be the shortest: it may have received an
 * SST recently, have less disk space, or have found corruption. So each node reports where
 * its log starts, and a leader that cannot serve an IST transfers leadership to a voter that can.
 *
 * Reports only choose the leader. The new one checks the joiner's position against its own log as
 * ever, so a wrong or stale report costs at most an election. */
#include "gcomm/core/reach.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/store.h"

#include <stdio.h>

constexpr int64_t DEFER_US = 5'000'000;      /* then the joiner receives an SST after all */
constexpr int64_t RETRY_US = 1'000'000;      /* of a transfer that had no effect */
constexpr int64_t ASKING_US = 2'000'000;     /* a joiner repeats its request much sooner */
#define BEHIND_ENTRIES 10000                 /* a new leader fetches them before it orders */
constexpr int64_t LOG_AGAIN_US = 10'000'000; /* a refusal is repeated until the node reacts */
constexpr size_t LIST_SIZE = 240;            /* with its sentence, it fits into one action */

static struct reach own_reach(const struct ls_core *c)
{
    struct reach r = c->reach.own;

    r.index = c->base.index;
    r.seqno = c->base.seqno;
    r.offered = r.known && !c->me.no_data && !core_needs_sst(c); /* or it cannot lead */
    return r;
}

static bool covers(const struct reach *r, const struct want *w)
{
    return w->index != 0 ? w->index >= r->index : w->seqno >= r->seqno;
}

/* ---- reports ---- */

static void report(struct ls_core *c, const struct peer *p)
{
    struct reach r = own_reach(c);

    if (r.known && p->up) {
        struct ls_msg *m = core_send(c, &p->id, LS_MSG_REACH);
        m->flags = r.offered ? LS_REACH_OFFERED : 0;
        m->u.reach.index = r.index;
        m->u.reach.seqno = r.seqno;
        m->u.reach.age_s = r.age_s;
    }
}

static void report_to_all(struct ls_core *c)
{
    core_store_refresh_base(c);
    for (uint32_t i = 0; i < c->peer_count && c->role != LS_ROLE_LEFT; i++) {
        report(c, &c->peers[i]);
    }
}

void core_reach_on_event(struct ls_core *c, const struct ls_event *ev)
{
    c->reach.own = (struct reach){.known = true, .age_s = ev->u.reach.age_s};
    c->reach.archived = ev->u.reach.archived;
    report_to_all(c);
}

void core_reach_on_message(struct peer *p, const struct ls_msg *m)
{
    p->reach.log = (struct reach){.known = true,
                                  .offered = (m->flags & LS_REACH_OFFERED) != 0,
                                  .index = m->u.reach.index,
                                  .seqno = m->u.reach.seqno,
                                  .age_s = m->u.reach.age_s};
}

void core_reach_peer_up(struct ls_core *c, struct peer *p)
{
    p->reach = (struct peer_reach){};
    report(c, p);
}

uint64_t core_reach_archived(const struct ls_core *c)
{
    uint64_t index = c->reach.archived < c->commit ? c->reach.archived : c->commit;

    return index > c->base.index ? index : c->base.index;
}

bool core_reach_could_adopt(const struct ls_core *c, const struct peer *successor)
{
    uint64_t match = successor->progress.match;

    return match >= c->term_first && match >= core_reach_archived(c) &&
           match + BEHIND_ENTRIES >= c->last.index;
}

/* A voter that would serve an IST as the leader. */
static bool is_source(const struct ls_core *c, const struct peer *p)
{
    const struct ls_member *m = ls_config_find(&c->old, &p->id);

    return p->up && p->reach.log.offered && m != NULL && ls_member_votes_with_data(m) &&
           m->weight > 0;
}

uint32_t ls_core_ist_window_s(const struct ls_core *core)
{
    uint32_t age_s = own_reach(core).offered ? core->reach.own.age_s : 0;

    for (uint32_t i = 0; i < core->peer_count; i++) {
        const struct peer *p = &core->peers[i];
        if (is_source(core, p) && p->reach.log.age_s > age_s) {
            age_s = p->reach.log.age_s;
        }
    }
    return age_s;
}

/* ---- what is wanted ---- */

/* lineage: of its database (rule 31), or NULL. */
static struct want want_of(const struct ls_msg *join, const struct ls_lineage *lineage)
{
    if (join->u.join.me.no_data) {
        return (struct want){};
    }
    if (join->u.join.need_state && lineage != NULL && ls_lineage_has_evidence(lineage)) {
        return (struct want){.known = true, .seqno = lineage->position.seqno};
    }
    if (!join->u.join.need_state && join->u.join.pos.index > 0) {
        return (struct want){
            .known = true, .index = join->u.join.pos.index, .seqno = join->u.join.pos.seqno};
    }
    return (struct want){};
}

void core_reach_on_join(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const struct ls_lineage *lineage =
        (m->flags & LS_JOIN_LINEAGE) != 0 ? &m->u.join.lineage : NULL;
    const struct ls_uuid *group = lineage != NULL  ? &lineage->position.uuid
                                  : p->epoch_known ? &p->epoch.group
                                                   : &c->latest.group;

    p->reach.want = ls_uuid_equal(group, &c->latest.group) ? want_of(m, lineage) : (struct want){};
    p->reach.asked_us = c->now_us;
}

void core_reach_on_nack(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const struct ls_member *member = ls_config_find(&c->latest, &p->id);

    if (member != NULL && !member->no_data && !p->join.wanted && m->u.ack.pos.index > 0) {
        p->reach.want =
            (struct want){.known = true, .index = m->u.ack.pos.index, .seqno = m->u.ack.pos.seqno};
    }
}

void core_reach_join_sent(struct ls_core *c, const struct ls_msg *m)
{
    c->reach.want = want_of(m, &c->lineage);
}

/* ---- the leader ---- */

static bool is_better(const struct peer *p, const struct peer *than)
{
    return p->progress.unwilling != than->progress.unwilling
               ? !p->progress.unwilling
               : p->reach.log.index < than->reach.log.index; /* it serves other joiners too */
}

static const struct peer *find_source(struct ls_core *c, const struct peer *joiner)
{
    const struct peer *best = NULL;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (p != joiner && is_source(c, p) && covers(&p->reach.log, &joiner->reach.want) &&
            !p->wants_leave && core_reconfigure_is_heard(c, &p->id) &&
            (best == NULL || is_better(p, best))) {
            best = p;
        }
    }
    return best;
}

/* No leader moves for a replica: its clients would have to move too. */
static bool is_for_replica(const struct ls_core *c, const struct peer *p)
{
    struct ls_member m = p->join.member;

    if (!p->join.wanted) {
        return core_roles_is_replica(c, &p->id);
    }
    core_roles_admit(c, &m);
    return m.replica;
}

static bool transfer_for_ist(struct ls_core *c, struct peer *joiner)
{
    const struct peer *source =
        joiner->reach.want.known && !is_for_replica(c, joiner) ? find_source(c, joiner) : NULL;

    if (source == NULL) {
        return false;
    }
    if (joiner->reach.deferred_term != c->term) {
        joiner->reach.deferred_term = c->term;
        joiner->reach.deferred_us = c->now_us;
    }
    if (c->now_us - joiner->reach.deferred_us > DEFER_US) {
        return false;
    }
    if (c->pending_index == 0 && c->commit >= c->term_first && !core_is_leaving(c) &&
        core_reach_could_adopt(c, source) &&
        (c->lease.transferred_us == 0 || c->now_us - c->lease.transferred_us >= RETRY_US)) {
        core_log(c, LS_LOGGER_INFO,
                 "Transferring leadership to node %s: it can serve the IST of node %s from seqno "
                 "%lld, and this node cannot",
                 LS_UUID_STR(&source->id), LS_UUID_STR(&joiner->id),
                 (long long)joiner->reach.want.seqno + 1);
        core_lease_transfer(c, &source->id);
    }
    return true;
}

/* Reads the log where the IST would start: corruption there moves the base. */
static bool can_serve(struct ls_core *c, const struct want *w)
{
    struct ls_log_pos pos;
    bool found = w->index != 0 ? core_store_pos_at(c, w->index, &pos)
                               : c->log.find_seqno(c->log.ctx, w->seqno, &pos);

    if (!found && c->log.base(c->log.ctx).index > c->base.index) {
        report_to_all(c); /* or the next leader would transfer leadership back */
    }
    struct reach own = own_reach(c);
    return covers(&own, w);
}

/* An arbitrator has no use for hours of write-sets. One that is no member holds nothing that a
 * quorum counts on, so its log may start again at the commit cut. */
static bool declines(const struct ls_core *c, const struct peer *p)
{
    if (core_peers_is_member(c, &p->id)) {
        return p->reach.declined;
    }
    return p->join.member.no_data && p->join.pos.index < core_reach_archived(c);
}

bool core_reach_defers_join(struct ls_core *c, struct peer *p)
{
    if (!c->reach.own.known) {
        return false;
    }
    p->reach.declined = declines(c, p);
    return p->reach.want.known && !can_serve(c, &p->reach.want) && transfer_for_ist(c, p);
}

bool core_reach_could_serve_all(const struct ls_core *c, const struct peer *successor)
{
    struct reach own = own_reach(c);
    struct reach its = successor->reach.log;

    if (!own.known) {
        return true;
    }
    if (!its.known) { /* until it reports, assume that it has no archive */
        its = (struct reach){.offered = true, .index = core_reach_archived(c), .seqno = INT64_MAX};
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        const struct ls_member *m = ls_config_find(&c->old, &p->id);
        const struct want *w = &p->reach.want;
        uint64_t holds =
            p->progress.match > p->progress.floor ? p->progress.match : p->progress.floor;

        if (p == successor || !p->up || is_for_replica(c, p)) {
            continue;
        }
        if (m != NULL && !m->no_data && holds >= own.index && holds < its.index) {
            return false;
        }
        if (w->known && c->now_us - p->reach.asked_us < ASKING_US && covers(&own, w) &&
            !(its.offered && covers(&its, w))) {
            return false;
        }
    }
    return true;
}

/* ---- when no log has the range ---- */

static int describe(struct ls_core *c, const struct ls_member *m, char *out, size_t size)
{
    const struct peer *p = core_peers_find(c, &m->id);
    struct reach r = ls_uuid_equal(&m->id, &c->me.id) ? own_reach(c)
                     : p != NULL && p->up             ? p->reach.log
                                                      : (struct reach){};

    if (!r.known) {
        return snprintf(out, size, ", %s unknown", m->name);
    }
    return r.offered ? snprintf(out, size, ", %s from %lld", m->name, (long long)r.seqno + 1)
                     : snprintf(out, size, ", %s none", m->name);
}

static void log_miss(struct ls_core *c, const struct ls_uuid *joiner, const struct want *w,
                     int64_t last, const struct ls_config *config)
{
    const struct ls_member *who = ls_config_find(config, joiner);
    char list[LIST_SIZE] = "";
    size_t at = 0;

    core_log(c, LS_LOGGER_INFO,
             "IST is not possible for node %s (%s): it needs seqnos %lld to %lld, which no node's "
             "write-set log can serve. An SST follows. To keep more, see log.retention, "
             "log.disk_share and gcache.size",
             LS_UUID_STR(joiner), who != NULL ? who->name : "no member", (long long)w->seqno + 1,
             (long long)last);
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];

        if (!m->no_data && m != who) {
            at += (size_t)describe(c, m, list + at, sizeof(list) - at);
        }
        if (at > 0 && (i + 1 == config->count || at + LS_NAME_SIZE + 32 > sizeof(list))) {
            core_log(c, LS_LOGGER_INFO, "Seqnos available for IST: %s", list + 2);
            at = 0;
        }
    }
}

bool core_reach_defers_refusal(struct ls_core *c, struct peer *p)
{
    if (!c->reach.own.known || !p->reach.want.known) {
        return false;
    }
    if (transfer_for_ist(c, p)) {
        return true;
    }
    if (p->reach.logged_us == 0 || c->now_us - p->reach.logged_us > LOG_AGAIN_US) {
        p->reach.logged_us = c->now_us;
        log_miss(c, &p->id, &p->reach.want, c->last.seqno, &c->latest);
    }
    return false;
}

/* The stream starts after what the joiner has, because the leader's log does. */
static bool is_miss(const struct ls_msg *welcome, const struct want *w, const struct reach *leader)
{
    if (w->index == 0 && ((welcome->flags & LS_WELCOME_LINEAGE) == 0 ||
                          welcome->u.welcome.lineage != LS_LINEAGE_PURGED)) {
        return false;
    }
    return w->known && !welcome->u.welcome.from_log && w->seqno < welcome->u.welcome.base.seqno &&
           leader->known && !covers(leader, w);
}

void core_reach_welcome_sent(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    struct reach own = own_reach(c);

    if (is_miss(m, &p->reach.want, &own)) {
        log_miss(c, &p->id, &p->reach.want, m->u.welcome.joined_pos.seqno, m->u.welcome.config);
    }
    p->reach = (struct peer_reach){.log = p->reach.log};
}

void core_reach_on_welcome(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m)
{
    const struct peer *leader = core_peers_find(c, from);
    bool same =
        c->reach.want.index == 0 || ls_uuid_equal(&m->u.welcome.config->group, &c->latest.group);

    if (leader != NULL && same && is_miss(m, &c->reach.want, &leader->reach.log)) {
        log_miss(c, &c->me.id, &c->reach.want, m->u.welcome.joined_pos.seqno, m->u.welcome.config);
    }
    c->reach.want = (struct want){};
}
