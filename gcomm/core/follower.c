/* The follower: appends the leader's entries, truncates conflicting ones, and acknowledges (Raft
 * section 3.5). */
#include "gcomm/core/follower.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/ddl_recovery.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/early_vote.h"
#include "gcomm/core/election.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/placement.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_lease.h"
#include "gcomm/core/readers.h"
#include "gcomm/core/roles.h"
#include "gcomm/core/store.h"
#include "gcomm/core/submit.h"

#include <string.h>

void core_follower_become(struct ls_core *c, const struct ls_uuid *leader)
{
    bool changed = c->role != LS_ROLE_FOLLOWER || !ls_uuid_equal(&c->leader_id, leader);

    if (c->role == LS_ROLE_LEADER || c->role == LS_ROLE_CANDIDATE || c->role == LS_ROLE_CATCHUP ||
        c->role == LS_ROLE_IDLE || c->role == LS_ROLE_JOINER) {
        c->role = LS_ROLE_FOLLOWER;
    }
    c->leader_id = *leader;
    c->follower.leader_suspected = false;
    c->epoch.forcing = false;
    if (!ls_uuid_is_zero(leader)) {
        c->epoch.force_until_us = 0; /* a component exists, so none needs to be forced */
        core_ddl_recovery_yield(c);
    }
    c->leader.append_due = false;
    c->follower.behind_index = 0;
    core_election_reset(c);
    if (changed) {
        c->follower.ack_index = 0;
        c->follower.ack_to_count = 0;
        c->follower.spare = 0;   /* it came from the previous leader */
        c->submit.sent_term = 0; /* send what was submitted while no leader was known */
        core_act_role(c);
    }
}

void core_follower_forget_matches(struct ls_core *c)
{
    c->term_first = 0;
    c->follower.matched = (struct ls_log_pos){};
    c->follower.ack_index = 0;
    c->follower.highest_ack = 0;
    c->follower.unleased = 0;
    core_read_lease_drop(c);
    c->follower.nack_index = UINT64_MAX;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].acked = 0;
        c->peers[i].ack_term = 0;
        c->peers[i].read_lease.pledged = 0;
    }
}

/* Enters a higher term: this node has not voted in it, no acknowledgement counts yet, and the log
 * must be matched again. */
void core_follower_set_term(struct ls_core *c, uint64_t term)
{
    struct ls_action *a;

    LS_ASSERT(term > c->term);
    c->term = term;
    c->vote = ls_uuid_zero;
    c->epoch.forced_by = ls_uuid_zero;
    a = core_act(c, LS_ACT_PERSIST);
    a->u.persist.term = c->term;
    a->u.persist.vote = c->vote;
    core_follower_forget_matches(c);
    c->follower.ack_to_count = 0;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].vote.asked = false;
        c->peers[i].vote.granted = false;
    }
    core_submit_new_term(c);
    if (c->role == LS_ROLE_LEADER || c->role == LS_ROLE_CANDIDATE || c->role == LS_ROLE_CATCHUP ||
        !ls_uuid_is_zero(&c->leader_id)) {
        core_follower_become(c, &ls_uuid_zero);
    }
}

static void send_nack(struct ls_core *c, const struct ls_uuid *to, const struct ls_log_pos *pos,
                      bool need_payload)
{
    struct ls_msg *m;

    /* Every APPEND in flight would draw the same NACK, so it is not repeated for a while. */
    if (c->follower.nack_index == pos->index && c->follower.nack_payload == need_payload &&
        c->now_us - c->follower.nack_us < 50000) {
        return;
    }
    c->follower.nack_index = pos->index;
    c->follower.nack_payload = need_payload;
    c->follower.nack_us = c->now_us;
    m = core_send(c, to, LS_MSG_NACK);
    m->flags = (uint8_t)(need_payload ? LS_ACK_NEED_PAYLOAD : 0);
    m->u.ack.pos = *pos;
    m->u.ack.applied = c->applied;
    m->u.ack.commit = c->commit;
    m->u.ack.delivered = c->delivered;
}

