/* A node that fails and stays down. The run's last check has all nodes back, so it cannot see a
 * cluster that waits for one of them (P4, P5). */
#ifndef LS_SIM_ABSENCE_H
#define LS_SIM_ABSENCE_H

#include "test/sim/world.h"

/* Ends the run's faults with such a failure. If the other nodes are a quorum, they must commit
 * everything that is pending. */
void ls_absence_run(struct ls_world *w);

#endif
