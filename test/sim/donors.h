/* A donor that fails during its SST and stays down, and the oracle "donor" (rule 36). */
#ifndef LS_SIM_DONORS_H
#define LS_SIM_DONORS_H

#include "test/sim/world.h"

void ls_donors_lose(struct ls_world *w);
/* The other nodes have had their time. The donor returns. */
void ls_donors_check(struct ls_world *w, struct ls_node *donor);

#endif