/* Rejoins if a write-set arrives without a certification result that this node needs. The leader
 * that admitted it has failed, and the next one still takes it for a voter, which needs no results.
 * That leader may need our acknowledgement to learn otherwise, so the entry is still appended. */
static void note_verdict(struct ls_core *c, const struct ls_entry *e)
{
    if (core_is_joining(c) || e->type != LS_ENTRY_WRITESET || e->index > c->verdicts_upto ||
        e->verdict != LS_VERDICT_UNKNOWN) {
        return;
    }
    core_log(c, LS_LOGGER_INFO,
             "Log entry %llu arrived without its certification result, which this node cannot "
             "compute. Rejoining the cluster",
             (unsigned long long)e->index);
    if (core_is_primary(c)) {
        core_members_nonprimary(c);
    }
    core_states_join(&c->states, JOIN_ON_NEED_SST);
}

bool core_follower_take_entries(struct ls_core *c, const struct ls_msg *m, bool payload_here,
                                bool *need_payload)
{
    *need_payload = false;
    for (uint32_t i = 0; i < m->u.append.count; i++) {
        struct ls_entry e = m->u.append.entries[i];
        if (e.index <= c->commit) {
            continue; /* committed, so it is the same entry */
        }
        if (e.index <= c->last.index) {
            struct ls_log_pos mine;
            if (core_store_pos_at(c, e.index, &mine) && ls_hash128_equal(mine.chain, e.chain)) {
                continue;
            }
            if (c->follower.matched.term != 0 && e.index <= c->follower.matched.index) {
                return false; /* it contradicts what we acknowledged in this term */
            }
            core_store_truncate(c, e.index);
            if (c->role == LS_ROLE_LEFT) {
                return false;
            }
        }
        if (e.index != c->last.index + 1 || e.term < c->last.term || e.term > c->term ||
            e.seqno != c->last.seqno + ((e.flags & LS_EF_SEQNO) != 0)) {
            return false;
        }
        if (!ls_hash128_equal(e.chain, ls_entry_chain(c->last.chain, &e))) {
            return false;
        }
        if ((e.flags & LS_EF_BIG) && e.payload == NULL && !payload_here) {
            *need_payload = true;
            return false;
        }
        note_verdict(c, &e);
        core_store_append(c, &e);
        if (c->role == LS_ROLE_LEFT) {
            return false;
        }
    }
    return true;
}

/* Origins that wait for this acknowledgement and cannot count without it (P6, rules 1, 32 and 59).
 */
static void note_waiting_origins(struct ls_core *c, const struct ls_msg *m)
{
    const bool reader = core_read_grant_is_awaited(c, m);

    if ((c->params.ack_all && !c->params.managed) || core_roles_is_replica(c, &c->me.id)) {
        return;
    }
    for (uint32_t i = 0; i < m->u.append.count; i++) {
        const struct ls_entry *e = &m->u.append.entries[i];
        const struct ls_uuid *o = &e->sub.origin;
        uint32_t k = 0;
        if (e->type != LS_ENTRY_WRITESET || ls_uuid_equal(o, &c->me.id) ||
            ls_uuid_equal(o, &c->leader_id) ||
            (!reader && !c->params.managed && core_quorum_pair_is_majority(c, o, &c->leader_id))) {
            continue;
        }
        while (k < c->follower.ack_to_count && !ls_uuid_equal(&c->follower.ack_to[k].origin, o)) {
            k++;
        }
        if (k == c->follower.ack_to_count && k < LS_MAX_MEMBERS) {
            c->follower.ack_to[c->follower.ack_to_count++] = (struct waiter){.origin = *o};
        }
        if (k < c->follower.ack_to_count) {
            c->follower.ack_to[k].index = e->index;
        }
    }
}

