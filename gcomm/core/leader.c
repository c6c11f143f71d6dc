/* The leader: appends entries, replicates them and tracks each peer's progress (Raft section 3.5).
 * It also sends heartbeats and proposes the commit cut. */
#include "gcomm/core/leader.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/election.h"
#include "gcomm/core/follower.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/prefetch.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_pledge.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/store.h"
#include "gcomm/core/tiebreaker.h"

#include <string.h>

#define MESSAGE_ENTRIES 512
constexpr size_t MESSAGE_BYTES = 1024 * 1024;
#define ENTRY_OVERHEAD 96 /* bytes an entry takes beside its payload, for the window */

void core_leader_propose(struct ls_core *c, enum ls_entry_type type, const struct ls_sub_id *sub,
                         uint8_t flags, uint32_t size, uint64_t hash, const void *payload)
{
    struct ls_entry e = {};

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    e.index = c->last.index + 1;
    e.term = c->term;
    e.seqno = c->last.seqno + ((flags & LS_EF_SEQNO) ? 1 : 0);
    if (sub != NULL) {
        e.sub = *sub;
        if (type == LS_ENTRY_WRITESET) {
            core_placement_wrote(c, &sub->origin);
            c->leader.relayed =
                ls_uuid_equal(&sub->origin, &c->me.id) ? c->leader.relayed : e.index;
        }
    } else {
        e.sub.origin = c->me.id;
        e.sub.incarnation = c->me.incarnation;
    }
    e.type = (uint8_t)type;
    e.flags = flags;
    e.size = size;
    e.payload_hash = hash;
    e.payload = payload;
    e.chain = ls_entry_chain(c->last.chain, &e);
    core_store_append(c, &e);
    c->leader.append_due = true;
}

/* Restarts replication to a peer. Its log is assumed to equal ours up to `from`, until it sends a
 * NACK. */
void core_leader_track(struct ls_core *c, struct peer *p, uint64_t from)
{
    p->progress.next = from + 1;
    p->progress.floor = from;
    p->progress.sent = c->last;
    p->progress.ack_waits = 0;
    p->progress.inflight_bytes = 0;
    p->progress.commit_sent = 0;
    p->progress.held_sent = 0;
    p->progress.own_sent = 0;
    p->progress.ack_sent = 0;
}

/* A leader that is a quorum by itself commits what it has not sent. */
uint64_t core_leader_exposed(const struct ls_core *c)
{
    const uint64_t shown = c->early.index > c->commit ? c->early.index : c->commit;

    return c->leader.released > shown ? c->leader.released : shown;
}

/* What the leader acknowledges itself. Its reads wait for that, so it omits the held entries. */
static uint64_t own_held(const struct ls_core *c)
{
    const uint64_t held = core_store_self_held(c), exposed = core_leader_exposed(c);

    return held < exposed ? held : exposed;
}

/* The index that a follower may count as held by the leader (P6). With ack.level=all it is the
 * commit index, so that no follower commits by itself. It never passes what another node with a
 * read lease has acknowledged (rule 32), or under a manager this node's disk (rule 59). */
static uint64_t held_to_report(const struct ls_core *c, const struct peer *p)
{
    uint64_t held = own_held(c);
    uint64_t leased = core_read_grant_acked(c, p);

    if (c->params.ack_all && (c->commit < held || !c->params.managed)) {
        held = c->commit;
    }
    return leased < held ? leased : held;
}

static struct ls_msg *begin_append(struct ls_core *c, struct peer *p, const struct ls_log_pos *prev)
{
    struct ls_msg *m = core_send(c, &p->id, LS_MSG_APPEND);

    LS_ASSERT(c->role == LS_ROLE_LEADER);
    m->u.append.prev = *prev;
    m->u.append.first = prev->index + 1;
    m->u.append.last = prev->index;
    m->u.append.leader_held = held_to_report(c, p);
    m->flags = core_read_grant_binds(c, p) ? LS_APPEND_LEASED : 0;
    m->u.append.commit = c->commit;
    m->u.append.entries = NULL;
    m->u.append.count = 0;
    p->progress.commit_sent = c->commit;
    p->progress.held_sent = m->u.append.leader_held;
    p->progress.sent_us = c->now_us;
    if (m->u.append.leader_held > c->follower.highest_ack) {
        c->follower.highest_ack = m->u.append.leader_held;
    }
    return m;
}

