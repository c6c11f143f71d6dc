/* How far back each node's log reaches, and which node should lead for an IST (rule 30). */
#ifndef LS_CORE_REACH_H
#define LS_CORE_REACH_H

#include "gcomm/core/internal.h"

/* The host's report, which goes on to the peers. */
void core_reach_on_event(struct ls_core *c, const struct ls_event *ev);
void core_reach_on_message(struct peer *p, const struct ls_msg *m);
void core_reach_peer_up(struct ls_core *c, struct peer *p);

/* What a node lacks, from its JOIN or its NACK, and from our own JOIN. */
void core_reach_on_join(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_reach_on_nack(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_reach_join_sent(struct ls_core *c, const struct ls_msg *m);

/* Leader: true while it neither admits nor refuses the node, because another voter has what that
 * lacks. Leadership is transferred there. */
bool core_reach_defers_join(struct ls_core *c, struct peer *p);
bool core_reach_defers_refusal(struct ls_core *c, struct peer *p);
/* Whether this peer could continue every IST that we serve or are asked for. */
bool core_reach_could_serve_all(const struct ls_core *c, const struct peer *successor);

/* Leader and joiner: the answer to a JOIN. Both log it if an SST follows because no log has the
 * range. */
void core_reach_welcome_sent(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_reach_on_welcome(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m);

/* A candidate that lacks entries up to here would stall the cluster while it fetched them. */
uint64_t core_reach_archived(const struct ls_core *c);
/* Leader: whether the peer has shown that it holds enough of the log to win an election and fetch
 * the rest quickly. A transfer to any other only ends the term. Repeated, that leaves no term the
 * time to reset the log of a voter that the quorum needs (rule 11). */
bool core_reach_could_adopt(const struct ls_core *c, const struct peer *successor);

#endif
