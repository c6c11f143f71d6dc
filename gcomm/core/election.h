/* Elections (rules 12 and 13). */
#ifndef LS_CORE_ELECTION_H
#define LS_CORE_ELECTION_H

#include "gcomm/core/internal.h"

bool core_election_may_campaign(const struct ls_core *c);
void core_election_reset(struct ls_core *c);
void core_election_note_leader_heard(struct ls_core *c);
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
/* We lead, or the leader that we follow was heard a moment ago. */
bool core_election_has_leader(const struct ls_core *c);
/* How much longer than usual the leader whose connection stands may be silent: it may be writing a
 * huge payload that waits here, too. 0 for who does not follow. */
int64_t core_election_leader_writes_us(struct ls_core *c);

#endif
