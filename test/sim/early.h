/* Early commits (rule 57), in most seeds of the profile "power": the host's duties, and the oracles
 * "early" and "gap". */
#ifndef LS_SIM_EARLY_H
#define LS_SIM_EARLY_H

#include "test/sim/world.h"

/* Sets the options of this seed. */
void ls_early_create(struct ls_world *w);
/* LS_ACT_EARLY. */
void ls_early_offer(struct ls_node *n, uint64_t index);
/* The planted bugs that offer an entry as soon as it is appended. */
void ls_early_plant(struct ls_node *n, const struct ls_entry *e);
/* Before a term is stored. */
void ls_early_persist(struct ls_node *n);
/* Before an entry becomes part of the one order. */
void ls_early_check_decided(struct ls_world *w, const struct ls_entry *e);
/* A causal read goes ahead. */
void ls_early_check_read(struct ls_node *n);
/* Some seeds aim at a rare order of events: an origin's sync hangs until it has stored a new term,
 * and then it loses power. */
bool ls_early_aims_at_term(const struct ls_world *w);

#endif