/* Whether the peer needs entries from before our base. It is then refused, unless another node can
 * take over and serve it (rule 30). */
static bool cannot_serve(struct ls_core *c, struct peer *p)
{
    if (p->progress.next > c->base.index) {
        return false;
    }
    if (c->now_us - p->progress.probed_us > REPROBE_US) {
        /* It may have restarted with a longer log than it reported. */
        p->progress.probed_us = c->now_us;
        core_leader_track(c, p, c->base.index);
        return false;
    }
    if (!core_reach_defers_refusal(c, p)) {
        core_members_refuse(c, p, LS_REFUSE_HISTORY,
                            "the leader's write-set log no longer has the entries that this node "
                            "needs: IST is not possible, an SST follows");
    }
    return true;
}

/* The position before what this peer gets next. It is remembered, so that no heartbeat reads. */
static bool find_prev(struct ls_core *c, struct peer *p, struct ls_log_pos *prev)
{
    uint64_t index = p->progress.next - 1;

    if (p->progress.sent.index != index || index < c->base.index) {
        if (!core_prefetch_pos(c, index) || !core_store_pos_at(c, index, prev)) {
            return false;
        }
        p->progress.sent = *prev;
    }
    *prev = p->progress.sent;
    return true;
}

/* While that position is read, the peer is asked for the end of our log, as after an election. It
 * hears its leader, and its NACK repeats where it is. */
void core_leader_heartbeat(struct ls_core *c, struct peer *p)
{
    struct ls_log_pos prev;

    if (!p->up || cannot_serve(c, p)) {
        return;
    }
    if (find_prev(c, p, &prev)) {
        begin_append(c, p, &prev);
    } else if (!core_prefetch_pos(c, p->progress.next - 1) &&
               c->now_us - p->progress.sent_us >= c->params.heartbeat_us) {
        begin_append(c, p, &c->last);
    }
}

/* Sends the peer its next APPEND. False: nothing may be sent to it now. */
static bool send_next(struct ls_core *c, struct peer *p, uint64_t limit, bool verdicts)
{
    struct ls_log_pos prev;
    struct ls_entry e;
    struct ls_msg *m;
    uint64_t last = p->progress.next - 1;
    uint64_t bytes = 0;
    uint64_t low = p->progress.match > p->progress.floor ? p->progress.match : p->progress.floor;
    bool meta_only = false;

    if (!find_prev(c, p, &prev)) {
        return false;
    }
    struct ls_log_pos sent = prev;
    while (last < limit && last - (p->progress.next - 1) < MESSAGE_ENTRIES &&
           bytes < MESSAGE_BYTES) {
        bool first = last == p->progress.next - 1;
        if (last - low >= c->params.window_entries ||
            (p->progress.inflight_bytes + bytes >= c->params.window_bytes && last > low)) {
            break;
        }
        if (!core_prefetch_entry(c, last + 1) || !c->log.entry_get(c->log.ctx, last + 1, &e)) {
            break; /* unreadable, or appended in this step and left to the next flush */
        }
        if ((e.flags & LS_EF_BIG) && !first) {
            break; /* a large entry travels alone */
        }
        if ((e.flags & LS_EF_BIG) && !verdicts && core_bulk_is_coming(c, &e.sub, &p->id)) {
            break;
        }
        meta_only = (e.flags & LS_EF_BIG) && !verdicts && core_bulk_is_held(c, &e.sub, &p->id);
        if (!meta_only && !core_prefetch_payload(c, &e)) {
            break;
        }
        last++;
        sent = ls_entry_pos(&e);
        bytes += e.size + ENTRY_OVERHEAD;
        if (e.type == LS_ENTRY_WRITESET && ls_uuid_equal(&e.sub.origin, &p->id)) {
            p->progress.own_sent = last;
            core_early_commit_on_sent(c, p);
        }
        if (e.flags & LS_EF_BIG) {
            break;
        }
    }
    if (last < p->progress.next) {
        return false;
    }
    m = begin_append(c, p, &prev);
    m->u.append.last = last;
    core_placement_sent(c, p, last);
    m->flags |=
        (uint8_t)((meta_only ? LS_APPEND_META_ONLY : 0) | (verdicts ? LS_APPEND_VERDICTS : 0));
    p->progress.next = last + 1;
    p->progress.sent = sent;
    p->progress.inflight_bytes += bytes;
    return true;
}

