/* Gives a joiner its vote during its SST (rule 36). A voter needs the log and no database, as the
 * arbitrator shows. Without that vote, two nodes that rebuild a third stop when either one fails.
 *
 * An SST often fails, and its joiner's process then exits. So the joiner votes only while that lets
 * the cluster survive more failures, and is a learner again in the entry that ends this. It offers
 * its vote once it has requested the SST: until then it may still go back to a former log and
 * identity (rule 16). */
#include "gcomm/core/early_vote.h"

#include "gcomm/core/internal.h"
#include "gcomm/core/quorum.h"

void core_early_vote_on_submit(struct ls_core *c, const struct ls_event *ev)
{
    struct ls_member_state s;

    if (ev->u.submit.entry_type == LS_ENTRY_SST_REQUEST) {
        c->requested_sst = true;
        /* Also a learner that continues its log, as one that has rejoin.method=sst (rule 45). */
        c->awaits_data |=
            c->role == LS_ROLE_FOLLOWER && !core_quorum_is_voter(&c->latest, &c->me.id);
    } else if (ev->u.submit.entry_type == LS_ENTRY_STATE &&
               ls_member_state_decode(ev->u.submit.payload, ev->u.submit.size, &s, NULL) == LS_OK &&
               ls_node_is_full(s.state)) {
        c->awaits_data = false;
    }
}

bool core_early_vote_is_offered(const struct ls_core *c)
{
    return c->awaits_data && c->requested_sst && !core_is_joining(c) && !core_is_leaving(c);
}

/* How many voters may fail, whichever they are. `changed` counts with the given role. */
static uint32_t failures_survived(const struct ls_config *config, const struct ls_member *changed,
                                  enum ls_member_role role)
{
    uint32_t weights[LS_MAX_MEMBERS], count = 0, total = 0, left, failed = 0;

    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        if ((m == changed ? role : m->role) != LS_MEMBER_VOTER) {
            continue;
        }
        uint32_t at = count++;
        for (; at > 0 && weights[at - 1] < m->weight; at--) {
            weights[at] = weights[at - 1];
        }
        weights[at] = m->weight;
        total += m->weight;
    }
    if (total == 0) { /* each counts once */
        return count > 0 ? (count - 1) / 2 : 0;
    }
    for (left = total; failed < count && 2 * (left - weights[failed]) > total; failed++) {
        left -= weights[failed];
    }
    return failed;
}

static bool is_of_use(const struct ls_config *config, const struct ls_member *m)
{
    return failures_survived(config, m, LS_MEMBER_VOTER) >
           failures_survived(config, m, LS_MEMBER_LEARNER);
}

bool core_early_vote_is_wanted(const struct ls_config *next, const struct ls_member *m,
                               const struct peer *p)
{
    LS_ASSERT(m->role == LS_MEMBER_LEARNER);
    return p->progress.in_sst && !p->join.wanted && !p->wants_leave &&
           p->incarnation == m->incarnation && !m->no_data && m->state == LS_NODE_JOINER &&
           is_of_use(next, m);
}

bool core_early_vote_review(const struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        if (!m->early_vote) {
            continue;
        }
        /* A leader has its data, even if that report is not ordered yet. */
        bool complete = ls_node_is_full(m->state) || ls_uuid_equal(&m->id, &c->me.id);
        if (complete || !is_of_use(next, m)) {
            m->role = complete ? m->role : LS_MEMBER_LEARNER;
            m->early_vote = 0;
            changed = true;
        }
    }
    return changed;
}
