/* Wakes clients whose write-set gets no certification result. */
#ifndef LS_PROVIDER_NODE_OUTCOME_H
#define LS_PROVIDER_NODE_OUTCOME_H

#include "plugin/provider/order/trx.h"

struct ls_provider;

/* to: ABORTED if it will never be ordered, LOST if that is not known. */
void ls_outcome_unordered(struct ls_provider *p, struct ls_trx *trx, enum ls_trx_state to);
/* [D] This node's streams have ended: commit fragments that still wait are LOST. */
void ls_outcome_end_undecided(struct ls_provider *p);

#endif
