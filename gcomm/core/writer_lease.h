/* Keeps two nodes from answering as the writer (rule 64, the writer's lease). A voter's *promise*
 * says that it backs no other node for a while, and a quorum's promises give the writer its
 * *lease*. */
#ifndef LS_CORE_WRITER_LEASE_H
#define LS_CORE_WRITER_LEASE_H

#include "gcomm/core/internal.h"

/* No option changes these, because all nodes must agree on them. */
constexpr int64_t WRITER_LEASE_US = 500'000;
constexpr int64_t WRITER_PROMISE_US = WRITER_LEASE_US + LS_CORE_HOLD_US;

/* Counts a promise to an unknown node, because the previous process may have given one. Call it at
 * the first step of this process. */
void core_writer_lease_start(struct ls_core *c);
/* Asks the voters for promises while this node is the appointed writer, and releases them
 * afterwards. */
void core_writer_lease_tick(struct ls_core *c);
/* Handles a peer's request for a promise, its release of one, or its grant. */
void core_writer_lease_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* Shortens this node's promise to a peer whose connection has closed, and stops counting that
 * peer's promise. */
void core_writer_lease_peer_down(struct ls_core *c, struct peer *p);
/* Keeps a new lease from beginning for a while if the quorums of `next` need not share a voter with
 * earlier ones. Call it before `next` replaces the committed configuration. */
void core_writer_lease_reconfigure(struct ls_core *c, const struct ls_config *next);
/* Returns the time until which this node may answer as the writer, or 0 if it may not. */
int64_t core_writer_lease_until_us(const struct ls_core *c);

#endif
