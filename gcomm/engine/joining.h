/* Which cluster this node may join, and at what cost (rules 34, 35, 53 and 74). Loop thread. */
#ifndef LS_ENGINE_JOINING_H
#define LS_ENGINE_JOINING_H

#include "gcomm/engine/internal.h"

/* Before the first ls_net_set_members(). */
void engine_joining_start(struct ls_engine *e);
/* Passes the members and missing nodes to the network, without the addresses that a copy must not
 * dial. */
void engine_joining_set_members(struct ls_engine *e, const struct ls_config *config);
/* False: the message must not be sent, or must not reach the core. */
bool engine_joining_may_send(struct ls_engine *e, const struct ls_uuid *to,
                             const struct ls_msg *msg);
bool engine_joining_may_receive(struct ls_engine *e, const struct ls_uuid *from,
                                const struct ls_msg *msg);
/* The files may be a copy, so the members in the log are not dialled. */
bool engine_joining_is_wary(const struct ls_engine *e);
/* For that reason this node exchanges nothing with a connected peer. */
bool engine_joining_ignores(struct ls_engine *e, const struct ls_uuid *peer);
/* Whether the peer has an address of this node's cluster. */
bool engine_joining_is_own_address(struct ls_engine *e, const struct engine_peer *p);
/* Returns the peer whose primary component keeps this node out of elections, or NULL. */
const struct engine_peer *engine_joining_rival(struct ls_engine *e);
/* Tells the core whether to stay out of elections. Call it before the core joins, and when a peer
 * has announced its epoch. */
void engine_joining_update_abstention(struct ls_engine *e);
/* LS_SIGNAL_EXPECTS has arrived. */
void engine_joining_told(struct ls_engine *e, const struct ls_uuid *from, uint64_t address);
void engine_joining_welcomed(struct ls_engine *e, const struct ls_config *config,
                             uint64_t joined_index);
void engine_joining_tick(struct ls_engine *e);

#endif
