/* Samples this node for node/fitness_rule.h, and acts on the result (rule 14). */
#ifndef LS_PROVIDER_FITNESS_H
#define LS_PROVIDER_FITNESS_H

struct ls_provider;

/* At each tick of the replication engine, on its thread. */
void ls_fitness_tick(struct ls_provider *p);

#endif
