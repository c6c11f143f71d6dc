/* See votes.h. */
#include "gcomm/core/votes.h"

#include <stdio.h>
#include <string.h>

/* The nodes with data, present or missing. */
struct census {
    uint32_t voters, replicas; /* in one site */
    uint32_t other_voters;
};

static void count(struct census *sum, bool here, uint8_t no_data, uint8_t replica)
{
    sum->voters += here && !no_data && !replica;
    sum->replicas += here && !no_data && replica;
    sum->other_voters += !here && !no_data && !replica;
}

static struct census census_of(const struct ls_config *c, const char *site)
{
    struct census sum = {};

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        count(&sum, strcmp(m->site, site) == 0, m->no_data, m->replica);
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        const struct ls_missing *m = &c->missing[i];
        count(&sum, strcmp(m->site, site) == 0, m->no_data, m->replica);
    }
    return sum;
}

bool ls_votes_are_at(const struct ls_config *c, const char *site)
{
    struct census sum = census_of(c, site);

    return sum.voters > 0 && sum.other_voters == 0;
}

bool ls_votes_is_standby(const struct ls_config *c, const char *site)
{
    struct census sum = census_of(c, site);

    return sum.replicas > 0 && sum.voters == 0;
}

/* An arbitrator in a site without data serves whichever site has the votes. */
static uint8_t is_replica_under(const struct ls_config *before, const char *site,
                                const char *own_site, uint8_t replica, uint8_t stays)
{
    if (strcmp(own_site, site) == 0) {
        return replica && stays;
    }
    return replica || census_of(before, own_site).voters > 0;
}

void ls_votes_move(const struct ls_config *before, struct ls_config *next, const char *site)
{
    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];

        m->replica = is_replica_under(before, site, m->site, m->replica, m->stays_replica);
        if (m->replica) {
            m->role = LS_MEMBER_LEARNER;
            m->early_vote = 0;
        }
    }
    for (uint32_t i = 0; i < next->missing_count; i++) {
        struct ls_missing *m = &next->missing[i];

        m->replica = is_replica_under(before, site, m->site, m->replica, m->stays_replica);
        m->votes = m->votes && !m->replica;
    }
    (void)snprintf(next->primary_site, sizeof(next->primary_site), "%s", ls_site_name(site));
}

bool ls_votes_suffice(const struct ls_config *c, const bool ready[LS_MAX_MEMBERS])
{
    uint32_t weight[2] = {}, nodes[2] = {}; /* of those that are not ready, and that are */
    bool has_data = false;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];

        if (!m->replica) {
            weight[ready[i]] += m->weight;
            nodes[ready[i]]++;
            has_data = has_data || (ready[i] && !m->no_data);
        }
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        if (!c->missing[i].replica) {
            weight[0] += c->missing[i].weight;
            nodes[0]++;
        }
    }
    return has_data && (weight[0] + weight[1] > 0 ? weight[1] > weight[0] : nodes[1] > nodes[0]);
}