/* Where the leader should resume when its APPEND does not fit: at what is matched in this term,
 * else at our commit index, which every leader's log contains. */
static struct ls_log_pos resume_pos(struct ls_core *c)
{
    struct ls_log_pos pos;

    if (c->follower.matched.term != 0) {
        return c->follower.matched;
    }
    if (!core_store_pos_at(c, c->commit, &pos)) {
        pos = c->base;
    }
    return pos;
}

bool core_follower_prev_fits(struct ls_core *c, const struct ls_log_pos *prev)
{
    struct ls_log_pos mine;

    if (prev->index > c->last.index) {
        return false;
    }
    if (prev->index <= c->commit) {
        return true;
    }
    return core_store_pos_at(c, prev->index, &mine) && ls_hash128_equal(mine.chain, prev->chain);
}

/* Whether an APPEND that ends at `end` leaves this node nothing to acknowledge. A NACK that crossed
 * the WELCOME sends the leader back to the log that this node has since discarded. Without an
 * answer the leader's window would fill there, and stay full. */
static bool ends_before_log(const struct ls_core *c, uint64_t end)
{
    return end < c->base.index && c->follower.matched.term == 0;
}

/* Whether the message contradicts an entry that is committed here. Its leader then belongs to an
 * epoch that was started without this node, from an older state. The chain hash covers all earlier
 * entries, so it is enough to check `prev` and the last committed entry of the message. */
static bool history_differs(struct ls_core *c, const struct ls_msg *m)
{
    const struct ls_log_pos *prev = &m->u.append.prev;
    struct ls_log_pos mine;

    if (prev->index <= c->commit && prev->index > c->base.index &&
        core_store_pos_at(c, prev->index, &mine) && !ls_hash128_equal(mine.chain, prev->chain)) {
        return true;
    }
    if (m->u.append.count > 0 && m->u.append.entries[0].index <= c->commit) {
        uint64_t decided = c->commit - m->u.append.entries[0].index;
        const struct ls_entry *e =
            &m->u.append.entries[decided < m->u.append.count ? decided : m->u.append.count - 1];
        return core_store_pos_at(c, e->index, &mine) && !ls_hash128_equal(mine.chain, e->chain);
    }
    return false;
}

static void on_divergence(struct ls_core *c, const struct ls_uuid *from)
{
    if (!core_needs_sst(c)) {
        struct ls_log_pos committed = c->last; /* an upper bound, should the entry be unreadable */

        (void)core_store_pos_at(c, c->commit, &committed);
        core_log(c, LS_LOGGER_ERROR,
                 "This node has diverged from the primary component that node %s leads. It can "
                 "rejoin only by SST. If it does, the transactions that it committed since the "
                 "split, up to seqno %lld, will be lost",
                 LS_UUID_STR(from), (long long)committed.seqno);
    }
    if (core_is_primary(c)) {
        core_members_nonprimary(c);
    }
    core_states_join(&c->states, JOIN_ON_DIVERGE);
}

/* Whether an APPEND needs an acknowledgement of its own. New entries that are not yet on disk do
 * not: the one that counts follows the sync. Nor does a new commit index or leader_held (`acked` is
 * the previous one), if the leader knows all that we hold. Such acknowledgements would be most of a
 * busy cluster's messages. */
static bool needs_answer(struct ls_core *c, const struct ls_msg *m, uint64_t last_before,
                         uint64_t acked)
{
    bool news = m->u.append.count > 0
                    ? m->u.append.prev.index >= last_before
                    : m->u.append.commit > c->commit || m->u.append.leader_held > acked;

    return !news || core_needs_view(c) || core_store_self_held(c) != c->follower.ack_index ||
           c->now_us - c->follower.ack_sent_us >= c->params.heartbeat_us / 4;
}

/* Notes since when this log has lacked committed entries. A slow link or disk shows here, and in no
 * local queue. */
