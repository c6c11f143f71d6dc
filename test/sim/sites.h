/* Two sites, operators who move the votes between them, and the oracles for that (rules 49, 50). */
#ifndef LS_SIM_SITES_H
#define LS_SIM_SITES_H

#include "test/sim/world.h"

/* Puts each machine into a site, and the sites apart. */
void ls_sites_create(struct ls_world *w);
/* An operator asks some node for a switchover. */
void ls_sites_switch(struct ls_world *w);
/* After the faults: a switchover in a cluster that is well, then the loss of a site. */
void ls_sites_run(struct ls_world *w);

/* The host's check of an admission, and the planted bugs. False: the core does not get it. */
bool ls_sites_may_receive(struct ls_node *n, const struct ls_uuid *from, struct ls_msg *m);
/* After a step of the core, before its actions. */
void ls_sites_stepped(struct ls_node *n);
/* Before the oracle learns that this entry is decided. */
void ls_sites_check_decided(struct ls_world *w, const struct ls_entry *e);
/* A client is told that its write-set at this index is committed. */
void ls_sites_acknowledged(struct ls_node *n, uint64_t index);
/* The node is about to drop its entries from this index on. */
void ls_sites_check_dropped(struct ls_node *n, uint64_t index);

#endif
