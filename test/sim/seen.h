/* The oracle "seen". Clients read every write-set as soon as a database shows it. What they have
 * read is never lost, and a later causal read on any node sees it. With commit.early, a power cut
 * may take what is not committed yet. */
#ifndef LS_SIM_SEEN_H
#define LS_SIM_SEEN_H

#include "test/sim/world.h"

void ls_seen_applied(struct ls_node *n, const struct ls_sim_apply *a);
/* Before the node's log loses what it has not synced. */
void ls_seen_power_cut(struct ls_node *n);
/* What a causal read that begins now must see. */
struct ls_sim_read ls_seen_begin_read(const struct ls_world *w);
/* That read may go on when its node has applied this index. */
void ls_seen_end_read(struct ls_node *n, const struct ls_sim_read *read, uint64_t index);

#endif
