/* Long logs (rules 20, 21 and 30), in profiles with `archives`. Each node keeps another amount of
 * what a purge lets go, loses part of that at any time, and restarts from its recent segments. */
#ifndef LS_SIM_ARCHIVE_H
#define LS_SIM_ARCHIVE_H

#include "test/sim/world.h"

/* At a start, before the core is made: chooses the segments that this process reads. */
void ls_sim_archive_start(struct ls_node *n);
/* The oldest segment that is not in the archive. */
const struct ls_disk_segment *ls_sim_archive_first_recent(const struct ls_node *n);
/* In place of ls_disk_purge(). */
void ls_sim_archive_purge(struct ls_node *n, uint64_t keep_from);
/* At each tick: reports to the core, and now and then finds corruption. */
void ls_sim_archive_tick(struct ls_node *n);

#endif
