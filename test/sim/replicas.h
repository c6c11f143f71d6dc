/* Replicas, operators who change roles, and the oracles for both (rule 48). */
#ifndef LS_SIM_REPLICAS_H
#define LS_SIM_REPLICAS_H

#include "test/sim/world.h"

/* Draws node.role for each machine but the first. */
void ls_replicas_create(struct ls_world *w);
/* By the last configuration that was delivered anywhere. */
bool ls_replicas_is(const struct ls_node *n);
/* Another node has data and a vote. */
bool ls_replicas_has_other_voter(const struct ls_node *n);
/* An operator asks some node to change some member's role. */
void ls_replicas_change_role(struct ls_world *w);
/* Planted bugs in what a node receives. */
void ls_replicas_plant(const struct ls_node *n, struct ls_uuid *from, struct ls_msg *m);
/* The planted bug in what a voter reports as applied. */
int64_t ls_replicas_plant_applied(const struct ls_node *n, int64_t seqno);

/* Before the oracle learns that this entry is decided. */
void ls_replicas_check_decided(struct ls_world *w, const struct ls_entry *e);
/* In a cluster that is well, harms every replica, and requires that the voters do not notice. */
void ls_replicas_run(struct ls_world *w);

#endif