static bool counts_for_itself(struct ls_core *c, const struct peer *p)
{
    return core_quorum_is_voter(&c->old, &p->id) &&
           core_quorum_pair_is_majority(c, &c->me.id, &p->id);
}

/* Whether the peer should learn at once that an index has risen from `sent` to `now`: one of its
 * own write-sets may wait for that, or no later entry is in flight to it whose notice would bring
 * the news. */
static bool is_awaited(const struct peer *p, uint64_t sent, uint64_t now)
{
    return sent < now && (p->progress.own_sent > sent || now + 1 >= p->progress.next);
}

/* A replica has been told that all it was sent is committed. Notices of later commits would queue
 * behind its window without a limit. */
static bool is_told_enough(const struct ls_core *c, const struct peer *p)
{
    return p->progress.commit_sent + 1 >= p->progress.next && core_roles_is_replica(c, &p->id);
}

/* A peer that is a quorum with the leader (P6) needs no notice of the commit. It needs to learn at
 * once that our disk holds what it was sent: with that and its own disk, it commits after one round
 * trip. */
static bool needs_notice(struct ls_core *c, const struct peer *p)
{
    uint64_t held = held_to_report(c, p);

    if (c->params.managed && p->progress.own_sent > p->progress.held_sent &&
        held > p->progress.held_sent) {
        return true; /* its client waits for every log (rule 59) */
    }
    if (counts_for_itself(c, p)) {
        if (is_awaited(p, p->progress.held_sent,
                       held < p->progress.next - 1 ? held : p->progress.next - 1)) {
            return true;
        }
        if (p->progress.held_sent >= c->commit) {
            return false;
        }
    }
    return is_awaited(p, p->progress.commit_sent, c->commit);
}

/* A peer whose disk is slower than the quorum's cannot count the commit by itself, and needs a
 * notice after all. */
static bool lacks_commit_index(const struct ls_core *c, const struct peer *p)
{
    return p->progress.commit_sent < c->commit && p->progress.match < c->commit &&
           !is_told_enough(c, p);
}

/* The entry that the peer could commit with the leader's own acknowledgement; 0: none. An origin
 * waits for every reader, and with pledges each follower can count the other's write-sets. */
static uint64_t awaits_ack(struct ls_core *c, const struct peer *p)
{
    const struct peer_progress *s = &p->progress;

    if (core_read_pledge_pays(c, p->placement.lease_rtt_us) && counts_for_itself(c, p) &&
        core_read_grant_is_reader(&c->latest, &p->id) && c->leader.relayed < s->next) {
        return c->leader.relayed;
    }
    return core_read_grant_is_reader(&c->latest, &c->me.id) ||
                   core_read_pledge_pays(c, p->placement.lease_rtt_us)
               ? s->own_sent
               : 0;
}

/* An APPEND reports only what the other holders have too (rule 32), which would take a round trip
 * longer. */
static void acknowledge(struct ls_core *c, struct peer *p)
{
    struct peer_progress *s = &p->progress;
    uint64_t told = s->ack_sent > s->held_sent ? s->ack_sent : s->held_sent;
    uint64_t held = own_held(c);
    struct ls_log_pos pos;

    if (held <= told || held <= c->commit || c->params.ack_all || !core_read_grant_binds(c, p)) {
        return;
    }
    const uint64_t awaited = awaits_ack(c, p);
    if (awaited > told && awaited > c->commit && core_store_pos_at(c, held, &pos)) {
        s->ack_sent = held;
        core_follower_send_ack(c, &p->id, &pos);
    }
}

static void send_to(struct ls_core *c, struct peer *p, uint64_t held_from)
{
    const struct ls_member *m = ls_config_find(&c->old, &p->id);
    const struct ls_member *next =
        c->pending_index != 0 ? ls_config_find(&c->latest, &p->id) : NULL;
    uint64_t limit = c->last.index;
    bool verdicts = false;

    if (!p->up || cannot_serve(c, p)) {
        return;
    }
    if (m == NULL && !core_tiebreaker_is_needed(c, p)) {
        /* It is only in the pending configuration, and gets WELCOME once that is committed. */
        return;
    }
    if (m == NULL) {
        verdicts = true; /* and with them the large payloads, which origins send only to members */
    } else if (m->role == LS_MEMBER_LEARNER) {
        /* A learner gets only certified entries, with their results, because its certification
         * index starts in the middle of the log. One whose promotion is pending has had everything
         * from before its admission, and the quorum now waits for it, so it gets all entries. */
        if (next == NULL || next->role == LS_MEMBER_LEARNER) {
            limit = c->commit < c->delivered ? c->commit : c->delivered;
        }
        verdicts = true;
    }
    if (held_from != 0 && held_from <= limit) {
        limit = held_from - 1;
    }
    while (p->progress.next <= limit && send_next(c, p, limit, verdicts)) {
    }
    if (!is_told_enough(c, p) && needs_notice(c, p)) {
        core_leader_heartbeat(c, p);
    }
    acknowledge(c, p);
}

