/* Early commits (rule 57), in most seeds of the profile "power": the host's duties, and the oracle
 * "early". */
#ifndef LS_SIM_EARLY_H
#define LS_SIM_EARLY_H

#include "test/sim/world.h"

/* Sets the options of this seed. */
void ls_early_create(struct ls_world *w);
/* LS_ACT_EARLY. */
void ls_early_offer(struct ls_node *n, uint64_t index);
/* Before a term is stored. */
void ls_early_persist(struct ls_node *n);
/* A causal read goes ahead. */
void ls_early_check_read(struct ls_node *n);

#endif
