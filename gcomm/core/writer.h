/* Exchanges the nodes' write abilities, and lets the leader appoint the writer; see rule 63 (the
 * writer). */
#ifndef LS_CORE_WRITER_H
#define LS_CORE_WRITER_H

#include "gcomm/core/internal.h"

/* Tells the peers this node's write ability when that is due, keeps the history of the writer's
 * moves, and tends the lease. */
void core_writer_tick(struct ls_core *c);
/* Notes what a peer says of its write ability, its proxy checks and its syncs. */
void core_writer_on_write_ability(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* Notes a new connection to a peer, which must be told this node's write ability again. With
 * `fresh` the peer is another process than before, so what it has said is forgotten. */
void core_writer_peer_up(struct ls_core *c, struct peer *p, bool fresh);
/* Gets what this node knows of the writer's last moves. */
void core_writer_get_moves(const struct ls_core *c, struct ls_writer_moves *out);
/* Names another writer in `next` if the rule says so, and returns whether it did. Only the leader
 * calls it. */
bool core_writer_appoint(struct ls_core *c, struct ls_config *next);

#endif
