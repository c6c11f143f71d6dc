/* The profile "writers": nodes that report a write ability, and the oracles for rules 63 and 64. */
#ifndef LS_SIM_WRITERS_H
#define LS_SIM_WRITERS_H

#include "test/sim/world.h"

/* The profile whose faults this seed has. */
const struct ls_profile *ls_writers_faults(uint64_t seed);
/* After each turn of a node. */
void ls_writers_turn(struct ls_node *n);
/* After the healing: a writer answers. */
void ls_writers_check_end(struct ls_world *w);

#endif
