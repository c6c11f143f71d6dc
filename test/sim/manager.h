/* A cluster manager, in the profile "power": when a client gets its answer (rule 59), and the
 * oracle "manager". A seed without cluster.managed has innodb_flush_log_at_trx_commit=1. */
#ifndef LS_SIM_MANAGER_H
#define LS_SIM_MANAGER_H

#include "test/sim/world.h"

/* This node's write-set is committed, and has passed certification. */
void ls_manager_committed(struct ls_node *n, uint64_t index);
void ls_manager_turn(struct ls_node *n);

#endif
