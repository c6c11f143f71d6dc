/* A leader that a majority has heard all the time stays the leader: who was cut off, stood still or
 * came late takes the lead from nobody (PreVote, Raft section 9.6; rule 13). Who brings a later
 * term from its disk ends the leader's (Raft section 5.1), and the same one leads the next. */
#include "test/sim/oracle.h"
#include "test/sim/world.h"

#include <inttypes.h>
#include <string.h>

#define CALM_US 3000000
#define JUST_US 1000000 /* it may have heard of the new term first */
#define NEAR_US 1000    /* delays that no time-out can mistake for silence */
#define HEARD_US 10000  /* two stood at once: the other had its votes before it heard of it */

static bool is_calm(const struct ls_world *w, int64_t troubled_at)
{
    return w->now - troubled_at > CALM_US;
}

static bool is_well(const struct ls_world *w, const struct ls_node *n)
{
    return n->running && !n->paused && !n->leaving && is_calm(w, n->troubled_at);
}

static bool heard_by(const struct ls_world *w, const struct ls_node *leader,
                     const struct ls_node *n)
{
    int a = leader->slot < n->slot ? leader->slot : n->slot;
    int b = leader->slot < n->slot ? n->slot : leader->slot;
    const struct ls_net_pair *p = &w->net.pair[a][b];
    bool cut = w->net.dir[a][b].cut || w->net.dir[b][a].cut; /* the connection may stay up */

    return is_well(w, n) && p->up && !cut && is_calm(w, p->troubled_at);
}

/* Of the voters it counts; weights that are all zero count one each. */
static bool majority_hears(const struct ls_world *w, const struct ls_node *leader)
{
    struct ls_core_status st;
    unsigned raw = 0, all = 0, heard = 0;

    ls_core_get_status(leader->core, &st);
    for (uint32_t i = 0; i < st.old->count; i++) {
        raw += st.old->members[i].role == LS_MEMBER_VOTER ? st.old->members[i].weight : 0;
    }
    for (uint32_t i = 0; i < st.old->count; i++) {
        const struct ls_member *m = &st.old->members[i];
        const struct ls_node *n = &w->nodes[m->id.b[15]];
        unsigned weight = raw > 0 ? m->weight : 1;

        if (m->role == LS_MEMBER_VOTER) {
            all += weight;
            if (ls_uuid_equal(&n->disk.id, &m->id) && (n == leader || heard_by(w, leader, n))) {
                heard += weight;
            }
        }
    }
    return 2 * heard > all;
}

static bool is_known(const struct ls_config *c, const char *name)
{
    bool known = false;

    for (uint32_t i = 0; i < c->count; i++) {
        known = known || strcmp(c->members[i].name, name) == 0;
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        known = known || strcmp(c->missing[i].name, name) == 0;
    }
    return known;
}

/* Rule 40: no voter and no missing node is forgotten. Each machine has a name of its own. */
static void check_expected(struct ls_world *w, const struct ls_config *before,
                           const struct ls_config *after)
{
    for (uint32_t i = 0; i < before->count; i++) {
        const struct ls_member *m = &before->members[i];

        if (m->role == LS_MEMBER_VOTER && !m->early_vote && !is_known(after, m->name)) {
            ls_oracle_fail(&w->oracle, "expected: the voter %s is forgotten", m->name);
        }
    }
    for (uint32_t i = 0; i < before->missing_count; i++) {
        if (!is_known(after, before->missing[i].name)) {
            ls_oracle_fail(&w->oracle, "expected: %s is forgotten", before->missing[i].name);
        }
    }
}

/* A leader removes nobody who is well and connected to it. It does what its predecessor proposed,
 * in better days or worse: so what counts is the configuration before its own. */
void ls_oracle_proposed(struct ls_world *w, const struct ls_node *leader, const struct ls_entry *e)
{
    const struct ls_config *before;
    struct ls_core_status st;
    struct ls_config after;

    if (leader->role != LS_ROLE_LEADER ||
        ls_config_decode(e->payload, e->size, &after, NULL) != LS_OK) {
        return;
    }
    ls_core_get_status(leader->core, &st);
    before = st.old;
    check_expected(w, before, &after);
    if (!is_well(w, leader) || w->profile.spike > 0 || w->profile.latency_max_us > NEAR_US) {
        return;
    }
    for (uint32_t i = 0; i < before->count; i++) {
        const struct ls_member *m = &before->members[i];
        const struct ls_node *n = &w->nodes[m->id.b[15]];
        if (n != leader && ls_uuid_equal(&n->disk.id, &m->id) &&
            n->disk.incarnation == m->incarnation && ls_config_find(&after, &m->id) == NULL &&
            heard_by(w, leader, n)) {
            ls_oracle_fail(&w->oracle, "calm: node %d removes node %d, which was well all the time",
                           leader->slot, n->slot);
        }
    }
}

/* They have not heard the leader yet, and may be a majority by a configuration that the others have
 * left behind: then one of them gets votes, and whoever gave one brings the leader the later term
 * (Raft section 4.2.3). */
static bool are_several_new(const struct ls_world *w)
{
    int n = 0;

    for (int i = 0; i < w->count; i++) {
        n += w->nodes[i].running && !is_calm(w, w->nodes[i].troubled_at);
    }
    return n >= 3;
}

static bool led_lately(const struct ls_world *w, const struct ls_node *n)
{
    int64_t until = n->role == LS_ROLE_LEADER ? w->now : n->led_until;

    return n->led_term > 0 && n->led_term == w->led_last && until - n->led_from > HEARD_US &&
           w->now - until < JUST_US;
}

void ls_oracle_elected(struct ls_world *w, const struct ls_node *winner)
{
    if (w->profile.spike > 0 || w->profile.latency_max_us > NEAR_US ||
        !is_calm(w, w->transfer_at) || are_several_new(w)) {
        return;
    }
    for (int i = 0; i < w->count; i++) {
        const struct ls_node *n = &w->nodes[i];
        if (n != winner && led_lately(w, n) && n->led_term < winner->role_term && is_well(w, n) &&
            majority_hears(w, n)) {
            ls_oracle_fail(&w->oracle,
                           "calm: node %d leads term %" PRIu64 " though a majority heard node %d, "
                           "the leader of term %" PRIu64 ", all the time",
                           winner->slot, winner->role_term, n->slot, n->led_term);
        }
    }
}
