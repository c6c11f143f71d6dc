/* A leader that holds its entries back for beats (rule 69), with the real rule and random periods.
 * Only the profile "beats" has them. A follower's beats need no model: they only delay a
 * submission before the core has it. */
#ifndef LS_SIM_BEATS_H
#define LS_SIM_BEATS_H

#include "test/sim/world.h"

/* Decides whether the batch goes in this turn. Returns the index for LS_EV_FLUSH. */
uint64_t ls_beats_turn(struct ls_node *n);
int64_t ls_beats_due(const struct ls_node *n);

#endif
