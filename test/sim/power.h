/* The profile "power": databases that sync at any moment, and so are often ahead of a log that has
 * lost its end (rule 56). */
#ifndef LS_SIM_POWER_H
#define LS_SIM_POWER_H

#include "test/sim/world.h"

/* Before a core is made: sets n->unproven, as gcomm/core/start.c decides it. */
void ls_power_start(struct ls_node *n);
/* The database has applied an entry. It may sync, and the power may fail just then. */
void ls_power_applied(struct ls_node *n, const struct ls_sim_apply *a);
/* After the server has seen a reset of the log. */
void ls_power_reset(struct ls_node *n, const struct ls_action *reset);
/* The oracle "history": the database has exactly the write-sets of the order up to its seqno. */
void ls_power_check(struct ls_node *n);
/* Rule 60. In other profiles a database is synced too late to be ahead. */
uint64_t ls_power_delivery_limit(const struct ls_node *n);
/* Only with commit.early: true if every database is ahead of its log, so that no node can lead
 * (docs/reference/single-sync.md). The oracle "advice" then checks that the one to recover from has
 * every acknowledged commit. */
bool ls_power_check_recovery(struct ls_world *w);

#endif
