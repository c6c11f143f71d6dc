/* Three voters that fail in turn. The run's last check has all nodes back, so it cannot see two
 * that wait for the third (rule 71). */
#ifndef LS_SIM_TRIOS_H
#define LS_SIM_TRIOS_H

#include "test/sim/world.h"

/* Ends the run's faults. Then one node fails, a second one follows, and the first returns, up to
 * three times. The two that run must serve, unless the one that returns has lost its disk. */
void ls_trios_run(struct ls_world *w);
/* Whether a planted bug drops this message. */
bool ls_trios_plant(const struct ls_node *n, const struct ls_event *ev, const struct ls_msg *m);

#endif
