/* A log whose older entries take a while to read (rule 43), and the oracle that no step waits for
 * them on behalf of another node. Only the profile "reads" has them. */
#ifndef LS_SIM_SLOW_READS_H
#define LS_SIM_SLOW_READS_H

#include "test/sim/world.h"

/* The log for a new core of this node. */
struct ls_core_log ls_slow_reads_start(struct ls_node *n);
void ls_slow_reads_begin_step(struct ls_node *n);
/* The oracle for the payloads of a message. */
void ls_slow_reads_check_sent(struct ls_node *n, const struct ls_msg *m);
void ls_slow_reads_forget(struct ls_node *n); /* after a truncation or a reset */
void ls_slow_reads_turn(struct ls_node *n);
int64_t ls_slow_reads_due(const struct ls_node *n);

#endif