static void note_behind(struct ls_core *c, uint64_t committed)
{
    if (c->follower.behind_index != 0 && c->last.index < c->follower.behind_index) {
        return;
    }
    c->follower.behind_index = committed > c->last.index ? committed : 0;
    c->follower.behind_since_us = c->now_us;
}

/* A lease that is granted later covers all entries that the leader has sent. */
static void note_unleased(struct ls_core *c, const struct ls_msg *m, uint64_t end)
{
    c->follower.leased = (m->flags & LS_APPEND_LEASED) != 0;
    const uint64_t index = c->follower.leased ? m->u.append.leader_held : end;

    if (index > c->follower.unleased) {
        c->follower.unleased = index;
    }
}

void core_follower_on_append(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m,
                             bool payload_here)
{
    struct peer *p = core_peers_find(c, from);
    struct ls_log_pos upto;
    uint64_t end = m->u.append.prev.index + m->u.append.count;
    uint64_t last_before;
    uint64_t commit;
    bool need_payload;
    bool ok;

    if (c->role == LS_ROLE_IDLE || c->role == LS_ROLE_LEFT ||
        (c->role == LS_ROLE_JOINER && c->old.count == 0)) {
        return; /* a joiner that kept its log continues, since the quorum may need its answer */
    }
    if (m->term < c->term) {
        struct ls_log_pos pos = resume_pos(c);
        send_nack(c, from, &pos, false); /* sends our term to a stale leader */
        return;
    }
    bool differs = history_differs(c, m);
    if (differs && core_epoch_rejects_history(c, p)) {
        return;
    }
    if (m->term > c->term) {
        core_follower_set_term(c, m->term);
    }
    if (differs) {
        on_divergence(c, from);
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        core_log(c, LS_LOGGER_ERROR,
                 "Ignoring node %s: it claims to lead term %llu, which this node leads. Check "
                 "whether a node was started from a copy of another node's data directory",
                 LS_UUID_STR(from), (unsigned long long)c->term);
        return;
    }
    if (c->role != LS_ROLE_FOLLOWER || !ls_uuid_equal(&c->leader_id, from)) {
        core_follower_become(c, from);
    }
    core_election_note_leader_heard(c);
    c->quorum_seen_us = c->now_us;

    if (!core_follower_prev_fits(c, &m->u.append.prev) || ends_before_log(c, end)) {
        struct ls_log_pos pos = resume_pos(c);
        send_nack(c, from, &pos, false);
        return;
    }
    last_before = c->last.index;
    ok = core_follower_take_entries(c, m, payload_here, &need_payload);
    if (c->role == LS_ROLE_LEFT) {
        return;
    }
    if (!ok) {
        if (!need_payload) {
            core_log(c, LS_LOGGER_WARN,
                     "Leader %s sent log entries that do not fit this node's log. They are not "
                     "acknowledged; if this repeats, restart this node",
                     LS_UUID_STR(from));
        }
        end = c->last.index < end ? c->last.index : m->u.append.prev.index;
    }
    /* `end` is now the last index at which our log is known to equal the leader's */
    if (end > c->last.index) {
        end = c->last.index;
    }
    if (end >= c->follower.matched.index && core_store_pos_at(c, end, &upto)) {
        c->follower.matched = upto;
        if (c->follower.matched.term == 0) {
            c->follower.matched.term = 1; /* an empty log matches as well */
        }
    }
    note_behind(c, m->u.append.commit);
    note_unleased(c, m, end);
    if (need_payload) {
        send_nack(c, from, &c->last, true);
    } else {
        c->follower.nack_index = UINT64_MAX;
    }
    c->follower.ack_due |= !ok || needs_answer(c, m, last_before, p != NULL ? p->acked : 0);
    note_waiting_origins(c, m);
    core_early_commit_on_append(c, m);
    if (p != NULL) {
        uint64_t held = m->u.append.leader_held;
        p->acked = held < c->follower.matched.index ? held : c->follower.matched.index;
    }
    core_peers_recheck_acks(c);
    commit = m->u.append.commit < c->follower.matched.index ? m->u.append.commit
                                                            : c->follower.matched.index;
    if (commit > c->commit) {
        core_store_set_commit(c, commit);
    }
    core_quorum_advance_commit(c);
    if (c->role == LS_ROLE_FOLLOWER) {
        core_submit_resend(c);
    }
}

