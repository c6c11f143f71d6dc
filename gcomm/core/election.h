/* Elections (rules 12 and 13). */
#ifndef LS_CORE_ELECTION_H
#define LS_CORE_ELECTION_H

#include "gcomm/core/internal.h"

bool core_election_may_campaign(const struct ls_core *c);
/* Restarts the election timeout. */
void core_election_reset(struct ls_core *c);
void core_election_note_leader_heard(struct ls_core *c);
/* LS_EV_ABSTAIN. */
void core_election_abstain(struct ls_core *c, bool abstains);
void core_election_tick(struct ls_core *c);
/* A candidate has a connection to this peer again. */
void core_election_voter_up(struct ls_core *c, const struct ls_uuid *id);
void core_election_campaign(struct ls_core *c, bool transfer);
void core_election_on_higher_term(struct ls_core *c, uint64_t term);
void core_election_campaign_forced(struct ls_core *c);
void core_election_on_vote_req(struct ls_core *c, const struct ls_uuid *from,
                               const struct ls_msg *m);
void core_election_on_vote_resp(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_election_on_fetch(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m);
void core_election_on_entries(struct ls_core *c, const struct ls_uuid *from,
                              const struct ls_msg *m);
void core_election_win(struct ls_core *c);
/* Whether this node leads, or has heard its leader within the election timeout. */
bool core_election_has_leader(const struct ls_core *c);
/* How much longer than usual a connected leader may be silent, because it may be writing a large
 * payload that also waits here. 0 unless this node is a follower. */
int64_t core_election_leader_writes_us(struct ls_core *c);

#endif
