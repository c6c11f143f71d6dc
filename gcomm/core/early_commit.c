/* See early_commit.h. An entry is *ordered* once a quorum has written it. Every later leader then
 * adopts it, unless a power cut takes it from one of those logs. The commit index and the elections
 * do not know of that state. */
#include "gcomm/core/early_commit.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/members.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_grant.h"
#include "gcomm/core/read_pledge.h"
#include "gcomm/core/submit.h"

#define SYNCED_MIN 3 /* two databases remain if this one is lost */

static bool is_on(const struct ls_core *c)
{
    return c->params.commit_early && c->params.sync_majority;
}

/* ---- what the other nodes have written ---- */

/* An origin that is a quorum with the leader learns enough from the APPEND, unless it waits for
 * this node as a reader. */
void core_early_commit_on_append(struct ls_core *c, const struct ls_msg *m)
{
    if (!is_on(c) || !core_quorum_is_voter(&c->old, &c->me.id)) {
        return;
    }
    for (uint32_t i = 0; i < m->u.append.count; i++) {
        const struct ls_entry *e = &m->u.append.entries[i];
        struct peer *p = e->type == LS_ENTRY_WRITESET ? core_peers_find(c, &e->sub.origin) : NULL;

        if (p != NULL && !p->early.waits) {
            p->early.waits = ls_uuid_equal(&p->id, &c->leader_id) ||
                             !core_quorum_pair_is_majority(c, &p->id, &c->leader_id) ||
                             core_read_grant_is_awaited(c, m);
        }
    }
}

void core_early_commit_on_sent(struct ls_core *c, struct peer *origin)
{
    origin->early.waits |= is_on(c) && core_read_grant_is_reader(&c->latest, &c->me.id) &&
                           core_read_grant_binds(c, origin);
}

/* A reader pledges what it has written (rule 32), so that no origin waits for its sync. */
static void tell_written(struct ls_core *c)
{
    const bool is_reader = core_read_grant_is_reader(&c->latest, &c->me.id);

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        const struct ls_log_pos *pos =
            c->role == LS_ROLE_LEADER ? &p->progress.sent : &c->follower.matched;

        if (p->early.waits && p->up && pos->index > c->commit) {
            struct ls_msg *m = core_send(c, &p->id, LS_MSG_ACK);

            if (is_reader && pos->index > c->follower.highest_ack) {
                c->follower.highest_ack = pos->index;
            }
            m->flags = LS_ACK_WRITTEN | (is_reader ? LS_ACK_READER : 0);
            m->u.ack.pos = *pos;
            m->u.ack.applied = c->applied;
            m->u.ack.commit = c->commit;
            m->u.ack.delivered = c->delivered;
        }
        p->early.waits = false;
    }
}

void core_early_commit_on_written(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    if ((m->flags & LS_ACK_READER) != 0 && m->term == c->term && !core_epoch_is_past(c, p)) {
        core_read_pledge_count(p, m->u.ack.pos.index);
    }
    p->early.term = m->term;
    p->early.written = m->u.ack.pos.index;
}

/* The entry is of this term, so the leader has written it, and so has this node. */
static bool has_written(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || ls_uuid_equal(id, &c->leader_id) ||
           (p != NULL && p->early.term == c->term && p->early.written >= c->early.counted);
}

/* ---- the origin ---- */

static bool is_synced_voter(const struct ls_member *m)
{
    return m != NULL && m->state == LS_NODE_SYNCED && ls_member_votes_with_data(m);
}

/* A joiner may be about to copy the origin's database. */
bool core_early_commit_is_possible(const struct ls_core *c, const struct ls_config *config)
{
    uint32_t synced = 0;

    for (uint32_t i = 0; i < config->count; i++) {
        if (config->members[i].state == LS_NODE_JOINER) {
            return false;
        }
        synced += is_synced_voter(&config->members[i]);
    }
    return synced >= SYNCED_MIN && c->params.early_window > 0;
}

/* A desynced node is paused or backed up. A leader that lacks these entries goes by the states
 * before them, which are the committed ones (rule 58). */
static bool may_commit_early(const struct ls_core *c)
{
    return c->submit.own_count > 0 && core_is_primary(c) && !core_is_leaving(c) &&
           !ls_uuid_is_zero(&c->leader_id) && c->term_first != 0 && c->commit >= c->term_first &&
           c->pending_index == 0 && c->reads.count == 0 &&
           core_early_commit_is_possible(c, &c->committed) &&
           core_early_commit_is_possible(c, &c->latest) &&
           is_synced_voter(ls_config_find(&c->latest, &c->me.id));
}

/* The last ordered write-set that only our own and commit cuts separate from the commit index. No
 * other node can have one at the same time. A client may read it here, and then under a lease
 * elsewhere. */
static uint64_t find_early(struct ls_core *c)
{
    uint64_t found = c->commit;
    uint64_t last = core_read_grant_covered(c, c->commit + c->params.early_window);
    size_t cuts = 0;

    for (uint32_t i = 0; i < c->submit.own_count; i++) {
        const struct own_in_log *own = &c->submit.own[(c->submit.own_head + i) % OWN_MAX];
        uint64_t next = found + 1;

        while (cuts < c->control_count && c->controls[cuts].index == next &&
               c->controls[cuts].type == LS_ENTRY_CUT) {
            cuts++;
            next++;
        }
        c->early.counted = next;
        if (own->index != next || !own->early || next > last ||
            (next > c->early.index && !core_quorum_majority(c, has_written))) {
            break;
        }
        found = next;
    }
    return found;
}

void core_early_commit_flush(struct ls_core *c)
{
    if (!is_on(c) || c->unwritten != 0) {
        return;
    }
    if (c->role == LS_ROLE_FOLLOWER || c->role == LS_ROLE_LEADER) {
        tell_written(c);
    }
    uint64_t index = may_commit_early(c) ? find_early(c) : 0;
    if (index > c->commit && index > c->early.index) {
        c->early.index = c->data_index = index;
        c->early.running = true;
        core_act(c, LS_ACT_EARLY)->u.index = index;
    }
}

/* A running server cannot receive an SST. It ends with the log as it is, so that the next start
 * sees whether the storage engine has kept those commits. */
bool core_early_commit_may_drop(struct ls_core *c, uint64_t index)
{
    if (!core_early_commit_is_open(c) || index > c->early.index) {
        return true;
    }
    if (c->early.running || !core_is_joining(c)) {
        core_members_failed(c, "the cluster has not confirmed transactions that this node has "
                               "committed early (commit.early). No client was told that they have "
                               "succeeded");
        return false;
    }
    core_log(c, LS_LOGGER_INFO,
             "The cluster has not confirmed transactions that this node may have committed early "
             "(commit.early). An SST follows");
    core_act(c, LS_ACT_INVALIDATE);
    core_states_join(&c->states, JOIN_ON_NEED_SST);
    c->early.index = 0;
    c->ddl.interrupted = c->ddl.chosen = false; /* it is no recovery source (rule 22) */
    return true;
}
