/* Mixed releases (rule 27). A process is of the old release or the new one, which is drawn at each
 * start. Both run today's core; the host withholds from an old one what its release lacks. */
#ifndef LS_SIM_RELEASES_H
#define LS_SIM_RELEASES_H

#include "test/sim/world.h"

/* Chooses the release of a process whose core has just read its log. */
void ls_releases_choose(struct ls_node *n);
/* The handshake: false if either node lacks the other's cluster format. */
bool ls_releases_may_connect(const struct ls_node *a, const struct ls_node *b);
/* The format that n learns of a peer's process when they connect. */
uint16_t ls_releases_agreed(const struct ls_node *n, int slot, uint64_t incarnation);
/* False: this release cannot read the entry, and exits. */
bool ls_releases_can_read(const struct ls_node *n, const struct ls_entry *e);
/* An operator asks some node for the newest format. */
void ls_releases_raise(struct ls_world *w);
/* An operator restarts some node, perhaps with the other release. */
void ls_releases_restart(struct ls_world *w);
/* After the faults an operator upgrades an old node that the format keeps out. */
void ls_releases_turn(struct ls_node *n);
/* The oracle, for a configuration that a node appends. */
void ls_releases_check(struct ls_world *w, const struct ls_entry *e);

#endif