void core_follower_send_ack(struct ls_core *c, const struct ls_uuid *to,
                            const struct ls_log_pos *pos)
{
    struct ls_msg *m = core_send(c, to, LS_MSG_ACK);

    if (pos->index > c->follower.highest_ack) {
        c->follower.highest_ack = pos->index;
    }
    m->flags =
        (uint8_t)((core_needs_view(c) && !core_is_joining(c) ? LS_ACK_NONPRIMARY : 0) |
                  (c->params.unwilling || core_placement_declines(c) ? LS_ACK_UNWILLING : 0) |
                  (c->params.low_on_space ? LS_ACK_LOW_ON_SPACE : 0) |
                  (core_early_vote_is_offered(c) ? LS_ACK_IN_SST : 0) |
                  (c->params.stalled ? LS_ACK_STALLED : 0) | (c->me.reader ? LS_ACK_READER : 0));
    m->u.ack.pos = *pos;
    m->u.ack.applied = c->applied;
    m->u.ack.commit = c->commit;
    m->u.ack.delivered = c->delivered;
}

/* One cumulative acknowledgement per loop turn (rule 1). */
void core_follower_flush(struct ls_core *c)
{
    struct ls_log_pos pos;
    uint64_t held = core_store_self_held(c);
    uint32_t waiting = 0;

    if (!c->follower.ack_due || ls_uuid_is_zero(&c->leader_id) ||
        !core_store_pos_at(c, held, &pos)) {
        return;
    }
    c->follower.ack_due = false;
    core_follower_send_ack(c, &c->leader_id, &pos);
    for (uint32_t i = 0; i < c->follower.ack_to_count; i++) {
        if (held > c->follower.ack_index) {
            core_follower_send_ack(c, &c->follower.ack_to[i].origin, &pos);
        }
        if (c->follower.ack_to[i].index > held) {
            c->follower.ack_to[waiting++] = c->follower.ack_to[i];
        }
    }
    c->follower.ack_to_count = waiting;
    c->follower.ack_index = held;
    c->follower.applied_sent = c->applied;
    c->follower.ack_sent_us = c->now_us;
}

/* While a long APPEND arrives, its heartbeats queue behind it. The follower keeps acknowledging at
 * their pace, or the leader would remove it as silent. It acknowledges nothing new; if nothing is
 * matched yet in this term, it names its log's base, which is committed. */
void core_follower_arriving(struct ls_core *c)
{
    struct ls_log_pos pos;

    c->follower.leader_heard_us = c->now_us;
    c->quorum_seen_us = c->now_us;
    c->lease.backed_us = c->now_us; /* the lease rounds queue behind the entry too */
    core_election_reset(c);
    if (c->now_us - c->follower.ack_sent_us < c->params.heartbeat_us) {
        return;
    }
    if (!core_store_pos_at(c, core_store_self_held(c), &pos)) {
        pos = c->base;
    }
    c->follower.ack_sent_us = c->now_us;
    core_follower_send_ack(c, &c->leader_id, &pos);
}

void core_follower_tick(struct ls_core *c)
{
    /* Report what was applied since the last acknowledgement: the commit cut waits for it. */
    if (c->role == LS_ROLE_FOLLOWER && c->follower.matched.term != 0 &&
        c->applied != c->follower.applied_sent &&
        c->now_us - c->follower.ack_sent_us >= STALE_ACK_US) {
        c->follower.ack_due = true;
    }
}