void core_leader_flush(struct ls_core *c, uint64_t held_from)
{
    LS_ASSERT(c->role == LS_ROLE_LEADER);
    if (!c->leader.append_due) {
        return;
    }
    c->leader.append_due = held_from != 0;
    if (held_from == 0 || held_from > c->last.index) {
        c->leader.released = c->last.index;
    } else if (held_from > c->leader.released) {
        c->leader.released = held_from - 1;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        if (core_peers_is_member(c, &c->peers[i].id) ||
            core_tiebreaker_is_needed(c, &c->peers[i])) {
            send_to(c, &c->peers[i], held_from);
        }
    }
}

static void note_progress(struct ls_core *c, struct peer *p, uint64_t index)
{
    uint64_t from = p->progress.match > p->progress.floor ? p->progress.match : p->progress.floor;

    if (index <= p->progress.match) {
        return;
    }
    if (index + 1 >= p->progress.next) {
        p->progress.inflight_bytes = 0;
        p->progress.next = index + 1;
    } else {
        for (uint64_t i = from + 1; i <= index; i++) {
            struct ls_entry e;
            uint64_t size = ENTRY_OVERHEAD;
            if (!core_prefetch_entry(c, i)) {
                p->progress.ack_waits = index;
                index = i - 1;
                break;
            }
            if (c->log.entry_get(c->log.ctx, i, &e)) {
                size += e.size;
            }
            p->progress.inflight_bytes -=
                size < p->progress.inflight_bytes ? size : p->progress.inflight_bytes;
        }
    }
    p->progress.match = index;
    p->progress.probed_us = 0;
    c->leader.append_due = true;
}

void core_leader_resume(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        uint64_t index = p->progress.ack_waits;

        if (index != 0 && p->acked >= index) {
            p->progress.ack_waits = 0;
            note_progress(c, p, index);
        }
    }
    c->leader.append_due = true;
}

/* Whether the member knew the commit of its latest admission when it sent this acknowledgement. If
 * not, its LS_ACK_NONPRIMARY is out of date. */
static bool knows_its_view(struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    const struct ls_member *member = ls_config_find(&c->latest, &p->id);

    return member != NULL && m->u.ack.commit >= member->joined_index;
}

/* This node stepped down for lack of answers, but its delayed messages have arrived after all. The
 * peers follow it again, and would wait for a leader that does not exist. No other node can lead
 * this term, so it campaigns at once. */
static bool is_followed_again(const struct ls_core *c)
{
    return c->role == LS_ROLE_FOLLOWER && ls_uuid_is_zero(&c->leader_id) &&
           c->leader.led_term == c->term && core_election_may_campaign(c);
}

void core_leader_on_ack(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (m->term > c->term) {
        core_election_on_higher_term(c, m->term);
        return;
    }
    if (m->term < c->term) {
        return;
    }
    if (m->u.ack.pos.index > p->ack.index || p->ack_term != m->term) {
        p->ack = m->u.ack.pos;
        p->ack_term = m->term;
    }
    core_peers_recheck_acks(c);
    if (c->role == LS_ROLE_LEADER) {
        core_placement_acked(c, p, m->u.ack.pos.index);
        p->progress.applied = m->u.ack.applied;
        p->progress.delivered = m->u.ack.delivered;
        p->progress.unwilling = (m->flags & LS_ACK_UNWILLING) != 0;
        p->progress.low_on_space = (m->flags & LS_ACK_LOW_ON_SPACE) != 0;
        p->progress.stalled = (m->flags & LS_ACK_STALLED) != 0;
        p->progress.in_sst = (m->flags & LS_ACK_IN_SST) != 0;
        p->progress.reader_known = true;
        p->progress.reader = (m->flags & LS_ACK_READER) != 0;
        p->progress.nonprimary = (m->flags & LS_ACK_NONPRIMARY) && knows_its_view(c, p, m);
        p->progress.ack_waits = p->acked < m->u.ack.pos.index ? m->u.ack.pos.index : 0;
        if (p->acked >= m->u.ack.pos.index) {
            note_progress(c, p, m->u.ack.pos.index);
        }
        if (p->progress.nonprimary) {
            core_reconfigure_propose(c);
        }
    }
    core_quorum_advance_commit(c);
    if (is_followed_again(c)) {
        core_election_campaign(c, false);
    }
}

