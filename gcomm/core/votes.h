/* Which nodes have the votes once a site is the primary one (rules 49 and 50). Pure functions of
 * configurations, for the leader and for whoever explains a refusal. `site` is as in ls_member. */
#ifndef LS_CORE_VOTES_H
#define LS_CORE_VOTES_H

#include "gcomm/core/config.h"

/* Whether nodes with data have votes in this site, and in no other. Missing nodes count. */
bool ls_votes_are_at(const struct ls_config *c, const char *site);

/* Whether the site has nodes with data, and all of them are replicas. */
bool ls_votes_is_standby(const struct ls_config *c, const char *site);

/* Gives the members and missing nodes of `next` their roles under that site, by the roles that the
 * sites have in `before`. A member that ceases to be a replica is still a learner. */
void ls_votes_move(const struct ls_config *before, struct ls_config *next, const char *site);

/* Whether the members that are `ready` include one with data, and are a quorum of all members and
 * missing nodes that are no replicas. */
bool ls_votes_suffice(const struct ls_config *c, const bool ready[LS_MAX_MEMBERS]);

#endif
