/* Finds the write-set that has BF-aborted a transaction. The server names a whole group by its last
 * seqno; see rule 73 (groups). */
#ifndef LS_PROVIDER_CLIENT_GROUP_WINNER_H
#define LS_PROVIDER_CLIENT_GROUP_WINNER_H

#include "plugin/provider/client/victims.h"

struct ls_provider;
struct ls_trx;

/* Returns the first seqno that has a row of the loser, or else one of its tables.
 * LS_SEQNO_UNDEFINED: the winner was a group, and none has. trx may be NULL. Call it before the
 * loser's claims are forgotten. */
int64_t ls_group_winner_find(struct ls_provider *p, uint64_t trx_id, const struct ls_trx *trx,
                             const struct ls_victim *victim);

#endif