/* Resumes after a NACK, which may name only the follower's commit index. If our log starts later
 * than that, the follower's may still reach our base, so the leader probes there. It gives up only
 * if the NACKs continue for PROBE_LIMIT_US, because earlier ones may still be in flight. */
static void resume_at(struct ls_core *c, struct peer *p, uint64_t index)
{
    if (index >= c->base.index) {
        p->progress.probed_us = 0;
        core_leader_track(c, p, index);
    } else if (p->progress.probed_us == 0) {
        p->progress.probed_us = c->now_us;
        core_leader_track(c, p, c->base.index);
    } else if (c->now_us - p->progress.probed_us > PROBE_LIMIT_US) {
        core_leader_track(c, p, index);
    }
}

void core_leader_on_nack(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if (m->term > c->term) {
        core_election_on_higher_term(c, m->term);
        return;
    }
    if (m->term < c->term || c->role != LS_ROLE_LEADER) {
        return;
    }
    if (m->u.ack.pos.index > c->last.index) {
        return; /* beyond our log: a faulty or hostile peer */
    }
    if (m->flags & LS_ACK_NEED_PAYLOAD) {
        struct ls_entry e;
        if (core_prefetch_entry(c, m->u.ack.pos.index + 1) &&
            c->log.entry_get(c->log.ctx, m->u.ack.pos.index + 1, &e)) {
            core_bulk_lost(c, &e.sub, &p->id);
        }
    }
    if (p->progress.match > m->u.ack.pos.index) {
        p->progress.match = m->u.ack.pos.index;
    }
    core_reach_on_nack(c, p, m);
    resume_at(c, p, m->u.ack.pos.index);
    c->leader.append_due = true;
}

/* Whether the peer has received nearly all of the log. What it has not applied is then in its own
 * log. What it has not received is only in the other nodes' logs, which keep just what is above the
 * commit cut; if the leader fails, the quorum may need this peer, and it needs those entries. */
static bool has_log(const struct ls_core *c, const struct peer *p)
{
    return p->progress.match + (uint64_t)c->params.lag_limit >= c->commit;
}

/* Whether this member holds back the commit cut. One that the leader has not met yet does: it may
 * be running, or return for an IST. One that lags far behind does not, or every node would keep the
 * log for ever; it has the unapplied entries in its own log (P4). While space is low, a peer that
 * has not reported its position since an election or its restart counts as lagging: behind a thin
 * link its first ACK can take minutes. */
static bool holds_cut(const struct ls_core *c, const struct ls_member *m, const struct peer *p)
{
    if (p != NULL && p->progress.applied < c->leader.lag_floor) {
        return false;
    }
    if (p != NULL && p->progress.applied >= 0 &&
        c->applied - p->progress.applied > c->params.lag_limit && has_log(c, p)) {
        return false;
    }
    return !m->no_data && !m->replica && !ls_uuid_equal(&m->id, &c->me.id) &&
           (m->state == LS_NODE_UNDEFINED || ls_node_is_full(m->state));
}

static bool any_is_low_on_space(const struct ls_core *c)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (p->up && p->progress.low_on_space && core_peers_is_member(c, &p->id) &&
            !core_roles_is_replica(c, &p->id)) {
            return true;
        }
    }
    return c->params.low_on_space;
}

/* Sets lag_floor while any member is low on space, to what was applied here one to two lag_us ago.
 * Every log keeps all entries above the commit cut, so a full disk would make the whole cluster
 * wait for its slowest member (P4). */
static void sample_applied(struct ls_core *c)
{
    if (c->now_us - c->leader.lag_us >= c->params.lag_us) {
        c->leader.lag_us = c->now_us;
        c->leader.lag_then = c->leader.lag_now;
        c->leader.lag_now = c->applied;
    }
    c->leader.lag_floor = any_is_low_on_space(c) ? c->leader.lag_then : -1;
}

/* The commit cut (protocol, section 4): what every member that may originate has applied. */
static void propose_cut(struct ls_core *c, bool any)
{
    int64_t cut = c->applied;
    uint8_t *buf;
    struct ls_writer w;
    uint32_t size;

    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        if (!holds_cut(c, m, p)) {
            continue;
        }
        if (p == NULL || p->progress.applied < cut) {
            cut = p == NULL ? -1 : p->progress.applied;
        }
    }
    if (cut <= c->cut || (!any && cut - c->cut < c->params.cut_interval) ||
        core_prefetch_holds_cut(c)) {
        return;
    }
    buf = core_scratch(c, 16);
    w = ls_writer_init(buf, 16);
    ls_cut_encode(cut, &w);
    size = (uint32_t)(w.pos - buf);
    core_leader_propose(c, LS_ENTRY_CUT, NULL, 0, size, ls_hash64(buf, size), buf);
}

/* The index up to which every voter with data holds the log, in the old and the latest
 * configuration. */
static uint64_t held_by_data(struct ls_core *c)
{
    const struct ls_config *configs[] = {&c->old, &c->latest};
    uint64_t held = core_store_self_held(c);

    for (size_t k = 0; k < 2; k++) {
        for (uint32_t i = 0; i < configs[k]->count; i++) {
            const struct ls_member *m = &configs[k]->members[i];
            const struct peer *p = core_peers_find(c, &m->id);
            if (m->no_data || m->role != LS_MEMBER_VOTER || ls_uuid_equal(&m->id, &c->me.id)) {
                continue;
            }
            if (p == NULL || p->progress.match < held) {
                held = p == NULL ? 0 : p->progress.match;
            }
        }
    }
    return held;
}

/* Rule 15: an arbitrator keeps the entries that a voter with data lacks. It cannot see which those
 * are, and the commit cut, which waits until entries are applied, would make it keep far more. */
static void report_to_arbitrators(struct ls_core *c)
{
    for (uint32_t i = 0; i < c->latest.count; i++) {
        const struct ls_member *m = &c->latest.members[i];
        const struct peer *p = m->no_data ? core_peers_find(c, &m->id) : NULL;
        if (p != NULL && p->up) {
            core_send(c, &m->id, LS_MSG_SPARE)->u.spare.index = held_by_data(c);
        }
    }
}

void core_leader_on_spare(struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    if (m->term == c->term && ls_uuid_equal(&c->leader_id, &p->id) &&
        m->u.spare.index > c->follower.spare) {
        c->follower.spare = m->u.spare.index;
    }
}

void core_leader_tick(struct ls_core *c)
{
    LS_ASSERT(c->role == LS_ROLE_LEADER);
    if (core_quorum_majority(c, core_reconfigure_is_fresh)) {
        c->quorum_seen_us = c->now_us;
    } else if (core_quorum_majority(c, core_reconfigure_is_heard)) {
        /* The quorum has been silent only briefly, or is busy writing what it was sent. */
        if (core_reconfigure_is_quorum_lost(c, c->params.quiet_us)) {
            c->quorum_seen_us = c->now_us - c->params.quiet_us;
        }
    } else if (core_reconfigure_is_quorum_lost(c, c->params.quiet_us)) {
        /* Raft section 6.2: a leader without a quorum steps down, so that no node waits for it. */
        core_log(c, LS_LOGGER_INFO,
                 "leader of term %llu: lost contact with the quorum, stepping down",
                 (unsigned long long)c->term);
        core_follower_become(c, &ls_uuid_zero);
        return;
    }
    core_lease_tick(c);
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (p->up && (ls_config_find(&c->old, &p->id) != NULL || core_tiebreaker_is_needed(c, p)) &&
            (lacks_commit_index(c, p) ||
             c->now_us - p->progress.sent_us >= c->params.heartbeat_us)) {
            core_leader_heartbeat(c, p);
        }
    }
    if (c->params.ack_all) {
        core_quorum_advance_commit(c); /* a follower may have stalled for too long */
    }
    core_members_sample_commit(c);
    sample_applied(c);
    core_placement_tick(c);
    core_reconfigure_propose(c);
    if (c->role == LS_ROLE_LEADER && c->commit >= c->term_first) {
        bool settled = c->now_us - c->leader.cut_us >= 1000000;
        if (settled) {
            c->leader.cut_us = c->now_us;
            report_to_arbitrators(c);
        }
        propose_cut(c, settled);
    }
}
